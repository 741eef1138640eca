#include "actors/gateway/s3/formats/parts.h"

#include "actors/gateway/http/text.h"

namespace dfs::gateway::s3 {

namespace {

constexpr const char* kSizesMetadata = "parts";  // "3x5242880 1x100"

std::vector<std::string_view> words_in(const Metadata& metadata, const char* name) {
  const auto found = metadata.find(name);
  return found == metadata.end() ? std::vector<std::string_view>() : items_of(found->second, ' ');
}

}  // namespace

void note_parts(Metadata& metadata, const std::vector<ObjectPart>& parts) {
  std::string sizes;
  std::string sums;
  for (size_t i = 0, alike = 1; i < parts.size(); ++i, ++alike) {
    if (!parts[i].checksum.empty()) sums += (i == 0 ? "" : " ") + parts[i].checksum;
    if (i + 1 < parts.size() && parts[i + 1].range.length == parts[i].range.length) continue;
    sizes += (sizes.empty() ? "" : " ") + std::to_string(std::exchange(alike, 0)) + "x" +
             std::to_string(parts[i].range.length);
  }
  if (sizes.size() > kPartsTextBytesMax) return;
  metadata[kSizesMetadata] = sizes;
  if (!sums.empty() && sums.size() <= kPartsTextBytesMax) metadata[kPartSumsMetadata] = sums;
}

// Users can write the metadata as extended attributes, so it must fit the size and the ETag.
std::vector<ObjectPart> parts_of(const KeyView& view) {
  std::vector<ObjectPart> parts;
  uint64_t offset = 0;
  for (const std::string_view word : words_in(view.metadata, kSizesMetadata)) {
    const auto count = whole_number(cut_at(word, 'x').first);
    const auto size = whole_number(cut_at(word, 'x').second);
    if (!count || !size || *count > kPartsMax - parts.size() || *size > view.entry.size) return {};
    for (uint64_t i = 0; i < *count; ++i, offset += *size) parts.push_back({{offset, *size}});
  }
  const bool fits = view.entry.etag.ends_with("-" + std::to_string(parts.size()));
  if (!fits || offset != view.entry.size) return {};
  const std::vector<std::string_view> sums = words_in(view.metadata, kPartSumsMetadata);
  for (size_t i = 0; sums.size() == parts.size() && i < sums.size(); ++i)
    parts[i].checksum = sums[i];
  return parts;
}

}  // namespace dfs::gateway::s3
