#include "actors/table/rocks_parts.h"

#include <rocksdb/db.h>

#include <filesystem>

#include "actors/table.h"

namespace dfs {

namespace {

// Version 1 of RocksDB's blob files: a header, records, a footer. A record begins with the lengths
// of its key and its value, of 8 bytes each and little-endian. Key and value follow its header.
constexpr uint64_t kBlobHeaderBytes = 30;
constexpr uint64_t kBlobFooterBytes = 32;
constexpr size_t kBlobRecordBytes = 32;

uint64_t little_endian_at(const std::string& bytes, size_t offset) {
  uint64_t value = 0;
  for (size_t i = 8; i-- > 0;) value = value << 8 | static_cast<unsigned char>(bytes[offset + i]);
  return value;
}

RocksPart part_of(rocksdb::DB& db, const std::string& name, uint64_t bytes,
                  const std::string& checksum) {
  RocksPart part;
  part.path = db.GetName() + "/" + std::filesystem::path(name).filename().string();
  part.bytes = bytes;
  if (checksum.size() == sizeof(uint32_t)) part.crc32c = read_u32(checksum, 0);
  return part;
}

}  // namespace

std::vector<RocksPart> parts_of(rocksdb::DB& db) {
  rocksdb::ColumnFamilyMetaData all;
  db.GetColumnFamilyMetaData(&all);
  std::vector<RocksPart> parts;
  for (const rocksdb::LevelMetaData& level : all.levels) {
    for (const rocksdb::SstFileMetaData& file : level.files) {
      parts.push_back(part_of(db, file.name, file.size, file.file_checksum));
    }
  }
  for (const rocksdb::BlobMetaData& file : all.blob_files) {
    parts.push_back(part_of(db, file.blob_file_name, file.blob_file_size, file.checksum_value));
    parts.back().is_blob = true;
    parts.back().dead_bytes = file.garbage_blob_bytes;
  }
  return parts;
}

Result<void> each_blob(Disk& disk, const std::string& path, const VisitBlob& visit) {
  DFS_VALUE(const auto file, disk.open(path, {.read_only = true}));
  DFS_VALUE(const uint64_t size, file->size());
  std::string header(kBlobRecordBytes, '\0');
  std::string key;
  for (uint64_t at = kBlobHeaderBytes; at + kBlobFooterBytes < size;) {
    if (const auto read = file->read_at(at, header.data(), header.size()); !read) {
      return read.error();
    }
    at += kBlobRecordBytes;
    const uint64_t key_bytes = little_endian_at(header, 0);
    const uint64_t value_bytes = little_endian_at(header, sizeof(uint64_t));
    if (key_bytes > size - at || value_bytes > size - at - key_bytes) {
      return {Code::corrupt, path + " has a record that is longer than the file"};
    }
    key.resize(key_bytes);
    if (const auto read = file->read_at(at, key.data(), key.size()); !read) return read.error();
    if (!visit(key, value_bytes)) break;
    at += key_bytes + value_bytes;
  }
  return {};
}

}  // namespace dfs
