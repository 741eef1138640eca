// What becomes of an item. The leader asks before it fetches, and the log entry asks again.
#pragma once

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/retrieval/rows.h"
#include "actors/monitor/tree/tree.h"

namespace dfs::retrieval {

Result<Found> file_of(const RetrievedItem& item);
// Whether the restore has made `present` for this directory of the point.
bool is_made_for(const OrderRow& order, const Found& present, const InodeRow& former);
// The same for any restore, also an earlier one.
bool has_come_back(const Found& present, const Found& former);
// As InodeRow::stamp. For older content, the last change of its row stands in.
uint32_t stamp_of_content(const InodeRow& file);
bool has_same_content(const OrderRow& order, const Found& present, const Found& former);

struct FileFate {
  Place place;
  bool stays = false;              // what has the name now
  bool is_same = false;            // it is as in the point
  std::optional<Place> twin = {};  // another name of the file is there
  std::optional<Found> kept = {};  // what stays, or the twin, if it has the content of the point
};
Result<FileFate> fate_of_file(Rows& rows, const OrderRow& order, const RetrievedItem& item);

// Whether S3 can reach the bucket at its target. Else nobody could delete its versions.
bool stays_bucket(const OrderRow& order, const std::string& path);

enum class VersionFate : uint8_t {
  no_bucket,  // the target keeps no versions
  is_there,
  own_id,
  new_id,  // this timeline has used its sequence, or will use it
};
// With `is_there`, it puts the living version into `kept`.
Result<VersionFate> fate_of_version(Rows& rows, const OrderRow& order, const RetrievedItem& item,
                                    KeyVersion* kept = nullptr);

}  // namespace dfs::retrieval
