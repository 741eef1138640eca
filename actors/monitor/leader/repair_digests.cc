// Repairs: now and then all members of each group are asked what they hold. They should agree.
#include <algorithm>

#include "actors/monitor/leader/repairs.h"

namespace dfs {

namespace {

constexpr Duration kDigestAnswer = std::chrono::seconds(5);
// What is being written or removed differs for a moment; what differs twice and does not change is
// a loss that nobody noticed.
constexpr Duration kSecondLook = std::chrono::seconds(10);

// The slots of a band have different bytes of the same blocks.
bool agree(const std::map<NodeId, Digest>& digests) {
  return std::all_of(digests.begin(), digests.end(), [&](const auto& entry) {
    const Digest& first = digests.begin()->second;
    const Digest& its = entry.second;
    return its.group == first.group ? its == first : its.has_shape_of(first);
  });
}

}  // namespace

bool Repairs::is_quiet(const GroupView& group) const {
  return std::ranges::none_of(world_.cluster.band_of(group), is_moving);
}

// Groups and bands with several complete members that are live, and nothing under way.
std::vector<GroupId> Repairs::comparable() const {
  std::vector<GroupId> groups;
  for (const GroupView& group : world_.cluster.map().groups) {
    if (group.slot == 0 && group.used && is_quiet(group) &&
        complete_live(world_.cluster, group) > 1) {
      groups.push_back(group.group);
    }
  }
  return groups;
}

Task<Repairs::Digests> Repairs::look(std::vector<GroupId> groups) {
  std::map<NodeId, GetDigests> requests;
  for (const GroupId id : groups) {
    const GroupView* const group = world_.cluster.group(id);
    if (group == nullptr) continue;
    for (const GroupView& slot : world_.cluster.band_of(*group)) {
      for (const NodeId member : slot.members) {
        if (world_.cluster.is_up(member)) requests[member].groups.push_back(slot.group);
      }
    }
  }
  Digests digests;
  for (auto& [id, request] : requests) {
    const NodeView* const node = world_.cluster.node(id);
    if (node == nullptr) continue;
    CallOptions options;
    options.deadline = kDigestAnswer;
    const GetDigests& question = request;
    const std::vector<GroupId>& asked = question.groups;
    const std::string address = "storage/" + std::to_string(id);
    const Result<Answer<GetDigests>> answer =
        DFS_AWAIT(world_.calls.call(node->endpoint, address, question, std::move(options)));
    if (!answer || answer->message.digests.size() != asked.size()) continue;
    for (size_t i = 0; i < asked.size(); ++i) {
      Digest& digest = digests[world_.cluster.group(asked[i])->band()][id];
      digest = answer->message.digests[i];
      digest.group = asked[i];
    }
  }
  co_return digests;
}

Task<void> Repairs::compare_digests() {
  comparing_ = true;
  const Digests first = DFS_AWAIT(look(comparable()));
  std::vector<GroupId> suspects;
  for (const auto& [group, digests] : first) {
    if (!agree(digests)) suspects.push_back(group);
  }
  if (!suspects.empty()) {
    DFS_AWAIT(sleep(world_.bus, kSecondLook));
    const Digests second = DFS_AWAIT(look(std::move(suspects)));
    judge(first, second);
  }
  comparing_ = false;
}

// Who holds fewer blocks lacks some. When all hold as many, but not the same, all do.
void Repairs::judge(const Digests& before, const Digests& now) {
  std::map<NodeId, SetLacking> lacking;
  for (const auto& [id, digests] : now) {
    const GroupView* const group = world_.cluster.group(id);
    const bool quiet = group != nullptr && is_quiet(*group);
    if (!quiet || agree(digests) || before.at(id) != digests) continue;
    const auto by_blocks = [](const auto& a, const auto& b) {
      return a.second.blocks < b.second.blocks;
    };
    const auto [least, most] = std::minmax_element(digests.begin(), digests.end(), by_blocks);
    const bool unclear = least->second.blocks == most->second.blocks;
    for (const auto& [node, digest] : digests) {
      if (!unclear && digest.blocks == most->second.blocks) continue;
      lacking[node].groups.push_back(digest.group);
    }
  }
  for (auto& [node, command] : lacking) {
    command.node = node;
    command.reason = "the members of the groups do not hold the same blocks";
    world_.bus.log(Level::warn, "members of groups disagree",
                   {{"node", node}, {"groups", command.groups.size()}});
    propose(command);
  }
}

}  // namespace dfs
