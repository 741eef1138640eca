// snapshot create|list|delete|schedule

#include "actors/client/ask.h"
#include "actors/client/snapshot_lists.h"
#include "cli/commands.h"
#include "cli/parsing/moment.h"

namespace dfs::cli {

namespace {

struct SnapshotOptions {
  std::string name;
  std::string path;
  std::string keep;
  bool removes = false;
};

int create_snapshot(Context& context, const SnapshotOptions& wanted) {
  const auto path = normal_path(wanted.path);
  if (!path) return context.fail(wanted.path, path.error());
  const auto reply = context.session().run<CreateSnapshotReply>(
      [&](Client& client) { return client.create_snapshot(wanted.name, *path); });
  if (!reply) return context.fail(wanted.name, reply.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("snapshot", wanted.name).add("path", *path);
    context.print(line.raw("receipt", to_json(reply->receipt)).str());
  } else {
    context.print("snapshot " + printable(wanted.name) + " keeps " + Context::shown(*path) +
                  " as it is after log entry " + std::to_string(reply->receipt.index) +
                  "; read it with --at " + typed_snapshot(wanted.name, wall_ms()));
  }
  return context.status();
}

// The name may be written as --at takes it; then the mark in front of it is cut off.
Result<DeleteSnapshotReply> delete_one(Context& context, std::string& name) {
  constexpr std::string_view kMark = "snapshot:";
  const auto ask = [&] {
    return context.session().run<DeleteSnapshotReply>(
        [&](Client& client) { return client.delete_snapshot(name); });
  };
  auto reply = ask();
  const bool marked = name.size() > kMark.size() && name.starts_with(kMark);
  if (reply.code() != Code::not_found || !marked) return reply;
  name.erase(0, kMark.size());
  return ask();
}

int delete_snapshots(Context& context, const std::vector<std::string>& names) {
  for (std::string name : names) {
    const auto reply = delete_one(context, name);
    if (!reply) {
      context.fail(name, reply.error());
    } else if (context.json()) {
      JsonLine line;
      line.add("command", context.command).add("snapshot", name);
      context.print(line.raw("receipt", to_json(reply->receipt)).str());
    } else {
      context.print("snapshot " + printable(name) +
                    " is deleted; what only it kept is forgotten in the background");
    }
  }
  return context.status();
}

int print_table(Context& context, const TextTable& table) {
  if (!context.json()) context.write(table.str());
  return context.status();
}

int list_snapshots(Context& context, const SnapshotOptions& wanted) {
  ListSnapshots request{.above = true};
  if (!wanted.path.empty()) {
    const auto path = normal_path(wanted.path);
    if (!path) return context.fail(wanted.path, path.error());
    request.below = *path;
  }
  const auto all = context.session().run<std::vector<SnapshotView>>(
      [&](Client& client) { return all_snapshots(client, request); });
  if (!all) return context.fail("", all.error());
  TextTable table({{"SNAPSHOT"}, {"ENTRY", TextTable::Align::right}, {"WHEN"}, {"BY"}, {"PATH"}});
  for (const SnapshotView& each : *all) {
    if (context.json()) context.print(to_json(each));
    table.add({printable(each.name), std::to_string(each.index), human_time(each.created_ms),
               each.by.empty() ? "-" : printable(each.by), Context::shown(each.path)});
  }
  return print_table(context, table);
}

// With a path: those that cover it, and those below it.
int list_schedules(Context& context, const std::string& path) {
  const auto all = context.session().run<std::vector<SnapshotSchedule>>(all_snapshot_schedules);
  if (!all) return context.fail("", all.error());
  TextTable table({{"KEEP"}, {"LAST"}, {"BY"}, {"PATH"}});
  const ListSnapshots around{.below = path, .above = true};
  for (const SnapshotSchedule& each : *all) {
    if (!around.asks_for("", each.path)) continue;
    if (context.json()) context.print(to_json(each));
    table.add({each.keep.text(), each.last_ms == 0 ? "-" : human_time(each.last_ms),
               each.by.empty() ? "-" : printable(each.by), Context::shown(each.path)});
    if (!each.trouble.empty())
      context.warn("a schedule makes no snapshots: " + printable(each.trouble));
  }
  return print_table(context, table);
}

int schedule_snapshots(Context& context, const SnapshotOptions& wanted) {
  const auto path = wanted.path.empty() ? std::string() : normal_path(wanted.path);
  if (!path) return context.fail(wanted.path, path.error());
  if (wanted.keep.empty() && !wanted.removes) return list_schedules(context, *path);
  if (path->empty()) {
    return context.fail("", {Code::usage, "name the directory: dfsctl snapshot schedule PATH …"});
  }
  const auto keep = wanted.removes ? KeptPeriods() : KeptPeriods::parse(wanted.keep);
  if (!keep) return context.fail("--keep", keep.error());
  const auto reply = context.session().run<SnapshotScheduled>([&](Client& client) {
    return ask_monitor(client, SetSnapshotSchedule{*path, *keep});
  });
  if (!reply) return context.fail(*path, reply.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", *path).raw("keep", to_json(*keep));
    context.print(line.raw("receipt", to_json(reply->receipt)).str());
  } else if (wanted.removes) {
    context.print(Context::shown(*path) + " has no schedule any more; its snapshots stay");
  } else {
    context.print("the cluster makes snapshots of " + Context::shown(*path) + ", and keeps " +
                  keep->text());
  }
  return context.status();
}

void declare_snapshot_commands(Command dfsctl) {
  Command snapshot =
      dfsctl.add_group("snapshot", "keep a directory as it is, for as long as wanted",
                       {"dfsctl snapshot create monday /project"});

  Command creating = snapshot.add("create", "keep a directory with all below as it is now",
                                  {"dfsctl snapshot create monday /project"});
  SnapshotOptions& wanted = creating.runs(create_snapshot);
  creating.option("NAME", wanted.name, "of the snapshot, for --at").required();
  creating.option("PATH", wanted.path, "the directory").required();

  Command listing =
      snapshot.add("list", "show the snapshots, the oldest first", {"dfsctl snapshot list"});
  listing.option("PATH", listing.runs(list_snapshots).path, "only those at, above or below it");

  Command scheduling = snapshot.add(
      "schedule", "make snapshots each hour, day or month; or show the schedules",
      {"dfsctl snapshot schedule /home --keep 24h,30d,12m", "dfsctl snapshot schedule"});
  SnapshotOptions& planned = scheduling.runs(schedule_snapshots);
  scheduling.option("PATH", planned.path, "the directory");
  const Option keep = scheduling.option("--keep", planned.keep,
                                        "so many hours, days, weeks, months, years: h d w m y");
  scheduling.flag("--remove", planned.removes, "end the schedule; its snapshots stay")
      .excludes(keep);
  scheduling.notes(
      "The first snapshot of each period stays. Periods are those of UTC.\n"
      "A schedule deletes only the snapshots that it has made.");

  Command deleting = snapshot.add("delete", "keep no longer what only a snapshot keeps",
                                  {"dfsctl snapshot delete monday"});
  deleting.option("NAME", deleting.runs(delete_snapshots), "of the snapshots").required();
}
const Registration kSnapshotCommands(Section::history, {"snapshot"}, declare_snapshot_commands);

}  // namespace

}  // namespace dfs::cli
