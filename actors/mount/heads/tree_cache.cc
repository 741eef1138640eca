#include "actors/mount/heads/tree_cache.h"

#include <algorithm>

namespace dfs::mount {

namespace {

// With the shares of the containers and of malloc.
constexpr size_t kInodeBytes = sizeof(CachedInode) + 48;
constexpr size_t kNamesPerLookUp = 8;  // so many names of a page cost about as much as one request
constexpr size_t kListingBytes = sizeof(Listing) + 16;
constexpr size_t kNameBytes = 144;
constexpr size_t kWatchedMax = 4096;

size_t bytes_of_inode(const CachedInode& inode) {
  return kInodeBytes + inode.info.target.size() + (inode.listing ? kListingBytes : 0);
}

size_t bytes_of_name(const std::string& name) {
  return kNameBytes + 2 * name.size();
}

size_t bytes_of_extras(const InodeExtras& extras) {
  size_t bytes = sizeof extras + 16;
  if (extras.lists) {
    bytes += (extras.lists->acl.size() + extras.lists->default_acl.size()) * sizeof(AclEntry);
    for (const std::string& name : extras.lists->xattrs) bytes += sizeof name + name.size();
  }
  if (extras.xattrs) {
    for (const Xattr& each : *extras.xattrs) {
      bytes += sizeof each + each.name.size() + each.value.bytes.size();
    }
  }
  if (!extras.content) return bytes;
  constexpr size_t kObjectBytes = 1024;
  for (const SliceView& slice : extras.content->slices) {
    bytes += sizeof slice + slice.bytes.bytes.size();
  }
  return bytes + sizeof(SliceList) + extras.content->objects.size() * kObjectBytes;
}

}  // namespace

TreeCache::Watch::Watch(TreeCache& tree)
    : tree_(tree), place_(tree.watches_.insert(tree.watches_.end(), this)) {}

TreeCache::Marks::Marks(TreeCache& tree, const std::vector<NameIn>& names) : tree_(tree) {
  for (const NameIn& name : names) places_.push_back(tree.marks_.insert(name));
}

TreeCache::Marks::~Marks() {
  for (const auto& place : places_) tree_.marks_.erase(place);
}

bool TreeCache::has_marked_names(Ino directory) const {
  const auto next = marks_.upper_bound({directory, ""});
  return next != marks_.end() && next->directory == directory;
}

void TreeCache::note_change(Ino ino) {
  for (Watch* const watch : watches_) {
    if (watch->changed_.size() >= kWatchedMax) watch->lost_track_ = true;
    if (!watch->lost_track_) watch->changed_.insert(ino);
  }
}

CachedInode* TreeCache::find(Ino ino) {
  const auto found = inodes_.find(ino);
  return found == inodes_.end() ? nullptr : &found->second;
}

size_t TreeCache::directory_names_max() const {
  return std::min(kDirectoryNamesMax, bytes_max_ / 2 / (kInodeBytes + kNameBytes));
}

CachedInode& TreeCache::add(const InodeInfo& info, LogIndex index) {
  const auto [place, is_new] = inodes_.try_emplace(info.ino);
  CachedInode& inode = place->second;
  if (!is_new) return inode;
  inode.info = info;
  inode.index = index;
  if (info.type == FileType::directory) {
    inode.listing = std::make_unique<Listing>(Listing{{}, index});
    use(*inode.listing);
  }
  bytes_ += bytes_of_inode(inode);
  return inode;
}

void TreeCache::add_top(const InodeInfo& info, LogIndex index, std::optional<NameIn> name) {
  CachedInode& top = add(info, index);
  if (name && top.names.empty()) top.names.push_back(std::move(*name));
}

void TreeCache::unpin(Ino ino, bool keeps) {
  pinned_.erase(ino);
  CachedInode* const top = find(ino);
  if (top == nullptr) return;
  const CachedInode* const above = top->names.empty() ? nullptr : find(top->names[0].directory);
  if (above == nullptr || !above->listing->names.contains(top->names[0].name)) {
    erase_all({ino});
  } else if (!keeps) {
    forget_names_in(*top);
  }
}

void TreeCache::link(const NameIn& name, const InodeInfo& info, LogIndex index) {
  Listing& listing = *inodes_.at(name.directory).listing;
  if (const auto taken = listing.names.find(name.name); taken != listing.names.end()) {
    if (taken->second == info.ino) return;
    unlink(name);
  }
  listing.names.emplace(name.name, info.ino);
  bytes_ += bytes_of_name(name.name);
  const CachedInode* const known = find(info.ino);
  const bool was_unprotected = known != nullptr && !known->has_all_names();
  CachedInode& inode = add(info, index);
  if (was_unprotected) {
    forget_extras(inode);
    update(info, index);
  }
  if (!std::ranges::contains(inode.names, name)) inode.names.push_back(name);
}

void TreeCache::unlink(const NameIn& name) {
  CachedInode* const directory = find(name.directory);
  if (directory == nullptr) return;
  const auto entry = directory->listing->names.extract(name.name);
  if (entry.empty()) return;
  std::vector<Ino> nameless;
  drop_name(entry.mapped(), name, nameless);
  erase_all(std::move(nameless));
}

void TreeCache::update(const InodeInfo& info, LogIndex index) {
  CachedInode* const inode = find(info.ino);
  if (inode == nullptr || index < inode->index) return;
  if (info.links != 1) take_back(*inode);
  if (!inode->is_directory() && inode->names.size() < inode->info.links) forget_extras(*inode);
  if (inode->content() != nullptr && info.version != inode->info.version) {
    change_extras(*inode, [](InodeExtras& extras) { extras.content.reset(); });
  }
  bytes_ -= bytes_of_inode(*inode);
  inode->info = info;
  inode->index = index;
  bytes_ += bytes_of_inode(*inode);
}

void TreeCache::change_extras(CachedInode& inode, const std::function<void(InodeExtras&)>& change) {
  if (!inode.extras) inode.extras = std::make_unique<InodeExtras>();
  InodeExtras& extras = *inode.extras;
  change(extras);
  bytes_ -= extras.bytes;
  if (extras.lists || extras.xattrs || extras.content || extras.permit.mount != 0) {
    bytes_ += extras.bytes = bytes_of_extras(extras);
  } else {
    inode.extras.reset();
  }
}

void TreeCache::forget_extras(CachedInode& inode) {
  if (inode.extras) bytes_ -= inode.extras->bytes;
  inode.extras.reset();
}

// The entry is gone already. The directory of a lease keeps its name.
void TreeCache::drop_name(Ino ino, const NameIn& name, std::vector<Ino>& nameless) {
  bytes_ -= bytes_of_name(name.name);
  if (pinned_.contains(ino)) return;
  CachedInode& inode = inodes_.at(ino);
  std::erase(inode.names, name);
  if (inode.names.empty()) nameless.push_back(ino);
}

void TreeCache::empty_listing(CachedInode& directory, std::vector<Ino>& nameless) {
  Listing& listing = *directory.listing;
  for (const auto& [name, ino] : listing.names)
    drop_name(ino, {directory.info.ino, name}, nameless);
  listing = {.names = {}, .since = listing.since, .used = listing.used};
  note_change(directory.info.ino);
}

// A tree may be too deep for a recursion.
void TreeCache::erase_all(std::vector<Ino> nameless) {
  while (!nameless.empty()) {
    const Ino ino = nameless.back();
    nameless.pop_back();
    CachedInode& inode = inodes_.at(ino);
    if (inode.is_directory()) empty_listing(inode, nameless);
    take_back(inode);
    bytes_ -= bytes_of_inode(inode) + (inode.extras ? inode.extras->bytes : 0);
    inodes_.erase(ino);
  }
}

void TreeCache::forget_names_in(CachedInode& directory) {
  std::vector<Ino> nameless;
  empty_listing(directory, nameless);
  erase_all(std::move(nameless));
}

void TreeCache::trim() {
  if (!is_full()) return;
  std::vector<std::pair<uint64_t, Ino>> directories;
  for (const auto& [ino, inode] : inodes_) {
    if (inode.is_directory()) directories.emplace_back(inode.listing->used, ino);
  }
  std::ranges::sort(directories);
  for (const auto& [used, ino] : directories) {
    if (bytes_ <= bytes_max_ / 4 * 3) break;
    CachedInode* const directory = find(ino);
    if (directory == nullptr) continue;
    Listing& listing = *directory->listing;
    const auto price = static_cast<uint32_t>(listing.names.size() / kNamesPerLookUp);
    const uint32_t owed = std::max(listing.owed, price);
    forget_names_in(*directory);
    listing.owed = owed;
  }
}

void TreeCache::take_back(CachedInode& inode) {
  if (std::exchange(inode.lent, false)) on_take_back(inode.info.ino);
}

void TreeCache::take_back_all() {
  for (auto& [ino, inode] : inodes_) take_back(inode);
}

}  // namespace dfs::mount
