#include "actors/client/list_shared.h"

#include <algorithm>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/paths.h"
#include "messages/doors/rights.h"

namespace dfs {

namespace {

constexpr Duration kIndexingPause = std::chrono::milliseconds(200);
constexpr int kIndexingPausesMax = 15;

}  // namespace

Task<Result<SharedPage>> list_shared(Client& client, ListShared request) {
  SharedPage page;
  for (int pauses = 0;; ++pauses) {
    DFS_AWAIT_VALUE(page.list, ask_monitor(client, request));
    if (!page.list.indexing || !request.after.bytes.empty() || pauses == kIndexingPausesMax) break;
    DFS_AWAIT(sleep(client.bus(), kIndexingPause));
  }
  std::vector<SharedEntry>& entries = page.list.entries;
  std::erase_if(entries, [](const auto& entry) { return entry.path.ends_with(kPartialSuffix); });
  std::ranges::sort(entries, {}, &SharedEntry::path);
  std::set<uint32_t> uids;
  for (const SharedEntry& entry : entries) uids.insert(entry.info.uid);
  if (uids.empty()) co_return page;
  GetUserNames wanted;
  wanted.uids.assign(uids.begin(), uids.end());
  const Result<UserNames> known = DFS_AWAIT(client.user_names(wanted));
  if (!known) co_return page;  // the numbers are enough
  for (const UserName& name : known->names) page.owners[name.uid] = name.user;
  co_return page;
}

const char* right_of(const SharedEntry& entry) {
  if ((entry.rights & kMayWrite) == 0) return "read";
  return (entry.rights & kMayRead) != 0 ? "write" : "write-only";
}

}  // namespace dfs
