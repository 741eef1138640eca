// Asks what other users have shared with this one (messages/doors/shared.h).
#pragma once

#include <map>
#include <string>

#include "actors/client/client.h"
#include "messages/doors/shared.h"

namespace dfs {

struct SharedPage {
  SharedList list;                         // by path, without unfinished uploads
  std::map<uint32_t, std::string> owners;  // names by uid; a removed user has none
};

// One page. If the heads still build their index, it waits a few seconds for them.
Task<Result<SharedPage>> list_shared(Client& client, ListShared request);

// "read", "write" (which includes reading) or "write-only".
const char* right_of(const SharedEntry& entry);

}  // namespace dfs
