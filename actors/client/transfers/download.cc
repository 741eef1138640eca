#include "actors/client/transfers/download.h"

#include <algorithm>
#include <cstdio>

#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {
constexpr uint64_t kSmallFileBytes = 128 * 1024;  // a sink gets such a file in one step
}

Download::Download(Workbench bench, std::string path, std::shared_ptr<Sink> sink,
                   TransferOptions options)
    : transfer_(bench, std::move(options)),
      owner_(bench.locks, transfer_.options.lock.owner),
      path_(std::move(path)),
      sink_(std::move(sink)),
      reader_(transfer_, path_),
      notes_(transfer_) {}

// The flows in the scope use everything above it.
Download::~Download() {
  transfer_.scope.clear();
}

Task<Result<void>> Download::take_lock() {
  if (!transfer_.options.lock.take) co_return Result<void>();
  LockWish wish;
  wish.target.path = path_;
  wish.mode = LockMode::shared;
  wish.wait = transfer_.options.lock.wait;
  wish.label = "get";
  wish.waiting = transfer_.options.lock.waiting;
  DFS_AWAIT_OK(owner_.acquire(std::move(wish)));
  co_return Result<void>();
}

Task<Result<TransferReport>> Download::run() {
  Result<TransferReport> report = DFS_AWAIT(fetch());
  if (!may_go_on(report.code())) sink_->keep(false);
  DFS_AWAIT(notes_.end(report.code()));
  if (sliced_ != nullptr && report) {
    DFS_AWAIT_OK(sliced_->parts().finish());
    report->bytes_cached = sliced_->parts().bytes_cached();
    co_return report;
  }
  const bool pins = transfer_.options.cache == CacheUse::pin;
  if (cached_ == nullptr && fill_ == nullptr && !pins) co_return report;
  co_return DFS_AWAIT(settle_cache(std::move(report)));
}

// Asks what is there; what is known already is good enough unless another time is wanted, or a lock
// says that it must be what is there now.
Task<Result<OpenFileReply>> Download::open() {
  const TransferOptions& options = transfer_.options;
  const bool may_know = !options.stale && options.at.is_now() && !options.lock.take &&
                        options.expected_version == UINT64_MAX;
  OpenedFiles* const known = may_know ? transfer_.bench.opened : nullptr;
  const OpenFileReply* const before = known != nullptr ? known->find(path_) : nullptr;
  if (before != nullptr) co_return *before;
  const uint64_t question = known != nullptr ? known->asks(path_) : 0;
  DFS_AWAIT_VALUE(OpenFileReply opened,
                  open_to_read(transfer_, OpenFile{path_, options.stale, options.at}));
  if (known != nullptr) known->keep(path_, question, opened);
  co_return opened;
}

Task<Result<TransferReport>> Download::fetch() {
  DFS_AWAIT_OK(take_lock());
  transfer_.not_stalled();
  if (uses_cache()) transfer_.bench.cluster_name.ask_ahead();
  DFS_AWAIT_VALUE(OpenFileReply opened, open());
  info_ = opened.info;
  freshness_ = opened.freshness;
  if (info_.type == FileType::directory) {
    co_return Error{Code::is_directory, path_ + " is a directory"};
  }
  const uint64_t expected = transfer_.options.expected_version;
  if (expected != UINT64_MAX && expected != info_.version) {
    co_return Error{Code::conflict, path_ + " is at version " + std::to_string(info_.version) +
                                        " and not at " + std::to_string(expected) + " any more"};
  }
  // Only the cache needs whole parts of a plain object.
  const bool is_bare = info_.object != 0 && !opened.seal.changes_bytes() &&
                       transfer_.options.cache == CacheUse::none;
  by_slices_ = info_.sliced || opened.seal.compression.is_set() ||
               ((opened.seal.framed || is_bare) && is_small_read(transfer_.options, info_));
  if (!by_slices_ && info_.object != 0) seal_ = opened.seal;
  stored_ = seal_.encrypted_size(info_.size);
  choose_range();
  transfer_.total_bytes = wanted_stored_;
  if (info_.object == 0 && !info_.sliced) {
    const Payload content = Payload::of(std::move(opened.content.bytes));
    co_return DFS_AWAIT(take_content({content, crc32c(content.view())}, content.size() == stored_));
  }
  const std::shared_ptr<CacheLook> look = DFS_AWAIT(choose_cache(!opened.grant.bytes.empty()));
  if (wanted_stored_ > 0 && reads_all() && stored_ <= kSmallFileBytes) {
    DFS_AWAIT_OK(begin_reading(opened));
    co_return DFS_AWAIT(fetch_small(look));
  }
  // The cache is looked at in the same job, for one more would cost time.
  DFS_AWAIT_OK(call_sink(
      [size = wanted_bytes(), info = info_, look, cache = transfer_.bench.cache](Sink& sink) {
        if (look != nullptr) look->found = cache->find(look->key);
        sink.describe(info);
        return sink.prepare(size);
      }));
  transfer_.not_stalled();

  DFS_AWAIT_OK(begin_reading(opened));
  if (look != nullptr) use_cache(*look);
  blocks_ = static_cast<uint32_t>((stored_ + info_.block_bytes - 1) / info_.block_bytes);
  block_crcs_.resize(blocks_);
  if (sink_->seekable() && wanted_bytes() == info_.size) {
    DFS_AWAIT(take_up());
    DFS_AWAIT(read_parallel());
  } else {
    transfer_.scope.spawn(read_in_order());
    DFS_AWAIT(transfer_.until([this] { return arrived_ == wanted_stored_; }));
  }
  if (transfer_.failed()) co_return transfer_.error();
  co_return DFS_AWAIT(finish());
}

