// vault status, points, check, prune, resume, remove

#include <map>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/recovery/lost_content.h"
#include "cli/commands/cluster/vault_group.h"
#include "cli/local/kit_file.h"
#include "cli/views/timeline_view.h"
#include "cli/views/vault_view.h"
#include "messages/cluster/following.h"
#include "messages/cluster/vault_kit.h"

namespace dfs::cli {

namespace {

constexpr Duration kVaultPoll = std::chrono::milliseconds(200);
constexpr Duration kVaultListMax = std::chrono::minutes(4);  // the head tries a bucket six times

Error cluster_without_vault(const VaultStatus& vault) {
  return {Code::not_found, "the cluster has no vault; " +
                               (vault.doubt.empty() ? "dfsctl vault add makes one" : vault.doubt)};
}

void print_lost_file(Context& context, const FsckFinding& finding) {
  const std::string snapshot = finding.former ? finding.former->snapshot : "";
  const std::string version = finding.former && snapshot.empty()
                                  ? std::to_string(finding.former->version)
                                  : finding.version;
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("lost", finding.path);
    return context.print(line.add("snapshot", snapshot).add("version", version).str());
  }
  context.print("lost: " + context.shown(finding.path) +
                (snapshot.empty() ? "" : " in the snapshot " + context.shown(snapshot)) +
                (version.empty() ? "" : ", version " + version));
}

int name_lost_files(Context& context) {
  std::set<std::string> told;
  const auto tell = [&](const FsckFinding& finding) {
    const std::string row = finding.former ? finding.former->row.bytes : finding.version;
    if (told.insert(finding.path + '\0' + row).second) print_lost_file(context, finding);
  };
  const auto checked = context.session().run<FsckSummary>(
      [&](Client& client) { return find_lost_content(client, DownNodes::may_hold_blocks, tell); });
  if (!checked) return context.fail("", checked.error());
  if (told.empty()) return context.status();
  return context.fail(
      "", {Code::corrupt,
           "the vault lacks the content of " + counted(told.size(), "file") +
               "; repair the bucket and run dfsctl vault check, or remove them and run dfsctl "
               "history forget"});
}

// Ends when the vault has all changes from before the call, and a restore has all content home.
// A file that has come from a pool outside the vault needs a point after it has followed.
Task<Result<ClusterStatus>> await_vault(Client& client, Context* context) {
  DFS_AWAIT_VALUE(ClusterStatus status, client.status());
  LogIndex wanted = 0;
  std::string told;
  while (status.vault.role == kVaultWriter) {
    const VaultStatus& vault = status.vault;
    if (wanted == 0 && !vault.trouble.starts_with(kFilesFollow)) wanted = status.applied;
    // No wait renews a kit. The status at the end tells of it.
    const bool is_sound = vault.doubt.empty() ||
                          std::ranges::contains(status.findings, kKitOutdated, &HealthFinding::id);
    const bool has_all = vault.current || (wanted != 0 && vault.point_index >= wanted && is_sound);
    if (has_all && vault.away_objects == 0) break;
    const std::string& why = vault.trouble.empty() ? vault.doubt : vault.trouble;
    if (std::exchange(told, why) != why && !told.empty()) {
      context->say("waiting: " + printable(told));
    }
    DFS_AWAIT(sleep(client.bus(), kVaultPoll));
    DFS_AWAIT_VALUE(status, client.status());
  }
  co_return status;
}

struct VaultStatusOptions {
  bool waits = false;
};

int vault_status(Context& context, const VaultStatusOptions& options) {
  const auto status = context.session().run<ClusterStatus>([&](Client& client) {
    return options.waits ? await_vault(client, &context) : client.status();
  });
  if (!status) return context.fail("", status.error());
  const VaultStatus& vault = status->vault;
  if (vault.role.empty()) return context.fail("", cluster_without_vault(vault));
  if (context.json()) {
    context.print(JsonLine().add("command", context.command).raw("vault", to_json(vault)).str());
  } else {
    for (const std::string& line : vault_lines(vault)) context.print(line);
  }
  if (!options.waits) return context.status();
  if (vault.role == kVaultReplaced || vault.unreadable_objects > 0) {
    context.fail("", {Code::conflict, "the vault does not have all that the cluster has"});
  }
  return vault.lost_objects > 0 ? name_lost_files(context) : context.status();
}

int vault_points(Context& context) {
  ListVaultPoints request;
  std::map<uint64_t, VaultTimeline> timelines;
  do {
    const auto page = context.session().run<VaultPoints>(
        [&](Client& client) { return ask_within(client, request, kVaultListMax); });
    if (!page) return context.fail("", page.error());
    for (const VaultTimeline& each : page->timelines) timelines[each.newest.writer] = each;
    for (const VaultPoint& point : page->points) {
      JsonLine line;
      line.add("command", context.command).add("time", machine_time(point.time_ms));
      line.add("time_ms", point.time_ms).add("index", point.index).add("writer", point.writer);
      line.add("timeline", point.writer).raw("origin", to_json(timelines[point.writer].origin));
      context.print(context.json() ? line.str()
                                   : machine_time(point.time_ms) + "  timeline " +
                                         std::to_string(point.writer) + "  entry " +
                                         std::to_string(point.index));
    }
    request.after = page->next;
  } while (!request.after.empty() && !context.reader_left());
  if (timelines.size() < 2 || context.json() || !request.after.empty()) return context.status();
  for (const auto& [number, timeline] : timelines) context.say(timeline_text(timeline));
  context.say("a restore asks for --timeline where two of them have gone on");
  return context.status();
}

Task<Result<VaultCheck>> await_check(Client& client, CheckVault request) {
  request.attempt = client.bus().random();
  while (true) {
    DFS_AWAIT_VALUE(VaultCheck check, ask_monitor(client, request));
    if (check.done) co_return check;
    DFS_AWAIT(sleep(client.bus(), kVaultPoll));
  }
}

struct VaultCheckOptions {
  bool all = false;
  bool rehearse = false;
  std::string key_file;
};

int vault_check(Context& context, const VaultCheckOptions& options, bool must_prune) {
  CheckVault request{.all = options.all, .rehearse = options.rehearse};
  if (!options.key_file.empty()) {
    const Result<VaultKey> key = read_vault_key(options.key_file);
    if (!key) return context.fail("", key.error());
    request.key = *key;
  }
  const auto check = context.session().run<VaultCheck>(
      [&](Client& client) { return await_check(client, request); });
  if (!check) return context.fail("", check.error());
  if (context.json()) {
    context.print(JsonLine().add("command", context.command).raw("check", to_json(*check)).str());
  } else {
    for (const std::string& line : vault_check_lines(*check)) context.print(line);
  }
  const auto status =
      context.session().run<ClusterStatus>([](Client& client) { return client.status(); });
  if (!status) return context.fail("", status.error());
  const std::string refusal =
      status->vault.role == kVaultWriter ? check->refusal : "this cluster does not write the vault";
  if (must_prune && !refusal.empty()) context.fail("", {Code::denied, "not pruned: " + refusal});
  if (!must_prune && !check->refusal.empty()) context.say("not pruned: " + printable(refusal));
  if (status->vault.lost_objects > 0) name_lost_files(context);
  if (options.rehearse && !check->rehearsed) {
    context.fail("", {Code::conflict,
                      "not rehearsed: this cluster must write a new point first; see dfsctl vault "
                      "status --wait"});
  }
  if (check->lost_points > 0 && options.all && context.status() == kExitOk)
    return context.fail("",
                        {Code::corrupt, "some points are lost, unless you bring their keys back"});
  if (check->beyond_repair == 0 || context.status() != kExitOk) return context.status();
  return context.fail("", {Code::corrupt,
                           "some points lack content for good; a restore from one of them names "
                           "the files"});
}

int vault_resume(Context& context) {
  const auto resumed = context.session().run<VaultChanged>(
      [](Client& client) { return ask_monitor(client, ResumeVault{}); });
  if (!resumed) return context.fail("", resumed.error());
  context.print(
      context.json()
          ? JsonLine().add("command", context.command).add("vault", resumed->address).str()
          : "the cluster writes " + resumed->address +
                " again, as a new timeline; the other points stay for --keep");
  return context.status();
}

int vault_remove(Context& context, const RemoveVault& request) {
  const auto removed = context.session().run<VaultChanged>(
      [&](Client& client) { return ask_monitor(client, request); });
  if (!removed) return context.fail("", removed.error());
  context.print(
      context.json()
          ? JsonLine().add("command", context.command).add("vault", removed->address).str()
          : "the cluster no longer writes " + removed->address +
                "; the bucket keeps what it has, and the kit still restores that");
  if (!request.confirmed && !context.json())
    context.print("the health is degraded until you add a vault, or run this with --confirm");
  return context.status();
}

void declare_vault_commands(Command dfsctl) {
  Command vault = dfsctl.add_group("vault", "a copy of the whole cluster in a bucket elsewhere",
                                   {"dfsctl vault status"});
  declare_vault_add(vault);

  Command status = vault.add("status", "the age of the newest point, the backlog and the size",
                             {"dfsctl vault status", "dfsctl vault status --wait"});
  status.flag("--wait", status.runs(vault_status).waits,
              "wait until the vault has all changes, and a restore has all content");

  vault.add("points", "the moments that a restore can go back to", {"dfsctl vault points"})
      .runs(vault_points);
  declare_vault_restore(vault);

  Command check = vault.add("check", "compare the bucket with the cluster, and mend it",
                            {"dfsctl vault check", "dfsctl vault check --all"});
  VaultCheckOptions& checks = check.runs(vault_check, false);
  check.flag("--all", checks.all, "read every key, and not only a sample");
  check.flag("--rehearse", checks.rehearse, "also load the newest point, as in each week");
  check.notes("The cluster does this once a day by itself. It prunes the vault too.");

  Command prune = vault.add("prune", "delete old points, and what only they need",
                            {"dfsctl vault prune --key-file deleting.key"});
  prune.option("--key-file", prune.runs(vault_check, true).key_file,
               "a key that may delete; the cluster does not store it");

  vault
      .add("resume", "write the vault again, after it has got points of another cluster",
           {"dfsctl vault resume"})
      .runs(vault_resume);

  Command remove = vault.add("remove", "stop writing the vault; the bucket stays as it is",
                             {"dfsctl vault remove", "dfsctl vault remove --confirm"});
  remove.flag("--confirm", remove.runs(vault_remove).confirmed,
              "the cluster needs no vault, so its health stays ok");
}
const Registration kVaultCommands(Section::cluster, {"vault"}, declare_vault_commands);

}  // namespace

}  // namespace dfs::cli
