// Where the parts of a multipart upload lie in its object. The object keeps that as metadata.
#pragma once

#include "messages/doors/buckets.h"

namespace dfs::gateway::s3 {

inline constexpr size_t kPartsTextBytesMax =
    8 * 1024;  // for the sizes, and again for the checksums

inline constexpr const char* kPartSumsMetadata = "part-sums";

struct ObjectPart {
  FileRange range;
  std::string checksum = {};  // in base64; empty if it is not known
};

// It leaves out what would be too long.
void note_parts(Metadata& metadata, const std::vector<ObjectPart>& parts);
// Empty if the object has one piece, or if its parts are not known.
std::vector<ObjectPart> parts_of(const KeyView& view);

}  // namespace dfs::gateway::s3
