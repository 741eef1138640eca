#include "actors/gateway/s3/binding.h"

#include <algorithm>
#include <set>

#include "actors/gateway/s3/headers.h"
#include "messages/encoding/crc32c.h"

namespace dfs::gateway::s3 {

namespace {

// Its value is "ETAG SIZE CRC32C DIGEST...", with decimal numbers and "-" for an unknown CRC-32C.
// Each digest stands for one pair of the metadata.
constexpr const char* kBindingMetadata = "content";

struct Binding {
  ContentMark content;
  std::set<uint64_t> digests = {};
};

enum class Likeness : uint8_t { same, unknown, other };

uint32_t digest_of(const Metadata::value_type& pair) {
  return crc32c(pair.first + ": " + pair.second);
}

std::optional<Binding> binding_in(const Metadata& metadata) {
  const std::string text = value_in(metadata, kBindingMetadata);
  const std::vector<std::string_view> words = items_of(text, ' ');
  const std::optional<uint64_t> size = words.size() < 3 ? std::nullopt : whole_number(words[1]);
  if (!size) return std::nullopt;
  Binding binding{{std::string(words[0]), *size}};
  if (const auto crc = whole_number(words[2])) binding.content.crc32c = static_cast<uint32_t>(*crc);
  for (size_t i = 3; i < words.size(); ++i) {
    binding.digests.insert(whole_number(words[i]).value_or(UINT64_MAX));
  }
  return binding;
}

Likeness likeness_of(const ContentMark& a, const ContentMark& b) {
  if (a.size != b.size) return Likeness::other;
  if (a.crc32c && b.crc32c) return *a.crc32c == *b.crc32c ? Likeness::same : Likeness::other;
  return a.etag == b.etag ? Likeness::same : Likeness::unknown;
}

// Clients refuse an object if one of these is wrong.
bool must_be_right(const Metadata::value_type& pair) {
  return is_checksum(pair) || pair.first == "content-encoding";
}

// The heads make up the ETag of a file that S3 did not put. It begins with the inode number, in 16
// digits. All empty files have the same ETag.
bool was_put_by_s3(const ContentMark& content) {
  const bool made_up = content.etag.starts_with("000000") && content.etag.ends_with("-1");
  return content.size > 0 && !made_up;
}

// For metadata without a binding: older gateways stored it, or a user set it. A checksum shows that
// it comes from an object. New content drops the ETag of that object, and so does a foreign copy.
Likeness likeness_without_binding(const Metadata& metadata, const ContentMark& content) {
  for (const Algorithm& algorithm : kAlgorithms) {
    const auto told = from_base64(value_in(metadata, algorithm.header));
    if (!told || told->size() != algorithm.bytes) continue;
    Checksum sum(algorithm);
    if (content.size > 0) {
      if (&algorithm != algorithm_named("CRC32C") || !content.crc32c) continue;
      std::string bytes;
      for (const int shift : {24, 16, 8, 0}) bytes += static_cast<char>(*content.crc32c >> shift);
      sum.combine(bytes, content.size);
    }
    return sum.finish() == *told ? Likeness::same : Likeness::other;
  }
  const bool doubtful = !was_put_by_s3(content) && std::ranges::any_of(metadata, is_checksum);
  return doubtful ? Likeness::unknown : Likeness::same;
}

}  // namespace

ContentMark mark_of(const KeyView& view) {
  ContentMark mark{view.entry.etag, view.entry.size};
  if (view.content.info.crc32c_known) mark.crc32c = view.content.info.crc32c;
  return mark;
}

void bind_metadata(PutKey& put, const ContentMark& content) {
  put.metadata.erase(kBindingMetadata);
  std::string digests;
  for (const auto& pair : put.metadata) {
    if (pair.first == kTagsMetadata || pair.first == kGrantsMetadata) continue;
    digests += " " + std::to_string(digest_of(pair));
  }
  if (digests.empty() && put.part == 0) return;
  put.metadata[kBindingMetadata] = content.etag + " " + std::to_string(content.size) + " " +
                                   (content.crc32c ? std::to_string(*content.crc32c) : "-") +
                                   digests;
}

std::optional<uint32_t> crc32c_of_part(const PartView& part) {
  const std::optional<Binding> binding = binding_in(part.metadata);
  return binding && binding->content.etag == part.etag ? binding->content.crc32c : std::nullopt;
}

void drop_stale_metadata(Metadata& metadata, const ContentMark& content) {
  const std::optional<Binding> binding = binding_in(metadata);
  metadata.erase(kBindingMetadata);
  if (!binding) {
    if (likeness_without_binding(metadata, content) != Likeness::same) {
      std::erase_if(metadata, must_be_right);
    }
    return;
  }
  const Likeness likeness = likeness_of(binding->content, content);
  const bool is_original = likeness == Likeness::same && binding->content.etag == content.etag;
  std::erase_if(metadata, [&](const Metadata::value_type& pair) {
    if (binding->digests.contains(digest_of(pair))) {
      return likeness == Likeness::other || (likeness == Likeness::unknown && must_be_right(pair));
    }
    // A user set this pair, or it stayed when a copy overwrote the file.
    return is_original ? is_checksum(pair) : must_be_right(pair);
  });
}

}  // namespace dfs::gateway::s3
