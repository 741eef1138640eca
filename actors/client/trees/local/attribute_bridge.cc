#include "actors/client/trees/local/attribute_bridge.h"

#include <unistd.h>

namespace dfs::trees {

Task<Told> AttributeBridge::told(FileType type, LocalAttributes local) {
  const bool gives = choice.all && job_.client.is_administrator();
  const bool is_own = choice.all && local.uid == ::geteuid();
  Told told{travelling_mode(type, local.mode.value_or(0644), gives || is_own)};
  GivenAttributes& given = told.given;
  given.set_mode = choice.sets_mode() && local.mode && type != FileType::link;
  given.set_modified = local.modified_ns.has_value();
  given.modified_ns = local.modified_ns.value_or(0);
  if (!choice.all) co_return told;
  if (gives && local.uid && local.gid) {
    given.set_owner = given.set_group = true;
    given.uid = DFS_AWAIT(owners.translate(Owner::user, *local.uid, true));
    given.gid = DFS_AWAIT(owners.translate(Owner::group, *local.gid, true));
  } else if (local.uid && !is_own) {
    job_.leave_out(LeftOut::owner);
  }
  if (type == FileType::link) co_return told;
  given.set_acl = local.acl.has_value();
  if (given.set_acl) given.acl = DFS_AWAIT(owners.translate(*local.acl, true));
  given.set_default_acl = type == FileType::directory && local.default_acl;
  if (given.set_default_acl) {
    given.default_acl = DFS_AWAIT(owners.translate(*local.default_acl, true));
  }
  given.set_xattrs = local.xattrs.has_value();
  if (local.xattrs) given.xattrs = std::move(*local.xattrs);
  const auto refused = [&](const Xattr& one) { return !gives && is_privileged_xattr(one.name); };
  if (std::erase_if(given.xattrs, refused) > 0) job_.leave_out(LeftOut::foreign_attribute);
  co_return told;
}

LocalAttributes AttributeBridge::mode_and_time(FileType type, const Told& told) {
  LocalAttributes local;
  if (type != FileType::link) local.mode = told.mode;
  local.mode_if_new = !told.given.set_mode;
  if (told.given.set_modified) local.modified_ns = told.given.modified_ns;
  return local;
}

Task<LocalAttributes> AttributeBridge::local(FileType type, Told told) {
  const GivenAttributes& given = told.given;
  LocalAttributes local = mode_and_time(type, told);
  if (given.set_owner) local.uid = DFS_AWAIT(owners.translate(Owner::user, given.uid, false));
  if (given.set_group) local.gid = DFS_AWAIT(owners.translate(Owner::group, given.gid, false));
  if (given.set_acl) local.acl = DFS_AWAIT(owners.translate(given.acl, false));
  if (given.set_default_acl) {
    local.default_acl = DFS_AWAIT(owners.translate(given.default_acl, false));
  }
  if (given.set_xattrs) local.xattrs = given.xattrs;
  co_return local;
}

void AttributeBridge::count(const Unkept& unkept) const {
  if (unkept.owner) job_.leave_out(LeftOut::owner);
  if (unkept.mode) job_.leave_out(LeftOut::mode);
  if (unkept.time) job_.leave_out(LeftOut::time);
  if (unkept.acl) job_.leave_out(LeftOut::list);
  if (unkept.xattrs) job_.leave_out(LeftOut::attribute);
  if (unkept.other_xattrs) job_.leave_out(LeftOut::foreign_attribute);
}

void AttributeBridge::count(const TransferReport& report) const {
  const bool foreign = (report.left_out & (kModeLeftOut | kTimeLeftOut)) != 0;
  if (foreign) job_.leave_out(LeftOut::foreign_file);
}

}  // namespace dfs::trees
