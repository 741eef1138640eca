#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

// Tickets of users who were lost with the heads stay valid until they expire. So no later user may
// get one of their numbers. Nodes and gateways take only a higher version than the one they know.
Result<Noted> renumber_users(PendingRows& rows, const RenumberUsers& command) {
  constexpr uint64_t kUidsLeftOut = 10'000;
  DFS_CHECK(note_lost_entries(rows, command.left_out));
  DFS_VALUE(std::optional<UsersRow> all, rows.get<UsersRow>(keys::users()));
  if (!all) return Noted();
  all->version = rows.index();
  if (!command.cluster.empty()) all->cluster = command.cluster;
  all->next_uid += static_cast<uint32_t>(kUidsLeftOut * command.incarnations);
  rows.put(keys::users(), *all);
  return Noted();
}

}  // namespace dfs::lock
