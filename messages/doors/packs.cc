#include "messages/doors/packs.h"

#include <algorithm>

namespace dfs {

MemberFrames StoredPack::frames_at(uint64_t offset) const {
  const auto member = std::ranges::find(framed, offset, &FramedMember::offset);
  return member == framed.end() ? MemberFrames() : member->frames;
}

const char* StoredPack::invalid() const {
  if (object.layout.object == 0) return "the pack is object 0";
  if (size == 0 || size > kPackBytesMax) return "the pack is empty or over 8 MiB";
  if (object.seal.cipher != Cipher::none) return "a pack has no seal";
  if (is_encrypted() && key.bytes.size() != kWrapBytes + kKeyBytes) return "the key is no key";
  return object.layout.invalid();
}

const char* CommitPack::invalid() const {
  if (files.empty() || files.size() > kPackedFilesMax) return "not between 1 and 256 files";
  size_t path_bytes = 0;
  for (const PackedFile& file : files) {
    if (const char* why = first_reason({bad_path(file.path), file.given.invalid()})) return why;
    if (file.size == 0 || file.size > kMemberBytesMax) return "a file is empty or over 1 MiB";
    path_bytes += file.path.size();
  }
  if (path_bytes > kPackPathBytesMax) return "the paths have more than 256 KiB";
  return first_reason({pack.invalid(), under.invalid()});
}

}  // namespace dfs
