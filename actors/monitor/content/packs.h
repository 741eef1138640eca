// Where the bytes of a small object are: on the heads, or in a pack (packs.md). The object keeps
// its number and its count when its bytes move. So no inode and no history row changes.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/content/file_target.h"
#include "actors/monitor/content/table_objects.h"

namespace dfs {

Result<bool> packs_are_on(VersionedRows& rows);

// Lets a small object wait for a pack, unless it is tiny, waits already, or packs are off. A whole
// file of up to kResidentBytesMax becomes resident. `pool` is the name of the pool of its file;
// empty: the default one.
Result<void> queue_for_packing(VersionedRows& rows, ObjectId id, const std::string& pool,
                               PackEntry entry);
// A small object begins or ends to wait, or to be resident, in the pool of its row.
Result<void> count_waiting(VersionedRows& rows, const ObjectRow& row, bool arrives);

// Moves content that is too large for an inode into a small object. Returns that object, or 0.
// `always`: also if it would fit.
Result<ObjectId> spill_content(VersionedRows& rows, Reasons& reasons, FileContent& content,
                               bool always = false);
// queue_for_packing() for what spill_content() has returned, once the file exists.
Result<void> queue_whole_file(VersionedRows& rows, ObjectId id, const std::string& path, Ino ino);

// Removes the bytes of a small object from the heads or from the count of their pack. `for_good`:
// the packer must rewrite each pack that has these bytes, however full it is.
Result<void> release_bytes(VersionedRows& rows, ObjectId id, const ObjectRow& row, bool for_good);

// `conflict` unless new files at `path` belong to the pool of the pack.
Result<void> check_pool_of_pack(VersionedRows& rows, const std::string& path, PoolId pool);

// The upload of a pack, in the form that accept_object() and the checks of keys take.
CommitFile upload_of(const StoredPack& pack);

// A pack that gets its members in this command.
class NewPack {
 public:
  NewPack(VersionedRows& rows, const StoredPack& stored) : rows_(rows), stored_(stored) {}

  Result<void> accept();
  Result<void> accept_replacement();  // its members exist already
  Result<void> accept_found();        // by a rebuild, so without an upload
  bool is_encrypted() const { return stored_.is_encrypted(); }
  PoolId pool() const { return pool_; }
  // Writes the row of a small object whose bytes are at this place. The places must rise.
  // Their lengths are those of the content.
  Result<void> take(ObjectId id, ObjectRow row, const FileRange& place);
  // A pack without members dies here. `for_good` as in release_bytes().
  Result<void> finish(bool for_good = false);

 private:
  Result<void> add_row();
  ObjectId id() const { return stored_.object.layout.object; }

  VersionedRows& rows_;
  const StoredPack& stored_;
  PoolId pool_ = 0;
  uint64_t first_offset_ = 0;
  uint64_t end_ = 1;  // of the last member; offset 0 means no member
  PackMembersRow members_;
};

}  // namespace dfs
