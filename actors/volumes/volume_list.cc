#include "actors/volumes/volume_list.h"

#include <algorithm>
#include <map>

#include "actors/client/trees/tree_walk.h"

namespace dfs::volumes {

Task<Result<std::vector<ListedVolume>>> list_volumes(Client& client, Places places) {
  std::map<std::string, std::optional<uint64_t>> used;
  ListQuotas request{"", {}, places.root()};
  do {
    DFS_AWAIT_VALUE(const QuotaList page, client.quotas(request));
    for (const QuotaView& quota : page.quotas) used[quota.path] = quota.bytes_used;
    request.after = page.next;
  } while (!request.after.bytes.empty());

  std::vector<ListedVolume> all;
  DFS_AWAIT_VALUE(TreeWalk walk, walk_from(client, places.root(), {}, {.depth_max = 1}));
  while (true) {
    DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
    if (!entry) break;
    if (entry->depth == 0 || !entry->directory() || !entry->info.has_xattrs) continue;
    const Result<Record> record = DFS_AWAIT(read_record(client, entry->path));
    if (record.code() == Code::exists || record.code() == Code::not_found) continue;
    DFS_CO_CHECK(record);
    const std::string handle = places.handle_of(entry->name());
    all.push_back({handle, *record, used[handle]});
  }
  std::ranges::sort(
      all, {}, [](const ListedVolume& each) { return std::tie(each.record.claim, each.handle); });
  co_return all;
}

}  // namespace dfs::volumes
