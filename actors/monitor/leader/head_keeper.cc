#include "actors/monitor/leader/head_keeper.h"

#include <algorithm>

#include "actors/monitor/cluster/tolerance.h"

namespace dfs {

const Member* HeadKeeper::member(MemberId id) const {
  const std::vector<Member>& all = head_.replica.members().members;
  const auto found = std::ranges::find(all, id, &Member::id);
  return found == all.end() ? nullptr : &*found;
}

// The row outlives a change of the address. The address finds a head that no row names yet.
const Member* HeadKeeper::head_of(NodeId node, const GetServerDuty& asked) const {
  if (const Member* const known = member(head_.cluster.server(node).head)) return known;
  const std::vector<Member>& all = head_.replica.members().members;
  const auto found = std::ranges::find(all, asked.broker, &Member::broker);
  return found == all.end() ? nullptr : &*found;
}

// A server may have got the address of a dead one. Or its node may be new, and its head old.
bool HeadKeeper::is_own_head(NodeId node, const GetServerDuty& asked, const Member& head) const {
  const NodeId known = head_.cluster.server_of(head.id);
  if (known == 0 || known == node) return true;
  return asked.has_head == head.id && !head_.cluster.is_up(known);
}

// No number is given twice. A cluster that is being restored may still want the old data.
bool HeadKeeper::was_removed(MemberId id) const {
  if (id == 0 || id > head_.replica.members().last_id || head_.cluster.rebuilding()) return false;
  return member(id) == nullptr && !std::ranges::contains(head_.replica.places(), id, &Member::id);
}

void HeadKeeper::hear(NodeId node, const GetServerDuty& asked, ServerDuty& duty) {
  const Instant now = head_.bus.now();
  Word& word = words_[node];
  word.asked = asked;
  word.at = now;
  const ServerRow row = head_.cluster.server(node);
  if (const Member* const head = head_of(node, asked)) {
    duty.head = head->id;
    if (row.head != head->id && is_own_head(node, asked, *head)) note({node, head->id});
    // A disk from the past brings back the head that this server had before.
    if (was_removed(asked.has_head)) duty.former_head = asked.has_head;
  } else if (row.dismissed && row.head == asked.has_head) {
    // The log gets the rest first. Otherwise the next leader would choose this server at once.
    note({node, 0, false, static_cast<uint64_t>(kRest / std::chrono::milliseconds(1))});
  } else {
    if (row.head != 0) note({node});
    if (was_removed(asked.has_head)) duty.former_head = asked.has_head;
  }
  duty.be_head = is_chosen(node);
  if (!duty.be_head) return word.chosen_since.reset();
  if (!word.chosen_since) word.chosen_since = now;
  if (now - *word.chosen_since < kStartMax) return;
  word.passed_over = now;
  word.chosen_since.reset();
}

void HeadKeeper::note(const SetServerHead& command) {
  if (head_.cluster.level() < kServersLevel || head_.stopping) return;
  if (!noting_.insert(command.node).second) return;
  head_.service.propose(command, [this, node = command.node](const Result<Outcome>& outcome) {
    noting_.erase(node);
    if (!outcome) head_.command_failed("SetServerHead", outcome.error());
  });
}

bool HeadKeeper::is_spare(NodeId node, const Word& word) const {
  const NodeView* const view = head_.cluster.node(node);
  const int64_t now_ms = head_.replica.time_ms();
  return view != nullptr && view->standing == NodeStanding::in && word.asked.willing &&
         head_.bus.now() - word.at <= kOfferLasts && head_.cluster.may_be_head(node) &&
         !head_.cluster.is_maintained(node, now_ms) &&
         head_.cluster.server(node).rests_until_ms <= now_ms;
}

// A chosen server goes first, because it may already be starting its head. Then come those with
// the lowest numbers.
std::vector<SpareServer> HeadKeeper::spares() const {
  std::vector<SpareServer> all;
  for (const auto& [node, word] : words_) {
    if (is_spare(node, word))
      all.push_back({node, machine_of(*head_.cluster.node(node)), word.asked.broker});
  }
  std::ranges::stable_sort(all, {}, [this](const SpareServer& spare) {
    const Word& word = words_.at(spare.node);
    return std::pair(!word.chosen_since, word.passed_over);
  });
  return all;
}

HeadPlan HeadKeeper::plan() const {
  const ClusterView& cluster = head_.cluster;
  const int64_t now_ms = head_.replica.time_ms();
  const Duration patience = head_.settings.replace_head_after;
  HeadFacts facts{{}, spares(), 0, head_.replica.id(), cluster.maintenance(now_ms) != nullptr};
  std::set<std::string> machines;
  for (const HeadStatus& status : head_.replica.status().heads) {
    PlannedHead head{status.head, machine_of(cluster, status), status.broker,
                     cluster.server_of(status.head)};
    head.votes = status.standing != Standing::learner;
    head.answers = is_heard_within(status, head_.settings.down_after);
    if (head.node != 0 && !cluster.is_maintained(head.node, now_ms)) {
      const NodeView* const node = cluster.node(head.node);
      head.leaves = node == nullptr || node->standing == NodeStanding::draining;
      head.gone =
          patience > Duration::zero() && std::chrono::milliseconds(status.silent_ms) >= patience;
    }
    if (!head.leaves) machines.insert(head.machine);
    facts.heads.push_back(std::move(head));
  }
  // If most disks are slow, a new head is no cure.
  const auto works = [](const PlannedHead& head) { return head.votes && head.answers; };
  if (2 * std::ranges::count_if(facts.heads, works) <
      std::ranges::count(facts.heads, true, &PlannedHead::votes)) {
    for (PlannedHead& head : facts.heads) head.gone = false;
  }
  for (const NodeView& node : cluster.map().nodes) {
    if (cluster.may_be_head(node.node) && node.standing != NodeStanding::draining)
      machines.insert(machine_of(node));
  }
  if (cluster.level() < kServersLevel) machines.clear();
  facts.wanted = heads_wanted(cluster.map().pools, machines.size());
  return plan_heads(facts);
}

bool HeadKeeper::is_chosen(NodeId node) const {
  const auto word = words_.find(node);
  return word != words_.end() && is_spare(node, word->second) &&
         std::ranges::contains(plan().joining, node);
}

void HeadKeeper::look() {
  const ClusterView& cluster = head_.cluster;
  std::erase_if(words_, [&](const auto& word) { return cluster.node(word.first) == nullptr; });
  if (!head_.works() || cluster.rebuilding() || cluster.servers().empty() || removing_) return;
  for (const auto& [node, row] : cluster.servers()) {
    if (cluster.node(node) == nullptr && member(row.head) == nullptr) return note({node});
  }
  const HeadPlan next = plan();
  if (next.leaving == 0) return;
  removing_ = true;
  const Service& service = head_.service;
  head_.replica.remove_member(next.leaving, [this, &service, in = service.reigns,
                                             next](const Result<void>& removed) {
    if (in != service.reigns) return;
    removing_ = false;
    // The next look tries again.
    head_.bus.log(
        removed ? Level::warn : Level::debug, removed ? "head removed" : "head not removed yet",
        {{"head", next.leaving}, {"why", removed ? std::string(next.why) : removed.error().text}});
  });
}

Result<void> HeadKeeper::check_head_has_left(NodeId node) const {
  const NodeView* const view = head_.cluster.node(node);
  const auto word = words_.find(node);
  if (view == nullptr || view->standing != NodeStanding::draining || word == words_.end() ||
      head_.bus.now() - word->second.at > kOfferLasts) {
    return {};
  }
  const MemberId head = word->second.asked.has_head;
  const bool will_leave = head != 0 && head_.cluster.server_of(head) == node && plan().hands_over;
  if (!will_leave && !was_removed(head)) return {};
  return Error{Code::busy,
               "the server of storage/" + std::to_string(node) + " still hands over its head " +
                   std::to_string(head) + "; try again, or stop that server first",
               {},
               500};
}

}  // namespace dfs
