#include "actors/mount/heads/foresight.h"

#include <algorithm>

#include "messages/encoding/sparse.h"

namespace dfs::mount {

namespace {

constexpr int64_t kNsPerMs = 1'000'000;
constexpr size_t kEventBytes = 256;  // besides paths
constexpr size_t kQueuedLinksMax = 16;
constexpr uint32_t kLookUpsPerChange = 8;  // the cost of a change that goes alone
// Each part of a large commit names the groups again, and all parts must fit into one batch.
constexpr size_t kGroupsOfLargeWritesMax = 32;

void set_modified(InodeInfo& info, int64_t ns) {
  info.modified_ns = static_cast<uint32_t>((ns % kNsPerMs + kNsPerMs) % kNsPerMs);
  info.modified_ms = (ns - info.modified_ns) / kNsPerMs;
}

void name_victim(PendingChange& pending, const InodeInfo& victim) {
  pending.change.victim = victim.ino;
  pending.change.victim_version = victim.version;
  pending.ends_victim = victim.type == FileType::file && victim.links == 1;
}

void note_lists(Attributes& inode) {
  inode.has_acl = !inode.acl.empty() || !inode.default_acl.empty();
  inode.list_bits = inode.mode & bits_of_list(inode.acl);
}

// The batch names the holder, and the change what it expects.
Caller bare(Caller as) {
  Caller queued{as.named, as.uid, as.gid, std::move(as.groups)};
  queued.origin = as.origin;
  return queued;
}

// The size after a commit that leaves no hole.
std::optional<uint64_t> size_after(const CommitWrites& request, uint64_t size) {
  if (request.edit == Edit::append) return size + request.bytes();
  if (request.edit == Edit::resize) {
    const uint64_t end = request.ranges.front().end();
    return end <= size ? std::optional(end) : std::nullopt;
  }
  if (request.edit != Edit::write) return std::nullopt;
  for (const FileRange& range : request.ranges) {
    if (range.offset > size) return std::nullopt;
    size = std::max(size, range.end());
  }
  return size;
}

std::optional<std::string> content_after(const CachedInode& file, const CommitWrites& request,
                                         uint64_t size) {
  const SliceList* const known = file.content();
  const bool has_all = known != nullptr && known->objects.empty() && known->until == UINT64_MAX;
  if ((!has_all && file.info.size > 0 && size > 0) || size > kSmallWriteBytesMax)
    return std::nullopt;
  std::string content(has_all ? file.info.size : 0, '\0');
  for (size_t i = 0; has_all && i < known->slices.size(); ++i) {
    const SliceView& slice = known->slices[i];
    content.replace(slice.range.offset, slice.range.length, slice.bytes.bytes);
  }
  content.resize(size);
  size_t taken = 0;
  for (size_t i = 0; request.has_bytes() && i < request.ranges.size(); ++i) {
    const FileRange& range = request.ranges[i];
    const uint64_t offset = request.edit == Edit::append ? file.info.size : range.offset;
    content.replace(offset, range.length, request.content.bytes, taken, range.length);
    taken += range.length;
  }
  return content;
}

bool is_first_content_for_pack(const CommitWrites& request, const InodeInfo& file) {
  const size_t bytes = request.content.bytes.size();
  return file.size == 0 && bytes > kSmallWriteBytesMax && bytes <= kPackedFileBytesMax &&
         (request.edit == Edit::write || request.edit == Edit::append) &&
         request.ranges.size() == 1 && request.ranges.front() == FileRange{0, bytes} &&
         request.as.groups.size() <= kGroupsOfLargeWritesMax;
}

}  // namespace

// The order is that of the heads: owners, mode, lists.
std::optional<Attributes> foresee_attributes(const Requester& who, Attributes inode,
                                             ChangeInode& change, int64_t time_ms) {
  GivenAttributes& given = change.given;
  const bool of_rights = given.set_mode || given.set_acl || given.set_default_acl;
  if (!owns(who, inode) || who.read_only || given.set_xattrs || change.invalid() != nullptr ||
      (of_rights && inode.type == FileType::link) ||
      (given.set_default_acl && inode.type != FileType::directory) ||
      (given.set_owner && given.uid != inode.uid && !who.admin) ||
      (given.set_group && !may_give_to_group(who, inode, given.gid))) {
    return std::nullopt;
  }
  change.seen = {{inode.mode, inode.uid, inode.gid, checksum_of_lists(inode)}};
  if (given.modified_ns == kTimeOfChange) given.modified_ns = time_ms * kNsPerMs;
  if (change.accessed_ns == kTimeOfChange) change.accessed_ns = time_ms * kNsPerMs;
  if (given.set_owner || given.set_group) drop_set_id(inode, who);
  if (given.set_group) inode.gid = given.gid;
  if (given.set_owner) inode.uid = given.uid;
  if (given.set_mode) change_mode(inode, who, change.mode);
  if (given.set_acl) change_acl(inode, who, given.acl);
  if (given.set_default_acl) inode.default_acl = in_order(given.default_acl);
  if (given.set_modified) set_modified(inode, given.modified_ns);
  if (change.set_accessed) inode.accessed_ns = change.accessed_ns;
  inode.changed_ms = time_ms;
  inode.unfinished = false;
  note_lists(inode);
  return inode;
}

std::optional<Foresight::Place> Foresight::place_at(const At& at) {
  const std::string name = at.path.substr(1);
  if (bad_name(name) != nullptr || who_.read_only) return std::nullopt;
  Place place;
  place.directory = inquiry_.directory(at.in, kMayWrite | kMaySearch);
  if (place.directory == nullptr || place.directory->listing->pays(kLookUpsPerChange) ||
      !inquiry_.knows_all_names(*place.directory)) {
    return std::nullopt;
  }
  place.lease = &inquiry_.lease();
  place.path = inquiry_.path_of(*place.directory) + at.path;
  place.way = inquiry_.way_of(*place.directory);
  place.way.insert(place.way.begin(), at.in);
  const std::optional<Ino> entry = inquiry_.entry(*place.directory, name);
  if (!entry || place.path.size() > kPathBytesMax) return std::nullopt;
  if (*entry == 0) {
    const size_t names = place.directory->listing->names.size();
    return names < memory_.tree.directory_names_max() ? std::optional(place) : std::nullopt;
  }
  place.inode = inquiry_.inode(*entry);
  if (place.inode == nullptr || &inquiry_.lease() != place.lease) return std::nullopt;
  return place;
}

bool Foresight::may_take(const Place& place) {
  return place.inode != nullptr &&
         may_take_out(who_, Attributes{place.directory->info}, Attributes{place.inode->info});
}

// The heads must have the last version of an open file, because the mount takes it from history.
bool Foresight::may_end(const Place& place) {
  if (!may_take(place)) return false;
  CachedInode& inode = *place.inode;
  if (!inode.is_directory()) return inode.info.links > 1 || !is_open_(inode.info.ino);
  return !memory_.leases.is_on_any_way(inode.info.ino) && inquiry_.knows_all_names(inode) &&
         inode.listing->names.empty();
}

// By the lease of the inode that was found last. Only an administrator gets room for other owners.
bool Foresight::is_allowed(uint32_t owner, PendingChange& pending) {
  const HeldLease& lease = inquiry_.lease();
  if (!lease.allowance) return false;
  const Allowance& allowance = *lease.allowance;
  pending.top = lease.lease.ino;
  pending.pool = allowance.pool;
  const Growth& more = pending.growth;
  if (more.bytes > allowance.bytes || more.files > allowance.files) return false;
  const bool grows = more.bytes > 0 || more.files > 0;
  if (!grows || allowance.any_owner || std::ranges::contains(allowance.owners, owner)) return true;
  const bool may_ask = (owner == who_.uid || who_.admin) && !lease.refused_owners.contains(owner) &&
                       allowance.owners.size() + lease.refused_owners.size() < kAllowanceOwnersMax;
  if (may_ask) inquiry_.lack({Lack::Kind::room, lease.lease.ino, {}, owner});
  return false;
}

InodeInfo Foresight::touched(const CachedInode& directory, int64_t more_links) const {
  InodeInfo info = directory.info;
  info.links += static_cast<uint64_t>(more_links);
  info.modified_ms = info.changed_ms = time_ms_;
  info.modified_ns = 0;
  return info;
}

InodeInfo Foresight::without_name(const CachedInode& inode) const {
  if (inode.is_directory() || inode.info.links == 1) return {.ino = inode.info.ino, .links = 0};
  InodeInfo info = inode.info;
  --info.links;
  info.changed_ms = time_ms_;
  return info;
}

// A listing of its directory tells the attributes of an inode too.
void Foresight::add_touched(PendingChange& pending, Ino ino) const {
  pending.touched.push_back(ino);
  const CachedInode* const known = memory_.tree.find(ino);
  if (known == nullptr) return;
  for (const NameIn& name : known->names) pending.touched.push_back(name.directory);
}

Foreseen<InodesChanged> Foresight::finish(std::vector<InodeInfo> inodes, const Place& place) {
  Foreseen<InodesChanged> foreseen{{std::move(inodes), {memory_.session.known_index()}}, {}};
  PendingChange& pending = foreseen.pending;
  pending.change.time_ms = time_ms_;
  for (const InodeInfo& info : foreseen.reply.inodes) add_touched(pending, info.ino);
  pending.event_bytes = kEventBytes + place.path.size();
  pending.path = place.path;
  pending.way = place.way;
  foreseen.owner = who_.uid;
  return foreseen;
}

template <Message M>
Foresight::Changed Foresight::confirm(Foreseen<InodesChanged> foreseen, M& request) {
  if (request.invalid() != nullptr || !inquiry_.confirms(request.as)) return std::nullopt;
  if (!is_allowed(foreseen.owner, foreseen.pending)) return std::nullopt;
  request.as = bare(std::move(request.as));
  foreseen.pending.uid = request.as.uid;
  foreseen.pending.acting_uid = who_.uid;
  foreseen.pending.change.type = M::kType;
  foreseen.pending.change.request.bytes = sparse_bytes_of(request);
  return foreseen;
}

Foresight::Changed Foresight::of(MakeInode& request) {
  if (request.nameless || is_special(request.type)) return std::nullopt;
  const std::optional<Place> place = place_at(request.at);
  if (!place || place->inode != nullptr) return std::nullopt;
  const std::optional<Attributes> directory = inquiry_.attributes_of(*place->directory);
  Attributes made{{.ino = memory_.queue.next_inode(), .type = request.type}};
  if (!directory || made.ino == 0) return std::nullopt;
  const bool is_directory = request.type == FileType::directory;
  inherit(made, who_, *directory,
          directory->default_acl.empty() ? request.mode & ~request.umask : request.mode);
  if (request.type == FileType::link) {
    made.mode = 0777;
    made.acl.clear();
    made.target = request.target;
    made.size = request.target.size();
  }
  made.links = is_directory ? 2 : 1;
  made.version = is_directory ? 0 : 1;
  made.created_ms = made.modified_ms = made.changed_ms = time_ms_;
  made.accessed_ns = time_ms_ * kNsPerMs;
  note_lists(made);
  auto foreseen = finish({made, touched(*place->directory, is_directory ? 1 : 0)}, *place);
  foreseen.pending.change.ino = made.ino;
  foreseen.pending.event_bytes += request.target.size();
  foreseen.pending.growth = {made.size, 1};
  if (made.has_acl) foreseen.attributes = std::move(made);
  return confirm(std::move(foreseen), request);
}

Foresight::Changed Foresight::of(AddName& request) {
  CachedInode* const file = request.of.path == "/" ? inquiry_.inode(request.of.in) : nullptr;
  if (file == nullptr || file->is_directory() || file->info.links >= kQueuedLinksMax ||
      !owns(who_, Attributes{file->info})) {
    return std::nullopt;
  }
  const HeldLease* const lease = &inquiry_.lease();
  const std::optional<Place> place = place_at(request.at);
  if (!place || place->inode != nullptr || place->lease != lease) return std::nullopt;
  InodeInfo linked = file->info;
  ++linked.links;
  linked.changed_ms = time_ms_;
  return confirm(finish({linked, touched(*place->directory, 0)}, *place), request);
}

Foresight::Changed Foresight::of(RemoveName& request) {
  const std::optional<Place> place = place_at(request.at);
  if (!place || !may_end(*place) || place->inode->is_directory() != request.directory) {
    return std::nullopt;
  }
  auto foreseen =
      finish({without_name(*place->inode), touched(*place->directory, request.directory ? -1 : 0)},
             *place);
  name_victim(foreseen.pending, place->inode->info);
  return confirm(std::move(foreseen), request);
}

// One allowance has one pool, and one set of quotas.
Foresight::Changed Foresight::of(MoveName& request) {
  if (request.exchange || request.whiteout) return std::nullopt;
  const std::optional<Place> from = place_at(request.from);
  if (!from || !may_take(*from) || from->inode->is_directory()) return std::nullopt;
  const std::optional<Place> to = place_at(request.to);
  if (!to || to->lease != from->lease) return std::nullopt;
  const CachedInode* const victim = to->inode;
  if (victim != nullptr &&
      (!request.replace || victim == from->inode || victim->is_directory() || !may_end(*to))) {
    return std::nullopt;
  }
  std::vector<InodeInfo> inodes = {from->inode->info};
  inodes.front().changed_ms = time_ms_;
  if (victim != nullptr) inodes.push_back(without_name(*victim));
  inodes.push_back(touched(*from->directory, 0));
  if (to->directory != from->directory) inodes.push_back(touched(*to->directory, 0));
  auto foreseen = finish(std::move(inodes), *to);
  foreseen.pending.change.ino = from->inode->info.ino;
  if (victim != nullptr) name_victim(foreseen.pending, victim->info);
  foreseen.pending.event_bytes += from->path.size();
  return confirm(std::move(foreseen), request);
}

// The rights on the way to a lease stay as they are, and the heads keep the directory of a lease
// current for those who list the directory above.
Foresight::Changed Foresight::of(ChangeInode& request) {
  CachedInode* const inode = request.at.path == "/" ? inquiry_.inode(request.at.in) : nullptr;
  if (inode == nullptr || (inode->is_directory() && memory_.leases.is_on_any_way(request.at.in))) {
    return std::nullopt;
  }
  const std::optional<Attributes> before = inquiry_.attributes_of(*inode);
  const std::optional<Attributes> after =
      before ? foresee_attributes(who_, *before, request, time_ms_) : std::nullopt;
  if (!after || (inode->info.has_xattrs && inquiry_.lists_of(*inode) == nullptr))
    return std::nullopt;
  SeenAttributes& seen = request.seen.front();
  seen.with_times = request.given.set_modified || request.set_accessed;
  if (seen.with_times) {
    seen.modified_ms = before->modified_ms;
    seen.modified_ns = before->modified_ns;
    seen.accessed_ns = before->accessed_ns;
    seen.times_are_queued = memory_.queue.has_set_times_of(*before) &&
                            std::abs(time_ms_ - before->modified_ms) < kWriterClockMs / 4;
  }
  auto foreseen =
      finish({*after}, {.path = inquiry_.path_of(*inode), .way = inquiry_.way_of(*inode)});
  if (foreseen.pending.path.size() > kPathBytesMax) return std::nullopt;
  if (after->has_acl || after->has_xattrs) foreseen.attributes = after;
  if (after->uid != before->uid) {
    foreseen.owner = after->uid;
    foreseen.pending.growth = {after->size, 1};
  }
  const bool changes_rights = after->mode != before->mode || after->uid != before->uid ||
                              after->gid != before->gid || after->acl != before->acl;
  foreseen.precedes_all = inode->is_directory() && changes_rights && !who_.admin;
  return confirm(std::move(foreseen), request);
}

// Larger files go to the heads at once, because their writer needs the advice on fragments. A write
// drops set-id bits and some extended attributes, by rules that only the heads have.
std::optional<Foreseen<CommitWritesReply>> Foresight::of(CommitWrites& request) {
  CachedInode* const file = request.file.path == "/" ? inquiry_.inode(request.file.in) : nullptr;
  if (file == nullptr || who_.read_only) return std::nullopt;
  InodeInfo info = file->info;
  const std::optional<Allowance>& allowance = inquiry_.lease().allowance;
  const bool is_member = allowance && is_first_content_for_pack(request, info) &&
                         memory_.queue.makes_packs(allowance->pool);
  if (!is_member && request.invalid() != nullptr) return std::nullopt;
  const std::optional<uint64_t> size = size_after(request, info.size);
  const bool is_small =
      size && (*size == 0 || is_member ||
               (std::max(*size, info.size) <= kSmallWriteBytesMax && info.holes == 0));
  const bool is_plain = info.type == FileType::file && !info.has_xattrs &&
                        (info.mode & (kSetUid | kSetGid)) == 0 && request.objects.empty() &&
                        request.then.empty() && request.version == UINT64_MAX &&
                        info.replaced <= request.source_replaced &&
                        std::abs(time_ms_ - request.written_ms) < kWriterClockMs / 4;
  if (!is_small || !is_plain || !(info.uid == who_.uid || inquiry_.may(*file, kMayWrite))) {
    return std::nullopt;
  }
  Foreseen<CommitWritesReply> foreseen{{}, {}, {}, content_after(*file, request, *size), info.uid};
  PendingChange& pending = foreseen.pending;
  pending.growth.bytes = *size - std::min(*size, info.size);
  if (!is_allowed(info.uid, pending)) return std::nullopt;
  pending.way = inquiry_.way_of(*file);
  pending.size_before = info.size;
  pending.path = inquiry_.path_of(*file);
  if (pending.path.size() > kPathBytesMax) return std::nullopt;
  FileRange range = request.ranges.front();
  if (request.edit == Edit::append) range.offset = info.size;
  pending.file_offset =
      hinted_offset(request.ranges.size() > 1 ? request.ranges : std::vector{range}, info.size);
  pending.mode = info.mode;
  request.as = bare(std::move(request.as));
  request.version = info.version++;
  info.size = *size;
  info.holes = info.modified_ns = 0;
  info.modified_ms = request.written_ms;
  info.changed_ms = std::max(info.changed_ms, info.modified_ms);
  foreseen.reply = {info, range, {}, {}, {memory_.session.known_index()}};
  pending.change = {.type = Type::CommitWrites, .time_ms = time_ms_};
  pending.writes = request;
  add_touched(pending, info.ino);
  pending.event_bytes = kEventBytes + pending.path.size();
  return foreseen;
}

}  // namespace dfs::mount
