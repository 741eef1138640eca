// The records of a ZIP archive (PKWARE's APPNOTE 6.3) that is written as a stream. Content is
// not compressed. A record uses ZIP64 only where a number needs it.
//
//   for each entry:  local header, content, descriptor
//   for each entry:  central header
//   end records
//
// The checksum of a streamed entry comes after its content, in the descriptor. Java accepts that
// only with the method "deflate". So such content goes in the uncompressed blocks of RFC 1951.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace dfs {

struct ZipEntry {
  std::string name;   // relative; a directory has a final slash. The headers get its zip_path().
  uint32_t mode = 0;  // with the type, as in stat(2)
  int64_t modified_ms = 0;
  uint64_t size = 0;
  bool streamed = false;  // the local header needs no checksum; only if `size` is not 0
  uint32_t crc32 = 0;
  uint64_t offset = 0;  // of the local header
};

std::string zip_local_header(const ZipEntry& entry);
// Adds `bytes` to `out`. They are the content of the entry from `offset` on.
void append_zip_content(std::string& out, const ZipEntry& entry, uint64_t offset,
                        std::string_view bytes);
uint64_t zip_content_size(const ZipEntry& entry);   // in the archive
std::string zip_descriptor(const ZipEntry& entry);  // empty unless the entry is streamed
std::string zip_central_header(const ZipEntry& entry);
// `offset` and `size` are those of all central headers.
std::string zip_end_records(uint64_t entries, uint64_t offset, uint64_t size);

}  // namespace dfs
