#include "actors/client/trees/zip_format.h"

#include <algorithm>
#include <chrono>

#include "actors/client/trees/zip_names.h"

namespace dfs {

namespace {

constexpr uint64_t kZip16Max = 0xffff;  // these two also mean "see the ZIP64 record"
constexpr uint64_t kZip32Max = 0xffffffff;
constexpr uint64_t kZipVersion = 20;
constexpr uint64_t kZip64Version = 45;
constexpr uint64_t kZipMadeOnUnix = 3 << 8;
constexpr uint64_t kZipHasDescriptor = 1 << 3;
constexpr uint64_t kZipNameIsUtf8 = 1 << 11;
constexpr uint64_t kZipDirectoryOfDos = 0x10;
constexpr uint64_t kZipStored = 0;
constexpr uint64_t kZipDeflated = 8;
constexpr uint64_t kDeflateBlockBytes = 0xffff;
constexpr uint64_t kDeflateHeaderBytes = 5;

// Little-endian numbers and bytes, one after the other.
struct ZipRecord {
  ZipRecord& number(uint64_t value, size_t size) {
    for (size_t i = 0; i < size; ++i) bytes.push_back(static_cast<char>(value >> (8 * i)));
    return *this;
  }
  ZipRecord& u16(uint64_t value) { return number(std::min(value, kZip16Max), 2); }
  ZipRecord& u32(uint64_t value) { return number(std::min(value, kZip32Max), 4); }
  ZipRecord& u64(uint64_t value) { return number(value, 8); }

  std::string bytes;
};

bool needs_zip64(uint64_t number) {
  return number >= kZip32Max;
}

std::string deflate_header(uint64_t length, bool last) {
  return ZipRecord().number(last ? 1 : 0, 1).u16(length).u16(length ^ kZip16Max).bytes;
}

uint64_t size_in_deflate_blocks(uint64_t size) {
  return size + (size + kDeflateBlockBytes - 1) / kDeflateBlockBytes * kDeflateHeaderBytes;
}

// Readers disagree on the width of a descriptor for exactly this size. An empty block avoids it.
bool begins_with_empty_block(const ZipEntry& entry) {
  return size_in_deflate_blocks(entry.size) == kZip32Max;
}

bool has_zip64_sizes(const ZipEntry& entry) {
  return needs_zip64(zip_content_size(entry));
}

// In UTC, from 1980 to 2107. Most programs take the exact time from the extra field.
uint64_t dos_date_and_time(int64_t unix_ms) {
  using namespace std::chrono;
  const auto time = std::clamp<sys_seconds>(sys_seconds(seconds(unix_ms / 1000)),
                                            sys_days(1980y / 1 / 1), sys_days(2107y / 12 / 31));
  const year_month_day date(floor<days>(time));
  const hh_mm_ss clock(time - floor<days>(time));
  return static_cast<uint64_t>(int{date.year()} - 1980) << 25 | unsigned{date.month()} << 21 |
         unsigned{date.day()} << 16 | clock.hours().count() << 11 | clock.minutes().count() << 5 |
         clock.seconds().count() / 2;
}

// The exact time, and the numbers that do not fit into their fields.
std::string zip_extra_fields(const ZipEntry& entry, bool with_offset) {
  ZipRecord large;
  if (has_zip64_sizes(entry)) large.u64(entry.size).u64(zip_content_size(entry));
  if (with_offset && needs_zip64(entry.offset)) large.u64(entry.offset);
  ZipRecord extra;
  if (!large.bytes.empty()) extra.u16(0x0001).u16(large.bytes.size()).bytes += large.bytes;
  extra.u16(0x5455).u16(5).number(1, 1).u32(std::max<int64_t>(entry.modified_ms / 1000, 0));
  return extra.bytes;
}

// What both headers have in common.
void describe_zip_entry(ZipRecord& record, const ZipEntry& entry, uint32_t crc32) {
  const bool large = has_zip64_sizes(entry);
  record.u16(large || needs_zip64(entry.offset) ? kZip64Version : kZipVersion);
  record.u16((entry.streamed ? kZipHasDescriptor : 0) | kZipNameIsUtf8);
  record.u16(entry.streamed ? kZipDeflated : kZipStored);
  record.u32(dos_date_and_time(entry.modified_ms)).u32(crc32);
  record.u32(zip_content_size(entry)).u32(large ? kZip32Max : entry.size);
}

}  // namespace

std::string zip_local_header(const ZipEntry& entry) {
  const std::string extra = zip_extra_fields(entry, false);
  const std::string name = zip_path(entry.name);
  ZipRecord record;
  describe_zip_entry(record.u32(0x04034b50), entry, entry.streamed ? 0 : entry.crc32);
  record.u16(name.size()).u16(extra.size());
  return record.bytes + name + extra;
}

void append_zip_content(std::string& out, const ZipEntry& entry, uint64_t offset,
                        std::string_view bytes) {
  if (!entry.streamed) {
    out += bytes;
    return;
  }
  out.reserve(out.size() + size_in_deflate_blocks(bytes.size()) + kDeflateHeaderBytes);
  while (!bytes.empty()) {
    if (offset == 0 && begins_with_empty_block(entry)) out += deflate_header(0, false);
    const uint64_t in_block = offset % kDeflateBlockBytes;
    if (in_block == 0) {
      const uint64_t left = entry.size - offset;
      out += deflate_header(std::min(left, kDeflateBlockBytes), left <= kDeflateBlockBytes);
    }
    const std::string_view part = bytes.substr(0, kDeflateBlockBytes - in_block);
    out += part;
    offset += part.size();
    bytes.remove_prefix(part.size());
  }
}

uint64_t zip_content_size(const ZipEntry& entry) {
  if (!entry.streamed) return entry.size;
  return size_in_deflate_blocks(entry.size) +
         (begins_with_empty_block(entry) ? kDeflateHeaderBytes : 0);
}

std::string zip_descriptor(const ZipEntry& entry) {
  if (!entry.streamed) return {};
  const size_t width = has_zip64_sizes(entry) ? 8 : 4;
  ZipRecord record;
  record.u32(0x08074b50).u32(entry.crc32);
  record.number(zip_content_size(entry), width).number(entry.size, width);
  return record.bytes;
}

std::string zip_central_header(const ZipEntry& entry) {
  const std::string extra = zip_extra_fields(entry, true);
  const std::string name = zip_path(entry.name);
  const uint64_t of_dos = entry.name.ends_with('/') ? kZipDirectoryOfDos : 0;
  ZipRecord record;
  record.u32(0x02014b50).u16(kZipMadeOnUnix | kZip64Version);
  describe_zip_entry(record, entry, entry.crc32);
  record.u16(name.size()).u16(extra.size());
  record.u16(0).u16(0).u16(0).u32(uint64_t{entry.mode} << 16 | of_dos).u32(entry.offset);
  return record.bytes + name + extra;
}

std::string zip_end_records(uint64_t entries, uint64_t offset, uint64_t size) {
  ZipRecord record;
  if (entries >= kZip16Max || needs_zip64(offset) || needs_zip64(size)) {
    record.u32(0x06064b50).u64(44).u16(kZipMadeOnUnix | kZip64Version).u16(kZip64Version);
    record.u32(0).u32(0).u64(entries).u64(entries).u64(size).u64(offset);
    record.u32(0x07064b50).u32(0).u64(offset + size).u32(1);
  }
  record.u32(0x06054b50).u16(0).u16(0).u16(entries).u16(entries).u32(size).u32(offset).u16(0);
  return record.bytes;
}

}  // namespace dfs