Task<Result<void>> Download::begin_reading(const OpenFileReply& opened) {
  if (by_slices_) {
    info_.block_bytes = kBlockBytesDefault;  // the unit of the streams, and of resuming
    sliced_ = std::make_unique<SlicedContent>(transfer_, path_, opened, uses_cache());
    co_return DFS_AWAIT(sliced_->begin());
  }
  const Layout& layout = opened.layout;
  if (layout.groups.empty() || layout.block_bytes < kBlockBytesMin ||
      layout.block_bytes % kPartBytes != 0) {
    co_return Error{Code::malformed, "the layout of " + path_ + " makes no sense"};
  }
  info_.block_bytes = layout.block_bytes;
  reader_.begin(opened);
  co_return Result<void>();
}

Task<Result<Part>> Download::fetch_part(BlockRange range, std::shared_ptr<Sink> sink) {
  return sliced_ ? sliced_->fetch(range, std::move(sink)) : fetch_of_object(range, std::move(sink));
}

// The ranges stay those of the object that was opened. A pin needs all parts of one object.
Task<Result<Part>> Download::fetch_of_object(BlockRange range, std::shared_ptr<Sink> sink) {
  if (rewritten_ == nullptr) {
    Result<Part> part = DFS_AWAIT(reader_.fetch(range, sink));
    const bool can_follow = reader_.is_rewritten() && transfer_.options.cache != CacheUse::pin;
    if (part || part.code() >= Code::local_io || !can_follow) co_return part;
  }
  if (rewritten_ == nullptr) {
    const OpenFileReply opened{info_, {}, {}, {}, freshness_};
    rewritten_ = std::make_unique<SlicedContent>(transfer_, path_, opened, false);
  }
  range.length = static_cast<uint32_t>(content_length(range.length));
  co_return DFS_AWAIT(rewritten_->fetch(range, std::move(sink)));
}

// Each job of the pool costs more than the bytes of a small file. So the sink gets only one.
Task<Result<TransferReport>> Download::fetch_small(std::shared_ptr<CacheLook> look) {
  if (look != nullptr) {
    DFS_AWAIT_OK(transfer_.on_pool(
        [look, cache = transfer_.bench.cache] { look->found = cache->find(look->key); }));
    use_cache(*look);
  }
  blocks_ = 1;
  transfer_.not_stalled();
  const auto whole = std::make_shared<Ahead>(Ahead{range_at(0), std::nullopt});
  transfer_.scope.spawn(fetch_ahead(whole));
  DFS_AWAIT(transfer_.until([&] { return whole->part.has_value(); }));
  if (transfer_.failed()) co_return transfer_.error();
  co_return DFS_AWAIT(take_content(std::move(*whole->part), true));
}

// The whole content goes into the sink in one step.
Task<Result<TransferReport>> Download::take_content(Part content, bool complete) {
  block_crcs_ = {content.crc};
  arrived_ = complete ? wanted_stored_ : 0;
  Result<TransferReport> report = DFS_AWAIT(
      finish([size = wanted_bytes(), info = info_,
              write = writing(std::move(content.payload), 0)](Sink& sink) -> Result<void> {
        sink.describe(info);
        DFS_CHECK(sink.prepare(size));
        return write(sink);
      }));
  if (report) transfer_.progressed(arrived_);
  co_return report;
}

