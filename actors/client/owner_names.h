// The names of the owners and groups of files, for one answer of a door.
#pragma once

#include <map>
#include <string>

#include "actors/client/client.h"

namespace dfs {

// First want() each number, then learn() their names with one question.
class OwnerNames {
 public:
  // The asker's own name needs no question. Without a name the asker has no ticket, and asks
  // nothing.
  OwnerNames(Client& client, const std::string& user, uint32_t uid, uint32_t gid);

  void want_user(uint32_t uid);
  void want(const InodeInfo& info);
  // It waits two seconds at most. Without an answer the numbers stay.
  Task<void> learn();

  // The name, or the number as text.
  std::string user(uint32_t uid) const;
  std::string group(uint32_t gid) const;

 private:
  Client& client_;
  bool may_ask_;
  std::map<uint32_t, std::string> users_;
  std::map<uint32_t, std::string> groups_;
  GetUserNames wanted_;
};

}  // namespace dfs
