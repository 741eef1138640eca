// tasks, rebalance

#include "broker/config.h"
#include "cli/commands.h"
#include "cli/machine_option.h"
#include "cli/parsing/time_text.h"
#include "cli/views/nodes_view.h"
#include "messages/cluster/jobs.h"

namespace dfs::cli {

namespace {

int list_tasks(Context& context, bool all) {
  auto tasks =
      context.session().run<TaskList>([](Client& client) { return client.tasks_and_idle_jobs(); });
  if (!tasks) return context.fail("", tasks.error());
  std::vector<TaskView> shown = tasks->tasks;
  if (!all) std::erase_if(shown, rests);
  if (context.json()) {
    for (const TaskView& task : shown) context.print(to_json(task));
    return context.status();
  }
  std::erase_if(shown, [](const TaskView& task) { return task.idle; });
  std::string text = task_table(shown);
  if (shown.empty()) {
    text = all ? "nothing runs in the background\n"
               : "nothing runs in the background; --all shows what waits for its next turn\n";
  }
  const std::string jobs = job_table(tasks->tasks, wall_ms());
  if (!jobs.empty()) text += "\n" + jobs;
  text.pop_back();
  context.print(text);
  return context.status();
}

Result<uint64_t> parse_rate(const std::string& text) {
  if (text.empty() || text == "0" || text == "none") return uint64_t{0};
  return parse_size(text);
}

Result<ControlTaskReply> send(Context& context, const ControlTask& request) {
  return context.session().run<ControlTaskReply>(
      [&](Client& client) { return client.control_task(request); });
}

int control(Context& context, const ControlTask& request) {
  auto reply = send(context, request);
  if (!reply) return context.fail(request.id, reply.error());
  if (context.json()) {
    JsonLine line;
    context.print(line.add("command", context.command).add("task", request.id).str());
    return context.status();
  }
  switch (request.action) {
    case TaskAction::pause:
      context.print(request.id + " is paused; go on with: dfsctl tasks resume " + request.id);
      break;
    case TaskAction::abort:
      context.print(request.id + " ends; what it has begun to move is finished");
      break;
    case TaskAction::limit:
      context.print(request.id + " may move " +
                    (request.bytes_per_second == 0
                         ? std::string("as much as it can")
                         : human_bytes(request.bytes_per_second) +
                               (job::named(request.id) != nullptr ? "/s" : "/s per node")));
      break;
    default:
      context.print(request.id + " goes on");
  }
  return context.status();
}

struct RebalanceOptions {
  bool dry_run = false;
  std::string rate;
};

int rebalance(Context& context, const RebalanceOptions& options) {
  auto rate = parse_rate(options.rate);
  if (!rate) return context.fail("--max-rate", rate.error());
  auto reply = send(context, {"rebalance", TaskAction::start, *rate, options.dry_run});
  if (!reply) return context.fail("", reply.error());
  if (context.json()) {
    for (const PlannedMove& move : reply->plan) context.print(to_json(move));
    return context.status();
  }
  if (reply->plan.empty()) {
    context.print("every node has its fair share already");
    return context.status();
  }
  uint64_t bytes = 0;
  for (const PlannedMove& move : reply->plan) bytes += move.bytes;
  std::string text = plan_table(reply->plan) + counted(reply->plan.size(), "move") + ", about " +
                     human_bytes(bytes);
  text += options.dry_run ? "; nothing was begun" : "; watch them with: dfsctl tasks";
  context.print(text);
  return context.status();
}

struct TaskOptions {
  std::string id;
  std::string rate;
};

int control_task(Context& context, const TaskOptions& options, TaskAction action) {
  auto bytes = parse_rate(options.rate);
  if (!bytes) return context.fail("RATE", bytes.error());
  const Result<std::string> id = task_with_number(context, options.id);
  if (!id) return context.fail(options.id, id.error());
  return control(context, {*id, action, *bytes, false});
}

void add_task_options(Command command, TaskAction action) {
  TaskOptions& options = command.runs(control_task, action);
  command.option("TASK", options.id, "its name: repair, rebalance, drain/7, or a job such as move")
      .required();
  if (action != TaskAction::limit) return;
  command.option("RATE", options.rate, "bytes per second and node, such as 50M; none: no limit")
      .required();
}

void declare_task_commands(Command dfsctl) {
  Command tasks =
      dfsctl.add("tasks", "what runs in the background, and how far it is", {"dfsctl tasks"});
  tasks.flag("--all", tasks.runs(list_tasks), "also what waits for its next turn");
  add_task_options(tasks.add("pause", "begin nothing more", {"dfsctl tasks pause rebalance"}),
                   TaskAction::pause);
  add_task_options(tasks.add("resume", "go on", {"dfsctl tasks resume rebalance"}),
                   TaskAction::resume);
  add_task_options(
      tasks.add("abort",
                "give it up: a drained node stays; a rebalance ends its moves and waits for resume",
                {"dfsctl tasks abort drain/7"}),
      TaskAction::abort);
  add_task_options(
      tasks.add("limit", "set how much it may move", {"dfsctl tasks limit repair 50M"}),
      TaskAction::limit);

  Command balancing =
      dfsctl.add("rebalance", "make all nodes equally full now", {"dfsctl rebalance --dry-run"});
  RebalanceOptions& options = balancing.runs(rebalance);
  balancing.flag("--dry-run", options.dry_run, "only show what would be moved");
  balancing.option("--max-rate", options.rate, "bytes per second and node, such as 50M");
}
const Registration kTaskCommands(Section::cluster, {"tasks", "rebalance"}, declare_task_commands);

}  // namespace

}  // namespace dfs::cli
