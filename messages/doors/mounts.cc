#include "messages/doors/mounts.h"

#include <algorithm>

namespace dfs {

const char* OpenMount::invalid() const {
  if (host.size() > kNameBytesMax) return "the host is longer than 255 bytes";
  if (directory.size() > kPathBytesMax) return "the directory is longer than 4096 bytes";
  return root.invalid();
}

const char* name_of(LeaseKind kind) {
  constexpr const char* kNames[] = {"none", "read", "write", "locks"};
  return kind <= LeaseKind::locks ? kNames[static_cast<size_t>(kind)] : "unknown";
}

std::string path_of_way(const std::vector<CachedName>& way) {
  std::string path;
  for (const CachedName& step : way) path += "/" + step.name;
  return path.empty() ? "/" : path;
}

const char* RenewMount::invalid() const {
  if (above.size() > kLeaseDepthMax) return "there are more than 64 directories";
  if (room.size() > 1) return "it asks for the room of several directories";
  return room.empty() ? nullptr : room.front().invalid();
}

const char* TakeLease::invalid() const {
  if (kind == LeaseKind::read || kind == LeaseKind::write) return as.invalid();
  return "a directory gets a read lease or a write lease";
}

const char* ReturnLeases::invalid() const {
  if (leases.size() > kMountLeasesMax) return "there are more than 256 leases";
  for (const ReturnedLease& returned : leases) {
    if (returned.locks.size() > kFileLocksMax) return "a file has more than 2048 locks";
    for (const FileLock& lock : returned.locks) {
      if (const char* why = lock.invalid()) return why;
    }
  }
  return nullptr;
}

const char* CommitChanges::invalid() const {
  if (changes.size() > kBatchChangesMax) return "there are more than 256 changes";
  return stream == 0 && !changes.empty() ? "the first batch of a stream has changes" : nullptr;
}

bool FileLock::same_owner(const FileLock& other) const {
  return mount == other.mount && owner == other.owner && flock == other.flock;
}

bool FileLock::conflicts(const FileLock& other) const {
  if (flock != other.flock || same_owner(other)) return false;
  if (mode == FileLockMode::none || other.mode == FileLockMode::none) return false;
  const bool exclusive = mode == FileLockMode::exclusive || other.mode == FileLockMode::exclusive;
  return exclusive && from < other.until && other.from < until;
}

const char* FileLock::invalid() const {
  if (mode > FileLockMode::exclusive) return "the mode of the lock is not known";
  return from < until ? nullptr : "the range of bytes is empty";
}

void apply_lock(std::vector<FileLock>& locks, const FileLock& lock) {
  std::vector<FileLock> result;
  FileLock merged = lock;
  for (const FileLock& old : locks) {
    if (!old.same_owner(lock) || old.until < lock.from || lock.until < old.from) {
      result.push_back(old);
    } else if (old.mode == lock.mode) {
      merged.from = std::min(merged.from, old.from);
      merged.until = std::max(merged.until, old.until);
    } else {
      if (old.from < lock.from) result.emplace_back(old).until = lock.from;
      if (old.until > lock.until) result.emplace_back(old).from = lock.until;
    }
  }
  if (lock.mode != FileLockMode::none) result.push_back(merged);
  std::stable_sort(result.begin(), result.end(),
                   [](const FileLock& a, const FileLock& b) { return a.from < b.from; });
  locks = std::move(result);
}

void mark_locks(std::vector<FileLock>& locks, const FileLock& lock) {
  for (FileLock& each : locks) {
    if (each.same_owner(lock)) each.closing = lock.closing;
  }
}

}  // namespace dfs
