// sync
#include "actors/client/trees/local/sync.h"

#include <array>
#include <memory>

#include "cli/commands.h"
#include "cli/commands/files/transfer_choice.h"
#include "cli/commands/files/transfer_teller.h"
#include "cli/commands/links.h"
#include "cli/commands/lock_choice.h"

namespace dfs::cli {

namespace {

constexpr std::string_view kRemoteMark = "zdfs:";

struct SyncOptions {
  std::array<std::string, 2> ends;  // source and target
  bool by_checksum = false;
  bool remove = false;
  MoveChoice choice;
  std::shared_ptr<LockChoice> lock;
};

const char* action_word(trees::Step::Action action) {
  constexpr std::array kWords = {"make", "copy", "link", "change", "remove"};
  return kWords.at(static_cast<size_t>(action));
}

void show_step(Context& context, const trees::Step& step, bool dry_run) {
  const std::string action = action_word(step.action);
  if (context.json()) {
    JsonLine line;
    line.add("command", "sync").add("action", action).add("path", step.to);
    if (!step.why.empty()) line.add("why", step.why);
    if (step.whole) line.add("whole", true);
    if (!step.target.empty()) line.add("target", step.target);
    return context.print(line.add("dry_run", dry_run).str());
  }
  if (!dry_run) return;
  const std::string why = action == "link" ? " -> " + Context::shown(step.target)
                          : action == "copy"
                              ? "  (" + step.why + ", " + human_bytes(step.report.bytes) + ")"
                          : action == "change"                 ? "  (" + step.why + ")"
                          : step.whole                         ? "/ with all below"
                          : step.directory || action == "make" ? "/"
                                                               : "";
  context.print("would " + action + " " + Context::shown(step.to) + why);
}

void sum_up(Context& context, const SyncOptions& options, const trees::Counts& counts,
            Duration elapsed) {
  const bool dry_run = options.choice.dry_run;
  const uint64_t copied = counts.files + counts.links;
  if (context.json()) {
    JsonLine line;
    line.add("command", "sync").add("source", options.ends[0]).add("target", options.ends[1]);
    line.add("copied", copied).add("bytes", counts.bytes).add("removed", counts.removed);
    line.add("unchanged", counts.same).add("failed", counts.failed).add("changed", counts.changed);
    line.add("seconds", std::chrono::duration<double>(elapsed).count());
    return context.summary(line.add("dry_run", dry_run).str());
  }
  std::string line = dry_run ? "sync would copy " : "sync ";
  line += counted(copied, "file") + "  " + human_bytes(counts.bytes);
  if (!dry_run)
    line += "  in " + human_duration(elapsed) + "  " + human_rate(counts.bytes, elapsed);
  line += "  " + std::to_string(counts.same) + " unchanged";
  if (counts.changed != 0) {
    line += "  " + std::to_string(counts.changed) + " with another time or mode";
  }
  if (options.remove) line += "  " + std::to_string(counts.removed) + " removed";
  if (counts.failed != 0) line += "  " + std::to_string(counts.failed) + " failed";
  // What a dry run says is what it was asked for.
  dry_run ? context.print(line) : context.summary(line);
}

int run_sync(Context& context, const SyncOptions& options, const trees::Places& roots,
             trees::SyncOrder order) {
  TransferTeller teller(context, order.up);
  Relay& relay = teller.relay;
  teller.add_journals(order);
  order.removes_nothing = [&] {
    relay.post([&] { context.warn("nothing is removed from the target, for not all was copied"); });
  };
  const Instant begun = steady_now();
  teller.run(
      roots.remote, true, order.dry_run,
      [&](Client& client) { return trees::sync(client, roots, order, relay.tracker); },
      [&](const trees::Step& step) { show_step(context, step, order.dry_run); });
  if (!relay.tracker.begun) return context.status();
  relay.tell_left_out();
  sum_up(context, options, relay.tracker.counts, steady_now() - begun);
  return context.status();
}

int sync(Context& context, const SyncOptions& options) {
  const bool up = options.ends[1].starts_with(kRemoteMark);
  if (up == options.ends[0].starts_with(kRemoteMark)) {
    return context.fail("", Error{Code::usage,
                                  "one of SOURCE and TARGET must be here and the other in the "
                                  "cluster, written as zdfs:/PATH"});
  }
  if (up && !context.at.is_now()) {
    return context.fail("", Error{Code::usage, "--at needs a SOURCE in the cluster"});
  }
  const std::string& local = options.ends[up ? 0 : 1];
  if (local.empty()) return context.fail("", no_local_path());
  const std::string& text = options.ends[up ? 1 : 0];
  auto remote = normal_path(std::string_view(text).substr(kRemoteMark.size()));
  if (!remote) return context.fail(text, remote.error());
  remote = real_path(context, *remote);
  if (!remote) return context.fail(text, remote.error());
  TransferOptions transfer = transfer_options(context);
  auto rate = rate_of(options.choice);
  if (!rate) return context.fail("--bwlimit", rate.error());
  transfer.rate = *rate;
  auto node_timeout = node_timeout_of(options.choice);
  if (!node_timeout) return context.fail("--node-timeout", node_timeout.error());
  transfer.part_deadline = *node_timeout;
  transfer.resume.wanted = true;
  auto lock = lock_options(context, *options.lock);
  if (!lock) return context.fail("", lock.error());
  if (up) transfer.lock = *lock;
  return run_sync(
      context, options, {local, *remote},
      {order_of(options.choice, transfer, true), up, options.by_checksum, options.remove});
}

void declare_sync_command(Command dfsctl) {
  Command command = dfsctl.add(
      "sync", "make TARGET hold what SOURCE holds, either way",
      {"dfsctl sync photos zdfs:/photos", "dfsctl sync --delete --dry-run zdfs:/photos photos"});
  SyncOptions& options = command.runs(sync);
  command.option("SOURCE", options.ends[0], "a directory, here or in the cluster: zdfs:/PATH")
      .required();
  command.option("TARGET", options.ends[1], "a directory on the other side").required();
  command.ignored_flag("-r,-t,--recursive,--times", "as always");
  command.flag("-c,--checksum", options.by_checksum,
               "compare contents, also where size and time are the same");
  command.flag("--delete", options.remove,
               "at the end, if all went well, remove what SOURCE does not have");
  add_move_options(command, options.choice);
  add_at_option(command);
  options.lock = add_lock_options(command, true);
  command.notes(
      "What is below SOURCE comes to be below TARGET, with modes and times. A file is copied when\n"
      "size or content differ; the content is compared when the time does. What --exclude leaves\n"
      "out stays as it is on both sides.");
}
const Registration kSyncCommand(Section::transfer, {"sync"}, declare_sync_command);

}  // namespace

}  // namespace dfs::cli
