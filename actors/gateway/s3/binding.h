// Binds the metadata of an object to the content that it describes.
//
// Metadata is extended attributes, and programs such as `cp -a` and `rsync -X` carry those to other
// content. So one more attribute, the binding, names the content and the metadata that belongs to
// it. It travels with the others, and each read compares it with the file.
#pragma once

#include <optional>
#include <string>

#include "messages/doors/buckets.h"

namespace dfs::gateway::s3 {

// What tells one content from another, without a look at its bytes.
struct ContentMark {
  std::string etag;
  uint64_t size = 0;
  std::optional<uint32_t> crc32c = {};  // writes inside a file make it unknown
};
ContentMark mark_of(const KeyView& view);

// Adds the binding to the metadata of `put`, which must be complete. An object without metadata
// needs none. A part always gets one, because the checksum of the object comes from its parts.
void bind_metadata(PutKey& put, const ContentMark& content);
// The CRC-32C of a part, if its binding tells it.
std::optional<uint32_t> crc32c_of_part(const PartView& part);

// Removes the binding, and all metadata that does not describe `content`. Tags always stay.
void drop_stale_metadata(Metadata& metadata, const ContentMark& content);

}  // namespace dfs::gateway::s3
