// Counts anew what the tallies keep, and shares no code with them.
#include <algorithm>
#include <set>

#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/rows/tally_rows.h"
#include "tests/sim/mounts/all_rows.h"
#include "tests/sim/mounts/audit.h"

namespace dfs::sim {

namespace {

struct AuditedVersion {
  Blob inode;
  bool counted = false;
  int64_t replaced_ms = 0;
  DFS_FIELDS(inode, counted, replaced_ms)
};

int64_t bytes_in_inode(const InodeRow& inode) {
  if (inode.type != FileType::file) return 0;
  return static_cast<int64_t>(std::min<uint64_t>(inode.size, inode.content.bytes.size()));
}

class Recount {
 public:
  Recount(Table& table, TotalsRow stored) : table_(table), stored_(std::move(stored)) {}

  std::string run() {
    count_files();
    count_bytes_on_heads();
    std::string wrong = check_objects();
    if (wrong.empty()) wrong = check_trees();
    if (wrong.empty()) wrong = check_savings();
    const bool totals_agree = found_.on_nodes == stored_.on_nodes &&
                              found_.on_heads == stored_.on_heads &&
                              found_.all_on_heads == stored_.all_on_heads;
    return wrong.empty() && !totals_agree ? "the totals are wrong" : wrong;
  }

 private:
  // Returns the data of the file.
  int64_t use(const InodeRow& file) {
    for (const ObjectId id : objects_in(file.slices)) ++uses_[id];
    found_.on_heads += bytes_in_inode(file);
    found_.all_on_heads += bytes_in_inode(file);
    return bytes_in_inode(file) + static_cast<int64_t>(data_bytes(file.slices));
  }

  void add(Ino directory, const TallyRow& more) {
    for (; parents_.contains(directory); directory = parents_[directory]) {
      trees_[directory].add(more);
    }
  }

  void count_files() {
    const auto inodes = all_rows<InodeRow>(table_, {keys::kInode});
    const auto orphans = all_rows<MarkRow>(table_, {keys::kOrphan});
    for (const auto& [key, inode] : inodes) {
      const Ino ino = read_u64(key, 1);
      if (inode.type != FileType::directory) continue;
      parents_[ino] = ino == kRootIno || orphans.contains(keys::orphan(ino)) ? 0 : inode.parent;
    }
    for (const auto& [key, inode] : inodes) {
      if (!stored_.counts(key)) continue;
      const int64_t data = use(inode);
      const auto size = static_cast<int64_t>(inode.size);
      if (inode.type == FileType::directory) {
        add(read_u64(key, 1), {.directories = 1});
      } else if (inode.links > 0 && inode.type == FileType::file) {
        add(inode.parent, {.files = 1, .bytes = size, .data = data});
      } else if (inode.links > 0) {
        add(inode.parent, {.others = 1, .other_bytes = size});
      }
    }
    for (const auto& [key, version] : all_rows<AuditedVersion>(table_, {keys::kKeyVersion})) {
      if (!stored_.counts(key) || version.inode.bytes.empty()) continue;
      const int64_t data = use(*decode<InodeRow>(version.inode.bytes));
      if (version.counted || version.replaced_ms != 0) add(read_u64(key, 1), {.data = data});
    }
  }

  void count_bytes_on_heads() {
    for (const auto& [key, row] : all_rows<SmallBytesRow>(table_, {keys::kSmallBytes})) {
      small_bytes_[read_u64(key, 1)] = static_cast<int64_t>(row.size());
      if (stored_.counts(key)) found_.all_on_heads += static_cast<int64_t>(row.size());
    }
    for (const auto& [key, row] : all_rows<HistoryRow>(table_, {keys::kHistory, keys::kInode})) {
      if (!stored_.counts(key)) continue;
      found_.all_on_heads += bytes_in_inode(*decode<InodeRow>(row.value.bytes));
    }
  }

