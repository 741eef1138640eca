#include "actors/mount/long_caches.h"

namespace dfs::mount {

namespace {

constexpr uint64_t kMemoryPerFile = 4096;
constexpr Duration kLentAtLeast = std::chrono::minutes(1);  // before a file makes room for another
// The kernel may apply an answer after a notice that the mount has sent later. So the mount tells
// it a second time.
constexpr Duration kSecondNotice = std::chrono::milliseconds(300);
constexpr size_t kAttributesAtOnce = 1024;
constexpr size_t kNamesAtOnce = 256;
constexpr Duration kNamesPause = std::chrono::milliseconds(2);    // for the notices of calls
constexpr Duration kNamesGather = std::chrono::milliseconds(20);  // for more names to be due
constexpr Duration kNamesWait = std::chrono::milliseconds(100);   // then the next ones go ahead

}  // namespace

LongCaches::LongCaches(MountCommon& common, KernelNames& names) : common_(common), names_(names) {
  common.heads.tree.on_take_back = [this](Ino ino) { take_back(ino); };
}

// The end of a lease reaches the kernel within a second, but not at once.
bool LongCaches::is_allowed() const {
  return common_.settings.attributes_last >= std::chrono::seconds(1);
}

bool LongCaches::has_room() {
  const size_t limit = std::min<uint64_t>(common_.settings.memory_bytes / kMemoryPerFile,
                                          KernelNames::kInodesMax / 4 * 3);
  if (lent_.size() + overdue_.size() < limit) return true;
  if (lent_.empty()) return false;
  CachedInode* const oldest = common_.heads.tree.find(lent_.front().first);
  if (oldest != nullptr && oldest->lent) {
    if (common_.bus.now() - lent_.front().second < kLentAtLeast) return false;
    common_.heads.tree.take_back(*oldest);
  }
  lent_.pop_front();
  return true;
}

bool LongCaches::lend(Ino directory, const std::string& name, const InodeInfo& info) {
  if (info.type != FileType::file || info.links != 1 || !is_allowed()) return false;
  if (!common_.kernel.can_expire_names) return false;
  CachedInode* const file = common_.heads.covered(info.ino);
  if (file == nullptr || !same(file->info, info)) return false;
  const NameIn& own = file->names.front();
  if (own.directory != directory || own.name != name) return false;
  if (file->lent) return true;
  if (!has_room()) return false;
  lent_.emplace_back(info.ino, common_.bus.now());
  return file->lent = true;
}

bool LongCaches::is_lent(const InodeInfo& info) {
  const CachedInode* const file = common_.heads.tree.find(info.ino);
  return file != nullptr && file->lent && !is_overdue(info.ino) && same(file->info, info) &&
         common_.heads.covered(info.ino) != nullptr;
}

// It may run while a flow is destroyed. So a timer starts the work.
void LongCaches::take_back(Ino ino) {
  ended_.push_back(ino);
  ++overdue_[ino];
  if (timer_ != 0) return;
  timer_ = common_.bus.after(Duration::zero(), [this] {
    timer_ = 0;
    endings_.push_back({common_.bus.now() + kSecondNotice, std::exchange(ended_, {})});
    common_.background.spawn(drop_attributes(endings_.back().inos));
    if (!expiring_) common_.background.spawn(expire_names());
  });
}

Task<void> LongCaches::drop_attributes(std::vector<Ino> inos) {
  for (size_t i = 0; i < inos.size(); ++i) {
    common_.kernel.drop_attributes(inos[i]);
    if ((i + 1) % kAttributesAtOnce == 0) DFS_AWAIT(sleep(common_.bus, Duration::zero()));
  }
}

// This notice may wait for a call. So nothing else waits for it.
Task<void> LongCaches::expire_names() {
  for (expiring_ = true; !endings_.empty();) {
    const Duration left = endings_.front().due - common_.bus.now();
    DFS_AWAIT(sleep(common_.bus, left > Duration::zero() ? left + kNamesGather : kNamesPause));
    std::vector<Ino> inos;
    while (!endings_.empty() && endings_.front().due <= common_.bus.now() &&
           inos.size() < kNamesAtOnce) {
      std::vector<Ino>& next = endings_.front().inos;
      inos.push_back(next.back());
      next.pop_back();
      if (next.empty()) endings_.pop_front();
    }
    DFS_AWAIT(common_.wait_at_most(kNamesWait, expire_names_of(std::move(inos))));
  }
  expiring_ = false;
}

Task<void> LongCaches::expire_names_of(std::vector<Ino> inos) {
  std::vector<CachedName> names;
  for (const Ino ino : inos) {
    common_.kernel.drop_attributes(ino);
    for (CachedName& name : names_.aliases_of({0, "", ino})) names.push_back(std::move(name));
  }
  const Instant asked = common_.bus.now();
  if (!names.empty()) DFS_AWAIT(common_.kernel.expire_names(names));
  for (const CachedName& name : names) names_.expired(name, asked);
  for (const Ino ino : inos) {
    if (--overdue_[ino] == 0) overdue_.erase(ino);
  }
}

bool LongCaches::begin_listing(Ino directory) {
  return is_allowed() && common_.heads.covered(directory) != nullptr &&
         listings_.insert(directory).second;
}

// A listing from the kernel's cache brings no attributes. That pays only if it keeps those too.
const Listing* LongCaches::kept_listing(Ino directory) {
  Listing& listing = *common_.heads.tree.find(directory)->listing;
  const bool is_kept = std::exchange(listing.in_kernel, true) && listing.complete &&
                       !common_.heads.tree.has_marked_names(directory) &&
                       lent_.size() < common_.settings.memory_bytes / kMemoryPerFile;
  return is_kept ? &listing : nullptr;
}

// An open directory goes on to fill the kernel's cache after its lease has ended.
void LongCaches::tick() {
  if (!lent_.empty() && !common_.heads.leases.trusts()) {
    common_.heads.tree.take_back_all();
    lent_.clear();
  }
  for (const Ino ino : std::vector(listings_.begin(), listings_.end())) {
    const CachedInode* const directory = common_.heads.covered(ino);
    if (directory != nullptr && directory->listing->in_kernel) continue;
    common_.kernel.drop_listing(ino);
  }
}

}  // namespace dfs::mount
