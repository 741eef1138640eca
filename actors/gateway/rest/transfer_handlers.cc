// Content: out with ranges and conditions, in as a stream.
#include <algorithm>
#include <optional>

#include "actors/client/memory_files.h"
#include "actors/client/trees/steady_moment.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/file_content.h"
#include "actors/gateway/common/upload_memory.h"
#include "actors/gateway/http/conditions.h"
#include "actors/gateway/http/http_time.h"
#include "actors/gateway/http/ranges.h"
#include "actors/gateway/rest/bucket_door.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/pins.h"
#include "actors/gateway/rest/views.h"

namespace dfs::gateway {

namespace {

// The bytes of a request, handed over as they come. They are always there before read() is called,
// which would have to wait on a thread of the pool.
class BodySource : public Source {
 public:
  explicit BodySource(std::shared_ptr<HttpRequest> request) : request_(std::move(request)) {}
  uint64_t size() const override { return kUnknownSize; }
  bool seekable() const override { return false; }
  Result<size_t> read(uint64_t, void*, size_t) override { return size_t{0}; }
  bool lends_memory() const override { return true; }
  Task<Result<Payload>> borrow(size_t size) override {
    co_return Payload::of(DFS_AWAIT(request_->body->read(size)));
  }

 private:
  std::shared_ptr<HttpRequest> request_;
};

Task<Result<TransferReport>> store(Call call, TransferOptions options) {
  obey_default_encryption(call, options);
  const uint64_t size = call.request->body->size();
  if (size <= kWholeBytesMax) {
    std::string bytes = DFS_AWAIT(call.request->body->read(size));
    auto source = std::make_shared<MemorySource>(std::move(bytes));
    co_return DFS_AWAIT(call.client().put(source, call.path, options));
  }
  const std::shared_ptr<TransferMemory::Share> share = DFS_AWAIT(
      take_upload_memory(*call.uploads, call.session->bus, call.session->party_of(*call.request)));
  options.block_bytes = block_bytes_in(*share);
  auto source = std::make_shared<BodySource>(call.request);
  co_return DFS_AWAIT(call.client().put(source, call.path, options));
}

// A date has seconds, and a file may change twice in one, or be given any time. So it tells this
// content from all others only when the history of the name shows no other with that date.
Task<bool> date_tells(Call call, InodeInfo info) {
  const Result<HistoryList> past = DFS_AWAIT(call.client().history(GetHistory{call.path}));
  const int64_t date = seconds_of(info.modified_ms);
  if (!past || past->more || seconds_of(past->kept_since_ms) >= date) co_return false;
  bool known = false;
  for (const PastVersion& version : past->versions) {
    const bool same = version.info.ino == info.ino && version.info.version == info.version;
    if (!same && seconds_of(version.info.modified_ms) == date) co_return false;
    known = known || same;
  }
  co_return known;
}

// The ranges of a file that a request wants. Those of a download that goes on are given only when
// the file is still the one that it began with.
Task<Selection> ranges_of(Call call, Moment at, InodeInfo info) {
  const std::string wanted = call.request->header("range");
  // Like nginx and Go, answer any range of an empty file with the whole file.
  if (call.request->method != "GET" || wanted.empty() || info.size == 0) co_return Selection();
  const std::string begun = call.request->header("if-range");
  bool same = begun.empty() || begun == etag_of(info);
  if (!same && begun == http_date(info.modified_ms)) {
    same = !at.is_now() || DFS_AWAIT(date_tells(call, info));
  }
  co_return same ? selection_of(wanted, info.size) : Selection();
}

HttpResponse out_of_range(const std::string& path, uint64_t size) {
  HttpResponse response =
      error_response(Error{Code::invalid, path + " has only " + std::to_string(size) +
                                              " bytes, and the range begins after them"});
  response.status = 416;
  response.headers.emplace_back("Content-Range", "bytes */" + std::to_string(size));
  response.headers.emplace_back("Accept-Ranges", "bytes");
  return response;
}

std::string fresh_boundary(Bus& bus) {
  return "zdfs-" + std::to_string(bus.random()) + "-" + std::to_string(bus.random());
}

using Open = ByteRanges::Open;

// `open` makes the content of one range.
void answer_ranges(HttpResponse& response, const Selection& selection, uint64_t size, Bus& bus,
                   const Open& open) {
  if (selection.kind == RangeKind::whole) {
    response.content = open({0, size});
    response.content_size = size;
    return;
  }
  response.status = 206;
  if (selection.ranges.size() == 1) {
    const ByteRange& range = selection.ranges.front();
    response.headers.emplace_back("Content-Range", content_range(range, size));
    response.content = open(range);
    response.content_size = range.length;
    return;
  }
  std::string& type = *response.header("Content-Type");
  const std::string boundary = fresh_boundary(bus);
  auto parts = std::make_shared<ByteRanges>(selection.ranges, size, type, boundary, open);
  type = "multipart/byteranges; boundary=" + boundary;
  response.content_size = parts->size();
  response.content = std::move(parts);
}

// Content that came with the answer of the monitor.
class SmallContent : public Content {
 public:
  explicit SmallContent(std::string bytes) : bytes_(std::move(bytes)) {}
  Task<Result<Pieces>> next() override {
    Pieces pieces;
    if (!bytes_.empty()) pieces.push_back(Payload::of(std::exchange(bytes_, {})));
    co_return pieces;
  }

