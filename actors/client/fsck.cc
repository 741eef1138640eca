#include "actors/client/fsck.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>

#include "actors/client/deep_paths.h"
#include "actors/client/operations/client_state.h"
#include "actors/client/operations/following.h"
#include "actors/client/operations/locate.h"
#include "actors/client/recovery/former_check.h"
#include "actors/client/transfers/patient_call.h"
#include "actors/client/trees/tree_walk.h"
#include "messages/blocks.h"
#include "messages/reasons.h"
#include "messages/reclaim.h"

namespace dfs {

namespace {

constexpr Duration kAskAgain = std::chrono::milliseconds(500);
constexpr Duration kNodeDeadline = std::chrono::seconds(5);
constexpr size_t kUncheckedNamed = 10;

std::string names_of(const std::vector<NodeId>& nodes) {
  std::string out;
  for (const NodeId node : nodes) out += (out.empty() ? "" : ", ") + storage_address(node);
  return out;
}

std::string of_block(const BlockSurvey& block) {
  const std::string name = block.packed ? "its pack " + std::to_string(block.object)
                                        : "block " + std::to_string(block.index);
  return name + " in group " + std::to_string(block.group);
}

// "storage/3 is silent, storage/4 lacks it": every holder without a good copy.
std::string short_text(const BlockSurvey& block, const std::string& otherwise) {
  std::string out;
  for (const CopyView& copy : block.copies) {
    if (copy.state == CopyState::good) continue;
    out += (out.empty() ? "" : ", ") + storage_address(copy.node) + " is " + name_of(copy.state);
  }
  return out.empty() ? otherwise : out;
}

// A file, a former version in a bucket, or other former content.
struct Checked {
  std::string path;
  KeyName former = {};
  std::optional<FormerFile> kept = {};  // by history or by a snapshot
  Following following = {};
  bool is_former() const { return !former.version.empty(); }
  std::string why_short() const {
    if (following.pool.empty()) return "the group has too few members";
    return "the file still moves to the pool " + following.pool + "; see dfsctl tasks";
  }
};

class Fsck {
 public:
  Fsck(Bus& bus, Calls& calls, FsckOptions options, Duration deadline)
      : bus_(bus), calls_(calls), options_(std::move(options)), deadline_(deadline) {
    options_.jobs = std::max(options_.jobs, 1u);
  }

  Task<Result<FsckSummary>> run() {
    DFS_AWAIT_VALUE(ClusterMap map, ask(GetMap{}));
    map_ = std::move(map);
    DFS_AWAIT_VALUE(const StatReply top, ask(Stat{options_.path, false}));
    if (map_.pools.size() > 1) {
      DFS_AWAIT_VALUE(const Following following, ask_following(&calls_, options_.path, deadline_));
      some_follow_ = following.any;
    }
    DFS_AWAIT(walk({options_.path, top.info}));
    DFS_AWAIT(until_fewer_than(1));
    if (!error_) DFS_AWAIT(check_former(top.info.ino));
    if (!error_ && options_.path == "/" && !options_.files_only) {
      judge_groups();
      for (const NodeView& node : map_.nodes) {
        ++open_;
        scope_.spawn(check_node(node));
      }
      DFS_AWAIT(until_fewer_than(1));
    }
    // Not on the stack of the flow that is about to be destroyed.
    DFS_AWAIT(sleep(bus_, Duration::zero()));
    if (error_) co_return *error_;
    if (unchecked_ > 0) {
      co_return Error{Code::bad_name, "all else was checked, but not " +
                                          std::to_string(unchecked_) + " of the entries" +
                                          unchecked_text_};
    }
    co_return summary_;
  }

 private:
  template <Request R>
  Task<Result<typename R::Reply>> ask(R request) {
    if constexpr (requires { request.path; }) {
      if (is_deep(request.path)) co_return DFS_AWAIT(ask_deep(&calls_, request, deadline_));
    }
    CallOptions options;
    options.deadline = deadline_;
    DFS_AWAIT_VALUE(Answer<R> answer,
                    calls_.ask<R>("monitor", std::move(request), std::move(options)));
    co_return std::move(answer.message);
  }

