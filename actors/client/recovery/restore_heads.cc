#include "actors/client/recovery/restore_heads.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "actors/client/ask.h"
#include "actors/client/inventory.h"
#include "actors/client/operations/client_state.h"
#include "actors/client/recovery/importer.h"
#include "actors/client/recovery/lost_content.h"
#include "actors/client/recovery/pool_names.h"

namespace dfs {

namespace {

class HeadsRestore {
 public:
  HeadsRestore(Client& client, RestoreOptions options)
      : client_(client), options_(std::move(options)) {}

  Task<Result<RestoreSummary>> run() {
    DFS_AWAIT_VALUE(summary_.state, load());
    if (options_.loaded) options_.loaded(summary_.state);
    if (options_.dry_run) co_return summary_;
    if (summary_.state.phase == RestorePhase::none) {
      DFS_AWAIT_OK(check_files());
      co_return summary_;
    }
    DFS_AWAIT_VALUE(const Assembled assembled, look_at_nodes());
    Importer importer(client_.calls(), assembled, kImportDeadline);
    DFS_AWAIT_OK(importer.import_groups(0, ""));
    DFS_AWAIT_VALUE(summary_.moved, importer.adopt_layouts(assembled.moved));
    for (const FoundFile& successor : assembled.successors) {
      DFS_AWAIT_VALUE(const auto taken, importer.import_file(successor));
      summary_.moved += taken ? 1 : 0;
    }
    DFS_AWAIT_OK(importer.import_packs());
    for (const ImportPack& pack : assembled.packs) {
      for (const ObjectId member : pack.adopted) summary_.moved += member != 0 ? 1 : 0;
    }
    DFS_AWAIT_OK(check_files());
    for (const AssembledFile& file : assembled.files) {
      DFS_AWAIT_VALUE(const bool restored, is_restored(file));
      if (!restored) DFS_AWAIT_OK(import_file(&importer, &file));
    }
    DFS_AWAIT_OK(importer.adopt_layouts(assembled.leftovers));
    DFS_AWAIT_OK(importer.release_packs());
    summary_.left = importer.left();
    summary_.unplaceable = summary_.left.size();
    DFS_AWAIT_OK(ask_monitor(client_, EndRebuild{assembled.highest}));
    co_return summary_;
  }

 private:
  static constexpr Duration kPollPause = std::chrono::milliseconds(100);
  static constexpr Duration kNodesJoin = std::chrono::seconds(15);
  static constexpr Duration kImportDeadline = std::chrono::seconds(30);

  void tell(const std::string& phase) {
    if (options_.progress && std::exchange(phase_, phase) != phase) options_.progress(phase);
  }

  Task<Result<RestoreState>> load() {
    const RestoreHeads request{client_.bus().random(), options_.nodes, options_.dry_run,
                               options_.confirm};
    while (true) {
      DFS_AWAIT_VALUE(const Answer<RestoreHeads> answer, client_.calls().ask("monitor", request));
      const RestoreState& state = answer.message;
      if (state.phase == RestorePhase::waiting) {
        tell("waiting for nodes: " + std::to_string(state.nodes.size()) + " of " +
             std::to_string(options_.nodes) + " have reported");
      } else if (state.phase == RestorePhase::working) {
        tell(options_.dry_run ? "looking for the newest state" : "loading the newest state");
      } else {
        co_return state;
      }
      DFS_AWAIT(sleep(client_.bus(), kPollPause));
    }
  }

  // A broker repeats the last heartbeat of a dead node. So a node that has not reported to the
  // waiting head must send a second one.
  bool is_alive(const NodeStatus& node) {
    if (node.heartbeat.sequence == 0) return false;
    if (std::ranges::contains(summary_.state.nodes, node.view.node)) return true;
    const auto first = first_beats_.try_emplace(node.view.node, node.heartbeat.sequence).first;
    return first->second != node.heartbeat.sequence;
  }

  // The restored table shows the nodes as they were. Only a heartbeat tells that one is there.
  Task<Result<std::vector<NodeView>>> await_nodes() {
    const std::vector<NodeId>& reported = summary_.state.nodes;
    const Instant until = client_.bus().now() + kNodesJoin;
    while (true) {
      DFS_AWAIT_VALUE(const ClusterStatus status, client_.status());
      std::vector<NodeView> nodes;
      bool awaits = false;
      for (const NodeStatus& node : status.nodes) {
        const bool is_up = node.view.state == NodeState::up;
        if (is_up && is_alive(node)) {
          nodes.push_back(node.view);
        } else {
          awaits = awaits || is_up || std::ranges::contains(reported, node.view.node);
        }
      }
      const bool is_late = client_.bus().now() >= until;
      if (nodes.size() >= options_.nodes ? !awaits || is_late : is_late && !reported.empty()) {
        co_return nodes;
      }
      tell("waiting for the nodes to join");
      DFS_AWAIT(sleep(client_.bus(), kPollPause));
    }
  }

