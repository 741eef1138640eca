#include "actors/mount/heads/loader.h"

#include <algorithm>

#include "actors/mount/heads/own_changes.h"
#include "broker/backoff.h"

namespace dfs::mount {

namespace {

constexpr uint32_t kFirstPageNames = 256;
constexpr size_t kAdmittedMax = 32;  // users of one lease
constexpr size_t kKeptAheadMax = 8 * kBytesAheadMax;
constexpr size_t kFileOverhead = 1024;
// Each pause grows by a quarter, so the wait ends soon after the load.
constexpr Backoff kLoadPauses(std::chrono::microseconds(200), Duration::max(), 4);

}  // namespace

// Programs with several threads often lack the same directory at once.
Task<bool> Loader::load(Lack lack, Caller as) {
  if (loading_.contains(lack)) {
    for (Backoff backoff = kLoadPauses; loading_.contains(lack);) {
      DFS_AWAIT(sleep(memory_.bus, backoff.next()));
    }
    co_return true;
  }
  const struct Loading {
    std::set<Lack>& all;
    std::set<Lack>::iterator own;
    ~Loading() { all.erase(own); }
  } loading{loading_, loading_.insert(lack).first};
  as = {as.named, as.uid, as.gid, std::move(as.groups), as.checked};
  co_return DFS_AWAIT(load_now(std::move(lack), std::move(as)));
}

Task<bool> Loader::load_now(Lack lack, Caller as) {
  if (lack.kind == Lack::Kind::page) co_return DFS_AWAIT(load_page(lack.ino, as));
  if (lack.kind == Lack::Kind::small_files) co_return DFS_AWAIT(load_small_files(lack.ino, as));
  if (lack.kind == Lack::Kind::room) co_return DFS_AWAIT(load_room(lack, as));
  if (lack.kind == Lack::Kind::stream) co_return DFS_AWAIT(memory_.queue.open());
  const Result<StatReply> reply = DFS_AWAIT(ask(LookUp{{lack.ino, "/" + lack.name}, as}, lack.ino));
  co_return reply&& tree_.find(reply->info.ino) != nullptr;
}

// The queue changes names only in directories that memory has whole. So a page waits for none of
// it.
Task<bool> Loader::load_page(Ino ino, Caller as) {
  const std::string until = tree_.find(ino)->listing->until;
  const auto limit = until.empty() ? kFirstPageNames : static_cast<uint32_t>(kListEntriesMax);
  (void)DFS_AWAIT(ask(ReadDirectory{ino, as, until, limit, true}, 0));
  const CachedInode* const directory = tree_.find(ino);
  co_return directory && (directory->listing->complete || directory->listing->until > until);
}

// The more of the last files the program has read, the more it gets now.
Task<bool> Loader::load_small_files(Ino first, Caller as) {
  const NameIn name = tree_.find(first)->names.front();
  Listing& listing = *tree_.find(name.directory)->listing;
  const size_t wanted = std::min<size_t>(kSmallFilesAheadMax, size_t{4} * listing.reads);
  listing.reads = 1;
  ReadSmallFiles request{{first}, as, memory_.session.id(), true, true, true};
  size_t bytes = tree_.find(first)->info.size;
  size_t passed = 0;
  for (auto next = listing.names.upper_bound(name.name);
       next != listing.names.end() && request.inos.size() < wanted && ++passed < 4 * wanted;
       ++next) {
    const CachedInode& file = *tree_.find(next->second);
    if (file.info.type != FileType::file || file.info.size > kSmallWriteBytesMax || file.was_read ||
        file.content() != nullptr || !file.has_all_names() || memory_.queue.touches(next->second)) {
      continue;
    }
    if ((bytes += file.info.size) > kBytesAheadMax) break;
    request.inos.push_back(next->second);
  }
  (void)DFS_AWAIT(ask(std::move(request), 0));
  const CachedInode* const file = tree_.find(first);
  co_return file != nullptr && file->content() != nullptr;
}

Task<bool> Loader::load_room(Lack lack, Caller as) {
  as.holder = memory_.leases.holder();
  Result<LeaseGranted> reply =
      DFS_AWAIT(memory_.session.ask(TakeLease{lack.ino, as, LeaseKind::write, true, lack.owner}));
  if (reply) memory_.leases.add(std::move(reply->grant), as.holder);
  HeldLease* const lease = memory_.leases.find(lack.ino);
  if (!reply && lease != nullptr) lease->refused_owners.insert(lack.owner);
  co_return reply.ok();
}

uint32_t Loader::uid_of(const Caller& as) const {
  const Result<Requester> who = acting(memory_.leases.who(), as);
  return who ? who->uid : kNobodyUid;
}

CachedInode* Loader::current(Ino ino, LogIndex index, const Watch& watch) const {
  CachedInode* const inode = tree_.find(ino);
  const bool is_current =
      inode != nullptr && index >= inode->index && !watch.has_seen(ino) && !tree_.is_marked(ino);
  return is_current ? inode : nullptr;
}

void Loader::keep_top(const LookUp& request, const StatReply& reply, const Watch& watch) {
  const Ino ino = reply.info.ino;
  HeldLease* const lease = memory_.leases.usable(ino, LeaseKind::read);
  if (lease == nullptr || reply.freshness.applied < lease->lease.since) return;
  const Result<Requester> who = acting(memory_.leases.who(), request.as);
  const auto is_caller = [&](const Requester& each) { return has_same_rights(each, *who); };
  if (who && request.as.permit.mount == 0 && std::ranges::none_of(lease->admitted, is_caller)) {
    if (lease->admitted.size() == kAdmittedMax) lease->admitted.erase(lease->admitted.begin());
    lease->admitted.push_back(*who);
  }
  if (watch.has_seen(ino) || tree_.is_marked(ino) || tree_.has_marked_names(ino)) return;
  tree_.add_top(reply.info, reply.freshness.applied, lease->name());
}

void Loader::keep(const LookUp& request, const StatReply& reply, const Watch& watch) {
  const Ino ino = reply.info.ino;
  const LogIndex index = reply.freshness.applied;
  keep_top(request, reply, watch);
  const NameIn name = name_in(request.at);
  const CachedInode* const directory = current(request.at.in, index, watch);
  if (directory != nullptr && bad_name(name.name) == nullptr && !tree_.is_marked(name) &&
      !watch.has_seen(ino) && !directory->listing->knows(name.name) &&
      directory->listing->names.size() < tree_.directory_names_max()) {
    tree_.link(name, reply.info, index);
  }
  CachedInode* const inode = current(ino, index, watch);
  if (inode == nullptr || memory_.queue.touches(ino)) return;
  keep_permit(tree_, reply.permit, uid_of(request.as));
  if (!reply.info.has_acl && !reply.info.has_xattrs) return;
  tree_.change_extras(*inode, [&](InodeExtras& extras) {
    extras.lists = {reply.acl, reply.default_acl, reply.xattrs};
  });
}

// Without the right to search the directory, a page has no attributes.
void Loader::keep(const ReadDirectory& request, const ListReply& reply, const Watch& watch) {
  const LogIndex index = reply.freshness.applied;
  CachedInode* const directory = current(request.ino, index, watch);
  if (directory == nullptr || !directory->is_directory() || tree_.has_marked_names(request.ino))
    return;
  Listing& listing = *directory->listing;
  const auto is_unfit = [&](const ListEntry& entry) {
    return entry.info.changed_ms == 0 || watch.has_seen(entry.info.ino);
  };
  if (listing.complete || listing.too_large || request.after > listing.until ||
      std::ranges::any_of(reply.entries, is_unfit)) {
    return;
  }
  if (listing.names.size() + reply.entries.size() > tree_.directory_names_max()) {
    listing.too_large = true;
    return;
  }
  for (const ListEntry& entry : reply.entries)
    tree_.link({request.ino, entry.name}, entry.info, index);
  if (!reply.entries.empty()) listing.until = std::max(listing.until, reply.entries.back().name);
  listing.complete = !reply.more;
}

void Loader::keep(const ReadXattrs& request, const XattrList& reply, const Watch& watch) {
  CachedInode* const inode = current(request.ino, reply.freshness.applied, watch);
  Inquiry inquiry(memory_, request.as, LeaseKind::read);
  if (inode == nullptr || request.as.checked || !inquiry.may(*inode, kMayRead)) return;
  tree_.change_extras(*inode, [&](InodeExtras& extras) { extras.xattrs = reply.xattrs; });
}

void Loader::keep(const ReadSlices& request, const SliceList& reply, const Watch&) {
  if (CachedInode* const file = tree_.find(reply.info.ino)) file->was_read |= reply.until > 0;
  keep_permit(tree_, reply.permit, uid_of(request.as));
}

void Loader::keep(const ReadSmallFiles& request, SmallFileList& reply, const Watch& watch) {
  for (SliceList& list : reply.files) {
    CachedInode* const file = current(list.info.ino, reply.freshness.applied, watch);
    if (file == nullptr || memory_.queue.touches(list.info.ino)) continue;
    keep_permit(tree_, list.permit, uid_of(request.as));
    ahead_.emplace_back(list.info.ino, list.info.size + kFileOverhead);
    bytes_ahead_ += ahead_.back().second;
    tree_.change_extras(*file, [&](InodeExtras& extras) {
      extras.content = std::make_unique<SliceList>(std::move(list));
    });
  }
  for (; bytes_ahead_ > kKeptAheadMax; ahead_.pop_front()) {
    const auto [ino, bytes] = ahead_.front();
    bytes_ahead_ -= bytes;
    CachedInode* const file = tree_.find(ino);
    if (file == nullptr || file->content() == nullptr || memory_.queue.touches(ino)) continue;
    tree_.change_extras(*file, [](InodeExtras& extras) { extras.content.reset(); });
  }
}

}  // namespace dfs::mount