  Task<void> walk(WalkedEntry top) {
    WalkRules rules;
    rules.listed = [this](const Freshness&) {
      if (options_.progress) options_.progress(summary_);
    };
    const Lister lister = [this](std::string path, std::string after) {
      return ask(List{std::move(path), std::move(after)});
    };
    TreeWalk tree(scope_, lister, std::vector(1, top), rules);
    while (!error_) {
      const Result<std::optional<WalkedEntry>> next = DFS_AWAIT(tree.next());
      if (!next) {
        note_failure(tree.failed_at(), next.error());
      } else if (!*next) {
        break;
      } else if (const WalkedEntry& entry = **next; entry.closed) {
        note_failure(entry.path, *entry.closed);
      } else if (entry.directory()) {
        ++summary_.directories;
        if (GetBucket{entry.path}.invalid() == nullptr) DFS_AWAIT(check_bucket(entry.path));
      } else {
        DFS_AWAIT(until_fewer_than(options_.jobs));
        begin_check(entry.path, entry.info);
      }
    }
  }

  // Each directory with a fitting name may be a bucket. Only its owner may list its versions.
  Task<void> check_bucket(std::string path) {
    const Result<void> listed = DFS_AWAIT(begin_version_checks(path));
    const Code code = listed.code();
    if (!listed && code != Code::denied && code != Code::unsupported) {
      note_failure(path, listed.error());
    }
  }

  Task<Result<void>> begin_version_checks(std::string path) {
    DFS_AWAIT_VALUE(const BucketView bucket, ask(GetBucket{path}));
    ListKeys request{path, Listed::versions};
    for (bool more = bucket.settings.versioning != Versioning::off; more && !error_;) {
      DFS_AWAIT_VALUE(const KeyList page, ask(request));
      for (const KeyEntry& entry : page.entries) {
        if (entry.latest || entry.kind != KeyKind::object) continue;
        DFS_AWAIT(until_fewer_than(options_.jobs));
        const KeyName version{path, entry.key, entry.version};
        ++summary_.versions;
        ++open_;
        scope_.spawn(check_file({version.path(), version}));
      }
      more = page.more;
      request.from = page.from;
      request.after_version = page.after_version;
    }
    co_return Result<void>();
  }

  Task<void> check_former(Ino below) {
    const FormerCheck::Tell tell = [this](const FormerFile& file, const FileSurvey& object) {
      tell_faults({file.path, {}, file}, object);
    };
    FormerCheck check(bus_, calls_, map_, present_, options_.jobs, tell);
    const Result<uint64_t> files = DFS_AWAIT(check.run(below));
    if (!files) error_ = files.error();
    summary_.former = files ? *files : 0;
  }

  // Something else, or nothing, has its name now.
  static bool is_gone(Code code) {
    return code == Code::not_found || code == Code::is_directory || code == Code::not_directory ||
           code == Code::is_link;
  }

  // What was removed meanwhile needs no look. What is out of reach does not stop the others.
  void note_failure(const std::string& path, const Error& error) {
    if (error.code == Code::bad_name) {
      if (++unchecked_ <= kUncheckedNamed) unchecked_text_ += "; " + path + ": " + error.text;
    } else if (!is_gone(error.code)) {
      error_ = error;
    }
  }

  void begin_check(const std::string& path, const InodeInfo& info) {
    ++summary_.files;
    if (info.object == 0 && !info.sliced) {
      ++summary_.files_inline;
      return;
    }
    ++open_;
    scope_.spawn(check_file({path}));
  }

  Task<void> check_file(Checked checked) {
    std::optional<FileSurvey> file = DFS_AWAIT(look_at(&checked));
    if (file && ((!file->is_faultless() && !file->confirmed) || checked.following.lacks_vault)) {
      DFS_AWAIT(sleep(bus_, kAskAgain));
      file = DFS_AWAIT(look_at(&checked));
    }
    if (file) tell(checked, *file);
    --open_;
    step_.notify();
  }

  Task<Result<FileSurvey>> survey_of(Checked* checked) {
    if (checked->is_former())
      co_return DFS_AWAIT(survey(&bus_, &calls_, &map_, checked->former, &packs_));
    if (some_follow_) {
      DFS_AWAIT_VALUE(checked->following, ask_following(&calls_, checked->path, deadline_));
    }
    const OpenFile request = open_to_locate(checked->path);
    DFS_AWAIT_VALUE(OpenFileReply opened, ask(request));
    co_return DFS_AWAIT(survey(&bus_, &calls_, &map_, std::move(opened), request, &packs_));
  }

  // Nothing when the file is gone. The owner of a bucket may lack the right to read a version.
  Task<std::optional<FileSurvey>> look_at(Checked* looked_at) {
    Result<FileSurvey> file = DFS_AWAIT(survey_of(looked_at));
    const Checked& checked = *looked_at;
    if (!file) {
      const bool is_closed = checked.is_former() && file.code() == Code::denied;
      if (file.error().has_reason(reason::kInVault)) {
        ++summary_.in_vault;
      } else if (file.error().has_reason(reason::kLost)) {
        report({.fault = FsckFault::no_copy,
                .path = checked.path,
                .nodes = {},
                .text = file.error().text,
                .version = checked.former.version});
      } else if (!is_closed) {
        note_failure(checked.path, file.error());
      }
      co_return std::nullopt;
    }
    want_copies_of(checked.following, *file);
    co_return std::move(*file);
  }

