// Visits every message that the build has found in a header. Include the header of a new
// conversation here; the compiler names its messages until then.
#pragma once

#include "actors/accounts/machine/factor_machine.h"
#include "actors/accounts/machine/health_machine.h"
#include "actors/accounts/machine/lost_sessions.h"
#include "actors/accounts/machine/policy_machine.h"
#include "actors/accounts/machine/role_stamps.h"
#include "actors/accounts/machine/settings_machine.h"
#include "actors/lock/commands.h"
#include "actors/lock/lock_commands.h"
#include "actors/monitor/census/commands.h"
#include "actors/monitor/retrieval/commands.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/machine_rows.h"
#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/rows/probe_entry.h"
#include "actors/monitor/rows/safety_rows.h"
#include "actors/monitor/rows/sealing_row.h"
#include "actors/monitor/rows/tally_rows.h"
#include "actors/monitor/vault/commands.h"
#include "actors/monitor/vault/saved_kit.h"
#include "messages/agents.h"
#include "messages/blocks.h"
#include "messages/cluster.h"
#include "messages/cluster/archive.h"
#include "messages/cluster/backup.h"
#include "messages/cluster/examination.h"
#include "messages/cluster/following.h"
#include "messages/cluster/health.h"
#include "messages/cluster/holdings.h"
#include "messages/cluster/key_change.h"
#include "messages/cluster/known_heads.h"
#include "messages/cluster/log_in_trial.h"
#include "messages/cluster/lost_sessions.h"
#include "messages/cluster/maintenance.h"
#include "messages/cluster/member_checks.h"
#include "messages/cluster/moves.h"
#include "messages/cluster/passes.h"
#include "messages/cluster/probes.h"
#include "messages/cluster/rescue.h"
#include "messages/cluster/sealing.h"
#include "messages/cluster/servers.h"
#include "messages/cluster/space.h"
#include "messages/cluster/tls.h"
#include "messages/cluster/traces.h"
#include "messages/cluster/trends.h"
#include "messages/cluster/troubled_files.h"
#include "messages/cluster/vault.h"
#include "messages/cluster/vault_kit.h"
#include "messages/cluster/vault_restore.h"
#include "messages/counts.h"
#include "messages/crypto/hand_over.h"
#include "messages/doors/access_keys.h"
#include "messages/doors/activity.h"
#include "messages/doors/bucket_lists.h"
#include "messages/doors/bucket_owners.h"
#include "messages/doors/bucket_rules.h"
#include "messages/doors/buckets.h"
#include "messages/doors/conditions.h"
#include "messages/doors/fences.h"
#include "messages/doors/found_packs.h"
#include "messages/doors/joined.h"
#include "messages/doors/key_events.h"
#include "messages/doors/moments.h"
#include "messages/doors/mounts.h"
#include "messages/doors/name_changes.h"
#include "messages/doors/named_policies.h"
#include "messages/doors/packs.h"
#include "messages/doors/past.h"
#include "messages/doors/prolonged.h"
#include "messages/doors/schedules.h"
#include "messages/doors/shared.h"
#include "messages/doors/shares.h"
#include "messages/doors/tree_sizes.h"
#include "messages/endings.h"
#include "messages/envelope.h"
#include "messages/events.h"
#include "messages/grant_keys.h"
#include "messages/heads.h"
#include "messages/links.h"
#include "messages/locks.h"
#include "messages/namespace.h"
#include "messages/pool_keys.h"
#include "messages/quotas.h"
#include "messages/raft.h"
#include "messages/rebuild.h"
#include "messages/reclaim.h"
#include "messages/repair.h"
#include "messages/small_files.h"
#include "messages/snapshots.h"
#include "messages/tasks.h"
#include "messages/teams/groups.h"
#include "messages/teams/oidc.h"
#include "messages/teams/people.h"
#include "messages/teams/second_factor.h"
#include "messages/user_names.h"
#include "messages/users.h"
#include "messages/xattrs.h"

namespace dfs::samples {

// Whether the message travels on sockets. The others are entries of the log.
constexpr bool is_sent(Type type) {
  return type < Type::BecomeLeader || (type >= Type::SignUp && type < Type::CreateCluster);
}

template <bool sent, class Visitor>
void for_each_type(Visitor& visit) {
  using namespace lock;
#define DFS_TYPE(name, number) \
  if constexpr (is_sent(Type{number}) == sent) visit.template operator()<name>();
#include "messages/type_list.inc"
#undef DFS_TYPE
}

// Calls visit.operator()<T>() for every message that may appear on a socket.
template <class Visitor>
void for_each_message(Visitor&& visit) {
  visit.template operator()<ErrorReply>();
  for_each_type<true>(visit);
}

// The same for the entries of the log, which must stay readable as long as logs do.
template <class Visitor>
void for_each_command(Visitor&& visit) {
  for_each_type<false>(visit);
}

}  // namespace dfs::samples
