#include "actors/client/transfers/sliced_content.h"

#include "actors/client/deep_paths.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr uint64_t kSlicedGetBytes = 32 << 20;

TransferOptions for_objects(TransferOptions options, bool cached) {
  options.progress = nullptr;
  if (!cached) options.cache = CacheUse::none;
  return options;
}

Result<Part> join_into_part(const std::vector<Payload>& pieces, uint64_t offset, Sink* sink) {
  Part part{pieces.front()};
  if (pieces.size() > 1) {
    std::string all;
    for (const Payload& piece : pieces) all += piece.view();
    part.payload = Payload::of(std::move(all));
  }
  part.crc = crc32c(part.payload.view());
  if (sink != nullptr) DFS_CHECK(sink->write(offset, part.payload.data(), part.payload.size()));
  return part;
}

Task<Result<OpenFileReply>> open_deep(Transfer& transfer, OpenFile request) {
  const Workbench& bench = transfer.bench;
  DFS_AWAIT_VALUE(OpenFileReply first, ask_deep(&bench.calls, request, bench.ask_deadline));
  if (!first.info.unfinished) co_return first;
  // If this fails, the read still works unless the writer goes on.
  (void)DFS_AWAIT(transfer.ask_monitor(FinishVersion{{first.info.ino}}));
  co_return DFS_AWAIT(ask_deep(&bench.calls, request, bench.ask_deadline));
}

}  // namespace

Task<Result<OpenFileReply>> open_to_read(Transfer& transfer, OpenFile request) {
  if (is_deep(request.path)) co_return DFS_AWAIT(open_deep(transfer, std::move(request)));
  request.slices = request.packs = request.codes = request.frames = true;
  DFS_AWAIT_VALUE(Answer<OpenFile> first, transfer.ask_monitor(request));
  const InodeInfo& info = first.message.info;
  const bool may_change = info.unfinished && (info.sliced || info.object != 0);
  if (!may_change || request.stale || !request.at.is_now()) co_return std::move(first.message);
  // If this fails, the read still works unless the writer goes on.
  const auto finished = DFS_AWAIT(transfer.ask_monitor(FinishVersion{{kRootIno, request.path}}));
  if (!finished) co_return std::move(first.message);
  request.at.index = finished->message.receipt.index;
  Result<Answer<OpenFile>> second = DFS_AWAIT(transfer.ask_monitor(request));
  if (!second) co_return std::move(first.message);
  second->message.freshness.applied = request.at.index;
  co_return std::move(second->message);
}

bool is_small_read(const TransferOptions& options, const InodeInfo& file) {
  return options.range.length <= kFrameBytes && file.size > kFrameBytes &&
         options.cache != CacheUse::pin;
}

SlicedContent::SlicedContent(Transfer& transfer, std::string path, const OpenFileReply& opened,
                             bool cached)
    : transfer_(transfer),
      path_(std::move(path)),
      info_(opened.info),
      opened_at_(opened.freshness.applied),
      at_(transfer.options.at),
      memory_(transfer.bench.bus, kSlicedGetBytes),
      reader_(transfer.bench, for_objects(transfer.options, cached), memory_,
              [this](FileRange range) { return ask(range); }) {
  if (opened.layout.object != 0) reader_.learn(0, as_one_slice(opened, path_));
  if (opened.slices.bytes.empty()) return;
  if (Result<SliceList> known = decode<SliceList>(opened.slices.bytes);
      known && !known->invalid()) {
    reader_.learn(0, std::move(*known));
  }
}

// The present needs no history. Only when the file has changed, it asks for the past.
Task<Result<SliceList>> SlicedContent::ask(FileRange range) {
  while (true) {
    const ReadSlices request{.file = place_of(path_, info_.ino),
                             .range = range,
                             .stale = transfer_.options.stale,
                             .at = at_,
                             .packs = true,
                             .codes = true,
                             .frames = true};
    Result<Answer<ReadSlices>> answer = DFS_AWAIT(transfer_.ask_monitor(request));
    const InodeInfo& info = answer ? answer->message.info : info_;
    if (answer && info.ino == info_.ino && info.version == info_.version) {
      co_return std::move(answer->message);
    }
    if (!answer && (is_retryable(answer.code()) || !request.at.is_now())) co_return answer.error();
    if (!request.at.is_now()) {
      co_return Error{Code::conflict, path_ + " was changed while it was read; get it again"};
    }
    at_.index = opened_at_;
  }
}

// One question serves all parts that the get asks for first. A new pin replaces the old one.
Task<Result<void>> SlicedContent::begin() {
  if (transfer_.options.cache == CacheUse::pin && transfer_.bench.cache != nullptr) {
    DFS_AWAIT_OK(transfer_.on_pool(
        [cache = transfer_.bench.cache, path = path_] { (void)cache->unpin(path); }));
  }
  const ByteRange& wanted = transfer_.options.range;
  if (wanted.offset >= info_.size || wanted.length == 0) co_return Result<void>();
  DFS_AWAIT_OK(reader_.runs({wanted.offset, std::min(wanted.length, info_.size - wanted.offset)}));
  co_return Result<void>();
}

Task<Result<Part>> SlicedContent::fetch(BlockRange range, std::shared_ptr<Sink> sink) {
  Transfer::OnWay on_way(transfer_);
  const Instant begun = transfer_.bench.bus.now();
  const bool in_order = !is_small_read(transfer_.options, info_);
  auto pieces = DFS_AWAIT(reader_.read({range.file_offset, range.length}, in_order));
  if (!pieces) co_return pieces.error();
  if (transfer_.bench.bus.now() - begun > Transfer::kPartIsFast) on_way.moved(0);  // a slow line
  on_way.arrived();
  if (sink == nullptr && range.length <= kSmallWriteBytesMax) {
    co_return join_into_part(*pieces, range.file_offset, nullptr);  // quicker than the pool
  }
  const auto part = std::make_shared<Result<Part>>(Part());
  DFS_AWAIT_OK(transfer_.on_pool([part, all = std::move(*pieces), range, sink] {
    *part = join_into_part(all, range.file_offset, sink.get());
  }));
  co_return std::move(*part);
}

}  // namespace dfs
