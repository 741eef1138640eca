#include "actors/monitor/joined_requests.h"

#include <algorithm>
#include <set>

namespace dfs {

namespace {

// The request, if it may join those that change `paths`.
template <Request R>
std::optional<R> joinable(const JoinedChange& change, std::set<std::string>& paths) {
  Result<R> request = decode<R>(change.request.bytes);
  if (!request) return std::nullopt;
  std::string path = joinable_path(*request);
  if (path.empty() || !paths.insert(std::move(path)).second) return std::nullopt;
  return std::move(*request);
}

// Like the prepare functions. Whatever the error is, the sender will send the change alone.
Result<std::string> prepare_joined(CommitRequests& commits, const JoinedChange& change,
                                   std::set<std::string>& paths) {
  if (change.type == Type::PutKey) {
    if (const auto put = joinable<PutKey>(change, paths)) return commits.prepare_put(*put);
  } else if (change.type == Type::DeleteKey) {
    if (joinable<DeleteKey>(change, paths)) return std::string();
  } else if (change.type == Type::CommitFile) {
    if (const auto file = joinable<CommitFile>(change, paths)) return commits.prepare_file(*file);
  }
  return Error{Code::invalid, "this change needs a log entry of its own"};
}

// An empty pack cannot be opened, so the entry leaves out all changes after a bad one.
JoinedChange prepare_joined_pack(CommitRequests& commits, JoinedChange change) {
  Result<CommitPack> commit = decode<CommitPack>(change.request.bytes);
  if (!commit) return {Type::CommitPack};
  Result<std::string> prepared = commits.prepare_packed_files(std::move(*commit));
  if (!prepared) return {Type::CommitPack};
  if (!prepared->empty()) change.request.bytes = std::move(*prepared);
  return change;
}

}  // namespace

// The entry goes into the log even if no change is left. So a repetition gets the same answer.
void JoinedRequests::on(const Envelope& envelope, const JoinChanges& request) {
  if (head_.replica.level() < kJoinedLevel) {
    return head_.service.refuse(envelope,
                                Error{Code::unsupported, "some heads run an earlier version"});
  }
  size_t bytes = 0;
  for (const JoinedChange& change : request.changes) bytes += change.request.bytes.size();
  if (bytes > kJoinedBytesMax) {
    return head_.service.refuse(
        envelope, Error{Code::too_large, "the changes have over 512 KiB; join fewer"});
  }
  const auto removes = [](const JoinedChange& change) { return change.type == Type::DeleteKey; };
  JoinChanges entry{{}, std::ranges::all_of(request.changes, removes)};
  std::set<std::string> paths;
  for (const JoinedChange& change : request.changes) {
    Result<std::string> prepared = prepare_joined(commits_, change, paths);
    JoinedChange& logged = entry.changes.emplace_back();
    if (!prepared) continue;
    logged = {change.type,
              {prepared->empty() ? change.request.bytes : std::move(*prepared)},
              change.trace};
  }
  if (const JoinedChange& last = request.changes.back(); last.type == Type::CommitPack) {
    entry.changes.back() = prepare_joined_pack(commits_, last);
  }
  head_.service.change_with(envelope, JoinChanges::kType, encode(entry));
}

}  // namespace dfs
