// Files and trees of the cluster as a ZIP archive, piece by piece.
//
// The archive shows one moment, so the files may change meanwhile. Its index comes from a second
// walk over the same moment. So it keeps only four bytes per entry in memory: the checksum.
// If history forgets the beginning of an archive of the present, the rest comes from the present.
// A change of its files may then end it with `conflict`.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/client/trees/tree_walk.h"
#include "actors/client/trees/zip_format.h"

namespace dfs {

class ZipArchive {
 public:
  static constexpr size_t kLeftOutMax = 10'000;
  // This last entry names what the asker may not read, and what is too deep. It exists only if
  // there is such a thing.
  static constexpr const char* kLeftOutName = "NOT-IN-THIS-ARCHIVE.txt";

  // The names in the archive are the paths below `base`, which must hold all roots.
  ZipArchive(Client& client, std::vector<std::string> roots, Moment at, std::string base)
      : client_(client), roots_(std::move(roots)), at_(std::move(at)), base_(std::move(base)) {}

  // The archive has no trace of the entries for which `hidden` is true. Call it before begin().
  void hide(std::function<bool(const WalkedEntry&)> hidden) { hidden_ = std::move(hidden); }
  // Checks that the roots exist, and fixes the moment.
  Task<Result<void>> begin();
  // The next bytes, about `size` of them; none at the end.
  Task<Result<std::string>> next(size_t size);

  // By the number of the entry in the walk.
  const std::map<uint64_t, std::string>& left_out() const { return left_out_; }
  // Whether it was left out for a path of over 4096 bytes.
  bool is_too_deep(uint64_t number) const { return too_deep_.contains(number); }

 private:
  enum class Stage : uint8_t { entries, index, done };
  struct OpenedEntry {
    WalkedEntry file;
    ZipEntry entry;
    uint64_t done = 0;
  };

  void begin_walk();
  Task<Result<void>> add_entry(size_t size);
  Task<Result<void>> add_content(size_t size);
  Task<Result<void>> add_to_index();
  Task<Result<std::string>> read(WalkedEntry file, ByteRange range);
  void add_header(const ZipEntry& entry);
  void add_whole(ZipEntry entry, std::string_view content);
  void index(ZipEntry entry);
  Result<void> leave_out(const std::string& name, Code why);
  // Nothing for what has no place in an archive: the top directory, fifos, sockets and devices.
  std::optional<ZipEntry> entry_of(const WalkedEntry& walked) const;
  ZipEntry left_out_entry(std::string& text) const;

  Client& client_;
  const std::vector<std::string> roots_;
  Moment at_;
  const bool is_of_present_ = at_.is_now();
  const std::string base_;
  int64_t begun_ms_ = 0;
  std::function<bool(const WalkedEntry&)> hidden_;

  std::vector<WalkedEntry> tops_;  // the roots, as they are at `at_`
  Stage stage_ = Stage::entries;
  std::optional<TreeWalk> walk_;
  uint64_t walked_ = 0;
  std::optional<OpenedEntry> opened_;
  std::string out_;
  uint64_t returned_bytes_ = 0;  // before `out_`
  uint64_t index_offset_ = 0;
  std::deque<uint32_t> checksums_;  // of the entries that the index still lacks
  std::map<uint64_t, std::string> left_out_;
  std::set<uint64_t> too_deep_;
  uint64_t indexed_ = 0;
  uint32_t names_crc_ = 0;  // of the names and sizes that each walk has found
  uint32_t indexed_names_crc_ = 0;
  uint64_t entries_bytes_ = 0;  // of the indexed entries
  uint64_t index_bytes_ = 0;
};

}  // namespace dfs
