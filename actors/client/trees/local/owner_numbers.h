// Owners travel by name, as with rsync: ada here is ada there, whatever her numbers are. An owner
// who has no name on the other side keeps the number.
#pragma once

#include <map>

#include "actors/client/client.h"

namespace dfs::trees {

enum class Owner : uint8_t { user, group };

// Looks each number up once. In the cluster, a private group has the name of its user.
class OwnerNumbers {
 public:
  // Without `by_name`, all numbers stay.
  OwnerNumbers(Client& client, bool by_name) : client_(client), by_name_(by_name) {}

  // `to_cluster`: `id` is a number of this machine, and the result is that of the cluster.
  Task<uint32_t> translate(Owner kind, uint32_t id, bool to_cluster);
  Task<std::vector<AclEntry>> translate(std::vector<AclEntry> list, bool to_cluster);

 private:
  Task<uint32_t> number_there(Owner kind, uint32_t id);
  Task<uint32_t> number_here(Owner kind, uint32_t id);
  Task<UserNames> ask(GetUserNames request);

  Client& client_;
  const bool by_name_;
  std::map<std::tuple<Owner, uint32_t, bool>, uint32_t> known_;
  bool looking_ = false;  // other flows wait meanwhile, because they mostly want the same number
  Signal looked_;
  bool unanswered_ = false;  // the cluster tells no names
};

}  // namespace dfs::trees
