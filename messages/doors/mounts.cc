#include "messages/doors/mounts.h"

#include <algorithm>

namespace dfs {

const char* OpenMount::invalid() const {
  if (host.size() > kNameBytesMax) return "the host is longer than 255 bytes";
  if (directory.size() > kPathBytesMax) return "the directory is longer than 4096 bytes";
  return root.invalid();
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
