#include "cli/views/digest.h"

#include "cli/terminal/output.h"
#include "messages/encoding/crc32c.h"

namespace dfs::cli {

const char* name_of(DigestKind kind) {
  switch (kind) {
    case DigestKind::crc32c:
      return "crc32c";
    case DigestKind::md5:
      return "md5";
    case DigestKind::sha256:
      return "sha256";
  }
  return "unknown";
}

Digest::Digest(DigestKind kind) {
  if (kind == DigestKind::crc32c) return;
  hash_.emplace(kind == DigestKind::md5 ? HashKind::md5 : HashKind::sha256);
}

void Digest::update(const void* data, size_t size) {
  if (hash_) return hash_->add({static_cast<const char*>(data), size});
  crc_ = crc32c(data, size, crc_);
}

std::string Digest::hex() {
  return hash_ ? to_hex(hash_->finish()) : hex32(crc_);
}

SumLine sum_line(const std::string& sum, std::string_view path) {
  SumLine line{sum, ""};
  for (const char letter : path) {
    const size_t special = std::string_view("\\\n\r").find(letter);
    if (special == std::string_view::npos) {
      line.path += letter;
    } else {
      line.path.append(1, '\\').append(1, "\\nr"[special]);
    }
  }
  if (line.path != path) line.sum.insert(0, 1, '\\');
  return line;
}

}  // namespace dfs::cli
