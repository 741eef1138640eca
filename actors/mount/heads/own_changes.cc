#include "actors/mount/heads/own_changes.h"

namespace dfs::mount {

std::vector<NameIn> subjects_of(const MakeInode& request) {
  return {name_in(request.at)};
}
std::vector<NameIn> subjects_of(const AddName& request) {
  return {name_in(request.at), name_in(request.of)};
}
std::vector<NameIn> subjects_of(const RemoveName& request) {
  return {name_in(request.at)};
}
std::vector<NameIn> subjects_of(const MoveName& request) {
  return {name_in(request.from), name_in(request.to)};
}
std::vector<NameIn> subjects_of(const ChangeInode& request) {
  return {name_in(request.at)};
}
std::vector<NameIn> subjects_of(const ChangeXattr& request) {
  return {{request.ino, ""}};
}
std::vector<NameIn> subjects_of(const CommitWrites& request) {
  return {name_in(request.file)};
}

void keep_permit(TreeCache& tree, const OpenPermit& permit, uint32_t uid) {
  CachedInode* const inode = permit.mount != 0 ? tree.find(permit.ino) : nullptr;
  if (inode == nullptr) return;
  tree.change_extras(*inode, [&](InodeExtras& extras) {
    const bool has_more = extras.permit_uid == uid && extras.permit.mount == permit.mount &&
                          (extras.permit.rights & permit.rights) == permit.rights;
    if (!has_more) extras.permit = permit;
    extras.permit_uid = uid;
  });
}

// A directory that was loaded after the change has the name already, or a later state of it.
void OwnChange::link(const At& at, const InodeInfo& info, LogIndex index) {
  CachedInode* const directory = tree_.find(at.in);
  if (directory == nullptr || index < directory->listing->since) return;
  Listing& listing = *directory->listing;
  const CachedInode* const known = tree_.find(info.ino);
  const bool may_be_old = watch_.has_seen(info.ino) && !(known && known->has_all_names());
  if (may_be_old || listing.names.size() >= tree_.directory_names_max()) {
    tree_.forget_names_in(*directory);
    listing.too_large = !may_be_old;
    memory_.queue.precede_all();
    return;
  }
  listing.in_kernel = false;
  tree_.link(name_in(at), info, index);
  if (known != nullptr && known->is_directory()) known->listing->in_kernel = false;  // it has ".."
}

void OwnChange::unlink(const At& at, LogIndex index) {
  CachedInode* const directory = tree_.find(at.in);
  if (directory == nullptr || index < directory->listing->since) return;
  directory->listing->in_kernel = false;
  tree_.unlink(name_in(at));
}

void OwnChange::update(const InodeInfo& info, LogIndex index) {
  tree_.note_change(info.ino);
  if (info.links == 0) return;
  tree_.update(info, index);
  memory_.leases.note_above(info, index, memory_.bus.now());
}

void OwnChange::update_all(const InodesChanged& reply) {
  for (const InodeInfo& info : reply.inodes) update(info, reply.receipt.index);
}

void OwnChange::forget_lists(Ino ino) {
  CachedInode* const inode = tree_.find(ino);
  if (inode == nullptr || !inode->extras) return;
  tree_.change_extras(*inode, [](InodeExtras& extras) {
    extras.lists.reset();
    extras.xattrs.reset();
  });
}

void OwnChange::apply(const MakeInode& request, const InodesChanged& reply) {
  if (request.nameless) return;
  const InodeInfo& made = reply.inodes.front();
  const LogIndex index = reply.receipt.index;
  const bool was_known = tree_.find(made.ino) != nullptr || watch_.has_seen(made.ino);
  link(request.at, made, index);
  for (const LeaseGrant& grant : reply.leases) {
    memory_.leases.add(grant, request.as.holder);
    const HeldLease* const held = memory_.leases.find(made.ino);
    if (held != nullptr && held->usable != LeaseKind::none && !was_known) {
      tree_.add_top(made, index, held->name());
    }
  }
  CachedInode* const inode = tree_.find(made.ino);
  if (inode != nullptr && inode->is_directory() && !was_known) inode->listing->complete = true;
  const Result<Requester> who = acting(memory_.leases.who(), request.as);
  if (who) keep_permit(tree_, reply.permit, who->uid);
  update_all(reply);
}

void OwnChange::apply(const AddName& request, const InodesChanged& reply) {
  link(request.at, reply.inodes.front(), reply.receipt.index);
  update_all(reply);
}

void OwnChange::apply(const RemoveName& request, const InodesChanged& reply) {
  unlink(request.at, reply.receipt.index);
  update_all(reply);
}

// Each inode gets its new name before it loses the old one. So a directory keeps its tree.
void OwnChange::apply(const MoveName& request, const InodesChanged& reply) {
  const std::vector<InodeInfo>& inodes = reply.inodes;
  const LogIndex index = reply.receipt.index;
  const bool has_one_file = inodes.size() > 1 && inodes[0].ino == inodes[1].ino;
  if (request.exchange || request.whiteout) {
    for (const Ino ino : {request.from.in, request.to.in}) {
      if (CachedInode* const directory = tree_.find(ino)) tree_.forget_names_in(*directory);
    }
  } else if (!has_one_file) {
    link(request.to, inodes.front(), index);
    unlink(request.from, index);
  }
  update_all(reply);
}

// The kernel of a personal mount checks no rights when it follows a name that it keeps.
void OwnChange::apply(const ChangeInode& request, const InodesChanged& reply) {
  const GivenAttributes& given = request.given;
  const bool of_rights = given.set_mode || given.set_owner || given.set_group || given.set_acl;
  const CachedInode* const inode = tree_.find(request.at.in);
  if (inode != nullptr && inode->is_directory() && of_rights) {
    for (const auto& [name, ino] : inode->listing->names) tree_.take_back(*tree_.find(ino));
  }
  if (of_rights || given.set_default_acl) forget_lists(request.at.in);
  update_all(reply);
}

void OwnChange::apply(const ChangeXattr& request, const InodesChanged& reply) {
  forget_lists(request.ino);
  update_all(reply);
}

// A write drops some extended attributes. A rewrite keeps the version, but not the slices.
void OwnChange::apply(const CommitWrites& request, const CommitWritesReply& reply) {
  CachedInode* const file = tree_.find(reply.info.ino);
  if (file != nullptr && request.edit == Edit::rewrite && file->content() != nullptr) {
    tree_.change_extras(*file, [](InodeExtras& extras) { extras.content.reset(); });
  }
  if (file != nullptr && (file->info.has_xattrs || !request.then.empty())) {
    forget_lists(reply.info.ino);
  }
  update(reply.info, reply.receipt.index);
}

}  // namespace dfs::mount
