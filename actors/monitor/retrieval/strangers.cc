#include "actors/monitor/retrieval/strangers.h"

#include <sstream>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/former_homes.h"
#include "messages/doors/principals.h"

namespace dfs::retrieval {

Result<IdHolder> holder_of(Rows& rows, bool is_group, uint32_t id) {
  IdHolder holder{is_group, id};
  if (is_group) {
    DFS_VALUE(const auto number, rows.get<lock::GidRow>(kLockRows + lock::keys::gid(id)));
    if (number) holder.name = number->group;
    DFS_VALUE(const auto group,
              rows.get<lock::UserGroupRow>(kLockRows + lock::keys::user_group(holder.name)));
    if (group && group->gid == id) holder.created_ms = group->created_ms;
    return holder;
  }
  DFS_VALUE(const auto number, rows.get<lock::UidRow>(kLockRows + lock::keys::uid(id)));
  if (number) holder.name = number->user;
  DFS_VALUE(const auto user, rows.get<lock::UserRow>(kLockRows + lock::keys::user(holder.name)));
  if (user && user->uid == id) holder.created_ms = user->created_ms;
  return holder;
}

bool is_same_holder(const IdHolder& former, const IdHolder& now) {
  return (!now.name.empty() && now.name == former.name) ||
         (now.created_ms != 0 && now.created_ms == former.created_ms);
}

namespace {

bool has_id(const std::set<uint32_t>& ids, const std::string& number) {
  const std::optional<uint32_t> id = id_as_name({PrincipalKind::account, number});
  return id && ids.contains(*id);
}

}  // namespace

Result<std::vector<IdHolder>> id_holders(Table& point) {
  Rows rows(point);
  std::vector<IdHolder> all;
  for (const char kind : {lock::keys::kUid, lock::keys::kGid}) {
    const std::string prefix = kLockRows + std::string(1, kind);
    DFS_VALUE(const auto found, rows.first_keys(prefix, SIZE_MAX));
    for (const std::string& key : found) {
      DFS_VALUE(all.emplace_back(),
                holder_of(rows, kind == lock::keys::kGid, read_u32(key, prefix.size())));
    }
  }
  return all;
}

// The users come first, and each one's number is also that of a private group.
Result<void> Strangers::judge(Rows& present, const IdHolder& former) {
  DFS_VALUE(const IdHolder now, holder_of(present, former.is_group, former.id));
  if (is_same_holder(former, now)) {
    groups_.erase(former.id);
    return {};
  }
  groups_.insert(former.id);
  if (!former.is_group) users_.insert(former.id);
  return {};
}

void Strangers::remove_from(InodeRow& inode) const {
  if (users_.contains(inode.uid)) {
    inode.uid = kAdminUid;
    inode.mode &= ~kSetUid;
  }
  if (groups_.contains(inode.gid)) {
    inode.gid = kAdminUid;
    inode.mode &= ~kSetGid;
  }
  const auto names_one = [this](const AclEntry& entry) {
    return (entry.tag == AclTag::user && users_.contains(entry.id)) ||
           (entry.tag == AclTag::group && groups_.contains(entry.id));
  };
  std::erase_if(inode.acl, names_one);
  std::erase_if(inode.default_acl, names_one);
}

void Strangers::remove_grants(std::string& grants) const {
  std::istringstream words(std::exchange(grants, {}));
  for (std::string word; words >> word;) {
    if (has_id(users_, word.substr(word.find(':') + 1))) continue;
    grants += (grants.empty() ? "" : " ") + word;
  }
}

Result<void> Strangers::remove_from(BucketDocuments& documents) const {
  if (documents.contains(document::kGrants)) remove_grants(documents[document::kGrants]);
  if (!documents.contains(document::kPrincipals)) return {};
  DFS_VALUE(BoundPrincipals bound, decode<BoundPrincipals>(documents[document::kPrincipals]));
  std::erase_if(bound.ids, [this](const auto& each) {
    const bool is_group = principal_in(each.first).value_or(Principal()).is_group();
    return has_id(is_group ? groups_ : users_, each.second);
  });
  std::erase_if(bound.kept_names, [this](const auto& each) { return has_id(users_, each.first); });
  documents[document::kPrincipals] = encode_row(bound);
  return {};
}

Result<void> Strangers::remove_from(RetrievedItem& item) const {
  if (item.ino == 0 || (users_.empty() && groups_.empty())) return {};
  const std::string before = encode(item);
  DFS_VALUE(InodeRow inode, decode<InodeRow>(item.inode.bytes));
  remove_from(inode);
  item.inode.bytes = encode_row(inode);
  for (auto& [name, value] : item.xattrs) {
    if (name == std::string(kMetadataPrefix) + kGrantsMetadata) remove_grants(value.bytes);
  }
  Metadata& metadata = item.version.metadata;
  if (metadata.contains(kGrantsMetadata)) remove_grants(metadata[kGrantsMetadata]);
  if (item.kind == RetrievedKind::bucket) {
    DFS_VALUE(BucketRow row, decode<BucketRow>(item.row.bytes));
    DFS_CHECK(remove_from(row.documents));
    item.row.bytes = encode_row(row);
  }
  if (encode(item) == before) return {};
  item.notes.emplace_back(
      "this timeline lacks some users or groups of the point; their files belong to the "
      "administrator, and their rights are gone");
  return {};
}

}  // namespace dfs::retrieval
