#include "actors/monitor/census/file_count.h"

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/recovery/holdings.h"
#include "messages/rebuild.h"

namespace dfs {

namespace {

class TroubleWalk {
 public:
  using Visit = Task<Result<void>> (TroubleWalk::*)(std::string key, std::string value);

  TroubleWalk(const Leadership& head, HarmSearch& harms, TroubleList& found)
      : head_(head), harms_(harms), found_(found), rows_(head.table), pace_(head.bus) {}

  Task<Result<void>> visit_rows(char kind, Visit visit) {
    const std::string prefix(1, kind);
    for (std::string from = prefix;;) {
      std::vector<std::pair<std::string, std::string>> page;
      DFS_CO_CHECK(rows_.scan(from, after_prefix(prefix), [&](auto key, auto value) {
        page.emplace_back(key, value);
        return page.size() < CensusPace::kStepsAtOnce;
      }));
      if (page.empty()) co_return Result<void>();
      for (const auto& row : page) DFS_AWAIT_OK((this->*visit)(row.first, row.second));
      from = page.back().first + '\0';
      DFS_AWAIT(pace_.spend(page.size()));
    }
  }

  Task<Result<void>> visit_entry(std::string key, std::string value) {
    DFS_CO_VALUE(const EntryRow entry, decode<EntryRow>(value));
    if (entry.type != FileType::file) co_return Result<void>();
    DFS_CO_VALUE(const auto file, rows_.get<InodeRow>(keys::inode(entry.ino)));
    if (!file) co_return Result<void>();
    DFS_AWAIT_VALUE(const Readability harm, harms_.judge(file->slices));
    co_return add_in(read_u64(key, 1), key, harm);
  }

  Task<Result<void>> visit_version(std::string key, std::string value) {
    DFS_CO_VALUE(const RecordedVersion version, recorded_version(key, value));
    DFS_CO_VALUE(const auto present, rows_.get<InodeRow>(keys::inode(version.ino)));
    if (present && present->version == version.file.version) co_return Result<void>();
    DFS_AWAIT_VALUE(const Readability harm, harms_.judge(version.file.slices));
    co_return add_in(version.bucket, key, harm);
  }

  Task<Result<void>> visit_snapshots() {
    DFS_CO_VALUE(const auto any, rows_.first_keys(std::string(1, keys::kSnapshotName), 1));
    ListFormer request;
    for (bool more = !any.empty(); more; more = !request.from.bytes.empty()) {
      DFS_CO_VALUE(const FormerList page, list_former(rows_, head_.replica.applied(), request));
      for (const FormerFile& file : page.files) DFS_AWAIT_OK(visit_former(file));
      request.from = page.next;
      DFS_AWAIT(pace_.spend(CensusPace::kStepsAtOnce));
    }
    co_return Result<void>();
  }

 private:
  Task<Result<void>> visit_former(FormerFile file) {
    constexpr size_t kStepsForPins = 16;
    std::vector<Slice> slices;
    slices.reserve(file.objects.size());
    for (const ObjectId object : file.objects) slices.push_back({.object = object});
    DFS_AWAIT_VALUE(const Readability harm, harms_.judge(slices));
    if (harm == Readability::readable) co_return Result<void>();
    DFS_AWAIT(pace_.spend(kStepsForPins));
    Pins pins(rows_);
    DFS_CO_CHECK(pins.load());
    DFS_CO_VALUE(const bool is_kept, is_kept_by_snapshot(rows_, pins, file.row.bytes));
    if (is_kept) found_.add(file.row.bytes, harm == Readability::lost);
    co_return Result<void>();
  }

  // A restore puts the rests of failed uploads into /lost+found. They were never whole.
  Result<void> add_in(Ino directory, const std::string& row, Readability harm) {
    if (harm == Readability::readable) return {};
    if (std::exchange(directory_, directory) != directory) {
      DFS_VALUE(is_removed_, is_in_removed_tree(rows_, directory));
      const std::string_view name = std::string_view(kLostAndFound).substr(1);
      DFS_VALUE(const auto rests, rows_.get<EntryRow>(keys::entry(kRootIno, name)));
      has_rests_ = rests && rests->ino == directory;
    }
    const bool is_lost = harm == Readability::lost;
    if (!is_removed_ && !(is_lost && has_rests_)) found_.add(row, is_lost);
    return {};
  }

  const Leadership& head_;
  HarmSearch& harms_;
  TroubleList& found_;
  Rows rows_;
  CensusPace pace_;
  Ino directory_ = 0;  // of the last harmed file; the next two describe it
  bool is_removed_ = false;
  bool has_rests_ = false;
};

}  // namespace

Task<Result<void>> count_troubled_files(const Leadership& head, HarmSearch& harms,
                                        TroubleList& found) {
  TroubleWalk walk(head, harms, found);
  DFS_AWAIT_OK(walk.visit_rows(keys::kEntry, &TroubleWalk::visit_entry));
  DFS_AWAIT_OK(walk.visit_rows(keys::kKeyVersion, &TroubleWalk::visit_version));
  co_return DFS_AWAIT(walk.visit_snapshots());
}

}  // namespace dfs
