// df fsck

#include "actors/client/ask.h"
#include "cli/commands.h"
#include "cli/views/check_view.h"
#include "messages/cluster/space.h"

namespace dfs::cli {

namespace {

int df(Context& context) {
  auto status = context.session().run<ClusterStatus>(
      [&](Client& client) { return client.status(context.stale); });
  if (!status) return context.fail("", status.error());
  context.note(status->freshness);
  std::optional<SpaceReport> report;
  Packing packing;
  if (!context.stale) {
    // Heads of an earlier version do not know these.
    auto counted = context.session().run<SpaceReport>(
        [](Client& client) { return ask_monitor(client, GetSpace()); });
    if (counted) report = std::move(*counted);
    const auto packs = context.session().run<Packing>(
        [](Client& client) { return ask_monitor(client, GetPacking()); });
    if (packs) packing = *packs;
  }
  if (context.json()) {
    context.print(space_json(*status, report, packing));
    return context.status();
  }
  context.print(space_table(*status));
  for (const std::string& line : space_notes(*status, report, packing)) context.print(line);
  return context.status();
}

struct FsckCommand {
  std::string path = "/";
};

// 0: sound; 1: something is not. What failed to be looked at is neither.
int fsck(Context& context, const FsckCommand& command) {
  auto path = normal_path(command.path);
  if (!path) return context.fail(command.path, path.error());
  FsckOptions options;
  options.path = *path;
  options.jobs = 4 * context.options.jobs;
  options.found = [&context](const FsckFinding& finding) {
    context.print(context.json() ? finding_json(finding) : finding_text(finding));
  };
  auto summary =
      context.session().run<FsckSummary>([&](Client& client) { return client.fsck(options); });
  if (!summary) return context.fail(*path, summary.error());
  if (context.json()) {
    context.print(summary_json(*summary));
  } else {
    for (const std::string& line : summary_lines(*summary)) context.print(line);
  }
  if (summary->in_vault > 0) {
    context.warn("not checked, because still in the vault: " + counted(summary->in_vault, "file"));
  }
  if (context.status() != kExitOk) return context.status();
  return summary->findings == 0 ? kExitOk : kExitFailed;
}

void declare_check_commands(Command dfsctl) {
  Command space = dfsctl.add("df", "space on nodes and heads, and what takes it", {"dfsctl df"});
  space.runs(df);
  add_stale_flag(space);
  space.long_help_only();
  space.ignored_flag("-h,--human", "as always: sizes like 1.5 GiB");

  Command check = dfsctl.add(
      "fsck", "compare files with the copies on the nodes; changes nothing; 1 when it finds fault",
      {"dfsctl fsck", "dfsctl fsck /films"});
  FsckCommand& checking = check.runs(fsck);
  check.option("PATH", checking.path, "what to check; with / also the nodes themselves");
}
const Registration kCheckCommands(Section::cluster, {"df", "fsck"}, declare_check_commands);

}  // namespace

}  // namespace dfs::cli
