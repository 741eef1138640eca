#include "actors/client/snapshot_lists.h"

#include "actors/client/ask.h"

namespace dfs {

Task<Result<std::vector<SnapshotView>>> all_snapshots(Client& client, ListSnapshots request) {
  std::vector<SnapshotView> all;
  do {
    DFS_AWAIT_VALUE(SnapshotList page, ask_monitor(client, request));
    for (SnapshotView& each : page.snapshots) {
      if (request.asks_for(each.name, each.path)) all.push_back(std::move(each));
    }
    request.after = page.next;
  } while (request.after != 0);
  co_return all;
}

Task<Result<std::vector<SnapshotSchedule>>> all_snapshot_schedules(Client& client) {
  std::vector<SnapshotSchedule> all;
  ListSnapshotSchedules request;
  do {
    const Result<SnapshotScheduleList> page = DFS_AWAIT(ask_monitor(client, request));
    if (page.code() == Code::unsupported) break;
    if (!page) co_return page.error();
    all.insert(all.end(), page->schedules.begin(), page->schedules.end());
    request.after = page->next;
  } while (!request.after.empty());
  co_return all;
}

}  // namespace dfs
