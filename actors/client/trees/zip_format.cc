#include "actors/client/trees/zip_format.h"

#include <algorithm>
#include <chrono>

#include "messages/utf8.h"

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
  if (needs_zip64(entry.size)) large.u64(entry.size).u64(entry.size);
  if (with_offset && needs_zip64(entry.offset)) large.u64(entry.offset);
  ZipRecord extra;
  if (!large.bytes.empty()) extra.u16(0x0001).u16(large.bytes.size()).bytes += large.bytes;
  extra.u16(0x5455).u16(5).number(1, 1).u32(std::max<int64_t>(entry.modified_ms / 1000, 0));
  return extra.bytes;
}

// What both headers have in common.
void describe_zip_entry(ZipRecord& record, const ZipEntry& entry, uint32_t crc32, size_t extra) {
  const bool large = needs_zip64(entry.size) || needs_zip64(entry.offset);
  record.u16(large ? kZip64Version : kZipVersion);
  record.u16((entry.size > 0 ? kZipHasDescriptor : 0) | (is_utf8(entry.name) ? kZipNameIsUtf8 : 0));
  record.u16(0).u32(dos_date_and_time(entry.modified_ms)).u32(crc32);
  record.u32(entry.size).u32(entry.size).u16(entry.name.size()).u16(extra);
}

}  // namespace

std::string zip_local_header(const ZipEntry& entry) {
  const std::string extra = zip_extra_fields(entry, false);
  ZipRecord record;
  describe_zip_entry(record.u32(0x04034b50), entry, 0, extra.size());
  return record.bytes + entry.name + extra;
}

std::string zip_descriptor(const ZipEntry& entry) {
  if (entry.size == 0) return {};
  const size_t width = needs_zip64(entry.size) ? 8 : 4;
  ZipRecord record;
  record.u32(0x08074b50).u32(entry.crc32).number(entry.size, width).number(entry.size, width);
  return record.bytes;
}

std::string zip_central_header(const ZipEntry& entry) {
  const std::string extra = zip_extra_fields(entry, true);
  const uint64_t of_dos = entry.name.ends_with('/') ? kZipDirectoryOfDos : 0;
  ZipRecord record;
  record.u32(0x02014b50).u16(kZipMadeOnUnix | kZip64Version);
  describe_zip_entry(record, entry, entry.crc32, extra.size());
  record.u16(0).u16(0).u16(0).u32(uint64_t{entry.mode} << 16 | of_dos).u32(entry.offset);
  return record.bytes + entry.name + extra;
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
