#include "actors/gateway/common/file_content.h"

#include <algorithm>
#include <utility>

namespace dfs::gateway {

namespace {

// Windows of all downloads together, as long as there are not too many for the smallest ones.
constexpr uint64_t kWindowsBytes = 16ull << 20;
constexpr uint64_t kWindowBytesMin = 256ull << 10;
constexpr uint64_t kWindowBytesMax = 8ull << 20;
constexpr size_t kAheadMax = 16;  // downloads that have a window read ahead

// Bytes in their order, in the memory that they came in. Of a smaller piece that memory would be
// too much to keep, so it is copied.
class WindowSink : public Sink {
 public:
  bool seekable() const override { return false; }
  Result<void> prepare(uint64_t) override { return {}; }
  Result<void> write(uint64_t, const void* data, size_t size) override {
    pieces.push_back(Payload::of(std::string(static_cast<const char*>(data), size)));
    return {};
  }
  Result<void> take(uint64_t offset, Payload part) override {
    if (part.size() <= kPartBytes / 2) return write(offset, part.data(), part.size());
    pieces.push_back(std::move(part));
    return {};
  }
  Result<void> finish() override { return {}; }
  bool is_quick(uint64_t) const override { return true; }

  Pieces pieces;
};

}  // namespace

WindowedContent::WindowedContent(std::shared_ptr<Session> session, ByteRange range,
                                 Downloads& downloads)
    : session_(std::move(session)),
      offset_(range.offset),
      end_(range.offset + range.length),
      downloads_(downloads) {
  ++downloads_.under_way;
}

WindowedContent::~WindowedContent() {
  --downloads_.under_way;
}

// A power of two, so that windows begin where parts do.
uint64_t Downloads::window_bytes() const {
  uint64_t window = kWindowBytesMax;
  while (window > kWindowBytesMin && window * under_way > kWindowsBytes) window /= 2;
  return window;
}

bool Downloads::read_ahead() const {
  return under_way <= kAheadMax;
}

// Nodes send whole parts. What waits here does so for others that come from the nodes, and never
// for a client.
Task<std::shared_ptr<TransferMemory::Share>> Downloads::take_memory(Bus& bus, uint64_t window) {
  const auto bytes = static_cast<int64_t>(std::max<uint64_t>(window, kPartBytes));
  return fetching.take(bus, bytes, bytes);
}

void WindowedContent::may_be_hot(const InodeInfo& info) {
  hot_name_ = downloads_.hot.name_of(info);
  is_whole_ = offset_ == 0 && end_ == info.size;
}

// The range, if the gateway has it.
Payload WindowedContent::begin_hot() {
  if (std::exchange(begun_, true) || hot_name_.empty()) return {};
  const Payload all = downloads_.hot.find(hot_name_);
  if (!all.empty()) return all.slice(offset_, end_ - offset_);
  if (is_whole_) hot_copy_ = downloads_.hot.admit(hot_name_, end_);
  return {};
}

void WindowedContent::copy_hot(const Result<Pieces>& window) {
  if (!window) hot_copy_.reset();
  if (hot_copy_ == nullptr) return;
  for (const Payload& piece : *window) hot_copy_->append(piece.view());
  if (hot_copy_->size() == end_) downloads_.hot.keep(hot_name_, std::exchange(hot_copy_, nullptr));
}

Task<Result<Pieces>> WindowedContent::next() {
  if (offset_ == end_) co_return Pieces();
  if (const Payload hot = begin_hot(); !hot.empty()) {
    offset_ = end_;
    co_return Pieces(1, hot);
  }
  const uint64_t window = downloads_.window_bytes();
  const uint64_t length = std::min(window - offset_ % window, end_ - offset_);
  const auto share = DFS_AWAIT(downloads_.take_memory(session_->bus, length));
  offset_ += length;
  Result<Pieces> pieces = DFS_AWAIT(fetch({offset_ - length, length}));
  copy_hot(pieces);
  co_return pieces;
}

Task<Result<Pieces>> FileContent::fetch(ByteRange window) {
  auto sink = std::make_shared<WindowSink>();
  TransferOptions options;
  options.at = at_;
  options.range = window;
  options.window_parts = kWindowBytesMax / kPartBytes;
  options.cache = CacheUse::none;
  DFS_AWAIT_VALUE(const TransferReport report, session().client.get(path_, sink, options));
  if (report.bytes != window.length) {
    co_return Error{Code::corrupt, path_ + " is shorter than it was said to be"};
  }
  co_return std::move(sink->pieces);
}

}  // namespace dfs::gateway
