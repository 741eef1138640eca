#include "actors/monitor/maintenance_requests.h"

#include <algorithm>

#include "actors/monitor/cluster/operations.h"
#include "actors/replica/laggards.h"

namespace dfs {

namespace {

constexpr Duration kLookForSigns = std::chrono::milliseconds(50);
constexpr int kHeartbeatsAwaited = 6;

// "storage/3 and head 2"
std::string names_in(const Absent& some) {
  constexpr size_t kNamedMax = 8;
  std::vector<std::string> names;
  for (const NodeId node : some.nodes) names.push_back("storage/" + std::to_string(node));
  for (const MemberId head : some.heads) names.push_back("head " + std::to_string(head));
  if (names.size() > kNamedMax) {
    names.resize(kNamedMax);
    names.back() = "others";
  }
  std::string text;
  for (size_t i = 0; i < names.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
  }
  return text;
}

Absent only_those(Absent some, const Absent& machine, bool on_it) {
  std::erase_if(some.nodes, [&](NodeId node) { return machine.nodes.contains(node) != on_it; });
  std::erase_if(some.heads, [&](MemberId head) { return machine.heads.contains(head) != on_it; });
  return some;
}

// The voter on another machine that lacks least; 0: there is none.
MemberId successor_among(const std::vector<HeadStatus>& heads, const Absent& absent) {
  const auto rank = [](const HeadStatus& head) {
    return std::tuple(head.damaged.empty(), head.full.empty(), head.match);
  };
  const HeadStatus* best = nullptr;
  for (const HeadStatus& head : heads) {
    if (head.standing != Standing::voter || absent.heads.contains(head.head)) continue;
    if (best == nullptr || rank(head) > rank(*best)) best = &head;
  }
  return best == nullptr ? 0 : best->head;
}

}  // namespace

void MaintenanceRequests::on(const Envelope& envelope, const MaintainNode& request) {
  if (scope_.size() >= kWaitingMax) {
    return head_.service.refuse(envelope,
                                Error{Code::busy, "too many requests about maintenance wait"});
  }
  if (request.action != MaintainAction::ask && head_.cluster.level() < kServersLevel) {
    return head_.service.refuse(
        envelope, Error{Code::unsupported,
                        "some heads are too old for a maintenance; upgrade all heads first"});
  }
  scope_.spawn(serve(origin_of(envelope), request, authority_.asker().user));
}

Task<void> MaintenanceRequests::serve(Envelope origin, MaintainNode request, std::string by) {
  Result<MaintenanceReply> reply = DFS_AWAIT(judge_afresh(request));
  if (reply && request.action != MaintainAction::ask) {
    const uint64_t lasts_ms = request.action == MaintainAction::begin ? request.lasts_ms : 0;
    const Result<MaintenanceReply> logged = DFS_AWAIT(record({reply->nodes, lasts_ms, by}));
    if (logged) {
      reply->until_ms = logged->until_ms;
    } else {
      reply = logged.error();
    }
  }
  head_.service.answer_with(origin, reply);
}

// A machine that died a moment ago still counts as up. So a yes rests only on those that have given
// a sign of life since the question.
Task<Result<MaintenanceReply>> MaintenanceRequests::judge_afresh(MaintainNode request) {
  const Instant asked = head_.bus.now();
  const Duration patience = std::max<Duration>(kHeartbeatsAwaited * head_.settings.heartbeat_period,
                                               std::chrono::seconds(3));
  DFS_CO_VALUE(const ClusterStatus status, status_());
  Result<MaintenanceReply> verdict = judge(request, status, head_.settings.down_after);
  if (!verdict || request.force) co_return verdict;
  do {
    DFS_AWAIT(sleep(head_.bus, kLookForSigns));
    if (!head_.works()) co_return head_.service.not_serving();
    verdict = judge(request, status, head_.bus.now() - asked);
  } while (!verdict && head_.bus.now() - asked < patience);
  co_return verdict;
}

Result<Absent> MaintenanceRequests::with_new_losses(Absent absent) const {
  Rows rows(head_.table);
  for (const NodeView& node : head_.cluster.map().nodes) {
    const Heartbeat* const beat = head_.members.last(node.node);
    if (beat == nullptr || beat->losses == 0) continue;
    DFS_VALUE(const NodeRow row, rows.require<NodeRow>(keys::node(node.node)));
    if (has_new_losses(row, beat)) absent.nodes.insert(node.node);
  }
  return absent;
}

Result<MaintenanceReply> MaintenanceRequests::judge(const MaintainNode& request,
                                                    const ClusterStatus& status,
                                                    Duration silence_max) const {
  const ClusterView& cluster = head_.cluster;
  const std::string number = std::to_string(request.node);
  const NodeView* const node = cluster.node(request.node);
  if (node == nullptr) {
    return Error{Code::not_found, "there is no node " + number + "; dfsctl node list shows all"};
  }
  const std::vector<HeadStatus> heads = head_.replica.status().heads;
  const Absent machine = whole_machine(cluster, heads, *node);
  Absent silent = absent_now(cluster, head_.members, heads, silence_max, head_.bus.now());
  MaintenanceReply reply{{machine.nodes.begin(), machine.nodes.end()},
                         {machine.heads.begin(), machine.heads.end()}};
  reply.leader = head_.replica.id();
  if (request.action == MaintainAction::end) {
    const std::string away = names_in(only_those(silent, machine, true));
    if (away.empty() || request.force) return reply;
    return Error{Code::conflict, "the cluster does not hear " + away +
                                     " yet; wait with --wait, or let the repairs begin with "
                                     "--force"};
  }
  DFS_CHECK(check_no_other_maintenance(cluster, head_.replica.time_ms(), reply.nodes));
  silent = std::move(silent) + unreached_among(status.nodes);
  silent.heads.merge(voters_behind(head_.replica));
  silent.heads.merge(stuck_members(head_.replica, head_.bus.now()));
  DFS_VALUE(const Absent absent, with_new_losses(silent));
  if (machine.heads.contains(reply.leader))
    reply.successor = successor_among(heads, absent + machine);
  reply.warning = harm_of_stop(cluster, heads, absent, machine);
  const FileTroubles& files = status.troubled_files;
  if (reply.warning.empty() && (files.unreadable + files.lost > 0 || files.counting))
    reply.warning = "some files may have no good copy within reach (see dfsctl health files)";
  for (const std::string& pool : pools_stopped_by(cluster, absent, machine)) {
    reply.warning += (reply.warning.empty() ? "the pool " : "; the pool ") + pool +
                     " takes no writes while the machine is away";
  }
  if (!reply.warning.empty() && !request.force) {
    const std::string away = names_in(only_those(silent, machine, false));
    return Error{Code::conflict,
                 "storage/" + number + " may not stop now: " + reply.warning +
                     (away.empty() ? "; wait for running repairs, or accept the outage with --force"
                                   : "; first bring back " + away)};
  }
  return reply;
}

// The command has no sender: it names the user itself, and a repetition does no harm.
Task<Result<MaintenanceReply>> MaintenanceRequests::record(SetMaintenance command) {
  Command entry;
  entry.type = SetMaintenance::kType;
  entry.body = encode(command);
  Completion<Result<Outcome>> applied;
  head_.replica.propose(std::move(entry), applied.fire());
  const Result<Outcome> outcome = co_await applied;
  if (!outcome) co_return outcome.error();
  if (outcome->type != Type::Error) co_return decode<MaintenanceReply>(outcome->body);
  DFS_CO_VALUE(const ErrorReply refusal, decode<ErrorReply>(outcome->body));
  co_return refusal.to_error();
}

}  // namespace dfs
