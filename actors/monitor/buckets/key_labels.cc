#include "actors/monitor/buckets/key_labels.h"

#include "actors/monitor/buckets/key_files.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

// The value of kLabeledMetadata.
struct LabeledContent {
  uint64_t size = 0;
  bool has_crc32c = false;
  uint32_t crc32c = 0;
  std::string etag = {};
  // Sums of the labels. A user may set others as attributes, and those count.
  uint32_t tags = 0;
  uint32_t grants = 0;
  DFS_FIELDS(size, has_crc32c, crc32c, etag, tags, grants)
};

uint32_t sum_of_label(const Metadata& metadata, const char* name) {
  const auto label = metadata.find(name);
  return label == metadata.end() ? 0 : crc32c(label->second);
}

}  // namespace

Result<void> attach_labels(VersionedRows& rows, const Found& file, const Metadata& metadata) {
  if (rows.level() < kServersLevel || file.inode.type != FileType::file) return {};
  DFS_VALUE(Metadata stored, metadata_of(rows, file.ino));
  const Metadata before = stored;
  stored.erase(kLabeledMetadata);
  for (const char* name : {kTagsMetadata, kGrantsMetadata}) {
    stored.erase(name);
    if (!metadata.contains(name)) continue;
    stored[name] = metadata.at(name);
    stored[kLabeledMetadata] = encode_row(LabeledContent{
        file.inode.size, !file.inode.crc32c_unknown, file.inode.crc32c, etag_of(file),
        sum_of_label(metadata, kTagsMetadata), sum_of_label(metadata, kGrantsMetadata)});
  }
  return stored == before ? Result<void>() : set_metadata(rows, file.ino, stored);
}

// A copy of a large file may have no checksum. It then keeps the tags, but opens to nobody by an
// access list.
Result<Metadata> metadata_of_key(Rows& rows, const Found& file) {
  DFS_VALUE(Metadata metadata, metadata_of(rows, file.ino));
  if (!metadata.contains(kLabeledMetadata)) return metadata;
  DFS_VALUE(const auto heads, rows.get<HeadsRow>(keys::heads()));
  if (!heads || heads->level < kServersLevel) return metadata;
  const Result<LabeledContent> labeled = decode<LabeledContent>(metadata[kLabeledMetadata]);
  metadata.erase(kLabeledMetadata);
  if (!labeled) return metadata;
  const bool has_sums = labeled->has_crc32c && !file.inode.crc32c_unknown;
  const bool is_other =
      labeled->size != file.inode.size || (has_sums && labeled->crc32c != file.inode.crc32c);
  const bool is_same = !is_other && (has_sums || labeled->etag == etag_of(file));
  if (is_other && labeled->tags == sum_of_label(metadata, kTagsMetadata)) {
    metadata.erase(kTagsMetadata);
  }
  if (!is_same && labeled->grants == sum_of_label(metadata, kGrantsMetadata)) {
    metadata.erase(kGrantsMetadata);
  }
  return metadata;
}

}  // namespace dfs
