#include "actors/client/rebuild.h"

#include <algorithm>

#include "actors/client/inventory.h"
#include "actors/client/operations/client_state.h"
#include "actors/client/recovery/importer.h"
#include "actors/client/recovery/pool_names.h"

namespace dfs {

namespace {

constexpr Duration kLookAtNodesAgain = std::chrono::milliseconds(500);
constexpr size_t kBatchBytesMax = kBodyBytesMax / 2;  // of files in one request

class Rebuild {
 public:
  Rebuild(Bus& bus, Calls& calls, RebuildOptions options, Duration deadline)
      : bus_(bus), calls_(calls), options_(std::move(options)), deadline_(deadline) {}

  Task<Result<RebuildSummary>> run() {
    DFS_AWAIT_OK(check_state());
    DFS_AWAIT_OK(wait_for_nodes());
    InventoryOptions wanted{.nodes = nodes_, .keys = options_.keys};
    wanted.progress = [this](const char* name, uint64_t copies) {
      summary_.copies = copies;
      phase(name);
    };
    DFS_AWAIT_VALUE(Assembled assembled, take_inventory(&bus_, &calls_, wanted));
    choose_pools_of_rebuild(assembled);
    importer_.emplace(calls_, assembled, deadline_);
    count(assembled);
    count_left();
    if (options_.dry_run) {
      tell_all(assembled);
      co_return summary_;
    }
    DFS_AWAIT_OK(import(assembled));
    count_left();
    phase("done");
    co_return summary_;
  }

 private:
  template <Request R>
  Task<Result<typename R::Reply>> ask(R request) {
    CallOptions options;
    options.deadline = deadline_;
    DFS_AWAIT_VALUE(Answer<R> answer,
                    calls_.ask<R>("monitor", std::move(request), std::move(options)));
    co_return std::move(answer.message);
  }

  void phase(const char* name) {
    summary_.phase = name;
    if (options_.progress) options_.progress(summary_);
  }

  Task<Result<void>> check_state() {
    DFS_AWAIT_VALUE(const RebuildStatus status, ask(GetRebuild{}));
    if (status.active || options_.dry_run) co_return Result<void>();
    co_return Error{Code::invalid,
                    "cluster " + status.cluster +
                        " is not being rebuilt: it has its files. Only after all heads are lost, "
                        "and one was founded with dfsd head --rebuild, is there something to do "
                        "here; --dry-run shows what there would be"};
  }

  Task<Result<void>> wait_for_nodes() {
    phase("waiting for nodes");
    const Instant began = bus_.now();
    while (true) {
      DFS_AWAIT_VALUE(ClusterMap map, ask(GetMap{}));
      nodes_.clear();
      for (const NodeView& node : map.nodes) {
        if (node.state == NodeState::up) nodes_.push_back(node);
      }
      summary_.nodes = nodes_.size();
      if (!nodes_.empty() && nodes_.size() >= options_.nodes) co_return Result<void>();
      if (options_.progress) options_.progress(summary_);
      const Duration waited = bus_.now() - began;
      if (options_.nodes == 0 ||
          (options_.patience > Duration::zero() && waited >= options_.patience)) {
        co_return Error{Code::too_few_nodes, std::to_string(nodes_.size()) +
                                                 " storage nodes are up, and " +
                                                 std::to_string(std::max(options_.nodes, 1u)) +
                                                 " are wanted; start the others"};
      }
      DFS_AWAIT(sleep(bus_, kLookAtNodesAgain));
    }
  }

  // ---- what comes of it

  void count(const Assembled& assembled) {
    summary_.blocks = assembled.blocks;
    summary_.copies = assembled.copies;
    summary_.copies_bad = assembled.copies_bad;
    summary_.groups = assembled.groups.size();
    summary_.packs = assembled.packs.size();
    summary_.packs_unread = assembled.packs_unread.size();
    for (const AssembledFile& file : assembled.files) {
      const bool certain = file.guess == Guess::none;
      ++(certain ? summary_.certain : summary_.guessed);
      (certain ? summary_.certain_bytes : summary_.guessed_bytes) += file.bytes;
    }
  }

  void count_left() {
    summary_.left = importer_->left();
    summary_.unplaceable = summary_.left.size() - summary_.packs_unread;
  }