  std::string check_objects() {
    const auto objects = all_rows<ObjectRow>(table_, {keys::kObject});
    const auto late = all_rows<MarkRow>(table_, keys::kLateIndexes);
    if (!late.empty() && !stored_.has_late_indexes) return "no job looks for the late indexes";
    for (const auto& [key, row] : objects) {
      if (!row.passes_on) continue;
      for (const ObjectId id : objects_in(row.slices)) ++uses_[id];
    }
    for (const auto& [key, row] : objects) {
      const ObjectId id = read_u64(key, 1);
      const std::string name = "object " + std::to_string(id);
      if (row.state != ObjectState::live) continue;
      if (row.uses != uses_[id]) return name + " counts its uses wrongly";
      if (is_index(id) || is_forwarder(id, row)) {
        const bool is_late = late.contains(keys::numbered(keys::kLateIndexes, id));
        if (row.passes_on != (row.uses > 0) && !is_late) return name + " keeps its uses to itself";
      } else if (row.uses > 0 && small_bytes_.contains(id)) {
        found_.on_heads += small_bytes_[id];
      } else if (row.uses > 0) {
        found_.on_nodes += static_cast<int64_t>(row.size - saved_by_frames(row.size, row.frames));
      }
    }
    return {};
  }

  std::string check_savings() {
    std::map<std::string, int64_t> saved;
    const auto packs = all_rows<PackRow>(table_, keys::kPacks);
    for (const auto& [key, row] : all_rows<ObjectRow>(table_, {keys::kObject})) {
      const Compression& own = row.seal.compression;
      if (row.state != ObjectState::live) continue;
      if (const auto pack = packs.find(keys::pack(row.pack)); pack != packs.end()) {
        saved[keys::numbered(keys::kPackSavings, pack->second.pool)] +=
            static_cast<int64_t>(saved_by_frames(row.size, row.frames));
      } else if (own.bytes < own.plain_bytes && !row.groups.empty()) {
        saved[keys::numbered(keys::kGroupSavings, row.groups.front())] +=
            static_cast<int64_t>(own.plain_bytes - own.bytes);
      }
    }
    for (const auto& [key, row] : all_rows<SavingsRow>(table_, keys::kSavings)) {
      saved[key] -= row.saved;
    }
    std::erase_if(saved, [](const auto& each) { return each.second == 0; });
    return saved.empty() ? "" : "the savings of compression are wrong";
  }

  std::string check_trees() {
    std::set<std::string> ranks;
    for (const auto& [key, row] : all_rows<TallyRow>(table_, keys::kTallies)) {
      const Ino ino = read_u64(key, key.size() - sizeof(Ino));
      const std::string name = "the tally of directory " + std::to_string(ino);
      if (!parents_.contains(ino) || parents_[ino] != row.parent) return name + " is misplaced";
      trees_[ino].add(row, -1);
      if (const std::string rank = keys::rank(ino, row); !rank.empty()) ranks.insert(rank);
    }
    for (const auto& [ino, rest] : trees_) {
      if (!rest.is_empty()) return "the tally of directory " + std::to_string(ino) + " is wrong";
    }
    for (const auto& [key, mark] : all_rows<MarkRow>(table_, keys::kRanks)) {
      if (ranks.erase(key) == 0) return "a rank belongs to no tally";
    }
    return ranks.empty() ? "" : "a tally lacks its rank";
  }

  Table& table_;
  const TotalsRow stored_;
  TotalsRow found_;
  std::map<ObjectId, uint64_t> uses_;
  std::map<ObjectId, int64_t> small_bytes_;
  std::map<Ino, Ino> parents_;  // of directories
  std::map<Ino, TallyRow> trees_;
};

}  // namespace

std::string audit_tallies(Table& table) {
  const std::optional<TotalsRow> totals = *Rows(table).get<TotalsRow>(keys::kTotals);
  return totals ? Recount(table, *totals).run() : "";
}

}  // namespace dfs::sim
