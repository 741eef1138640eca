#include "actors/storage/pack_keys.h"

#include "messages/packs/pack_format.h"

namespace dfs::storage {

namespace {

Error transit_key_is_missing() {
  return {Code::unavailable, "this node joins its cluster; ask again in a moment", {}, 100};
}

}  // namespace

// A key that does not open stays wrapped. The heads that have wrapped it can still read it.
Result<FileHint> PackKeys::for_disk(ObjectId object, FileHint hint) const {
  if (hint.file_offset != FileHint::kPack || !is_in_transit(hint.sealed_path)) return hint;
  if (waits()) return transit_key_is_missing();
  if (!has_transit_key()) return hint;
  if (Result<Blob> bare = out_of_transit(*transit_key_, object, hint.sealed_path)) {
    hint.sealed_path = std::move(*bare);
  }
  return hint;
}

Result<FileHint> PackKeys::for_network(ObjectId object, FileHint hint) const {
  if (hint.file_offset != FileHint::kPack || hint.sealed_path.bytes.size() != kKeyBytes) {
    return hint;
  }
  if (waits()) return transit_key_is_missing();
  if (has_transit_key()) {
    hint.sealed_path = into_transit(*transit_key_, object, hint.sealed_path, random_bytes_);
  }
  return hint;
}

}  // namespace dfs::storage
