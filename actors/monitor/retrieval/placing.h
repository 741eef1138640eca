// The changes of one PlaceRetrieved.
#pragma once

#include <set>

#include "actors/monitor/content/sharing_rule.h"
#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/retrieval/fates.h"
#include "actors/monitor/retrieval/operations.h"

namespace dfs::retrieval {

struct Placing {
  VersionedRows& rows;
  OrderRow order;
  Reasons reasons{rows};
  std::set<std::string> keys_with_new_id = {};
  std::set<Ino> mended = {};  // a file may have several names
  SharingRule sharing{rows};

  void add_note(const std::string& note);
  // The inode of the point as a new one of this cluster. The caller adds the reasons.
  Result<InodeRow> new_inode(const RetrievedItem& item) const;
  // Gives a living inode the objects that the restore holds for the same content. Likewise.
  Result<void> take_objects(const RetrievedItem& item, InodeRow& inode) const;
  // The same for a file in the tree, with the reasons.
  Result<void> mend_file(const RetrievedItem& item, Found file);
  // Lets the mover give the file at this path what its content still lacks of its pool.
  Result<void> check_content(const std::string& path, const Found& file);
};

// place_names.cc
Result<void> enter_directory(Placing& placing, const RetrievedItem& item);
Result<void> leave_directory(Placing& placing, const RetrievedItem& item);
Result<void> place_file(Placing& placing, const RetrievedItem& item);
Result<void> publish_tree(Placing& placing);

// place_buckets.cc
Result<void> place_bucket(Placing& placing, const RetrievedItem& item);
Result<void> place_version(Placing& placing, const RetrievedItem& item);

}  // namespace dfs::retrieval
