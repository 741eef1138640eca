#include "actors/client/trees/in_place.h"

#include <set>

#include "actors/client/ask.h"

namespace dfs {

namespace {

// Sends the request, and again after it has removed a link at one of `places`. Each place gets one
// removal, so this ends although somebody makes the link again.
Task<Result<CopyFilesReply>> ask_over_links(Client& client, CopyFiles request,
                                            std::set<std::string> places, LockOptions lock) {
  while (true) {
    Result<CopyFilesReply> reply = DFS_AWAIT(ask_within(client, request, Duration::zero()));
    if (reply.code() != Code::is_link) co_return reply;
    Remove removal{reply.error().cause["at"]};
    if (places.erase(removal.path) == 0) co_return reply;
    removal.under = {lock.take, lock.owner, {}};
    const Result<RemoveReply> removed = DFS_AWAIT(ask_within(client, removal, Duration::zero()));
    if (!removed && removed.code() != Code::not_found) co_return removed.error();
  }
}

}  // namespace

Task<Result<std::string>> real_place_at(Client& client, std::string path, Moment at) {
  // A ticket or a snapshot for one directory knows nothing of the directory above it. So the
  // question is about the path itself, and only a link there needs a second one.
  const Result<StatReply> plain =
      DFS_AWAIT(ask_within(client, Stat{path, false, at}, Duration::zero()));
  if (plain || plain.code() == Code::not_found) co_return path;
  if (plain.code() != Code::is_link) co_return plain.error();
  const size_t slash = path.rfind('/');
  DFS_AWAIT_VALUE(const std::string above,
                  client.resolve(ResolvePath{path.substr(0, slash), false, at}));
  co_return (above == "/" ? "" : above) + path.substr(slash);
}

Task<Result<std::string>> place_to_restore(Client& client, std::string path, Moment at) {
  DFS_AWAIT_VALUE(const std::string now, real_place_at(client, path, Moment()));
  if (now == path) co_return now;
  DFS_AWAIT_VALUE(const std::string then, real_place_at(client, path, at));
  if (now == then) co_return now;
  co_return Error{Code::is_link,
                  "a symbolic link above " + path + " now leads to another place, " + now +
                      "; remove the link first, or use dfsctl restore --to",
                  {{"path", path}}};
}

Task<Result<CopyFilesReply>> copy_files_in_place(Client& client, CopyFiles request,
                                                 LockOptions lock) {
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  request.under = {lock.take, lock.owner, {}};
  std::set<std::string> places;
  for (const FileCopy& copy : request.copies) places.insert(copy.to);
  DFS_AWAIT_VALUE(CopyFilesReply reply, ask_over_links(client, request, places, lock));
  if (reply.files.size() == request.copies.size()) co_return reply;
  co_return Error{Code::malformed, "a head copied another number of files"};
}

}  // namespace dfs
