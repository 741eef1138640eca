#include "actors/table/rocks_scrubber.h"

#include <rocksdb/db.h>

#include <algorithm>

#include "actors/disk/posix_disk.h"
#include "actors/table/rocks_errors.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr size_t kScrubPieceBytes = 1 << 20;

}  // namespace

RocksScrubber::RocksScrubber(rocksdb::DB& db, RocksDamage& damage, RocksTableSettings settings)
    : db_(db), damage_(damage), settings_(std::move(settings)), disk_(make_posix_disk()) {
  worker_.start([this] {
    do {
      pass();
    } while (!damage_.first() && worker_.await(settings_.scrub_period));
  });
}

void RocksScrubber::pass() {
  bool all_have_checksums = true;
  for (const RocksPart& part : parts_of(db_)) {
    if (!worker_.goes_on()) return;
    all_have_checksums = all_have_checksums && part.crc32c;
    if (!part.crc32c) continue;
    const Result<void> checked = check_file(part);
    // A compaction may have removed the file meanwhile.
    if (checked || !is_in_use(part)) continue;
    return damage_.note({Code::corrupt, "the scrub of the table in " + settings_.directory +
                                            " found damage: " + checked.error().text});
  }
  if (!all_have_checksums) check_rows();
}

// Past the page cache, which would hide what the disk has.
Result<void> RocksScrubber::check_file(const RocksPart& part) {
  const auto file = disk_->open(part.path, {.read_only = true, .direct = true});
  if (file.code() == Code::not_found) return file.error();
  if (!file) return {};  // too many files are open, perhaps; that says nothing about this one
  AlignedBuffer piece(kScrubPieceBytes);
  uint32_t crc = 0;
  for (uint64_t at = 0; at < part.bytes; at += piece.size()) {
    DFS_VALUE(const size_t read, (*file)->read_at(at, piece.data(), piece.size()));
    crc = crc32c(piece.data(), read, crc);
    if (!pace(read)) return {};
  }
  if (crc == part.crc32c) return {};
  return {Code::corrupt, part.path + " does not match its checksum"};
}

// RocksDB checks each block and each large value that it reads. Each piece has its own iterator,
// because an iterator keeps removed files on the disk.
void RocksScrubber::check_rows() {
  rocksdb::ReadOptions options;
  options.fill_cache = false;
  std::string from;
  uint64_t bytes = 0;
  while (pace(std::exchange(bytes, 0))) {
    const std::unique_ptr<rocksdb::Iterator> row(db_.NewIterator(options));
    for (row->Seek(from); row->Valid() && bytes < kScrubPieceBytes; row->Next()) {
      bytes += row->key().size() + row->value().size();
    }
    if (tells_of_rot(row->status())) {
      damage_.note(table_error(row->status(), "scrub", settings_.directory));
    }
    if (!row->Valid()) return;
    from = row->key().ToString();
  }
}

bool RocksScrubber::is_in_use(const RocksPart& part) const {
  const std::vector<RocksPart> parts = parts_of(db_);
  return std::any_of(parts.begin(), parts.end(),
                     [&](const RocksPart& each) { return each.path == part.path; });
}

bool RocksScrubber::pace(uint64_t bytes) {
  if (settings_.scrub_bytes_per_second == 0) return worker_.goes_on();
  return worker_.rest(
      std::chrono::microseconds(bytes * 1'000'000 / settings_.scrub_bytes_per_second));
}

}  // namespace dfs
