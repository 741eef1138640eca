#include "actors/mount/heads/answers.h"

namespace dfs::mount {

namespace {

Freshness freshness_now(const Inquiry& inquiry) {
  return {false, 0, inquiry.memory().session.known_index()};
}

// Only the heads make permits. Administrators need none.
std::optional<OpenPermit> permit_for(const Inquiry& inquiry, const CachedInode& inode,
                                     MountId mount, uint32_t rights) {
  const Requester& who = inquiry.who();
  if (mount == 0 || (who.admin && who.below.empty())) return OpenPermit();
  if (!inode.extras || inode.extras->permit_uid != who.uid) return std::nullopt;
  const OpenPermit& permit = inode.extras->permit;
  if (permit.mount != mount || (permit.rights & rights) != rights) return std::nullopt;
  return permit;
}

// The way to a lease is fixed, and renewals tell the times of its directories.
Recalled<LookUp> look_up_above(Inquiry& inquiry, const LookUp& request) {
  Memory& memory = inquiry.memory();
  const std::string name = request.at.path.substr(1);
  const auto [lease, step] = memory.leases.below(request.at.in, name.empty() ? nullptr : &name);
  if (lease == nullptr || request.lists || request.mount != 0 || request.rights != 0) return {};
  const Ino ino = name.empty() ? request.at.in : step->ino;
  if (ino == lease->lease.ino) {
    const CachedInode* const top = inquiry.inode(ino);
    if (top == nullptr || memory.tree.has_marked_names(ino)) return {};
    return StatReply{
        .info = top->info, .freshness = freshness_now(inquiry), .parent = request.at.in};
  }
  const DirectoryAbove* const above = memory.leases.above(ino);
  if (above == nullptr || !inquiry.admits(*lease) || memory.queue.touches(ino)) return {};
  const Duration age = memory.bus.now() - above->read;
  const auto own = std::ranges::find(lease->way, ino, &CachedName::ino);
  if (age >= memory.session.settings().attributes_last) return {};
  const auto age_ms = static_cast<uint32_t>(age / std::chrono::milliseconds(1) + 1);
  return StatReply{.info = above->info,
                   .freshness = {true, age_ms, above->index},
                   .parent = own == lease->way.end() ? 0 : own->directory};
}

Recalled<LookUp> look_up_inside(Inquiry& inquiry, const LookUp& request) {
  Ino ino = request.at.in;
  if (request.at.path != "/") {
    CachedInode* const directory = inquiry.directory(ino, kMaySearch);
    const auto entry =
        directory ? inquiry.entry(*directory, request.at.path.substr(1)) : std::nullopt;
    if (!entry) return {};
    if (*entry == 0) return Error{Code::not_found, "no such file or directory"};
    ino = *entry;
  }
  CachedInode* const inode = inquiry.inode(ino);
  if (inode == nullptr || inquiry.memory().tree.has_marked_names(ino)) return {};
  const auto permit = permit_for(inquiry, *inode, request.mount, request.rights);
  if (!permit || !inquiry.may(*inode, request.rights)) return {};
  StatReply reply{.info = inode->info,
                  .freshness = freshness_now(inquiry),
                  .parent = inode->names.empty() ? 0 : inode->names.front().directory,
                  .permit = *permit};
  if (!request.lists) return reply;
  const InodeLists* const lists = inquiry.lists_of(*inode);
  if (lists == nullptr) return {};
  reply.acl = lists->acl;
  reply.default_acl = lists->default_acl;
  reply.xattrs = lists->xattrs;
  return reply;
}

// The second small file that a program reads in a directory brings the next ones.
void lack_small_files(Inquiry& inquiry, const CachedInode& file) {
  Memory& memory = inquiry.memory();
  if (file.info.size > kSmallWriteBytesMax || memory.queue.touches(file.info.ino)) return;
  Listing& listing = *memory.tree.find(file.names.front().directory)->listing;
  if (listing.reads++ > 0) inquiry.lack({Lack::Kind::small_files, file.info.ino});
}

// The kernel keeps the bytes from now on. Those of a queued change are nowhere else.
SliceList take_content(Memory& memory, CachedInode& file) {
  file.was_read = true;
  if (memory.queue.touches(file.info.ino)) return *file.content();
  ++memory.tree.find(file.names.front().directory)->listing->reads;
  SliceList list;
  memory.tree.change_extras(file, [&](InodeExtras& extras) {
    list = std::move(*std::exchange(extras.content, nullptr));
  });
  return list;
}

}  // namespace

Recalled<LookUp> answer_from_memory(Inquiry& inquiry, const LookUp& request) {
  if (request.at.path.find('/', 1) != std::string::npos) return {};
  Recalled<LookUp> reply = look_up_inside(inquiry, request);
  if (!reply && !inquiry.lacks()) reply = look_up_above(inquiry, request);
  return reply && inquiry.confirms(request.as) ? reply : std::nullopt;
}

Recalled<ReadDirectory> answer_from_memory(Inquiry& inquiry, const ReadDirectory& request) {
  TreeCache& tree = inquiry.memory().tree;
  CachedInode* const directory = inquiry.directory(request.ino, kMayRead | kMaySearch);
  if (directory == nullptr || tree.has_marked_names(request.ino)) return {};
  const Listing& listing = *directory->listing;
  ListReply reply{{}, !listing.complete, freshness_now(inquiry)};
  for (auto at = listing.names.upper_bound(request.after);
       at != listing.names.end() && listing.knows(at->first); ++at) {
    if (reply.entries.size() == request.limit) {
      reply.more = true;
      break;
    }
    const CachedInode& inode = *tree.find(at->second);
    const bool is_plain = inode.names.size() == 1 && inode.has_all_names();
    if (!is_plain && inquiry.inode(at->second) == nullptr) return {};
    if (tree.is_marked(at->second) || tree.has_marked_names(at->second)) return {};
    reply.entries.push_back({at->first, inode.info});
  }
  if (reply.entries.empty() && !inquiry.knows_all_names(*directory)) return {};
  return reply;
}

Recalled<ReadXattrs> answer_from_memory(Inquiry& inquiry, const ReadXattrs& request) {
  CachedInode* const inode = inquiry.inode(request.ino);
  if (inode == nullptr || !inode->extras || !inode->extras->xattrs) return {};
  if (!inquiry.may(*inode, kMayRead) || !inquiry.confirms(request.as)) return {};
  return XattrList{*inode->extras->xattrs, freshness_now(inquiry)};
}

Recalled<ReadSlices> answer_from_memory(Inquiry& inquiry, const ReadSlices& request) {
  CachedInode* const file = request.file.path == "/" ? inquiry.inode(request.file.in) : nullptr;
  if (file == nullptr || file->info.type != FileType::file || file->info.has_rules) return {};
  const bool opens = request.mount != 0;
  const bool reads = request.range.length > 0;
  if (!inquiry.may(*file, request.rights | (reads ? kMayRead : 0))) return {};
  if ((request.rights & kMayWrite) != 0 && inquiry.who().read_only) return {};
  if (!inquiry.confirms(request.as)) return {};
  const auto permit = permit_for(inquiry, *file, request.mount, request.rights);
  const bool has_bytes = file->content() != nullptr || file->info.size == 0;
  if (!permit || (!opens && !has_bytes)) {
    if (reads && (request.rights & kMayWrite) == 0) lack_small_files(inquiry, *file);
    return {};
  }
  SliceList list{.info = {}, .until = has_bytes && reads ? UINT64_MAX : 0};
  if (reads && file->content() != nullptr) list = take_content(inquiry.memory(), *file);
  if (!opens && list.until <= request.range.offset) return {};
  list.info = file->info;
  list.freshness = freshness_now(inquiry);
  list.permit = *permit;
  return list;
}

}  // namespace dfs::mount