  Task<Result<Assembled>> look_at_nodes() {
    DFS_AWAIT_VALUE(std::vector<NodeView> nodes, await_nodes());
    // A table of an earlier version gets its feature level first. This waits for that.
    const Result<LayoutsAdopted> can_adopt = DFS_AWAIT(ask_monitor(client_, AdoptLayouts()));
    if (!can_adopt && can_adopt.code() != Code::unsupported) co_return can_adopt.error();
    DFS_AWAIT_VALUE(const ClusterMap map, client_.map());
    tell("listing the blocks of the nodes");
    InventoryOptions options{std::move(nodes), {}, map.groups.size()};
    if (can_adopt) options.restored = map;
    for (const GroupView& group : map.groups) {
      if (group.slot == 1)
        options.known_bands[group.band()] = find_pool(map.pools, group.pool)->code;
    }
    DFS_AWAIT_VALUE(Assembled assembled, client_.inventory(std::move(options)));
    choose_pools_of_restore(assembled, map);
    co_return assembled;
  }

  // In the lost seconds the packer may have copied bytes that the restored state has elsewhere.
  Task<Result<bool>> is_restored(const AssembledFile& file) {
    const FoundFile& found = file.found;
    if (found.member == 0 || file.path.empty() || missing_.contains(file.path)) co_return false;
    const Stat request{file.path, false};
    const Result<Answer<Stat>> answer = DFS_AWAIT(client_.calls().ask("monitor", request));
    if (is_retryable(answer.code())) co_return answer.error();
    if (!answer) co_return false;
    const InodeInfo& info = answer->message.info;
    if (file.file_offset == FileHint::kWhole && file.pieces.empty() && info.crc32c_known) {
      co_return info.size == found.size&& info.crc32c == found.crc32c;
    }
    const FoundFile& last = file.pieces.empty() ? found : file.pieces.back();
    const bool is_packed = std::ranges::all_of(file.pieces, &FoundFile::member);
    co_return is_packed&& info.ino == file.ino&& last.written_ms <= info.modified_ms;
  }

  // Nobody knows whose the file was, so only administrators may read it.
  Task<Result<void>> import_file(Importer* importer, const AssembledFile* file) {
    std::vector<FoundFile> parts{file->found};
    parts.insert(parts.end(), file->pieces.begin(), file->pieces.end());
    for (FoundFile& part : parts) {
      part.path.clear();
      part.mode = 0600;
      DFS_AWAIT_VALUE(const auto reply, importer->import_file(part));
      if (!reply) break;
      if (reply->imported == 0) continue;
      ++summary_.found;
      if (options_.found) options_.found(reply->paths.front(), file->path);
      if (&part == &parts.front()) note_if_incomplete(*file, reply->paths.front());
    }
    co_return Result<void>();
  }

  void note_if_incomplete(const AssembledFile& file, const std::string& path) {
    if (file.blocks_missing == 0 && file.guess != Guess::damaged) return;
    ++summary_.incomplete;
    if (options_.incomplete) options_.incomplete(path, file.text);
  }

  void note_former(const FsckFinding& finding, NoteMissing& request) {
    const FormerFile former = finding.former.value_or(FormerFile());
    if (!missing_former_.emplace(finding.path, finding.version, former.row.bytes).second) return;
    ++summary_.missing;
    ++summary_.missing_former;
    if (!former.snapshot.empty() && request.files.size() < kListEntriesMax) {
      request.files.push_back({.row = former.row});
    }
    if (options_.missing_former) options_.missing_former(finding);
  }

  // What is lost and found may be an upload that never ended. It does not count as damage.
  Task<Result<void>> check_files() {
    tell("checking the files");
    std::vector<std::string> paths;
    NoteMissing request;
    const auto note = [&](const FsckFinding& finding) {
      if (finding.path.starts_with(std::string(kLostAndFound) + "/")) return;
      if (finding.former || !finding.version.empty()) return note_former(finding, request);
      if (!missing_.insert(finding.path).second) return;
      ++summary_.missing;
      if (paths.size() < kListEntriesMax) paths.push_back(finding.path);
      if (options_.missing) options_.missing(finding.path);
    };
    DFS_AWAIT_VALUE(const FsckSummary checked,
                    find_lost_content(client_, DownNodes::hold_nothing, note));
    summary_.files = checked.files;
    request.files.resize(std::min(request.files.size(), kListEntriesMax - paths.size()));
    for (const std::string& path : paths) {
      const Result<StatReply> file = DFS_AWAIT(ask_monitor(client_, Stat{path, false}));
      if (file) request.files.push_back({file->info.ino, file->info.version});
    }
    DFS_AWAIT_OK(ask_monitor(client_, request));
    co_return Result<void>();
  }

  Client& client_;
  const RestoreOptions options_;
  std::string phase_;
  std::map<NodeId, uint64_t> first_beats_;
  std::set<std::string> missing_;  // the paths of the files that lack blocks
  std::set<std::tuple<std::string, std::string, std::string>> missing_former_;
  RestoreSummary summary_;
};

}  // namespace

Task<Result<RestoreSummary>> restore_heads(Client& client, RestoreOptions options) {
  HeadsRestore restore(client, std::move(options));
  co_return DFS_AWAIT(restore.run());
}

Task<Result<Assembled>> Client::inventory(InventoryOptions options) {
  DFS_AWAIT_OK(state_->take_pass());
  co_return DFS_AWAIT(take_inventory(&state_->bus, &state_->calls, std::move(options)));
}

}  // namespace dfs
