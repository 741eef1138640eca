#include "actors/gateway/common/file_content.h"

#include <algorithm>
#include <utility>

namespace dfs::gateway {

namespace {

// Passes bytes on in the memory that they came in. Of a smaller piece that memory would be too much
// to keep, so it is copied. The last piece stays here, because the get may still fail.
class WindowSink : public Sink {
 public:
  explicit WindowSink(std::shared_ptr<Window> window) : window_(std::move(window)) {}

  bool seekable() const override { return false; }
  // A second get follows. It gives the rest, if it finds this file.
  void expect(Ino ino) { expected_ = ino; }
  void describe(const InodeInfo& info) override { found_ = info.ino; }
  Result<void> prepare(uint64_t) override {
    if (expected_ == 0 || found_ == expected_) return {};
    return {Code::conflict, "the file was replaced during the download; try again"};
  }
  Result<void> write(uint64_t offset, const void* data, size_t size) override {
    return pass(offset, Payload::of(std::string(static_cast<const char*>(data), size)));
  }
  Result<void> take(uint64_t offset, Payload part) override {
    if (part.size() <= kPartBytes / 2) return write(offset, part.data(), part.size());
    return pass(offset, std::move(part));
  }
  Result<void> finish() override { return {}; }
  bool is_quick(uint64_t) const override { return true; }

  Payload last;

 private:
  Result<void> pass(uint64_t offset, Payload piece) {
    const uint64_t end = offset + piece.size();
    if (end <= passed_) return {};
    if (offset < passed_) piece = piece.slice(passed_ - offset, end - passed_);
    if (end == window_->range.length) {
      last = std::move(piece);
    } else {
      passed_ = end;
      window_->add(std::move(piece));
    }
    return {};
  }

  const std::shared_ptr<Window> window_;
  uint64_t passed_ = 0;
  Ino expected_ = 0;
  Ino found_ = 0;
};

}  // namespace

void Window::add(Payload piece) {
  pieces.push_back(std::move(piece));
  changed.notify();
}

WindowedContent::WindowedContent(Bus& bus, ByteRange range, Downloads& downloads, std::string user)
    : bus_(bus),
      downloads_(downloads),
      user_(std::move(user)),
      given_(range.offset),
      asked_(range.offset),
      end_(range.offset + range.length) {}

void WindowedContent::may_be_hot(const InodeInfo& info) {
  hot_name_ = downloads_.hot().lock()->name_of(info);
  is_whole_ = given_ == 0 && end_ == info.size;
}

// The range, if the gateway has it.
Payload WindowedContent::begin_hot() {
  if (std::exchange(begun_, true) || hot_name_.empty()) return {};
  const auto hot = downloads_.hot().lock();
  const Payload all = hot->find(hot_name_);
  if (!all.empty()) return all.slice(given_, end_ - given_);
  if (is_whole_) hot_copy_ = hot->admit(hot_name_, end_);
  return {};
}

void WindowedContent::copy_hot(const Pieces& pieces) {
  if (hot_copy_ == nullptr) return;
  for (const Payload& piece : pieces) hot_copy_->append(piece.view());
  if (hot_copy_->size() != end_) return;
  downloads_.hot().lock()->keep(hot_name_, std::exchange(hot_copy_, nullptr));
}

bool WindowedContent::wants_window() const {
  if (asked_ == end_) return false;
  if (asked_ == given_) return true;
  return downloads_.read_ahead() && windows_.size() < kWindowsMax &&
         asked_ - given_ < downloads_.window_bytes();
}

Task<void> WindowedContent::fill(std::shared_ptr<Window> window) {
  const auto share = DFS_AWAIT(downloads_.take_memory(bus_, user_, window->range.length));
  Result<void> outcome = DFS_AWAIT(fetch(window));
  window->outcome.emplace(std::move(outcome));
  window->changed.notify();
}

// One part, or several small pieces.
Pieces WindowedContent::take_from(Window& window) {
  Pieces pieces;
  const uint64_t enough = given_ + kPartBytes / 2;
  for (; given_ < enough && !window.pieces.empty(); window.pieces.pop_front()) {
    given_ += window.pieces.front().size();
    pieces.push_back(std::move(window.pieces.front()));
  }
  if (given_ == window.range.offset + window.range.length) windows_.pop_front();
  copy_hot(pieces);
  return pieces;
}

Task<Result<Pieces>> WindowedContent::next() {
  if (given_ == end_) co_return Pieces();
  if (const Payload hot = begin_hot(); !hot.empty()) {
    given_ = end_;
    co_return Pieces(1, hot);
  }
  while (wants_window()) {
    DFS_AWAIT_VALUE(const uint64_t length, cut({asked_, end_ - asked_}, downloads_.window_bytes()));
    windows_.push_back(std::make_shared<Window>(ByteRange{asked_, length}));
    asked_ += length;
    fetches_.spawn(fill(windows_.back()));
  }
  const std::shared_ptr<Window> first = windows_.front();
  if (first->pieces.empty() && !first->outcome) {
    DFS_AWAIT(first->changed.wait());
    // A flow of this object is on the stack now, and the caller may destroy the object next.
    DFS_AWAIT(sleep(bus_, Duration::zero()));
  }
  if (!first->pieces.empty()) co_return take_from(*first);
  DFS_ASSERT(first->outcome && !*first->outcome);
  co_return first->outcome->error();
}

Task<Result<uint64_t>> FileContent::cut(ByteRange rest, uint64_t most) {
  co_return std::min(most - rest.offset % most, rest.length);
}

Task<Result<void>> FileContent::fetch(std::shared_ptr<Window> window) {
  const auto sink = std::make_shared<WindowSink>(window);
  TransferOptions options;
  options.at = at_;
  options.range = window->range;
  options.window_parts = Downloads::kWindowBytesMax / kPartBytes;
  options.cache = CacheUse::none;
  Result<TransferReport> report = DFS_AWAIT(session_->client.get(path_, sink, options));
  if (report.code() == Code::expired) {
    options.at = Moment();
    options.expected_version = info_.version;
    sink->expect(info_.ino);
    report = DFS_AWAIT(session_->client.get(path_, sink, options));
    if (report) {
      at_ = Moment();
      at_.index = report->freshness.applied;
    }
  }
  if (!report) co_return report.error();
  if (report->bytes != window->range.length) {
    co_return Error{Code::corrupt, path_ + " is shorter than it was said to be"};
  }
  window->add(std::move(sink->last));
  co_return Result<void>();
}

}  // namespace dfs::gateway