  void count_block(const BlockSurvey& block) {
    if (block.packed && !packs_counted_.insert(block.object).second) return;
    summary_.packs = packs_counted_.size();
    ++summary_.blocks;
    summary_.bytes += block.length;
    summary_.copies_wanted += block.wanted;
    summary_.copies_good += std::min(block.good(), block.wanted);
  }

  void tell(const Checked& checked, const FileSurvey& file) {
    for (const BlockSurvey& block : file.blocks) {
      count_block(block);
      present_.all.insert(block.object);
      if (block.packed && block.good() == 0) present_.lost_packs.insert(block.object);
    }
    const bool packed = std::ranges::any_of(file.blocks, &BlockSurvey::packed);
    if (packed && !checked.is_former()) ++summary_.files_packed;
    if (file.blocks.empty() && !checked.is_former()) ++summary_.files_inline;
    tell_faults(checked, file);
  }

  void tell_faults(const Checked& checked, const FileSurvey& file) {
    for (const BlockSurvey& block : file.blocks) tell_block(checked, block);
    if (checked.following.lacks_vault && file.complete() && !file.blocks.empty()) {
      const BlockSurvey& first = file.blocks.front();
      report({FsckFault::too_few_copies,
              checked.path,
              first.object,
              first.index,
              first.group,
              {},
              "the vault leaves its content out: " + checked.why_short()});
    }
    if (file.checksum_right) return;
    report({FsckFault::wrong_checksum,
            checked.path,
            file.info.object,
            0,
            0,
            {},
            "the checksums of its blocks do not add up to the one that was recorded with it",
            checked.former.version,
            checked.kept});
  }

  void tell_block(const Checked& checked, const BlockSurvey& block) {
    const auto finding = [&](FsckFault fault, std::vector<NodeId> nodes, std::string text) {
      report({fault, checked.path, block.object, block.index, block.group, std::move(nodes),
              of_block(block) + " " + std::move(text), checked.former.version, checked.kept,
              block.nodes_with(CopyState::silent)});
    };
    const std::vector<NodeId> bad = block.nodes_with(CopyState::bad);
    const std::vector<NodeId> wrong = block.nodes_with(CopyState::wrong);
    if (!bad.empty()) finding(FsckFault::bad_copy, bad, "is damaged on " + names_of(bad));
    if (!wrong.empty()) {
      finding(FsckFault::wrong_copy, wrong,
              "has another length or checksum than it must have on " + names_of(wrong));
    }
    if (block.good() >= block.wanted) return;
    std::vector<NodeId> without;
    for (const CopyView& copy : block.copies) {
      if (copy.state != CopyState::good) without.push_back(copy.node);
    }
    const std::string why = short_text(block, checked.why_short());
    if (block.code.is_set()) {
      const std::string have = "has " + std::to_string(block.good_shards()) + " of " +
                               std::to_string(block.code.slots()) + " shards";
      const std::string need = ", and needs " + std::to_string(block.code.data) + " to be read";
      return finding(block.good() == 0 ? FsckFault::no_copy : FsckFault::too_few_copies, without,
                     have + (block.good() == 0 ? need : "") + ": " + why);
    }
    if (block.good() == 0) {
      finding(FsckFault::no_copy, without, "has no good copy: " + why);
    } else {
      finding(FsckFault::too_few_copies, without,
              "has " + std::to_string(block.good()) + " of " + std::to_string(block.wanted) +
                  " copies: " + why);
    }
  }

  void judge_groups() {
    for (const GroupView& group : map_.groups) {
      if (!group.used) continue;
      const PoolView* const own = find_pool(map_.pools, group.pool);
      const PoolView& pool = own != nullptr ? *own : map_.pools.front();
      std::vector<NodeId> lacking;
      for (const Lack& lack : group.lacking) lacking.push_back(lack.node);
      const std::string name = "group " + std::to_string(group.group);
      if (!lacking.empty()) {
        report({FsckFault::group, "", 0, 0, group.group, lacking,
                name + ": " + names_of(lacking) + " may lack blocks"});
      }
      const uint32_t wanted = pool.redundancy().group_members();
      if (group.members.size() >= wanted) continue;
      report({FsckFault::group,
              "",
              0,
              0,
              group.group,
              {},
              name + " has " + std::to_string(group.members.size()) + " members of the " +
                  std::to_string(wanted) + " that its pool asks for"});
    }
  }

