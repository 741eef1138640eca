// A file that is to get content: one that is there, or a new one.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/tree/tree.h"
#include "messages/doors/buckets.h"

namespace dfs {

struct FileTarget {
  std::string path;
  Place place;
  std::optional<InodeRow> existing;

  bool is_new() const { return !existing; }
};

// Whoever asked may give the file content, under that fence (fences.h). `conflict` or `exists` when
// it is not of the version, or not the file, that is expected (CommitFile).
Result<FileTarget> find_target(VersionedRows& rows, const std::string& path, uint64_t fence,
                               uint64_t expected_version, Ino expected_ino = 0);

// Gives a new inode, a file's or a symbolic link's, its number, what it inherits and its entry in
// the directory. Its row is the caller's to insert.
Result<Ino> add_inode(VersionedRows& rows, const Place& place, uint32_t mode, InodeRow& inode);

// The content of an inode: its size, its checksum, and where it is.
struct FileContent {
  uint64_t size = 0;
  uint32_t crc32c = 0;
  bool crc32c_unknown = false;
  bool encrypted = false;
  uint64_t block_bytes = 0;
  Blob bytes;
  std::vector<Slice> slices;
  bool sliced = false;
  FileType type = FileType::file;  // a copy of a special file is one too
  uint64_t device = 0;
  std::string etag = {};
  bool edits = false;  // CommitFile::edits
  Blob key_check = {};
};
FileContent content_in(const InodeRow& file);
FileContent content_in(const CommitFile& request);
void take_content(InodeRow& file, FileContent content);
// Sets the metadata of S3. Leaves the other extended attributes as they are.
Result<void> set_metadata(VersionedRows& rows, Ino ino, const Metadata& metadata);
// The entity tag and the metadata of S3 end with the content that they describe. A file from
// another door has no such tag. It loses only its tags and its grants.
Result<void> drop_etag(VersionedRows& rows, Ino ino, InodeRow& file);

struct FileVersion {
  Ino ino = 0;
  uint64_t version = 0;
  uint32_t left_out = 0;  // of `given` (given.h)
};
// Makes it the file's next version. `mode` is that of a new file, before what it inherits, and of
// one that is there when `given` says so.
Result<FileVersion> set_content(VersionedRows& rows, FileTarget target, FileContent content,
                                uint32_t mode, const GivenAttributes& given, uint64_t fence);

}  // namespace dfs
