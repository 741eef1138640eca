#include "actors/monitor/secrets/grants.h"

#include <algorithm>
#include <cstdlib>

#include "messages/reasons.h"
#include "messages/ticket.h"

namespace dfs {

namespace {

// Nodes ask for another every few seconds; one that was removed can use what it has for so long.
constexpr Duration kWarrantLasts = std::chrono::minutes(1);

Error not_yours(ObjectId object, const std::string& why) {
  return Error{
      Code::denied,
      "nothing shows that the upload of object " + std::to_string(object) + " is yours: " + why,
      {{"reason", reason::kGrant}, {"object", std::to_string(object)}}};
}

// A grant is given again during this part of its life.
constexpr int kReusedShare = 16;

// None if they are many. Such an object is large, so its signature costs little.
std::vector<NodeId> nodes_to_tag(std::span<const GroupRoute> routes) {
  std::vector<NodeId> nodes;
  for (const GroupRoute& route : routes) {
    for (const GroupMember& member : route.members) {
      if (!std::ranges::contains(nodes, member.node)) nodes.push_back(member.node);
      if (nodes.size() > kGrantTagsMax) return {};
    }
  }
  return nodes;
}

// All that a grant says of its object and its holder.
std::string name_of_reading(ObjectId object, const Requester& who) {
  std::string name;
  append_u64(name, object);
  append_u32(name, who.uid);
  append_u64(name, who.session);
  append_u64(name, static_cast<uint64_t>(who.since_ms));
  return name + who.user;
}

}  // namespace

Blob Grants::make_to_read(const Layout& layout, const Requester& who,
                          std::span<const GroupRoute> routes) {
  if (!needed() || layout.object == 0) return {};
  const std::string name = name_of_reading(layout.object, who);
  Remembered<Made>& known = desk().for_reading;
  const Made* const made = known.find(name);
  const int64_t now_ms = replica_.latest_ms();
  if (made != nullptr &&
      std::chrono::milliseconds(std::abs(now_ms - made->at_ms)) < lasts_ / kReusedShare) {
    return made->grant;
  }
  known.forget(name);
  std::vector<GroupRoute> own;
  for (const GroupRoute& route : routes) {
    if (std::ranges::contains(layout.groups, route.group)) own.push_back(route);
  }
  return known.remember(name, {make(layout.object, BlockRight::read, who, own), now_ms})->grant;
}

Blob Grants::make(ObjectId object, BlockRight right, const Requester& who,
                  std::span<const GroupRoute> routes) {
  const bool is_pass = right == BlockRight::inside;
  if (!needed() || (object == 0) != is_pass) return {};
  Grant grant;
  grant.object = object;
  grant.right = right;
  grant.uid = who.uid;
  grant.expires_ms = replica_.latest_ms() + lasts_ / std::chrono::milliseconds(1);
  grant.serial = bus_.random();
  if (who.session != 0) {
    grant.holder = holder_of(who.user);
    grant.session = who.session;
    grant.since_ms = who.since_ms;
  }
  Blob made{desk().signer.sign(grant, nodes_to_tag(routes))};
  // It comes back with the commit.
  if (right == BlockRight::write) desk().judge.remember(made.bytes, grant);
  return made;
}

// An expired one shows it as well: a writer may have been asleep.
Result<void> Grants::check_upload_of(const Requester& who, ObjectId object, const Blob& grant) {
  if (!needed()) return {};
  const auto opened = desk().judge.open(grant.bytes);
  if (!opened) return not_yours(object, opened.error().text);
  if (opened->object != object || opened->right != BlockRight::write) {
    return not_yours(object, "the grant is for something else");
  }
  if (opened->uid != who.uid) return not_yours(object, "somebody else began it");
  return {};
}

Result<void> Grants::check_not_content(Rows& rows, ObjectId object) const {
  if (!needed()) return {};
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(object)));
  if (!row) return {};
  return not_yours(object, "it has ended");
}

GrantKeys Grants::keys_for(NodeId node, const Blob& verify_key) {
  GrantKeys told;
  if (cluster_.grant_key().empty()) return told;
  told.keys.bytes = desk().signer.verify_keys();
  // Without encryption, any program can ask in the name of this node.
  const auto has_key = [&](const NodeView& each) { return each.node == node && !each.key.empty(); };
  if (std::ranges::any_of(cluster_.map().nodes, has_key)) {
    told.tag_keys.bytes = desk().signer.tag_keys(node);
  }
  if (verify_key.bytes.empty()) return told;
  const Warrant warrant{node, verify_key,
                        replica_.latest_ms() + kWarrantLasts / std::chrono::milliseconds(1)};
  told.warrant.bytes = desk().signer.sign(warrant);
  return told;
}

Grants::Desk& Grants::desk() {
  const std::string& keys = cluster_.grant_key();
  DFS_ASSERT(!keys.empty());
  if (!desk_ || desk_->keys != keys) desk_.emplace(keys);
  return *desk_;
}

}  // namespace dfs
