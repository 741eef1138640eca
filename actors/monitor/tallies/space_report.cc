#include "actors/monitor/tallies/space_report.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr size_t kTopCandidates = 32;   // in the root; ranks are only powers of two
constexpr size_t kInnerCandidates = 4;  // in other directories
constexpr size_t kReportedLevelsMax = 32;
constexpr size_t kEntriesSearchedMax = 4096;

struct RankedDirectory {
  Ino ino = 0;
  uint64_t bytes = 0;
};

uint64_t at_least_zero(int64_t count) {
  return static_cast<uint64_t>(std::max<int64_t>(count, 0));
}

// The largest first.
Result<std::vector<RankedDirectory>> largest_in(Rows& rows, Ino parent, size_t candidates) {
  DFS_VALUE(const auto ranks, rows.first_keys(keys::ranks_in(parent), candidates));
  std::vector<RankedDirectory> found;
  for (const std::string& rank : ranks) {
    const Ino ino = read_u64(rank, rank.size() - sizeof(Ino));
    DFS_VALUE(const auto tally, rows.get<TallyRow>(keys::tally(ino)));
    if (tally) found.push_back({ino, at_least_zero(tally->data)});
  }
  std::ranges::stable_sort(found, std::greater<>(), &RankedDirectory::bytes);
  return found;
}

// Inodes know their names only in a cluster with a mount or a share. Empty if the search gives up.
Result<std::string> name_of_directory(Rows& rows, Ino ino) {
  DFS_VALUE(auto inode, rows.get<InodeRow>(keys::inode(ino)));
  if (!inode) return std::string();
  std::string name = std::move(inode->name);
  if (!name.empty()) return name;
  const std::string prefix = keys::entries(inode->parent);
  size_t searched = 0;
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    const Result<EntryRow> entry = decode<EntryRow>(value);
    if (entry && entry->ino == ino) name = key.substr(prefix.size());
    return name.empty() && ++searched < kEntriesSearchedMax;
  }));
  return name;
}

// The deepest directory that has nearly all of this one. Its name is empty if none is known.
Result<SpaceHolder> holder_in(Rows& rows, RankedDirectory directory) {
  SpaceHolder holder;
  for (size_t level = 0; level < kReportedLevelsMax; ++level) {
    DFS_VALUE(const std::string name, name_of_directory(rows, directory.ino));
    if (name.empty()) break;
    holder = {holder.name + "/" + name, directory.bytes};
    DFS_VALUE(const auto inner, largest_in(rows, directory.ino, kInnerCandidates));
    const double enough = kNearlyAll * static_cast<double>(directory.bytes);
    if (inner.empty() || static_cast<double>(inner.front().bytes) < enough) break;
    directory = inner.front();
  }
  return holder;
}

Result<std::vector<SpaceHolder>> largest_directories(Rows& rows) {
  DFS_VALUE(const auto top, largest_in(rows, kRootIno, kTopCandidates));
  std::vector<SpaceHolder> holders;
  for (size_t i = 0; i < std::min(top.size(), kSpaceHoldersMax); ++i) {
    DFS_VALUE(SpaceHolder holder, holder_in(rows, top[i]));
    if (!holder.name.empty()) holders.push_back(std::move(holder));
  }
  std::ranges::stable_sort(holders, std::greater<>(), &SpaceHolder::bytes);
  return holders;
}

}  // namespace

// Of a pack only the live members count, because the packer frees the rest.
Result<SpaceReport> space_report(Rows& rows, const TotalsRow& totals,
                                 const SpaceReport& of_snapshots) {
  DFS_VALUE(const auto content, rows.get<ContentRow>(keys::content()));
  DFS_VALUE(const PackingRow packing, packing_of(rows));
  const uint64_t all_on_nodes = content.value_or(ContentRow()).live_bytes -
                                packing.state.pack_bytes + packing.state.member_bytes -
                                packing.state.saved_bytes;
  const uint64_t past = at_least_zero(static_cast<int64_t>(all_on_nodes) - totals.on_nodes);
  const uint64_t small_past = at_least_zero(totals.all_on_heads - totals.on_heads);
  SpaceReport report;
  report.files = at_least_zero(totals.on_nodes);
  report.small_files = at_least_zero(totals.on_heads);
  report.snapshots = std::min(of_snapshots.snapshots, past);
  report.small_snapshots = std::min(of_snapshots.small_snapshots, small_past);
  report.former = past - report.snapshots;
  report.small_former = small_past - report.small_snapshots;
  report.largest_snapshots = of_snapshots.largest_snapshots;
  DFS_VALUE(report.largest_directories, largest_directories(rows));
  return report;
}

}  // namespace dfs