// The range as far as there are such bytes, and the stored parts that it lies in.
void Download::choose_range() {
  const ByteRange& range = transfer_.options.range;
  wanted_begin_ = std::min(range.offset, info_.size);
  wanted_end_ = wanted_begin_ + std::min(range.length, info_.size - wanted_begin_);
  if (by_slices_ && is_small_read(transfer_.options, info_)) {
    stored_begin_ = wanted_begin_;
    wanted_stored_ = wanted_bytes();
    return;
  }
  const uint64_t part = content_length(kPartBytes);
  stored_begin_ = std::min(stored_, wanted_begin_ / part * kPartBytes);
  const uint64_t end = std::min(stored_, (wanted_end_ + part - 1) / part * kPartBytes);
  wanted_stored_ = wanted_bytes() > 0 ? end - stored_begin_ : 0;
}

// What lies in the range of the content that begins at `file_offset`.
Payload Download::wanted_of(Payload part, uint64_t file_offset) const {
  const uint64_t begin = std::max(wanted_begin_, file_offset);
  const uint64_t end = std::min(wanted_end_, file_offset + part.size());
  return begin < end ? part.slice(begin - file_offset, end - begin) : Payload();
}

Task<void> Download::read_parallel() {
  streams_ = std::max(1u, std::min(transfer_.options.jobs, blocks_));
  std::vector<uint32_t> all(blocks_);
  for (uint32_t i = 0; i < blocks_; ++i) all[i] = i;
  queue_ = BlockQueue(std::move(all), streams_);
  for (uint32_t i = 0; i < streams_; ++i) transfer_.scope.spawn(stream(i));
  DFS_AWAIT(transfer_.until([this] { return arrived_ == stored_; }));
}

// A file of fewer blocks than jobs gets as many parts in flight as a larger one. A slow line is
// left to the first stream.
Task<void> Download::stream(uint32_t number) {
  if (number > 0) DFS_AWAIT(transfer_.until_fast());
  const auto lane = std::make_shared<Lane>();
  const uint32_t window = transfer_.options.window_parts * transfer_.options.jobs / streams_;
  while (!transfer_.failed()) {
    const std::optional<uint32_t> block = queue_.take(number);
    if (!block) break;
    const bool there = DFS_AWAIT(is_there(*block));
    if (there) continue;
    const uint64_t begin = *block * info_.block_bytes;
    const uint64_t end = begin + block_length(*block);
    for (uint64_t offset = begin; offset < end && !transfer_.failed(); offset += kPartBytes) {
      while (lane->in_flight >= window && !transfer_.failed()) DFS_AWAIT(transfer_.changed.wait());
      DFS_AWAIT(transfer_.take_slot(*block));
      ++lane->in_flight;
      transfer_.scope.spawn(fetch_to_sink(lane, range_at(offset)));
    }
  }
}

Task<void> Download::fetch_to_sink(std::shared_ptr<Lane> lane, BlockRange range) {
  DFS_AWAIT(transfer_.pace(range.length));
  const Result<Part> part = DFS_AWAIT(fetch_part(range, sink_));
  --lane->in_flight;
  transfer_.give_slots(1);
  if (!part) {
    transfer_.fail(part.error());
    co_return;
  }
  note_crc(range, part->crc);
  arrived_ += range.length;
  transfer_.progressed(range.length);
  transfer_.changed.notify();
}

Task<void> Download::read_in_order() {
  std::deque<std::shared_ptr<Ahead>> window;
  const size_t ahead_max = std::min<size_t>(
      Transfer::kPartsInFlightMax, transfer_.options.jobs * transfer_.options.window_parts);
  uint64_t asked = stored_begin_;
  const uint64_t end = stored_begin_ + wanted_stored_;
  while (arrived_ < wanted_stored_ && !transfer_.failed()) {
    while (asked < end && window.size() < std::min(ahead_max, transfer_.parts_ahead_max())) {
      auto ahead = std::make_shared<Ahead>();
      ahead->range = range_at(asked);
      asked += ahead->range.length;
      window.push_back(ahead);
      transfer_.scope.spawn(fetch_ahead(std::move(ahead)));
    }
    const std::shared_ptr<Ahead> first = window.front();
    if (!first->part) {
      DFS_AWAIT(transfer_.changed.wait());
      continue;
    }
    window.pop_front();
    const Result<void> put =
        DFS_AWAIT(call_sink(writing(std::move(first->part->payload), first->range.file_offset)));
    if (!put) {
      transfer_.fail(put.error());
      co_return;
    }
    note_crc(first->range, first->part->crc);
    arrived_ += first->range.length;
    transfer_.progressed(first->range.length);
  }
  transfer_.changed.notify();
}

