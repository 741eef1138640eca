// snapshot create|list|delete

#include "cli/commands.h"
#include "cli/parsing/moment.h"

namespace dfs::cli {

namespace {

struct SnapshotOptions {
  std::string name;
  std::string path;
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

int list_snapshots(Context& context) {
  using Align = TextTable::Align;
  TextTable table({{"SNAPSHOT"}, {"ENTRY", Align::right}, {"WHEN"}, {"BY"}, {"PATH"}});
  LogIndex after = 0;
  do {
    const auto page = context.session().run<SnapshotList>(
        [&](Client& client) { return client.snapshots(after); });
    if (!page) return context.fail("", page.error());
    for (const SnapshotView& each : page->snapshots) {
      if (context.json()) {
        context.print(to_json(each));
      } else {
        table.add({printable(each.name), std::to_string(each.index), human_time(each.created_ms),
                   each.by.empty() ? "-" : printable(each.by), Context::shown(each.path)});
      }
    }
    after = page->next;
  } while (after != 0 && !context.interrupted());
  if (context.json()) return context.status();
  std::string text = table.str();
  text.pop_back();
  context.print(text);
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

  snapshot.add("list", "show the snapshots, the oldest first", {"dfsctl snapshot list"})
      .runs(list_snapshots);

  Command deleting = snapshot.add("delete", "keep no longer what only a snapshot keeps",
                                  {"dfsctl snapshot delete monday"});
  deleting.option("NAME", deleting.runs(delete_snapshots), "of the snapshots").required();
}
const Registration kSnapshotCommands(Section::history, {"snapshot"}, declare_snapshot_commands);

}  // namespace

}  // namespace dfs::cli
