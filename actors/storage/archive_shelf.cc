#include "actors/storage/archive_shelf.h"

#include <algorithm>

#include "messages/encoding/crc32c.h"

namespace dfs::storage {

namespace {

constexpr const char* kShelfName = "/archive";
// While this file exists, the archive beside it is arriving or leaving, and does not count.
constexpr const char* kPartialShelf = "/archive-partial";
constexpr const char* kMarkName = "mark";
// The archive may use the room for repairs. It leaves this much for the index of the blocks.
constexpr uint64_t kLeftFree = 64 << 20;
constexpr uint64_t kLeftFreeShare = 32;  // of a small disk

struct MarkFile {
  uint32_t crc32c = 0;
  Blob mark;
  DFS_FIELDS(crc32c, mark)
};

Result<void> declare_shelf_whole(Disk& disk, const std::string& directory) {
  DFS_CHECK(disk.sync_directory(directory));
  DFS_CHECK(disk.remove(directory + kPartialShelf));
  return disk.sync_directory(directory);
}

Result<void> begin_partial_shelf(Disk& disk, const std::string& directory) {
  DFS_CHECK(write_file_atomically(disk, directory + kPartialShelf, ""));
  return disk.remove_tree(directory + kShelfName);
}

Result<void> clear_shelf(Disk& disk, const std::string& directory) {
  DFS_VALUE(const bool has_one, disk.exists(directory + kShelfName));
  DFS_VALUE(const bool is_partial, disk.exists(directory + kPartialShelf));
  if (!has_one && !is_partial) return {};
  DFS_CHECK(is_partial ? disk.remove_tree(directory + kShelfName)
                       : begin_partial_shelf(disk, directory));
  return declare_shelf_whole(disk, directory);
}

}  // namespace

Result<ArchiveShelf> ArchiveShelf::in(Disk& disk, const std::vector<std::string>& directories) {
  if (directories.empty()) return Error{Code::io_error, "this node has no usable data directory"};
  for (const std::string& directory : directories) {
    const Result<bool> has_one = disk.exists(directory + kShelfName);
    if (!has_one || !*has_one) continue;
    DFS_VALUE(const bool is_partial, disk.exists(directory + kPartialShelf));
    if (!is_partial) return ArchiveShelf(disk, directory + kShelfName);
  }
  DFS_CHECK(clear_shelf(disk, directories.front()));
  DFS_CHECK(disk.make_directories(directories.front() + kShelfName));
  return ArchiveShelf(disk, directories.front() + kShelfName);
}

Result<void> ArchiveShelf::vacate(Disk& disk, const std::vector<std::string>& directories,
                                  const std::string& from, const std::string& to) {
  DFS_VALUE(const ArchiveShelf present, in(disk, directories));
  if (present.directory_ == from + kShelfName) {
    const ArchiveShelf target(disk, to + kShelfName);
    DFS_CHECK(begin_partial_shelf(disk, to));
    DFS_CHECK(disk.make_directories(target.directory_));
    DFS_VALUE(const std::vector<std::string> names, disk.list(present.directory_));
    for (const std::string& name : names) {
      const Result<void> copied = present.copy_file(name, target);
      if (copied) continue;
      (void)clear_shelf(disk, to);  // the next try does it too
      return copied;
    }
    DFS_CHECK(disk.sync_directory(target.directory_));
    DFS_CHECK(declare_shelf_whole(disk, to));
  }
  return clear_shelf(disk, from);
}

Result<void> ArchiveShelf::copy_file(const std::string& name, const ArchiveShelf& target) const {
  DFS_VALUE(const auto file, disk_->open(path_of(name), {.read_only = true}));
  DFS_VALUE(const uint64_t size, file->size());
  DFS_CHECK(target.check_room(size));
  return copy_on_disk(*disk_, path_of(name), target.path_of(name));
}

Result<ArchiveFiles> ArchiveShelf::list(const std::string& after) const {
  DFS_VALUE(const std::vector<std::string> names, disk_->list(directory_));
  ArchiveFiles page;
  for (const std::string& name : names) {
    if (name <= after || bad_archive_name(name) != nullptr) continue;
    page.more = page.files.size() == kListEntriesMax;
    if (page.more) break;
    DFS_VALUE(const auto file, disk_->open(path_of(name), {.read_only = true}));
    DFS_VALUE(const uint64_t bytes, file->size());
    page.files.push_back({name, bytes});
  }
  return page;
}

// A leader goes on behind what it reads. A process that was killed may have left that unsynced.
Result<std::string> ArchiveShelf::read(const ReadArchive& request) const {
  DFS_VALUE(const auto file, disk_->open(path_of(request.name), {.read_only = request.offset > 0}));
  if (request.offset == 0) {
    DFS_CHECK(file->sync());
    DFS_CHECK(disk_->sync_directory(directory_));
  }
  DFS_VALUE(const uint64_t size, file->size());
  std::string bytes(std::min<uint64_t>(kPartBytes, size - std::min(size, request.offset)), '\0');
  if (bytes.empty()) return bytes;
  DFS_VALUE(const size_t length, file->read_at(request.offset, bytes.data(), bytes.size()));
  bytes.resize(length);
  return bytes;
}

Result<void> ArchiveShelf::check_room(uint64_t bytes) const {
  DFS_VALUE(const DiskSpace space, disk_->space(directory_));
  if (space.free_bytes >= bytes + std::min(kLeftFree, space.total_bytes / kLeftFreeShare))
    return {};
  return {Code::no_space, "the disk of " + directory_ + " is full; free space there"};
}

Result<void> ArchiveShelf::write(const WriteArchive& request, std::string_view bytes) const {
  if (!bytes.empty()) DFS_CHECK(check_room(bytes.size()));
  const std::string path = path_of(request.name);
  DFS_VALUE(const auto file, disk_->open(path, {.create = request.offset == 0}));
  DFS_VALUE(const uint64_t size, file->size());
  if (size != request.offset) {
    return {Code::conflict, request.name + " has " + std::to_string(size) + " bytes, and not " +
                                std::to_string(request.offset)};
  }
  if (!bytes.empty()) DFS_CHECK(file->write_at(size, bytes.data(), bytes.size()));
  const bool renames = !request.new_name.empty();
  if (request.sync || renames) DFS_CHECK(file->sync());
  if (renames) DFS_CHECK(disk_->rename(path, path_of(request.new_name)));
  return request.offset == 0 || renames ? disk_->sync_directory(directory_) : Result<void>();
}

// A crash must not leave a base without its logs. So each removal is durable before the next.
Result<void> ArchiveShelf::drop(const std::vector<std::string>& names) const {
  for (const std::string& name : names) {
    const Result<void> removed = disk_->remove(path_of(name));
    if (!removed && removed.code() != Code::not_found) return removed;
    if (name.ends_with(".base")) DFS_CHECK(disk_->sync_directory(directory_));
  }
  return {};
}

Result<HeadsMark> ArchiveShelf::load_mark() const {
  const Result<std::string> bytes = read_file(*disk_, path_of(kMarkName));
  if (bytes.code() == Code::not_found) return HeadsMark();
  if (!bytes) return bytes.error();
  const Result<MarkFile> file = decode<MarkFile>(*bytes);
  if (file && crc32c(file->mark.bytes) == file->crc32c) return decode<HeadsMark>(file->mark.bytes);
  return Error{Code::corrupt, path_of(kMarkName) + " is damaged"};
}

Result<void> ArchiveShelf::save_mark(const HeadsMark& mark) const {
  const std::string bytes = encode(mark);
  return write_file_atomically(*disk_, path_of(kMarkName),
                               encode(MarkFile{crc32c(bytes), {bytes}}));
}

}  // namespace dfs::storage
