#include "actors/client/deep_paths.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr uint32_t kRightToRead = 4;

Error too_long_for(const std::string& what) {
  return Error{Code::bad_name, "the path is longer than " + what +
                                   "; move a directory above it nearer to the root"};
}

template <Request R>
Task<Result<typename R::Reply>> ask_by_inode(Calls* calls, R request, Duration deadline) {
  CallOptions options;
  options.deadline = deadline;
  Result<Answer<R>> answer =
      DFS_AWAIT(calls->ask<R>("monitor", std::move(request), std::move(options)));
  if (answer) co_return std::move(answer->message);
  // Until the first mount, the heads do not know the names of inodes. No walk may take that for
  // an entry that is gone.
  if (is_stale(answer.error())) co_return too_long_for("4096 bytes");
  co_return answer.error();
}

// The last step of the way.
Task<Result<At>> approach(Calls* calls, std::string path, Moment moment, Duration deadline) {
  if (path.size() > kDeepPathBytesMax) co_return too_long_for("16384 bytes");
  if (!moment.is_now()) co_return too_long_for("4096 bytes, the limit for a view of one moment");
  At at{kRootIno, std::move(path)};
  while (is_deep(at.path)) {
    const size_t cut = at.path.rfind('/', kPathBytesMax);
    if (cut == 0 || cut == std::string::npos) co_return Error{Code::bad_name, bad_path(at.path)};
    const LookUp step{{at.in, at.path.substr(0, cut)}};
    DFS_AWAIT_VALUE(const StatReply found, ask_by_inode(calls, step, deadline));
    at.in = found.info.ino;
    at.path.erase(0, cut);
  }
  co_return at;
}

}  // namespace

Task<Result<StatReply>> ask_deep(Calls* calls, Stat request, Duration deadline) {
  DFS_AWAIT_VALUE(const At at, approach(calls, request.path, request.at, deadline));
  const LookUp last{at};
  co_return DFS_AWAIT(ask_by_inode(calls, last, deadline));
}

Task<Result<ListReply>> ask_deep(Calls* calls, List request, Duration deadline) {
  const Stat stat{request.path, false, request.at};
  DFS_AWAIT_VALUE(const StatReply found, ask_deep(calls, stat, deadline));
  const ReadDirectory page{found.info.ino, {}, request.after, request.limit, request.sparse};
  co_return DFS_AWAIT(ask_by_inode(calls, page, deadline));
}

Task<Result<XattrList>> ask_deep(Calls* calls, GetXattrs request, Duration deadline) {
  const Stat stat{request.path, false, request.at};
  DFS_AWAIT_VALUE(const StatReply found, ask_deep(calls, stat, deadline));
  const ReadXattrs all{found.info.ino};
  DFS_AWAIT_VALUE(XattrList list, ask_by_inode(calls, all, deadline));
  if (request.name.empty()) co_return list;
  std::erase_if(list.xattrs, [&](const Xattr& xattr) { return xattr.name != request.name; });
  if (list.xattrs.empty()) co_return Error{Code::not_found, "it has no attribute " + request.name};
  co_return list;
}

Task<Result<OpenFileReply>> ask_deep(Calls* calls, OpenFile request, Duration deadline) {
  DFS_AWAIT_VALUE(const At at, approach(calls, request.path, request.at, deadline));
  const ReadSlices open{.file = at, .rights = kRightToRead, .frames = true};
  DFS_AWAIT_VALUE(SliceList list, ask_by_inode(calls, open, deadline));
  OpenFileReply file;
  file.info = std::move(list.info);
  file.info.object = 0;
  file.info.sliced = file.info.size > 0;
  file.freshness = list.freshness;
  co_return file;
}

}  // namespace dfs
