// Symbolic links: making them, and finding out where they lead. Extended attributes.
#include <algorithm>

#include "actors/client/deep_paths.h"
#include "actors/client/operations/client_state.h"

namespace dfs {

Error Client::State::too_many_links(const Error& error) {
  return Error{Code::loop, "more than 40 symbolic links on the way", error.cause};
}

Task<Result<uint32_t>> Client::State::follow(Error error, std::vector<Way> ways) {
  const std::string path = error.cause["path"];
  const std::string at = error.cause["at"];
  uint32_t links = 0;
  std::optional<ResolvePathReply> real;
  const Way* resolved = nullptr;
  for (const Way& way : ways) {
    // Of many paths, it is in the way of all that lead through it.
    const bool through = way.path->starts_with(at + '/');
    if (at.empty() || !path.starts_with(at) || (*way.path != path && !through)) continue;
    if (resolved == nullptr || way.stale != resolved->stale || way.at != resolved->at) {
      DFS_AWAIT_VALUE(const ResolvePathReply reply, ask(ResolvePath{at, way.stale, way.at}));
      real = reply;
      resolved = &way;
      // What was a link just now may be none any more; that counts too, so that this ends.
      links += std::max(real->links, 1u);
    }
    const std::string rest = way.path->substr(at.size());
    *way.path = real->path == "/" && !rest.empty() ? rest : real->path + rest;
  }
  if (links == 0) co_return error;
  co_return links;
}

Task<Result<std::string>> Client::resolve(ResolvePath request) {
  DFS_AWAIT_VALUE(ResolvePathReply reply, state_->ask(std::move(request)));
  co_return std::move(reply.path);
}

Task<Result<MakeLinkReply>> Client::make_link(std::string path, std::string target) {
  return make_link(MakeLink{std::move(path), std::move(target), {}});
}

Task<Result<MakeLinkReply>> Client::make_link(MakeLink request, Links links) {
  return state_->ask_there(std::move(request), links);
}

Task<Result<SetXattrReply>> Client::set_xattr(SetXattr request) {
  return state_->ask_there(std::move(request));
}

Task<Result<XattrList>> Client::xattrs(GetXattrs request) {
  if (is_deep(request.path))
    return ask_deep(&calls(), std::move(request), state_->settings.deadline);
  return state_->ask_there(std::move(request));
}

}  // namespace dfs
