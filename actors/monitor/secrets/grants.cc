#include "actors/monitor/secrets/grants.h"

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

}  // namespace

Blob Grants::make(ObjectId object, BlockRight right, const Requester& who) {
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
  Blob made{desk().signer.sign(grant)};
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