 private:
  std::string bytes_;
};

}  // namespace

Answered get_file(Call call) {
  DFS_CO_VALUE(Moment at, moment_of(*call.request));
  if (!at.is_now()) {
    DFS_AWAIT_VALUE(at, steady_moment_if_possible(call.client(), at));
  }
  DFS_AWAIT_VALUE(OpenFileReply file,
                  call.client().open(OpenFile{
                      .path = call.path, .at = at, .slices = true, .codes = true, .frames = true}));
  const InodeInfo& info = file.info;
  const int64_t now_ms = call.session->bus.wall_ms();
  HttpResponse response;
  describe_content(response, call.path, info, showing_of(*call.request), now_ms);
  DFS_CO_VALUE(const Verdict verdict,
               judge_conditions(*call.request, Selected{etag_of(info), info.modified_ms}, now_ms));
  if (verdict == Verdict::failed) {
    co_return refusal(unmet(call.path, etag_of(info)));
  }
  if (verdict == Verdict::not_modified) {
    response.status = 304;
    response.content_size = info.size;
    co_return response;
  }
  const Selection selection = DFS_AWAIT(ranges_of(call, at, info));
  if (selection.kind == RangeKind::unsatisfied) co_return out_of_range(call.path, info.size);
  Open open;
  if (info.object == 0 && !info.sliced) {
    open = [bytes = file.content.bytes](const ByteRange& range) {
      return std::make_shared<SmallContent>(bytes.substr(range.offset, range.length));
    };
  } else {
    const bool is_now = at.is_now();  // another moment may mean other content for each window
    if (is_now) at.index = file.freshness.applied;
    open = [session = call.session, path = call.path, at = at, info = info, is_now,
            downloads = call.downloads](const ByteRange& range) {
      auto content = std::make_shared<FileContent>(session, path, at, info, range, *downloads);
      if (is_now) content->may_be_hot(info);
      return content;
    };
  }
  answer_ranges(response, selection, info.size, call.session->bus, open);
  co_return response;
}

Answered put_file(Call call) {
  if (call.request->headers.contains("content-range")) {
    co_return Error{
        Code::invalid,
        "Content-Range: a part of a file cannot be replaced; send the whole file, without "
        "this header (curl: without -C)"};
  }
  DFS_CO_VALUE(const GivenByHeaders given, given_by_headers(*call.request, 0664));
  const Result<Pin> pin = DFS_AWAIT(pin_target(call));
  if (!pin) co_return refusal(pin.error());
  DFS_AWAIT_OK(make_parents(call));
  TransferOptions options;
  options.mode = given.mode;
  options.given = given.attributes;
  options.expected_version = pin->version;
  options.expected_ino = pin->ino;
  options.lock = call.lock;
  const Result<TransferReport> report = DFS_AWAIT(store(call, options));
  if (!report) co_return refusal(report.error(), *pin);
  const Result<InodeInfo> info = DFS_AWAIT(look_at(call));
  // Of what was stored, also when another client has replaced it already.
  const bool same = info && info->ino == report->info.ino && info->version == report->info.version;
  const InodeInfo& made = same ? *info : report->info;
  const EntryView entry = DFS_AWAIT(named_view_of(call.path, made, call.session->owner_names()));
  const ChangeView view{entry, report->receipt, report->copies_min};
  HttpResponse response = json_response(view, report->info.version == 1 ? 201 : 200);
  response.headers.emplace_back("ETag", etag_of(made));
  const bool timed = given.attributes.set_modified && (report->left_out & kTimeLeftOut) == 0;
  if (timed) response.headers.emplace_back("X-OC-MTime", "accepted");
  co_return response;
}

}  // namespace dfs::gateway
