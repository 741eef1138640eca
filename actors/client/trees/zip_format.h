// The records of a ZIP archive (PKWARE's APPNOTE 6.3) that is written as a stream. Content is
// stored without compression. A record uses ZIP64 only where a number needs it.
//
//   for each entry:  local header, content, descriptor
//   for each entry:  central header
//   end records
#pragma once

#include <cstdint>
#include <string>

namespace dfs {

struct ZipEntry {
  std::string name;   // relative; that of a directory ends with a slash
  uint32_t mode = 0;  // with the type, as in stat(2)
  int64_t modified_ms = 0;
  uint64_t size = 0;
  uint32_t crc32 = 0;   // not needed for the local header
  uint64_t offset = 0;  // of the local header
};

std::string zip_local_header(const ZipEntry& entry);
std::string zip_descriptor(const ZipEntry& entry);  // empty if the entry has no content
std::string zip_central_header(const ZipEntry& entry);
// `offset` and `size` are those of all central headers.
std::string zip_end_records(uint64_t entries, uint64_t offset, uint64_t size);

}  // namespace dfs
