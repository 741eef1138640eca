// What an address of WebDAV stands for. Symbolic links give one file several addresses.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/gateway/common/sessions.h"

namespace dfs::gateway::dav {

// All by which a lock may know one file or directory.
struct Identity {
  std::vector<std::string> paths;
  Ino ino = 0;  // 0: nothing is there, or only the paths count
};

struct Resource {
  std::string path;                      // as the client names it
  std::string place = path;              // of the entry: without links above the last name
  std::string real = place;              // without any link
  std::optional<InodeInfo> target = {};  // what is at `real`
  bool is_link = false;                  // the entry at `place`
  LogIndex seen = 0;                     // the state of the log that has this `target`
  // A directory above the one that the token is for. The cluster tells the token nothing about it,
  // so `target` has the times and the number of the token's own directory.
  bool on_the_way = false;

  bool is_collection() const { return target && target->type == FileType::directory; }
  // What a read or a write reaches.
  Identity content() const;
  // What a removal or a rename reaches: a link itself, and not what it leads to.
  Identity entry() const;
};

// The session must outlive the task. `target` is empty if nothing is there.
Task<Result<Resource>> find_resource(Session& session, std::string path);
// The same, but it also finds the directories on the way to that of a token.
Task<Result<Resource>> find_resource_or_way(Session& session, std::string path);
// The only entry that a token sees in a directory on its way.
std::string next_on_the_way(const Session& session, const std::string& directory);

}  // namespace dfs::gateway::dav
