// What a FileSystem gives up after a refused change, the end of its session, a fence or a restore.
#include "actors/mount/file_system.h"

namespace dfs::mount {

// The kernel and the open handles may have seen what the heads never got.
void FileSystem::note_loss(Ino ino, bool spoils) {
  listings_.forget();
  const FilePointer file = find_file(ino);
  if (file && spoils) file->forget_queued_changes();
  KnownInode* const known = common_.attributes.find(ino);
  if (known == nullptr) return;
  known->kept.version = 0;
  known->as_of.asked = kLongAgo;
  known->info.links = std::max<uint64_t>(known->info.links, 1);
  common_.kernel.drop_attributes(known->kept.node != 0 ? known->kept.node : ino);
}

void FileSystem::end_session() {
  common_.heads.leases.session_ended();
  locks_.session_ended();
  for (const auto& [ino, file] : files_) {
    if (file->pages.mappable == 0 || file->commits.of_dirty_pages.writer != 0) continue;
    file->commits.of_dirty_pages = common_.session.confirmed();
    file->note();
    common_.background.spawn(collect_late_pages(file));
  }
}

Task<void> FileSystem::collect_late_pages(FilePointer file) {
  DFS_AWAIT(file->pages.collect_dirty());
  file->commits.of_dirty_pages = {};
  file->note();
}

// After a restore, the same inode and version may stand for other bytes.
void FileSystem::forget_everything() {
  common_.heads.leases.doubt();
  for (const auto& [ino, file] : files_) file->forget_queued_changes();
  for (const Ino ino : common_.attributes.all()) note_loss(ino, false);
}

}  // namespace dfs::mount
