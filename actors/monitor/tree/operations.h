// What changes the tree of names, and the questions about it.
//
// An operation is what a committed command does to the rows. It either changes rows and returns its
// reply, or returns an error, and then its changes are dropped. A question is answered from the
// rows alone, without a log entry; inside Replica::read() it is linearizable. Each folder declares
// its operations and questions in a file of this name.
#pragma once

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/tally_rows.h"
#include "actors/monitor/tree/tree.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/inodes.h"
#include "messages/doors/tree_sizes.h"
#include "messages/links.h"
#include "messages/namespace.h"
#include "messages/quotas.h"
#include "messages/xattrs.h"

namespace dfs {

// Operations.
Result<MakeDirReply> make_dir(VersionedRows& rows, const MakeDir& request);
Result<ShowFenceReply> show_fence(VersionedRows& rows, const ShowFence& request);
Result<RenameReply> rename(VersionedRows& rows, const Rename& request);
Result<RemoveReply> remove(VersionedRows& rows, const Remove& request);
Result<SetXattrReply> set_xattr(VersionedRows& rows, const SetXattr& request);
Result<SetAttributesReply> set_attributes(VersionedRows& rows, const SetAttributes& request);
Result<SetQuotaReply> set_quota(VersionedRows& rows, const SetQuota& request);
Result<Pruned> prune_orphans(VersionedRows& rows, const PruneOrphans& request);
Result<Pruned> count_quotas(VersionedRows& rows, const CountQuotas& request);
Result<Pruned> index_names(VersionedRows& rows, const IndexNames& request);
Result<Pruned> index_sharing(VersionedRows& rows, const IndexSharing& request);
Result<Pruned> build_tallies(VersionedRows& rows, const BuildTallies& request);

// Questions.
Result<StatReply> stat(Rows& rows, const Stat& request, const Requester& who);
Result<StatReply> stat_of(Rows& rows, Found found, const Requester& who);
// Removes the attributes that only administrators see.
void hide_xattrs(const Requester& who, std::vector<Xattr>& xattrs);
// Whoever may read the directory and not search it is told names and types alone.
Result<ListReply> list(Rows& rows, const List& request, const Requester& who);
// The same for a directory that the caller has found.
Result<ListReply> list_entries(Rows& rows, Ino directory, const List& request,
                               const Requester& who);
Result<ResolvePathReply> resolve_path(Rows& rows, const ResolvePath& request, const Requester& who);
Result<XattrList> get_xattrs(Rows& rows, const GetXattrs& request, const Requester& who);
Result<TreeSizes> get_tree_sizes(Rows& rows, const GetTreeSizes& request, const Requester& who);
Result<QuotaList> list_quotas(Rows& rows, const ListQuotas& request, const Requester& who);

// Changes that several operations share.

// Makes the directory `name` in `parent`, which must be one, as `who` would, and returns its
// number.
Result<Ino> add_directory(VersionedRows& rows, Ino parent, const std::string& name, uint32_t mode,
                          const Requester& who);
// Adds `entries` and `links` (either may be negative) to a directory and notes the time.
Result<void> touch_directory(VersionedRows& rows, Ino ino, int64_t entries, int64_t links);
// Adds to the counts of the tree.
Result<void> count(VersionedRows& rows, int64_t files, int64_t directories);
Result<Ino> next_ino(VersionedRows& rows);
// xattr(7): in a directory with the sticky bit, where everybody may write, they are its owner's.
Result<void> check_may_set_xattrs(const Requester& who, const InodeRow& inode,
                                  const std::string& path);
// The parts of SetAttributes and SetXattr that follow when the inode is found.
Result<void> apply_attributes(VersionedRows& rows, const SetAttributes& request,
                              const Found& found);
Result<void> apply_xattr(VersionedRows& rows, Found found, const std::string& path,
                         const Xattr& xattr, XattrAction action);
// Swaps two names.
Result<void> exchange_names(VersionedRows& rows, const std::string& first,
                            const std::string& second);
// Keeps commits from amending the present versions, for a snapshot or a new quota.
Result<void> finish_all_versions(VersionedRows& rows);
// New content must not run with the capabilities of the old. Administrators keep them.
Result<void> drop_capabilities(VersionedRows& rows, Ino ino);
// The inode loses its other attributes. Only an administrator changes the privileged ones.
void replace_xattrs(VersionedRows& rows, Ino ino, std::vector<Xattr> xattrs);
// Outside of S3, only the owner of a file sets the attribute that has its ACL for S3.
Result<void> check_may_set_acl(VersionedRows& rows, const InodeRow& inode, const std::string& name,
                               const std::string& path);
std::vector<Xattr> without_foreign_acl(VersionedRows& rows, const InodeRow& inode,
                                       std::vector<Xattr> xattrs);
// The object is content from now on: its row, with the layout, and the counts.
Result<void> add_object(VersionedRows& rows, const Layout& layout, ObjectRow object);
// Older heads ignore the code of a layout, and all heads must make the same of an entry.
ErasureCode code_of(const VersionedRows& rows, const Layout& layout);
// The object dies now: its row says so, and the counts. It must be content or have no row.
Result<void> end_object(VersionedRows& rows, ObjectId id, std::optional<ObjectRow> object);
// Makes the cluster map's next epoch; the state machine tells everyone about it.
Result<Epoch> grow_map_epoch(VersionedRows& rows);

}  // namespace dfs
