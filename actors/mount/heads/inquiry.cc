#include "actors/mount/heads/inquiry.h"

#include <algorithm>

namespace dfs::mount {

namespace {

constexpr size_t kSeekStepsMax = 256;
// A look-up behind the first page of a large directory costs a request. So many pay for a page.
constexpr uint32_t kMissesPerPage = 16;

}  // namespace

Inquiry::Inquiry(Memory& memory, const Caller& as, LeaseKind kind) : memory_(memory), kind_(kind) {
  Result<Requester> who = acting(memory.leases.who(), as);
  is_known_ = who && !as.checked;
  if (who) who_ = std::move(*who);
}

Inquiry::Inquiry(Memory& memory) : memory_(memory), kind_(LeaseKind::read), who_(superuser()) {}

void Inquiry::lack(Lack what) {
  if (!lacks_) lacks_ = std::move(what);
}

CachedInode* Inquiry::inode(Ino ino) {
  if (!is_known_) return nullptr;
  CachedInode* const found = memory_.tree.find(ino);
  if (found == nullptr) {
    seek(ino);
    return nullptr;
  }
  HeldLease* const lease = lease_of(*found, kind_);
  if (lease == nullptr) return nullptr;
  lease_ = lease;
  return found;
}

CachedInode* Inquiry::directory(Ino ino, uint32_t rights) {
  CachedInode* const found = inode(ino);
  return found != nullptr && found->is_directory() && may(*found, rights) ? found : nullptr;
}

HeldLease* Inquiry::lease_of(CachedInode& inode, LeaseKind kind) {
  if (!inode.has_all_names()) return nullptr;
  if (inode.names.empty()) return climb(inode, nullptr, kind);
  HeldLease* lease = nullptr;
  for (const NameIn& name : inode.names) {
    HeldLease* const next = climb(inode, &name, kind);
    if (next == nullptr || (lease != nullptr && next != lease)) return nullptr;
    lease = next;
  }
  return lease;
}

HeldLease* Inquiry::climb(CachedInode& from, const NameIn* name, LeaseKind kind) {
  TreeCache& tree = memory_.tree;
  for (CachedInode* at = &from;;) {
    if (tree.is_marked(at->info.ino) || (name != nullptr && tree.is_marked(*name))) return nullptr;
    if (kind == LeaseKind::write && at->info.has_rules) return nullptr;
    if (at->is_directory()) {
      tree.use(*at->listing);
      HeldLease* const lease = memory_.leases.usable(at->info.ino, kind);
      if (lease != nullptr) return admits(*lease) ? lease : nullptr;
      if (kind == LeaseKind::write && !at->info.pool.empty()) return nullptr;  // the allowance ends
    }
    at = name != nullptr ? tree.find(name->directory) : nullptr;
    if (at == nullptr || !may(*at, kMaySearch)) return nullptr;
    name = at->names.empty() ? nullptr : &at->names.front();
  }
}

// The kernel's names lead up to what memory has. The first step down from there is what it lacks.
void Inquiry::seek(Ino ino) {
  if (memory_.leases.all().empty()) return;
  for (size_t steps = 0; steps < kSeekStepsMax; ++steps) {
    if (memory_.leases.usable(ino, LeaseKind::read) != nullptr)
      return lack({Lack::Kind::inode, ino});
    const std::optional<NameIn> name = memory_.name_of(ino);
    if (!name) return;
    ino = name->directory;
    CachedInode* const above = memory_.tree.find(ino);
    if (above == nullptr) continue;
    if (!above->is_directory() || lease_of(*above, LeaseKind::read) == nullptr) return;
    if (!entry(*above, name->name) && !memory_.tree.is_marked(*name)) {
      lack({Lack::Kind::inode, ino, name->name});
    }
    return;
  }
}

bool Inquiry::may_list(CachedInode& directory) {
  return !directory.listing->too_large && may(directory, kMayRead | kMaySearch) &&
         !memory_.tree.has_marked_names(directory.info.ino);
}

std::optional<Ino> Inquiry::entry(CachedInode& directory, const std::string& name) {
  Listing& listing = *directory.listing;
  if (memory_.tree.is_marked({directory.info.ino, name})) return std::nullopt;
  if (const auto found = listing.names.find(name); found != listing.names.end()) {
    return found->second;
  }
  if (listing.knows(name)) return 0;
  if (!listing.pays(1) && listing.misses++ % kMissesPerPage == 0 && may_list(directory)) {
    lack({Lack::Kind::page, directory.info.ino});
  }
  return std::nullopt;
}

bool Inquiry::knows_all_names(CachedInode& directory) {
  if (directory.listing->complete) return true;
  if (may_list(directory)) lack({Lack::Kind::page, directory.info.ino});
  return false;
}

bool Inquiry::confirms(const CachedName& cached) {
  if (lease_ != nullptr && std::ranges::contains(lease_->way, cached)) return true;
  const CachedName* const step = memory_.leases.below(cached.directory, &cached.name).second;
  if (step != nullptr) return step->ino == cached.ino;
  CachedInode* const known = memory_.tree.find(cached.ino);
  if (known == nullptr) seek(cached.ino);
  const auto is_it = [&](const NameIn& name) {
    return name.directory == cached.directory && name.name == cached.name;
  };
  return known != nullptr && std::ranges::any_of(known->names, is_it) &&
         lease_of(*known, LeaseKind::read) != nullptr;
}

// Of an inode under a lease, or on the way to one.
std::optional<Attributes> Inquiry::rights_of(Ino ino) {
  CachedInode* const known = memory_.tree.find(ino);
  if (known != nullptr && lease_of(*known, LeaseKind::read) != nullptr)
    return attributes_of(*known);
  const HeldLease* const lease = memory_.leases.below(ino, nullptr).first;
  if (lease == nullptr || memory_.tree.is_marked(ino)) return std::nullopt;
  const auto found = std::ranges::find(lease->way_rights, ino, &WayRights::ino);
  if (found == lease->way_rights.end()) return std::nullopt;
  return Attributes{{.ino = ino, .mode = found->mode, .uid = found->uid, .gid = found->gid},
                    found->acl};
}

bool Inquiry::confirms(const Caller& as, const Claim& claim) {
  const std::optional<Attributes> inode = rights_of(claim.ino);
  if (!inode) return false;
  if (claim.deed != Deed::take) return is_entitled(as, claim, *inode, nullptr);
  CachedInode* const directory = memory_.tree.find(claim.ino);
  const std::optional<Ino> named =
      directory && directory->is_directory() ? entry(*directory, claim.name) : std::nullopt;
  if (!named) return false;
  if (*named == 0) return is_entitled(as, claim, *inode, nullptr);
  const std::optional<Attributes> victim = rights_of(*named);
  if (!victim) return false;
  const InodeRights of_victim(*victim);
  return is_entitled(as, claim, *inode, &of_victim);
}

bool Inquiry::confirms(const Caller& as) {
  const auto is_right = [&](const CachedName& cached) {
    return confirms(cached) &&
           (!as.claims_way || confirms(as, {Deed::use, cached.directory, kMaySearch}));
  };
  return std::ranges::all_of(as.cached, is_right) &&
         std::ranges::all_of(as.claims, [&](const Claim& claim) { return confirms(as, claim); });
}

bool Inquiry::admits(HeldLease& lease) {
  const auto is_caller = [this](const Requester& each) { return has_same_rights(each, who_); };
  if (!is_known_) return false;
  if (who_.admin || std::ranges::any_of(lease.admitted, is_caller)) return true;
  lack({Lack::Kind::inode, lease.lease.ino});
  return false;
}

const InodeLists* Inquiry::lists_of(CachedInode& inode) {
  static const InodeLists kNone;
  if (!inode.info.has_acl && !inode.info.has_xattrs) return &kNone;
  if (inode.extras && inode.extras->lists) return &*inode.extras->lists;
  lack({Lack::Kind::inode, inode.info.ino});
  return nullptr;
}

std::optional<Attributes> Inquiry::attributes_of(CachedInode& inode) {
  if (!inode.info.has_acl) return Attributes{inode.info};
  const InodeLists* const lists = lists_of(inode);
  if (lists == nullptr) return std::nullopt;
  return Attributes{inode.info, lists->acl, lists->default_acl};
}

bool Inquiry::may(CachedInode& inode, uint32_t rights) {
  if (who_.admin || rights == 0) return true;
  const std::optional<Attributes> attributes = attributes_of(inode);
  return attributes && dfs::may(who_, *attributes, rights);
}

std::string Inquiry::path_of(const CachedInode& inode) const {
  std::string path;
  const CachedInode* at = &inode;
  while (!at->names.empty() && memory_.tree.find(at->names.front().directory) != nullptr) {
    path.insert(0, "/" + at->names.front().name);
    at = memory_.tree.find(at->names.front().directory);
  }
  if (const HeldLease* const top = memory_.leases.find(at->info.ino)) {
    for (auto step = top->way.rbegin(); step != top->way.rend(); ++step) {
      path.insert(0, "/" + step->name);
    }
  }
  return path;
}

std::vector<Ino> Inquiry::way_of(const CachedInode& inode) const {
  std::vector<Ino> way;
  const CachedInode* at = &inode;
  while (!at->names.empty() && memory_.tree.find(at->names.front().directory) != nullptr) {
    at = memory_.tree.find(way.emplace_back(at->names.front().directory));
  }
  if (const HeldLease* const top = memory_.leases.find(at->info.ino)) {
    for (auto step = top->way.rbegin(); step != top->way.rend(); ++step) {
      way.push_back(step->directory);
    }
  }
  return way;
}

}  // namespace dfs::mount
