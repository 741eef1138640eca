// Reads the index of sharing (tree/sharing_index.h). The index only says where to look: the rights
// of now decide about each entry.
#include <algorithm>

#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/sharing/operations.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/sharing_index.h"

namespace dfs {

namespace {

constexpr size_t kSharedVisitsMax = 1000;       // rows of the index for one page
constexpr size_t kSharedPageBytes = 256 << 10;  // paths may be long

// Visits the index in the order of grantee, directory and inode. These three are its place.
class SharedPager {
 public:
  SharedPager(Rows& rows, const ListShared& request, const Requester& who)
      : rows_(rows), request_(request), who_(who), own_(grantees_of(who)) {}

  Result<SharedList> read() {
    const std::string& after = request_.after.bytes;
    const Grantee first = after.substr(0, kGranteeBytes);
    for (auto grantee = own_.lower_bound(first); grantee != own_.end() && !is_full(); ++grantee) {
      const bool goes_on = *grantee == first;
      DFS_CHECK(read_grantee(*grantee, goes_on ? read_u64(after, kGranteeBytes) : 0,
                             goes_on ? read_u64(after, kGranteeBytes + sizeof(Ino)) : 0));
    }
    if (!is_full()) list_.next = {};
    return std::move(list_);
  }

 private:
  bool is_full() const {
    return list_.entries.size() >= request_.limit || visits_ >= kSharedVisitsMax ||
           bytes_ >= kSharedPageBytes;
  }

  void visit(const Grantee& grantee, Ino directory, Ino ino) {
    ++visits_;
    list_.next.bytes = grantee;
    append_u64(list_.next.bytes, directory);
    append_u64(list_.next.bytes, ino);
  }

  // The inode numbers that end the keys with this prefix. They are enough to fill the page.
  Result<std::vector<Ino>> numbers_from(const std::string& prefix, Ino first) {
    std::vector<Ino> numbers;
    std::string from = prefix;
    append_u64(from, first);
    DFS_CHECK(rows_.scan(from, after_prefix(prefix), [&](auto key, auto) {
      numbers.push_back(read_u64(key, prefix.size()));
      return visits_ + numbers.size() < kSharedVisitsMax;
    }));
    return numbers;
  }

  Result<void> read_grantee(const Grantee& grantee, Ino first, Ino after) {
    DFS_VALUE(const std::vector<Ino> marked, numbers_from(keys::sharing_marks(grantee), first));
    for (const Ino directory : marked) {
      DFS_CHECK(read_marked(grantee, directory, directory == first ? after : 0));
      if (is_full()) break;
      visit(grantee, directory, UINT64_MAX);
      if (is_full()) break;
    }
    return {};
  }

  Result<void> read_marked(const Grantee& grantee, Ino directory, Ino after) {
    DFS_VALUE(const auto inode, rows_.get<InodeRow>(keys::inode(directory)));
    if (!inode || after == UINT64_MAX) return {};
    // The directory may be shared with the same user under another name: as a member of a group.
    if (first_own(readers_of(directory, shared_part(*inode))) && may(who_, *inode, kMayRead))
      return {};
    if (!may(who_, *inode, kMaySearch)) return {};
    DFS_VALUE(const std::vector<Ino> inodes,
              numbers_from(keys::shared_inodes(grantee, directory), after + 1));
    for (const Ino ino : inodes) {
      visit(grantee, directory, ino);
      DFS_CHECK(judge(grantee, ino));
      if (is_full()) break;
    }
    return {};
  }

  Result<void> judge(const Grantee& grantee, Ino ino) {
    Result<Located> found = locate(rows_, At{ino}, who_);
    if (found.code() == Code::corrupt || found.code() == Code::io_error) return found.error();
    if (!found || found->inode.uid == who_.uid) return {};
    const InodeRow& inode = found->inode;
    if (first_own(shared_with(shared_part(inode))) != grantee) return {};  // one entry is enough
    const uint32_t search = inode.type == FileType::directory ? kMaySearch : 0;
    const bool writes = !who_.read_only && may(who_, inode, kMayWrite | search);
    const uint32_t rights = (may(who_, inode, kMayRead) ? kMayRead : 0) | (writes ? kMayWrite : 0);
    if (rights == 0) return {};
    bytes_ += found->path.size();
    list_.entries.push_back({std::move(found->path), info_of(ino, inode), rights});
    return {};
  }

  static SharedInode shared_part(const InodeRow& inode) {
    return {inode.uid, inode.links, inode.parent, inode.acl};
  }

  std::optional<Grantee> first_own(const Grantees& named) const {
    const auto found = std::ranges::find_first_of(named, own_);
    return found == named.end() ? std::nullopt : std::optional(*found);
  }

  Rows& rows_;
  const ListShared& request_;
  const Requester& who_;
  const Grantees own_;
  SharedList list_;
  size_t visits_ = 0;
  size_t bytes_ = 0;
};

}  // namespace

Result<SharedList> list_shared(Rows& rows, const ListShared& request, const Requester& who) {
  DFS_VALUE(const auto heads, rows.get<HeadsRow>(keys::heads()));
  if (!heads || heads->level < kSharingLevel) {
    return Error{Code::unsupported,
                 "the list of shares needs release 0.3.0 on all heads; finish the upgrade"};
  }
  DecodedRows decoded;
  Rows remembering(rows.table());
  remembering.keep_decoded(decoded);
  DFS_VALUE(SharedList list, SharedPager(remembering, request, who).read());
  DFS_VALUE(const auto backlog, rows.get<MarkRow>(keys::sharing_backlog()));
  DFS_VALUE(const bool lacks_names, is_indexing_names(rows));
  list.indexing = backlog || lacks_names;
  return list;
}

}  // namespace dfs
