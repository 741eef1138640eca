#include "cli/views/check_view.h"

#include <algorithm>
#include <map>

#include "cli/views/machines_view.h"
#include "cli/views/nodes_view.h"

namespace dfs::cli {

namespace {

using Align = TextTable::Align;

constexpr size_t kBlocksShown = 20;

struct Space {
  uint64_t total = 0;
  uint64_t used = 0;
  uint64_t blocks = 0;
  uint64_t bad = 0;

  uint64_t free() const { return total - std::min(used, total); }
};

Space space_of(const NodeStatus& node) {
  const Heartbeat& beat = node.heartbeat;
  const uint64_t total = beat.total_bytes != 0 ? beat.total_bytes : node.view.total_bytes;
  return {total, beat.used_bytes, beat.blocks, beat.blocks_bad};
}

Space space_of(const ClusterStatus& status) {
  Space all;
  for (const NodeStatus& node : status.nodes) {
    const Space one = space_of(node);
    all.total += one.total;
    all.used += one.used;
    all.blocks += one.blocks;
    all.bad += one.bad;
  }
  return all;
}

// Of the nodes that are up, by name.
std::vector<ClassSpace> classes_of(const ClusterStatus& status) {
  std::map<std::string, ClassSpace> sums;
  for (const NodeStatus& node : status.nodes) {
    if (node.view.state != NodeState::up) continue;
    for (const ClassSpace& disks : node.heartbeat.classes) {
      const auto [sum, is_first] = sums.try_emplace(disks.name, disks);
      if (is_first) continue;
      sum->second.total_bytes += disks.total_bytes;
      sum->second.used_bytes += disks.used_bytes;
      sum->second.accepts_writes |= disks.accepts_writes;
    }
  }
  std::vector<ClassSpace> classes;
  classes.reserve(sums.size());
  for (const auto& [name, sum] : sums) classes.push_back(sum);
  return classes;
}

uint64_t small_bytes(const SpaceReport& report) {
  return report.small_files + report.small_former + report.small_snapshots;
}

// Who is full first, and after how many more bytes of files in the default pool.
struct Limit {
  std::string by;
  uint64_t bytes = 0;
};

Limit limit_of(const ClusterStatus& status) {
  uint64_t nodes = 0;
  for (const NodeStatus& node : status.nodes) {
    if (node.view.state == NodeState::up) nodes += space_of(node).free();
  }
  if (!status.pools.empty()) nodes /= std::max<uint32_t>(1, status.pools.front().replicas);
  const uint64_t heads =
      room_by_heads(status.heads.table_bytes, status.heads.room_bytes, status.content.live_bytes);
  return heads < nodes ? Limit{"heads", heads} : Limit{"nodes", nodes};
}

void add_row(TextTable& table, const std::string& node, const std::string& state,
             const Space& space) {
  table.add({node, state, human_bytes(space.total), human_bytes(space.used),
             human_bytes(space.free()), share_of(space.used, space.total),
             std::to_string(space.blocks), std::to_string(space.bad)});
}

JsonLine& add_space(JsonLine& line, const Space& space) {
  return line.add("total_bytes", space.total)
      .add("used_bytes", space.used)
      .add("free_bytes", space.free())
      .add("blocks", space.blocks)
      .add("blocks_bad", space.bad);
}

std::string numbers(const std::vector<NodeId>& nodes) {
  std::string out = "[";
  for (const NodeId node : nodes) out += (out.size() > 1 ? "," : "") + std::to_string(node);
  return out + "]";
}

std::string largest_of(const std::vector<SpaceHolder>& holders, const std::string& words) {
  if (holders.empty()) return "";
  return words + printable(holders.front().name) + ": " + human_bytes(holders.front().bytes);
}

std::string holders_json(const std::vector<SpaceHolder>& holders) {
  std::string out = "[";
  for (const SpaceHolder& holder : holders) {
    JsonLine line;
    line.add("name", holder.name).add("bytes", holder.bytes);
    out += (out.size() > 1 ? "," : "") + line.str();
  }
  return out + "]";
}

uint64_t voters(const HeadList& heads) {
  return static_cast<uint64_t>(
      std::count_if(heads.heads.begin(), heads.heads.end(),
                    [](const HeadStatus& head) { return head.standing != Standing::learner; }));
}

std::string copies_text(const BlockSurvey& block) {
  std::string out = std::to_string(block.good()) + " of " + counted(block.wanted, "copy");
  if (block.code.is_set()) {
    out = std::to_string(block.good_shards()) + " of " + counted(block.code.slots(), "shard");
  }
  for (const CopyView& copy : block.copies) {
    if (copy.state == CopyState::good) continue;
    out += ", storage/" + std::to_string(copy.node) + " " + name_of(copy.state);
  }
  return out;
}

std::string block_json(const BlockSurvey& block) {
  JsonLine copies;
  for (const CopyView& copy : block.copies)
    copies.add(std::to_string(copy.node), name_of(copy.state));
  JsonLine line;
  line.add("index", block.index).add("group", block.group).add("length", block.length);
  line.add("copies", block.good()).add("copies_wanted", block.wanted);
  line.add("verified_ms", block.verified_ms());
  return line.raw("nodes", copies.str()).str();
}

std::string tally_text(const char* what, const BlockTally& tally) {
  return std::string(what) + " " + counted(tally.blocks, "block") + " of " +
         human_bytes(tally.bytes);
}

PoolSavings savings_of_all(const ClusterStatus& status) {
  PoolSavings all;
  for (const PoolSavings& pool : status.savings) {
    all.stored_bytes += pool.stored_bytes;
    all.saved_bytes += pool.saved_bytes;
  }
  return all;
}

std::string tally_json(const BlockTally& tally) {
  return JsonLine().add("blocks", tally.blocks).add("bytes", tally.bytes).str();
}

}  // namespace

std::string space_table(const ClusterStatus& status) {
  TextTable table({{"NODE", Align::right},
                   {"STATE"},
                   {"SIZE", Align::right},
                   {"USED", Align::right},
                   {"FREE", Align::right},
                   {"FULL", Align::right},
                   {"BLOCKS", Align::right},
                   {"BAD", Align::right}});
  std::vector<const MachineStatus*> machines;
  for (const NodeStatus& node : status.nodes) {
    machines.push_back(machine_with_node(status.machines, node.view.node));
    add_row(table, std::to_string(node.view.node), state_text(node), space_of(node));
  }
  add_row(table, "all", "", space_of(status));
  machines.push_back(nullptr);
  add_machine_columns(table, machines);
  return table.str();
}

std::vector<std::string> space_notes(const ClusterStatus& status,
                                     const std::optional<SpaceReport>& report,
                                     const Packing& packing) {
  const ContentCounts& content = status.content;
  std::vector<std::string> notes;
  if (const std::vector<ClassSpace> classes = classes_of(status); classes.size() > 1) {
    for (const ClassSpace& disks : classes) {
      notes.push_back("class    " + printable(disks.name) + ": " + human_bytes(disks.free_bytes()) +
                      " of " + human_bytes(disks.total_bytes) + " free on the nodes that are up");
    }
  }
  const uint64_t small = report ? small_bytes(*report) : 0;
  notes.push_back("content  " + counted(status.files, "file") + " in " +
                  counted(status.directories, "directory") + "; " +
                  human_bytes(content.live_bytes) + " in " + counted(content.live, "object") +
                  (small != 0 ? " and " + human_bytes(small) + " on the heads" : "") +
                  ", of now and of history, before replication");
  if (report) {
    notes.push_back("files    " + human_bytes(report->files + report->small_files) +
                    " of that is in files as they are" +
                    largest_of(report->largest_directories, ", most in "));
    notes.push_back(
        "former   " + human_bytes(report->former + report->small_former) +
        " is only in former versions and removed files; dfsctl history forget frees it");
    notes.push_back("kept     " + human_bytes(report->snapshots + report->small_snapshots) +
                    " is only in snapshots" + largest_of(report->largest_snapshots, ", most in "));
  }
  if (packing.packs != 0) {
    notes.push_back("packs    " + human_bytes(packing.pack_bytes) + " of the content is in " +
                    counted(packing.packs, "pack") + "; small files use " +
                    human_bytes(packing.member_bytes - packing.saved_bytes) +
                    " of that, see dfsctl packs");
  }
  if (const PoolSavings all = savings_of_all(status); all.saved_bytes != 0) {
    notes.push_back("saved    " + human_bytes(all.saved_bytes) +
                    " by compression: " + human_bytes(all.stored_bytes + all.saved_bytes) +
                    " is stored in " + human_bytes(all.stored_bytes) + ", see dfsctl pool list");
  }
  if (status.archive.kept) {
    notes.push_back("archive  " + human_bytes(status.archive.bytes) +
                    " on the nodes, for all copies of the archive of the heads");
  }
  notes.push_back("dead     " + counted(content.dead, "object") + " of " +
                  human_bytes(content.dead_bytes) +
                  " that died lately; the nodes take their blocks back by themselves");
  const HeadList& heads = status.heads;
  if (heads.table_bytes == 0) return notes;
  notes.push_back("heads    " + human_bytes(heads.table_bytes) +
                  " of names, history and small files on each; room for " +
                  human_bytes(heads.room_bytes) + " more");
  const Limit limit = limit_of(status);
  notes.push_back("limit    the " + limit.by + " are full first, after about " +
                  human_bytes(limit.bytes) + " more of such files");
  return notes;
}

std::string space_json(const ClusterStatus& status, const std::optional<SpaceReport>& report,
                       const Packing& packing) {
  std::string nodes = "[";
  for (const NodeStatus& node : status.nodes) {
    JsonLine line;
    line.add("node", node.view.node).add("state", state_text(node));
    nodes += (nodes.size() > 1 ? "," : "") + add_space(line, space_of(node)).str();
  }
  JsonLine line;
  add_space(line, space_of(status));
  line.add("files", status.files).add("directories", status.directories);
  line.add("objects", status.content.live).add("objects_bytes", status.content.live_bytes);
  line.add("objects_dead", status.content.dead);
  line.add("objects_dead_bytes", status.content.dead_bytes);
  line.add("archive_bytes", status.archive.bytes);
  if (const PoolSavings all = savings_of_all(status); all.saved_bytes != 0) {
    line.add("compressed_bytes", all.stored_bytes).add("saved_bytes", all.saved_bytes);
  }
  if (packing.packs != 0) {
    line.add("packs", packing.packs).add("packs_bytes", packing.pack_bytes);
    line.add("packs_used_bytes", packing.member_bytes - packing.saved_bytes);
  }
  if (report) {
    line.add("files_bytes", report->files + report->small_files);
    line.add("former_bytes", report->former + report->small_former);
    line.add("snapshots_bytes", report->snapshots + report->small_snapshots);
    line.add("small_bytes", small_bytes(*report));
    line.raw("largest_snapshots", holders_json(report->largest_snapshots));
    line.raw("largest_directories", holders_json(report->largest_directories));
  }
  if (status.heads.table_bytes != 0) {
    line.add("heads_table_bytes", status.heads.table_bytes);
    line.add("heads_room_bytes", status.heads.room_bytes);
    const Limit limit = limit_of(status);
    line.add("limit", limit.by).add("limit_bytes", limit.bytes);
  }
  std::string classes;
  for (const ClassSpace& disks : classes_of(status)) {
    classes += (classes.empty() ? "" : ",") + to_json(disks);
  }
  if (!classes.empty()) line.raw("classes", "[" + classes + "]");
  return line.raw("nodes", nodes + "]").str();
}

std::string metadata_text(const HeadList& heads) {
  const uint64_t all = voters(heads);
  if (all <= 1) return "on the one head, synced before the put was acknowledged";
  return "on " + counted(all, "head") + ", synced on " + std::to_string(all / 2 + 1) +
         " of them before the put was acknowledged";
}

std::vector<std::string> durability_lines(const FileSurvey& file, const HeadList& heads) {
  std::vector<std::string> lines{"metadata  " + metadata_text(heads)};
  if (file.blocks.empty()) {
    lines.push_back("copies    with the metadata, on every head");
    return lines;
  }
  uint32_t wanted = 0;
  for (const BlockSurvey& block : file.blocks) wanted = std::max(wanted, block.wanted);
  lines.push_back("copies    at least " + std::to_string(file.copies_min()) + " of " +
                  std::to_string(wanted) + " of every block, each synced before it counted");
  const auto coded =
      std::ranges::find_if(file.blocks, [](const auto& its) { return its.code.is_set(); });
  if (coded != file.blocks.end()) {
    lines.push_back("code      " + coded->code.text() + ", so " +
                    counted(coded->code.slots(), "shard") + " count as " +
                    counted(coded->code.parity + 1, "copy"));
  }
  const int64_t verified = file.verified_ms();
  lines.push_back("verified  " +
                  (verified == 0 ? "not known when" : "every copy since " + human_time(verified)));
  if (!file.checksum_right) {
    lines.push_back("checksum  the blocks do not add up to that of the file");
  }
  size_t shown = 0;
  size_t left_out = 0;
  for (const BlockSurvey& block : file.blocks) {
    if (block.good() >= block.wanted) continue;
    if (++shown > kBlocksShown) {
      ++left_out;
      continue;
    }
    lines.push_back("block " + std::to_string(block.index) + " in group " +
                    std::to_string(block.group) + " has " + copies_text(block));
  }
  if (left_out != 0) lines.push_back("and " + counted(left_out, "more block"));
  return lines;
}

std::string durability_json(const FileSurvey& file, const HeadList& heads) {
  const uint64_t all = voters(heads);
  std::string blocks = "[";
  uint32_t wanted = 0;
  for (const BlockSurvey& block : file.blocks) {
    wanted = std::max(wanted, block.wanted);
    if (block.good() < block.wanted) blocks += (blocks.size() > 1 ? "," : "") + block_json(block);
  }
  JsonLine line;
  line.add("complete", file.complete()).add("checksum_right", file.checksum_right);
  if (file.blocks.empty()) {
    line.add("copies", all).add("copies_wanted", all);
  } else {
    line.add("copies", file.copies_min()).add("copies_wanted", wanted);
  }
  line.add("copies_synced", true).add("verified_ms", file.verified_ms());
  JsonLine metadata;
  metadata.add("heads", all).add("synced_on", all / 2 + 1);
  line.raw("metadata", metadata.str());
  return line.raw("blocks_short", blocks + "]").str();
}

std::string keeper_text(const FsckFinding& finding) {
  if (!finding.version.empty()) return ", version " + finding.version;
  if (!finding.former) return "";
  if (!finding.former->snapshot.empty())
    return ", in snapshot " + printable(finding.former->snapshot);
  return ", version " + std::to_string(finding.former->version) + " in history";
}

void add_keeper(JsonLine& line, const FsckFinding& finding) {
  if (!finding.version.empty()) line.add("version", finding.version);
  if (!finding.former) return;
  const FormerFile& former = *finding.former;
  line.add("kept_by", former.snapshot.empty() ? "history" : "snapshot");
  if (!former.snapshot.empty()) line.add("snapshot", former.snapshot);
  line.add("file_version", former.version);
}

std::string finding_text(const FsckFinding& finding) {
  const std::string where =
      finding.path.empty() ? "" : printable(finding.path) + keeper_text(finding) + ": ";
  return std::string(name_of(finding.fault)) + "  " + where + finding.text;
}

std::string left_json(const std::vector<LeftObject>& left) {
  std::vector<std::string> each;
  each.reserve(left.size());
  for (const LeftObject& object : left) each.push_back(to_json(object));
  return "[" + joined(each, ",") + "]";
}

std::string left_text(const LeftObject& left) {
  return "object " + std::to_string(left.object) + " stays on the nodes: " + left.why;
}

std::string finding_json(const FsckFinding& finding) {
  JsonLine line;
  line.add("finding", name_of(finding.fault));
  if (!finding.path.empty()) line.add("path", finding.path).add("object", finding.object);
  const bool of_block = !finding.path.empty() && finding.fault != FsckFault::wrong_checksum;
  if (of_block) line.add("block", finding.index);
  if (of_block || finding.fault == FsckFault::group) line.add("group", finding.group);
  add_keeper(line, finding);
  return line.raw("nodes", numbers(finding.nodes)).add("text", finding.text).str();
}

std::vector<std::string> summary_lines(const FsckSummary& summary) {
  std::vector<std::string> lines;
  lines.push_back("files    " + counted(summary.files, "file") + " in " +
                  counted(summary.directories, "directory") + ", " +
                  std::to_string(summary.files_inline) + " of them kept with their names");
  if (summary.packs != 0) {
    lines.push_back("packs    " + counted(summary.packs, "pack") + " with bytes of " +
                    counted(summary.files_packed, "file"));
  }
  if (summary.versions != 0) {
    lines.push_back("versions " + counted(summary.versions, "former version") + " in buckets");
  }
  if (summary.former != 0) {
    lines.push_back("former   " + counted(summary.former, "version") + " in history and snapshots");
  }
  lines.push_back("blocks   " + counted(summary.blocks, "block") + " of " +
                  human_bytes(summary.bytes) + ", " + std::to_string(summary.copies_good) + " of " +
                  counted(summary.copies_wanted, "copy") + " good");
  if (summary.nodes != 0) {
    lines.push_back("nodes    " + counted(summary.nodes, "node") + " with " +
                    tally_text("live", summary.live));
    lines.push_back("besides  " + tally_text("dead", summary.dead) + ", " +
                    tally_text("stray", summary.stray) + ", " +
                    tally_text("surplus", summary.surplus) + ", " +
                    tally_text("pending", summary.pending));
  }
  lines.push_back(summary.findings == 0 ? "clean" : counted(summary.findings, "finding"));
  return lines;
}

std::string summary_json(const FsckSummary& summary) {
  JsonLine line;
  line.add("summary", true).add("findings", summary.findings);
  line.add("directories", summary.directories).add("files", summary.files);
  line.add("files_inline", summary.files_inline);
  if (summary.packs != 0)
    line.add("packs", summary.packs).add("files_packed", summary.files_packed);
  if (summary.versions != 0) line.add("versions", summary.versions);
  if (summary.former != 0) line.add("former", summary.former);
  line.add("blocks", summary.blocks).add("bytes", summary.bytes);
  line.add("copies_good", summary.copies_good).add("copies_wanted", summary.copies_wanted);
  line.add("nodes", summary.nodes);
  line.raw("live", tally_json(summary.live)).raw("dead", tally_json(summary.dead));
  line.raw("stray", tally_json(summary.stray)).raw("surplus", tally_json(summary.surplus));
  return line.raw("pending", tally_json(summary.pending)).str();
}

}  // namespace dfs::cli
