#include "actors/mount/hidden_name.h"

#include "actors/mount/snapshot_names.h"
#include "messages/doors/rights.h"

namespace dfs::mount {

namespace {

constexpr Duration kReaderOfVersionsLasts = std::chrono::minutes(1);

// All who may pass the directory may pass this one.
uint32_t mode_below(const InodeInfo& directory) {
  return directory.mode | 0755;
}

}  // namespace

bool HiddenName::is(std::string_view name) const {
  return name == kSnapshotsName && common_.settings.snapshots &&
         common_.session.opened().level >= kServersLevel;
}

// A failed look-up detaches the working directories below the name. So the answer does not depend
// on the caller, unless that one is about to take the name.
Task<Result<InodeView>> HiddenName::look_up(Who who, Ino directory) {
  const std::string name(kSnapshotsName);
  Result<InodeView> real = DFS_AWAIT(system_.look_up(who, directory, name));
  if (real || errno_of(real.error()) != ENOENT || directory > kPastInoMax) co_return real;
  const FindSnapshots probe{.directory = directory, .probes = true};
  DFS_AWAIT_VALUE(const SnapshotsFound found, finder_.find(who, probe));
  if (found.none) co_return real;
  const SystemCall call =
      DFS_AWAIT(common_.kernel.call_of(who.pid, system_.trail_of(directory, name)));
  if (call == SystemCall::makes_name) {
    const Result<void> may_make = DFS_AWAIT(check_rights(who, directory, kMayWrite));
    if (may_make) co_return real;
  }
  const Node node = past_node(kByNameSlot, directory);
  real_.forget(node);
  co_return DFS_AWAIT(attributes(who, node));
}

// Others may get into a personal mount, but the heads would judge them by the owner's ticket. So
// only the owner enters. Elsewhere, the kernel must pass on the changes of each user who could have
// made the directory. It has no modification time, so rsync always sets one.
Task<Result<InodeView>> HiddenName::attributes(Who who, Node node) {
  const OpenMountReply& opened = common_.session.opened();
  InodeInfo info{node, FileType::directory, 0555};
  if (!who.as.named) {
    info = {node, FileType::directory, 0700, opened.uid, opened.gid};
  } else if (slot_in(node) == kByNameSlot) {
    const Result<InodeView> above = DFS_AWAIT(system_.attributes(who, node & kPastInoMax));
    if (above) {
      const InodeInfo& its = above->info;
      const bool is_shared = (its.mode & 022) != 0 && who.as.uid != 0;
      info = {node, FileType::directory, mode_below(its), is_shared ? who.as.uid : its.uid,
              its.gid};
    }
  }
  info.changed_ms = common_.bus.wall_ms();
  co_return InodeView{info, node, finder_.names_last(), finder_.names_last()};
}

Task<Result<void>> HiddenName::make_real(Who who, Node node) {
  const Ino directory = node & kPastInoMax;
  DFS_AWAIT_OK(check_rights(who, directory, kMayWrite | kMaySearch));
  DFS_AWAIT_VALUE(const InodeView above, system_.attributes(who, directory));
  const std::string name(kSnapshotsName);
  const MakeInode request{
      {directory, "/" + name}, who.as, FileType::directory, mode_below(above.info)};
  Result<InodeView> real = DFS_AWAIT(system_.make(who, request));
  if (real.code() == Code::exists) real = DFS_AWAIT(system_.look_up(who, directory, name));
  if (!real) co_return real.error();
  system_.forget(real->node, 1);  // the kernel does not get this answer
  if (real->info.type != FileType::directory) co_return posix_error(ENOTDIR);
  real_.forget(node);
  if (real_.size() == kRememberedMax) real_.erase(real_.oldest());
  real_.add(node, real->info.ino);
  common_.kernel.drop_attributes(node);
  common_.kernel.drop_attributes(directory);
  common_.kernel.drop_listing(directory);
  co_return Result<void>();
}

Ino HiddenName::real_one(Node node) const {
  const auto found = real_.find(node);
  return found == real_.end() ? 0 : found->second;
}

void HiddenName::note_reader_of_versions(const Who& who) {
  readers_.forget(who.pid);
  if (readers_.size() == kRememberedMax) readers_.erase(readers_.oldest());
  readers_.add(who.pid, common_.bus.now() + kReaderOfVersionsLasts);
}

bool HiddenName::reads_versions(uint32_t pid) const {
  const auto found = readers_.find(pid);
  return found != readers_.end() && common_.bus.now() < found->second;
}

Task<bool> HiddenName::seeks_in_vain(Who who, InodeInfo directory) {
  const uint32_t needed = directory.uid == who.as.uid ? 0100 : 0011;
  const bool is_open = (directory.mode & needed) == needed && !directory.has_acl;
  if (directory.type != FileType::directory || who.as.uid == 0 || is_open) co_return false;
  Trail trail = system_.trail_of(directory.ino, std::string(kSnapshotsName));
  trail.emplace(trail.begin(), kByTimeName);
  const SystemCall call = DFS_AWAIT(common_.kernel.call_of(who.pid, trail));
  if (call != SystemCall::seeks_version) co_return false;
  const Result<void> passes = DFS_AWAIT(check_rights(who, directory.ino, kMaySearch));
  co_return !passes && errno_of(passes.error()) == EACCES;
}

Task<Result<void>> HiddenName::check_rights(Who who, Ino directory, uint32_t rights) {
  if (!who.as.named || who.as.uid == 0) co_return Result<void>();
  const LookUp request{.at = {directory}, .as = who.as, .lists = true};
  DFS_AWAIT_VALUE(const StatReply found, common_.heads.ask(request));
  struct WithLists : InodeInfo {
    std::vector<AclEntry> acl;
    std::vector<AclEntry> default_acl;
  };
  const WithLists inode{found.info, found.acl, found.default_acl};
  Credentials caller = common_.kernel.credentials_of(who.pid, who.as.uid, inode.uid);
  who.as.groups = std::move(caller.groups);
  const Claim claim{Deed::use, directory, rights};
  if (caller.passes_modes || is_entitled(who.as, claim, inode, nullptr)) co_return Result<void>();
  co_return posix_error(EACCES);
}

}  // namespace dfs::mount