  // Page by page, the node tells what it has and the monitor what that is.
  Task<void> check_node(NodeView node) {
    ListBlocks request;
    bool told = node.state == NodeState::up;
    while (told && !error_) {
      const Result<Answer<ListBlocks>> page = DFS_AWAIT(
          call_patiently(&bus_, &calls_, node.node, node.endpoint, request, kNodeDeadline));
      told = page.ok();
      if (!page) break;
      const ListBlocksReply& blocks = page->message;
      JudgeBlocks judge;  // by nobody: who only looks declares nothing dead
      for (const BlockView& block : blocks.blocks) {
        judge.blocks.push_back({block.object, block.index, block.group});
      }
      if (judge.blocks.empty()) break;
      const Result<JudgeBlocksReply> verdicts = DFS_AWAIT(ask(std::move(judge)));
      if (!verdicts) {
        error_ = verdicts.error();
        break;
      }
      count(node.node, blocks, *verdicts);
      if (!blocks.more) break;
      request.after_object = blocks.blocks.back().object;
      request.after_index = blocks.blocks.back().index;
      request.after_group = blocks.blocks.back().group;
    }
    if (told) {
      ++summary_.nodes;
    } else {
      report({FsckFault::silent_node,
              "",
              0,
              0,
              0,
              {node.node},
              storage_address(node.node) + " at " + node.endpoint +
                  (node.state == NodeState::up ? " does not answer" : " is down")});
    }
    --open_;
    step_.notify();
  }

  void count(NodeId node, const ListBlocksReply& blocks, const JudgeBlocksReply& verdicts) {
    for (size_t i = 0; i < blocks.blocks.size() && i < verdicts.verdicts.size(); ++i) {
      const BlockView& block = blocks.blocks[i];
      BlockTally& tally = tally_of(node, block.group, verdicts.verdicts[i].verdict);
      tally.blocks += 1;
      tally.bytes += block.length;
    }
    if (options_.progress) options_.progress(summary_);
  }

  BlockTally& tally_of(NodeId node, GroupId group, Verdict verdict) {
    switch (verdict) {
      case Verdict::live: {
        const GroupView* const view = find_group(map_.groups, group);
        return view != nullptr && view->holds(node) ? summary_.live : summary_.surplus;
      }
      case Verdict::stray:
        return summary_.stray;
      case Verdict::dead:
      case Verdict::moved:
        return summary_.dead;
      case Verdict::pending:
        break;
    }
    return summary_.pending;
  }

  void report(FsckFinding finding) {
    ++summary_.findings;
    if (options_.found) options_.found(finding);
  }

  Task<void> until_fewer_than(size_t most) {
    while (open_ >= most) DFS_AWAIT(step_.wait());
  }

  Bus& bus_;
  Calls& calls_;
  FsckOptions options_;
  const Duration deadline_;
  ClusterMap map_;
  bool some_follow_ = false;  // so each file needs a question
  PackSurveys packs_{kAskAgain};
  std::set<ObjectId> packs_counted_;
  PresentObjects present_;
  FsckSummary summary_;
  std::optional<Error> error_;
  size_t unchecked_ = 0;
  std::string unchecked_text_;  // names the first of them
  size_t open_ = 0;             // flows that look at a file or a node
  Signal step_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace

const char* name_of(FsckFault fault) {
  switch (fault) {
    case FsckFault::no_copy:
      return "no-copy";
    case FsckFault::too_few_copies:
      return "too-few-copies";
    case FsckFault::bad_copy:
      return "bad-copy";
    case FsckFault::wrong_copy:
      return "wrong-copy";
    case FsckFault::wrong_checksum:
      return "wrong-checksum";
    case FsckFault::group:
      return "group";
    case FsckFault::silent_node:
      return "silent-node";
  }
  return "unknown";
}

Task<Result<FsckSummary>> fsck(Bus* bus, Calls* calls, FsckOptions options, Duration deadline) {
  Fsck fsck(*bus, *calls, std::move(options), deadline);
  co_return DFS_AWAIT(fsck.run());
}

Task<Result<FsckSummary>> Client::fsck(FsckOptions options) {
  DFS_AWAIT_OK(state_->take_pass());
  if (options.path != "/") {
    DFS_AWAIT_VALUE(std::string real, resolve(ResolvePath{options.path}));
    options.path = std::move(real);
  }
  co_return DFS_AWAIT(
      dfs::fsck(&state_->bus, &state_->calls, std::move(options), state_->settings.deadline));
}

}  // namespace dfs