Task<void> Download::fetch_ahead(std::shared_ptr<Ahead> ahead) {
  DFS_AWAIT(transfer_.pace(ahead->range.length));
  Result<Part> part = DFS_AWAIT(fetch_part(ahead->range, nullptr));
  if (!part) {
    transfer_.fail(part.error());
    co_return;
  }
  ahead->part = std::move(*part);
  transfer_.not_stalled();  // a slow reader of our output is not the cluster's fault
  transfer_.changed.notify();
}

Download::SinkCall Download::writing(Payload part, uint64_t file_offset) const {
  const Payload payload = wanted_of(std::move(part), file_offset);
  const uint64_t offset = std::max(file_offset, wanted_begin_) - wanted_begin_;
  return [payload, offset](Sink& sink) {
    return payload.empty() ? Result<void>() : sink.take(offset, payload);
  };
}

Task<Result<void>> Download::call_sink(SinkCall call) {
  if (sink_->is_quick(wanted_bytes())) co_return call(*sink_);
  auto outcome = std::make_shared<Result<void>>();
  DFS_AWAIT_OK(transfer_.on_pool(
      [outcome, sink = sink_, call = std::move(call)] { *outcome = call(*sink); }));
  co_return *outcome;
}

// `rest` is still to be done to the sink.
Task<Result<TransferReport>> Download::finish(SinkCall rest) {
  uint32_t crc = block_crcs_.empty() ? 0 : block_crcs_[0];
  for (uint32_t i = 1; i < blocks_; ++i) {
    crc = crc32c_combine(crc, block_crcs_[i], content_length(block_length(i)));
  }
  const bool right = crc == info_.crc32c || !info_.crc32c_known || !reads_all();
  if (!right || arrived_ != wanted_stored_) {
    char sums[64];
    std::snprintf(sums, sizeof sums, "%08x instead of %08x", crc, info_.crc32c);
    co_return Error{Code::corrupt,
                    "the content of " + path_ + " has the checksum " + sums +
                        "; nothing was kept. Its blocks are each intact, so the file's record and "
                        "its blocks disagree",
                    {{"path", path_}}};
  }
  if (transfer_.options.verify && sink_->seekable() && reads_all()) {
    DFS_AWAIT_OK(verify(std::exchange(rest, nullptr), crc));
  }
  DFS_AWAIT_OK(call_sink([rest = std::move(rest)](Sink& sink) -> Result<void> {
    if (rest) DFS_CHECK(rest(sink));
    return sink.finish();
  }));
  TransferReport report = transfer_.report();
  report.info = info_;
  if (reads_all()) report.info.crc32c = crc;
  report.freshness = freshness_;
  report.bytes = wanted_bytes();
  report.bytes_resumed = bytes_resumed_;
  report.blocks = blocks_;
  report.reads_hedged = reader_.hedged();
  report.reads_failed_over = reader_.failed_over();
  co_return report;
}

uint64_t Download::block_length(uint32_t block) const {
  return std::min(info_.block_bytes, stored_ - block * info_.block_bytes);
}

uint64_t Download::content_length(uint64_t stored) const {
  return seal_.decrypted_size(stored);
}

BlockRange Download::range_at(uint64_t stored_offset) const {
  BlockRange range;
  range.block = static_cast<uint32_t>(stored_offset / info_.block_bytes);
  range.offset = stored_offset % info_.block_bytes;
  range.length = static_cast<uint32_t>(
      std::min<uint64_t>(kPartBytes, stored_begin_ + wanted_stored_ - stored_offset));
  range.file_offset = content_length(stored_offset);
  return range;
}

void Download::note_crc(const BlockRange& range, uint32_t crc) {
  if (!reads_all()) return;
  Pieces& pieces = pieces_[range.block];
  const uint64_t length = block_length(range.block);
  if (pieces.crcs.empty()) {
    pieces.crcs.resize((length + kPartBytes - 1) / kPartBytes);
    pieces.left = static_cast<uint32_t>(pieces.crcs.size());
  }
  pieces.crcs[range.offset / kPartBytes] = crc;
  if (--pieces.left > 0) return;
  uint32_t whole = 0;
  for (size_t i = 0; i < pieces.crcs.size(); ++i) {
    const uint64_t size = std::min<uint64_t>(kPartBytes, length - i * kPartBytes);
    whole = crc32c_combine(whole, pieces.crcs[i], content_length(size));
  }
  block_crcs_[range.block] = whole;
  pieces_.erase(range.block);
  notes_.add({range.block, content_length(length), whole});
  if (notes_.any()) sink_->keep(true);
}

}  // namespace dfs
