// The labels of a key are its tags and its grants. They can open it to others, so they must end
// with the content that got them.
//
// New content drops them (content/file_target.h). But editors and `put -a` carry the extended
// attributes of one content to another. So one more attribute names the content of the labels.
#pragma once

#include "actors/monitor/tree/tree.h"
#include "messages/doors/buckets.h"

namespace dfs {

// Stores the labels in `metadata` as those of the present content of the file.
Result<void> attach_labels(VersionedRows& rows, const Found& file, const Metadata& metadata);
// The metadata of a file, without the labels that another content has got.
Result<Metadata> metadata_of_key(Rows& rows, const Found& file);

}  // namespace dfs
