// The parameter metadata=true of MinIO: a listing also has the tags and the metadata of its keys.
#pragma once

#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

inline constexpr uint32_t kEntriesWithMetadataMax = 250;  // of a page; each may have 64 KiB

// For each entry, as much as HeadObject and GetObjectTagging would tell this caller.
Task<Result<std::vector<Metadata>>> metadata_of_entries(const Call& call,
                                                        const std::vector<KeyEntry>& entries);
void add_listed_metadata(Xml& xml, const Metadata& metadata);

}  // namespace dfs::gateway::s3
