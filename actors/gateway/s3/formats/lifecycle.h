// Lifecycle rules as S3 writes them. The leader of the heads applies them.
#pragma once

#include "actors/gateway/s3/formats/xml.h"
#include "messages/doors/bucket_rules.h"

namespace dfs::gateway::s3 {

Result<Lifecycle> lifecycle_in(const Element& configuration);
std::string lifecycle_xml(const Lifecycle& lifecycle);
// The header x-amz-expiration of the latest version of a key. Empty if no rule ends it.
std::string expiration_of(const Lifecycle& lifecycle, const std::string& key, uint64_t size,
                          const std::string& tags, int64_t born_ms);

}  // namespace dfs::gateway::s3