  void tell(const AssembledFile& file, const std::string& path) {
    if (path.starts_with(std::string(kLostAndFound) + "/") && path != file.found.path) {
      ++summary_.lost;
    }
    if (options_.found) options_.found(file, path);
  }

  void tell_all(const Assembled& assembled) {
    for (const AssembledFile& file : assembled.files) {
      const FoundFile& found = file.found;
      tell(file, found.path.empty() ? kLostAndFound + ("/" + found.lost_name()) : found.path);
    }
  }

  Task<Result<void>> import(const Assembled& assembled) {
    phase("importing");
    DFS_AWAIT_OK(importer_->import_groups(assembled.epoch, assembled.default_class));
    if (!options_.keys.empty()) {
      ImportPoolKeys request;
      request.keys = options_.keys;
      DFS_AWAIT_OK(ask(std::move(request)));
    }
    DFS_AWAIT_OK(importer_->import_packs());
    // What has a path first: nothing that is lost is to take a place that a path needs.
    for (const bool lost : {false, true}) {
      DFS_AWAIT_OK(import_files(assembled, lost));
    }
    for (const AssembledFile& file : assembled.files) {
      for (const FoundFile& piece : file.pieces) DFS_AWAIT_OK(importer_->import_file(piece));
    }
    DFS_AWAIT_OK(importer_->release_packs());
    DFS_AWAIT_OK(ask(EndRebuild{assembled.highest}));
    co_return Result<void>();
  }

  Task<Result<void>> import_files(const Assembled& assembled, bool lost) {
    std::vector<const AssembledFile*> files;
    size_t bytes = 0;
    for (size_t i = 0; i <= assembled.files.size(); ++i) {
      const bool end = i == assembled.files.size();
      const bool skipped = !end && assembled.files[i].found.path.empty() != lost;
      if (skipped) continue;
      const size_t size = end ? 0 : encode(assembled.files[i].found).size();
      const bool full = files.size() == kImportFilesMax || bytes + size > kBatchBytesMax;
      if (!files.empty() && (end || full)) {
        DFS_AWAIT_OK(import_batch(files));
        if (options_.progress) options_.progress(summary_);
        files.clear();
        bytes = 0;
      }
      if (end) break;
      files.push_back(&assembled.files[i]);
      bytes += size;
    }
    co_return Result<void>();
  }

  // If the heads refuse the batch, each file goes alone.
  Task<Result<void>> import_batch(std::vector<const AssembledFile*> files) {
    ImportFiles request;
    for (const AssembledFile* file : files) request.files.push_back(file->found);
    const Result<ImportFilesReply> reply = DFS_AWAIT(ask(std::move(request)));
    if (!reply && !Importer::is_refusal(reply.code())) co_return reply.error();
    if (reply && reply->paths.size() != files.size()) {
      co_return Error{Code::malformed, "the monitor told of another number of files"};
    }
    if (reply) summary_.imported += reply->imported;
    for (size_t i = 0; i < files.size(); ++i) {
      if (reply) {
        tell(*files[i], reply->paths[i]);
        continue;
      }
      DFS_AWAIT_VALUE(const auto alone, importer_->import_file(files[i]->found));
      if (!alone) continue;
      summary_.imported += alone->imported;
      tell(*files[i], alone->paths.front());
    }
    co_return Result<void>();
  }

  Bus& bus_;
  Calls& calls_;
  const RebuildOptions options_;
  const Duration deadline_;
  std::vector<NodeView> nodes_;
  std::optional<Importer> importer_;  // while run() has the assembly
  RebuildSummary summary_;
};

}  // namespace

Task<Result<RebuildSummary>> rebuild(Bus* bus, Calls* calls, RebuildOptions options,
                                     Duration deadline) {
  Rebuild rebuild(*bus, *calls, std::move(options), deadline);
  co_return DFS_AWAIT(rebuild.run());
}

Task<Result<RebuildSummary>> Client::rebuild(RebuildOptions options) {
  DFS_AWAIT_OK(state_->take_pass());
  co_return DFS_AWAIT(
      dfs::rebuild(&state_->bus, &state_->calls, std::move(options), state_->settings.deadline));
}

}  // namespace dfs
