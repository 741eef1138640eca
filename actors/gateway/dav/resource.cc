#include "actors/gateway/dav/resource.h"

#include "actors/client/ask.h"
#include "actors/client/trees/in_place.h"
#include "actors/gateway/common/paths.h"

namespace dfs::gateway::dav {

namespace {

bool means_absence(Code code) {
  return code == Code::not_found || code == Code::not_directory;
}

}  // namespace

Identity Resource::content() const {
  Identity identity = entry();
  if (is_link) identity.paths.push_back(real);
  identity.ino = target ? target->ino : 0;
  return identity;
}

Identity Resource::entry() const {
  Identity identity{{path}, target && !is_link ? target->ino : 0};
  if (place != path) identity.paths.push_back(place);
  return identity;
}

// A path without links costs one request.
Task<Result<Resource>> find_resource(Session& session, std::string path) {
  Client& client = session.client;
  Resource resource{std::move(path)};
  Result<StatReply> found = DFS_AWAIT(ask_monitor(client, Stat{resource.path}, Links::refused));
  if (found.code() == Code::is_link) {
    const Result<std::string> place = DFS_AWAIT(real_place_at(client, resource.path, Moment()));
    if (!place && !means_absence(place.code())) co_return place.error();
    if (!place) co_return resource;
    resource.real = resource.place = *place;
    found = DFS_AWAIT(client.stat(Stat{resource.place}));
  }
  resource.is_link = found && found->info.type == FileType::link;
  if (resource.is_link) {
    const Result<std::string> real = DFS_AWAIT(client.resolve(ResolvePath{resource.place}));
    if (!real && !means_absence(real.code())) co_return real.error();
    if (!real) co_return resource;
    resource.real = *real;
    found = DFS_AWAIT(client.stat(Stat{resource.real}));
  }
  if (!found && !means_absence(found.code())) co_return found.error();
  if (!found) co_return resource;
  resource.target = std::move(found->info);
  resource.seen = found->freshness.applied;
  co_return resource;
}

Task<Result<Resource>> find_resource_or_way(Session& session, std::string path) {
  const bool above = path != session.below && is_within(session.below, path);
  if (!above) co_return DFS_AWAIT(find_resource(session, std::move(path)));
  // The answer shows that the token is genuine, and that its way exists.
  DFS_AWAIT_VALUE(const InodeInfo own, session.client.stat(session.below));
  Resource resource{std::move(path)};
  resource.on_the_way = true;
  resource.target = InodeInfo{.ino = own.ino,
                              .type = FileType::directory,
                              .created_ms = own.created_ms,
                              .modified_ms = own.modified_ms};
  co_return resource;
}

std::string next_on_the_way(const Session& session, const std::string& directory) {
  return session.below.substr(0, session.below.find('/', directory.size() + 1));
}

}  // namespace dfs::gateway::dav
