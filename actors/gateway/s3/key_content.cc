#include "actors/gateway/s3/key_content.h"

#include "actors/gateway/s3/binding.h"
#include "actors/gateway/s3/headers.h"
#include "messages/reasons.h"

namespace dfs::gateway::s3 {

namespace {

// Enough for slices, and too little for a cache of parts: the windows hold those.
constexpr uint64_t kReadMemoryBytes = kPartBytes;
constexpr uint64_t kAskedSlicesBytes = 16 << 20;  // the range of one question to the heads

OpenKey open_in_any_format(KeyName name, FileRange range) {
  OpenKey request{std::move(name), range};
  request.knows_key_checks = request.packs = request.codes = request.frames = true;
  return request;
}

Task<Result<KeyView>> open_finished(const Call& call, KeyName name, FileRange range) {
  OpenKey request = open_in_any_format(std::move(name), range);
  // Rules go by the name of a key, so no link may lead to another one.
  request.plain = call.lent || call.signer.has_policies();
  Result<KeyView> view = DFS_AWAIT(call.ask(request));
  if (!view && view.error().has_reason(reason::kMarker) && !request.name.version.empty()) {
    view.error().cause["s3"] = "MethodNotAllowed";
  }
  if (!view || !view->content.info.unfinished || range.length == 0) co_return view;
  // A mount writes to the file. If this fails, the read still works unless the mount goes on.
  const auto finished = DFS_AWAIT(call.ask(FinishVersion{{kRootIno, request.name.path()}}));
  if (!finished || !request.name.version.empty()) co_return view;
  request.at = finished->receipt.index;
  const InodeInfo& opened = view->content.info;
  const InodeInfo& kept = finished->inodes.front();
  if (kept.ino != opened.ino || kept.version != opened.version) view = DFS_AWAIT(call.ask(request));
  if (view) view->freshness.applied = request.at;
  co_return view;
}

}  // namespace

Task<Result<KeyView>> open_key(const Call& call, KeyName name, FileRange range) {
  DFS_AWAIT_VALUE(KeyView view, open_finished(call, std::move(name), range));
  drop_stale_metadata(view.metadata, mark_of(view));
  if (call.judged.empty() || call.judged == identity_of(view)) co_return view;
  co_return Error{Code::busy, "the key has just changed; try again"};
}

std::string identity_of(const KeyView& view) {
  return std::to_string(view.content.info.ino) + " " + value_in(view.metadata, kTagsMetadata) +
         " " + value_in(view.metadata, kGrantsMetadata);
}

Result<Verdict> judge_reading(const Call& call, const std::string& prefix, const KeyEntry& entry) {
  HttpRequest plain;
  plain.method = "GET";
  for (const auto& [name, value] : call.request.headers) {
    if (!name.starts_with(prefix + "if-")) continue;
    const bool bare_tag = name.ends_with("match") && value != "*" && !value.contains('"');
    plain.headers[name.substr(prefix.size())] = bare_tag ? in_quotes(value) : value;
  }
  const Selected there{in_quotes(entry.etag), entry.modified_ms};
  DFS_VALUE(const Verdict verdict, judge_conditions(plain, there, call.bus().wall_ms()));
  const bool failed = prefix.empty() ? verdict == Verdict::failed : verdict != Verdict::holds;
  if (failed) return fault("PreconditionFailed", "a condition of the request does not hold");
  return verdict;
}

KeyContent::KeyContent(const Call& call, KeyName name, KeyView opened, uint64_t known_from,
                       ByteRange range)
    : WindowedContent(call.bus(), range, call.downloads, call.signer.session->user),
      session_(call.acting()),
      asker_(call.signer.session),
      name_(std::move(name)),
      key_(call.key),
      info_(opened.content.info),
      opened_at_(opened.freshness.applied),
      memory_(call.bus(), kReadMemoryBytes),
      reader_(call.client().workbench(), {}, memory_,
              [this](FileRange next) { return ask(next); }) {
  name_.version = opened.entry.version;
  if (!key_) may_be_hot(info_);  // the gateway keeps nothing that needs the key of a customer
  reader_.learn(known_from, std::move(opened.content));
}

// The present needs no history. Only when the key has changed, it asks for the past.
Task<Result<SliceList>> KeyContent::ask(FileRange range) {
  for (OpenKey request = open_in_any_format(name_, range);; request.at = opened_at_) {
    Result<KeyView> view = DFS_AWAIT(ask_monitor(session_->client, request));
    if (!view && (request.at != 0 || is_retryable(view.code()))) co_return view.error();
    if (view && view->content.info.ino == info_.ino &&
        view->content.info.version == info_.version) {
      DFS_CO_CHECK(key_.open(*view));
      co_return std::move(view->content);
    }
    if (request.at != 0) co_return Error{Code::conflict, name_.path() + " changed during the read"};
  }
}

// A window is one part of an object, so that it leaves as soon as its node has answered.
Task<Result<uint64_t>> KeyContent::cut(ByteRange rest, uint64_t most) {
  DFS_CO_CHECK(asker_->standing);
  const FileRange near{rest.offset, std::min(rest.length, kAskedSlicesBytes)};
  DFS_AWAIT_VALUE(const std::vector<SliceRun> runs, reader_.runs(near));
  const SliceRun& run = runs.front();
  uint64_t length = kPartBytes;
  if (run.object != nullptr && run.member == nullptr && !run.object->compression().is_set()) {
    const uint64_t in_part = run.object->part_at(run.object_offset).end() - run.object_offset;
    if (in_part <= run.length) length = in_part;
  }
  co_return std::min({length, most, rest.length});
}

Task<Result<void>> KeyContent::fetch(std::shared_ptr<Window> window) {
  DFS_AWAIT_VALUE(Pieces pieces, reader_.read({window->range.offset, window->range.length}, false));
  for (Payload& piece : pieces) window->add(std::move(piece));
  co_return Result<void>();
}

Task<Result<std::string>> KeyContent::read(size_t size) {
  std::string bytes;
  while (bytes.size() < size) {
    if (unread_.empty()) {
      DFS_AWAIT_VALUE(const Pieces pieces, next());
      if (pieces.empty()) break;
      unread_.assign(pieces.begin(), pieces.end());
    }
    Payload& first = unread_.front();
    const size_t taken = std::min(first.size(), size - bytes.size());
    bytes += first.view().substr(0, taken);
    first = first.slice(taken, first.size() - taken);
    if (first.empty()) unread_.pop_front();
  }
  co_return bytes;
}

}  // namespace dfs::gateway::s3
