#include "cli/views/explain_task.h"

#include <algorithm>
#include <array>

#include "cli/terminal/output.h"
#include "cli/views/nodes_view.h"

namespace dfs::cli {

namespace {

struct Kind {
  const char* name;
  bool of_node;  // "drain/7"
  const char* purpose;
  const char* absence;  // why there is none
};
constexpr std::array kKinds = {
    Kind{"repair", false,
         "copies blocks to nodes that should have them and do not: after a node was lost, came "
         "back, or had a damaged disk",
         "every group has all its copies, so there is nothing to repair"},
    Kind{"rebalance", false,
         "moves blocks until all nodes are about equally full; begins by itself",
         "all nodes are about equally full; what would make them more so: dfsctl rebalance "
         "--dry-run"},
    Kind{"drain", true, "hands over to others all that the node has, so that it can be removed",
         "the node is not being drained; begin with: dfsctl node drain NODE"},
    Kind{"scrub", true,
         "reads every block of the node and compares checksums; what is damaged is replaced by a "
         "good copy",
         "there is no such node, or it is down"},
    Kind{"reclaim", true,
         "frees the space of files that are gone, once nothing of the past needs them",
         "there is no such node, or it is down"},
};

const Kind* kind_of(const std::string& id) {
  const size_t slash = id.find('/');
  const auto found = std::find_if(kKinds.begin(), kKinds.end(), [&](const Kind& kind) {
    return id.substr(0, slash) == kind.name && kind.of_node == (slash != std::string::npos);
  });
  return found == kKinds.end() ? nullptr : &*found;
}

bool can_be_controlled(const TaskView& task) {
  return task.kind == "repair" || task.kind == "rebalance" || task.kind == "drain";
}

std::string progress_of(const TaskView& task) {
  std::string text = "it has done " + human_bytes(task.bytes_done);
  if (task.bytes_total != 0) text += " of " + human_bytes(task.bytes_total);
  if (task.groups_left != 0) text += ", " + counted(task.groups_left, "group") + " left";
  if (task.bytes_per_second != 0) text += ", at " + human_bytes(task.bytes_per_second) + "/s";
  if (task.eta_ms >= 0) {
    text += ", ready in about " + human_duration(std::chrono::milliseconds(task.eta_ms));
  }
  return text;
}

// How it is, and what can be done about that.
std::vector<std::string> state_of(const TaskView& task) {
  switch (task.state) {
    case TaskState::running: {
      std::vector<std::string> lines = {progress_of(task)};
      if (task.limit != 0) {
        lines.push_back("it may move " + human_bytes(task.limit) +
                        (job::named(task.id) != nullptr ? "/s" : "/s per node") +
                        "; without a limit: dfsctl tasks limit " + task.id + " none");
      }
      return lines;
    }
    case TaskState::paused:
      if (task.kind == "scrub") return {"it was paused; go on with: dfsctl scrub start"};
      return {"it was paused; go on with: dfsctl tasks resume " + task.id};
    case TaskState::waiting:
      if (!task.trouble.empty()) return {"it goes on by itself when that is mended"};
      if (can_be_controlled(task)) return {"it waits; look for what is down: dfsctl node list"};
      return {"it waits for its next turn; nothing need be done"};
    case TaskState::done:
      return {"it is done"};
    case TaskState::failed:
      return {"it failed; see what is wrong with: dfsctl cluster status"};
  }
  return {};
}

std::vector<std::string> explain_job(const JobKind& kind, const TaskView* task) {
  std::vector<std::string> lines = {std::string(kind.id) + " " + kind.purpose};
  if (task == nullptr) {
    lines.emplace_back("the leading head does not tell of it now; see dfsctl cluster status");
    return lines;
  }
  if (!task->text.empty()) lines.push_back("now: " + task->text);
  if (kind.deletes != nullptr) {
    lines.push_back("under this leader it has deleted " + deleted_text(kind, *task));
  }
  if (task->state == TaskState::running && !kind.moves_bytes) return lines;
  for (std::string& line : state_of(*task)) lines.push_back(std::move(line));
  return lines;
}

}  // namespace

bool is_task(const std::string& id) {
  return kind_of(id) != nullptr || job::named(id) != nullptr;
}

std::vector<std::string> explain_task(const std::string& id, const TaskView* task) {
  if (const JobKind* const of_leader = job::named(id)) return explain_job(*of_leader, task);
  const Kind* const kind = kind_of(id);
  if (kind == nullptr) return {};
  std::vector<std::string> lines = {id + " " + kind->purpose};
  if (task == nullptr) {
    std::string why = kind->absence;
    const size_t node = why.find("NODE");
    if (node != std::string::npos) why.replace(node, 4, id.substr(id.find('/') + 1));
    lines.push_back(std::move(why));
    return lines;
  }
  if (!task->text.empty()) lines.push_back("now: " + task->text);
  for (std::string& line : state_of(*task)) lines.push_back(std::move(line));
  return lines;
}

}  // namespace dfs::cli
