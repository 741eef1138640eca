// The operations on names that are one request, and what is known of the cluster.
#include "actors/client/deep_paths.h"
#include "actors/client/operations/byte_copy.h"
#include "actors/client/operations/client_state.h"
#include "actors/client/transfers/sliced_content.h"

namespace dfs {

Task<Result<InodeInfo>> Client::stat(std::string path) {
  DFS_AWAIT_VALUE(StatReply reply, stat(Stat{std::move(path)}));
  co_return std::move(reply.info);
}

Task<Result<ListReply>> Client::list(std::string path, std::string after, uint32_t limit) {
  return list(List{std::move(path), std::move(after), limit});
}

Task<Result<StatReply>> Client::stat(Stat request) {
  if (is_deep(request.path))
    return ask_deep(&calls(), std::move(request), state_->settings.deadline);
  return state_->ask_there(std::move(request));
}

Task<Result<ListReply>> Client::list(List request, Links links) {
  request.sparse = true;
  if (is_deep(request.path))
    return ask_deep(&calls(), std::move(request), state_->settings.deadline);
  return state_->ask_there(std::move(request), links);
}

Task<Result<MakeDirReply>> Client::make_dir(std::string path, bool parents) {
  MakeDir request;
  request.path = std::move(path);
  request.parents = parents;
  return make_dir(std::move(request));
}

Task<Result<MakeDirReply>> Client::make_dir(MakeDir request, Links links) {
  return state_->ask_there(std::move(request), links);
}

Task<Result<RenameReply>> Client::rename(std::string from, std::string to, bool replace) {
  return rename(Rename{std::move(from), std::move(to), replace}, LockOptions());
}

Task<Result<RemoveReply>> Client::remove(std::string path, bool recursive) {
  return remove(Remove{std::move(path), recursive}, LockOptions());
}

namespace {

LockWish wish_for(const std::string& path, bool subtree, const LockOptions& options,
                  const char* label) {
  LockWish wish;
  wish.target.path = path;
  wish.target.subtree = subtree;
  wish.wait = options.wait;
  wish.label = label;
  wish.waiting = options.waiting;
  return wish;
}

}  // namespace

// The names are locked in their order, so that two who exchange files do not wait for each other.
Task<Result<RenameReply>> Client::State::rename(Rename request, LockOptions lock) {
  std::vector<LockWish> wishes = {wish_for(request.from, true, lock, "mv"),
                                  wish_for(request.to, true, lock, "mv")};
  if (request.to < request.from) std::swap(wishes[0], wishes[1]);
  return ask_heeding(std::move(request), std::move(wishes), std::move(lock));
}

Task<Result<RemoveReply>> Client::State::remove(Remove request, LockOptions lock) {
  std::vector<LockWish> wishes = {wish_for(request.path, request.recursive, lock, "rm")};
  return ask_heeding(std::move(request), std::move(wishes), std::move(lock));
}

Task<Result<CopyFileReply>> Client::State::copy(CopyFile request, LockOptions lock) {
  request.plain_mode = true;
  std::vector<LockWish> wishes = {wish_for(request.to, false, lock, "cp")};
  Result<CopyFileReply> shared = DFS_AWAIT(ask_heeding(request, std::move(wishes), lock));
  // A put cannot show the fence of the request.
  if (shared || !needs_byte_copy(shared.error()) || request.fence != 0) co_return shared;
  const ByteCopy terms{request.at, false, request.expected_version, std::move(lock)};
  DFS_AWAIT_VALUE(const CopyFilesReply reply, copy_bytes(client, shared.error(), terms));
  const CopiedFile& file = reply.files.front();
  co_return CopyFileReply{file.ino, file.version, file.size, file.created, reply.receipt};
}

Task<Result<RenameReply>> Client::rename(Rename request, LockOptions lock) {
  std::vector<State::Way> ways(2);
  ways[0].path = &request.from;
  ways[1].path = &request.to;
  co_return DFS_AWAIT(state_->through_links<RenameReply>(
      std::move(ways), [&] { return state_->rename(request, lock); }));
}

Task<Result<RemoveReply>> Client::remove(Remove request, LockOptions lock) {
  std::vector<State::Way> ways(1);
  ways[0].path = &request.path;
  co_return DFS_AWAIT(state_->through_links<RemoveReply>(
      std::move(ways), [&] { return state_->remove(request, lock); }));
}

Task<Result<CopyFileReply>> Client::copy(CopyFile request, LockOptions lock) {
  std::vector<State::Way> ways(2);
  ways[0].path = &request.from;
  ways[0].at = request.at;
  ways[1].path = &request.to;
  co_return DFS_AWAIT(state_->through_links<CopyFileReply>(
      std::move(ways), [&] { return state_->copy(request, lock); }));
}

Task<Result<HistoryList>> Client::history(GetHistory request) {
  return state_->ask_there(std::move(request));
}

Task<Result<LockList>> Client::list_locks(ListLocks request) {
  return state_->ask(std::move(request));
}

Task<Result<ReleaseLockReply>> Client::break_lock(LockId lock) {
  return state_->ask(BreakLock{lock});
}

Task<Result<ReleaseLockReply>> Client::release_lock(LockId lock, std::string owner) {
  return state_->ask(ReleaseLock{lock, std::move(owner)});
}

Task<Result<OpenFileReply>> Client::open(std::string path) {
  return open(OpenFile{std::move(path)});
}

Task<Result<OpenFileReply>> Client::open(OpenFile request) {
  if (!request.slices) co_return DFS_AWAIT(state_->ask_there(std::move(request)));
  Transfer transfer(workbench(), {});
  std::vector<State::Way> ways(1);
  ways[0] = {&request.path, request.stale, request.at};
  Result<OpenFileReply> file = DFS_AWAIT(state_->through_links<OpenFileReply>(
      std::move(ways), [&] { return open_to_read(transfer, request); }));
  if (!file) co_return traced(std::move(file).error(), transfer.options.trace);
  co_return file;
}

Task<Result<ClusterMap>> Client::map() {
  return state_->ask(GetMap{});
}

Task<Result<ClusterStatus>> Client::status(bool stale, Duration deadline) {
  return state_->ask(GetStatus{stale}, deadline);
}

Task<Result<CountsList>> Client::counts(GetCounts request, Duration deadline) {
  return state_->ask(std::move(request), deadline);
}

Task<Result<Pong>> Client::ping(Duration deadline) {
  return state_->ask_service("monitor-replica", Ping{}, deadline);
}

}  // namespace dfs
