// vault add, status, points, check, prune, remove

#include <set>

#include "actors/client/ask.h"
#include "actors/client/fsck.h"
#include "broker/quantities.h"
#include "broker/text_file.h"
#include "cli/commands.h"
#include "cli/local/key_copy.h"
#include "cli/local/kit_file.h"
#include "cli/views/vault_view.h"

namespace dfs::cli {

namespace {

constexpr Duration kVaultPoll = std::chrono::milliseconds(200);
constexpr Duration kVaultListMax = std::chrono::minutes(4);  // the head tries a bucket six times

Error cluster_without_vault() {
  return {Code::not_found, "the cluster has no vault; dfsctl vault add makes one"};
}

struct VaultAddOptions {
  AddVault request;
  std::string key_file;
  std::string ca_file;
  std::string kit;
  std::string passphrase_file;
};

// The cluster gets the vault only when the kit is safe. A vault without a kit would be useless.
Result<VaultKit> set_vault_up(Context& context, const VaultAddOptions& options) {
  AddVault trial = options.request;
  DFS_CHECK(check_place_of_key_copy(options.kit));
  DFS_VALUE(trial.key, read_vault_key(options.key_file));
  if (!options.ca_file.empty()) {
    DFS_VALUE(trial.place.authorities, read_text_file(options.ca_file));
  }
  if (const char* why = trial.invalid()) return Error{Code::usage, why};
  DFS_VALUE(VaultKit kit, context.session().run<VaultKit>(
                              [&](Client& client) { return try_vault(client, trial); }));
  DFS_VALUE(const std::string passphrase, read_passphrase(options.passphrase_file, true));
  DFS_CHECK(write_kit(options.kit, kit, passphrase));
  DFS_CHECK(context.session().run<void>(
      [&](Client& client) { return add_vault(client, kit, options.request); }));
  return kit;
}

int vault_add(Context& context, const VaultAddOptions& options) {
  const Result<VaultKit> kit = set_vault_up(context, options);
  if (!kit) return context.fail("", kit.error());
  const std::string& address = kit->place.address;
  if (context.json()) {
    JsonLine line;
    context.print(
        line.add("command", context.command).add("vault", address).add("kit", options.kit).str());
    return context.status();
  }
  context.print("the cluster has the vault " + address + "; see dfsctl vault status");
  context.print("a restore needs " + context.shown(options.kit) +
                " and its passphrase; keep both in another building");
  return context.status();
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
  FsckOptions options;
  options.files_only = true;
  options.found = [&](const FsckFinding& finding) {
    const std::string row = finding.former ? finding.former->row.bytes : finding.version;
    if (finding.fault != FsckFault::no_copy || !told.insert(finding.path + '\0' + row).second)
      return;
    print_lost_file(context, finding);
  };
  const auto checked =
      context.session().run<FsckSummary>([&](Client& client) { return client.fsck(options); });
  if (!checked) return context.fail("", checked.error());
  if (told.empty()) return context.status();
  return context.fail(
      "", {Code::corrupt,
           "the vault lacks the content of " + counted(told.size(), "file") +
               "; repair the bucket and run dfsctl vault check, or remove them and run dfsctl "
               "history forget"});
}

// Ends when the vault has all changes from before the call, and a restore has all content home.
Task<Result<ClusterStatus>> await_vault(Client& client, Context* context) {
  DFS_AWAIT_VALUE(ClusterStatus status, client.status());
  const LogIndex wanted = status.applied;
  std::string told;
  while (status.vault.role == kVaultWriter) {
    const VaultStatus& vault = status.vault;
    if ((vault.current || vault.point_index >= wanted) && vault.away_objects == 0) break;
    if (std::exchange(told, vault.trouble) != vault.trouble && !told.empty()) {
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
  if (vault.role.empty()) return context.fail("", cluster_without_vault());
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
  do {
    const auto page = context.session().run<VaultPoints>(
        [&](Client& client) { return ask_within(client, request, kVaultListMax); });
    if (!page) return context.fail("", page.error());
    for (const VaultPoint& point : page->points) {
      JsonLine line;
      line.add("command", context.command).add("time", machine_time(point.time_ms));
      line.add("time_ms", point.time_ms).add("index", point.index).add("writer", point.writer);
      context.print(context.json()
                        ? line.str()
                        : machine_time(point.time_ms) + "  writer " + std::to_string(point.writer) +
                              "  entry " + std::to_string(point.index));
    }
    request.after = page->next;
  } while (!request.after.empty() && !context.reader_left());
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
  std::string key_file;
};

int vault_check(Context& context, const VaultCheckOptions& options, bool must_prune) {
  CheckVault request{.all = options.all};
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
  if (check->beyond_repair == 0 || context.status() != kExitOk) return context.status();
  return context.fail("", {Code::corrupt,
                           "some points lack content for good; a restore from one of them names "
                           "the files"});
}

int vault_remove(Context& context) {
  const auto removed = context.session().run<VaultChanged>(
      [](Client& client) { return ask_monitor(client, RemoveVault{}); });
  if (!removed) return context.fail("", removed.error());
  context.print(
      context.json()
          ? JsonLine().add("command", context.command).add("vault", removed->address).str()
          : "the cluster no longer writes " + removed->address +
                "; the bucket keeps what it has, and the kit still restores that");
  return context.status();
}

void add_vault_time(Command command, const char* name, uint64_t& ms, const char* help) {
  const auto read = [&ms, name](const std::string& text) -> Result<void> {
    // The --keep of a schedule counts months with this letter.
    if (name == std::string_view("--keep") && text.ends_with('m'))
      return {Code::usage, "m would mean minutes here; give days, such as 365d for 12 months"};
    DFS_VALUE(const Duration time, parse_duration(text));
    ms = static_cast<uint64_t>(time / std::chrono::milliseconds(1));
    if (ms >= kVaultTimeMsMin && ms <= kVaultTimeMsMax) return {};
    return {Code::usage, "it must be between 1s and 100 years"};
  };
  command.option(name, read, help).type_name("TIME");
}

void declare_vault_add(Command vault) {
  Command add =
      vault.add("add", "copy the cluster into an S3 bucket from now on, and write the kit",
                {"dfsctl vault add s3://backup/zdfs --endpoint URL --key-file key --kit zdfs.kit"});
  VaultAddOptions& options = add.runs(vault_add);
  AddVault& request = options.request;
  add.option("ADDRESS", request.place.address, "s3://BUCKET/PREFIX").required();
  add.option("--endpoint", request.place.endpoint, "the URL of the S3 server").required();
  add.option("--key-file", options.key_file, "the two lines of an AWS profile").required();
  add.option("--kit", options.kit, "the local file to write; a restore needs it").required();
  add.option("--passphrase-file", options.passphrase_file, "for the kit; without it, it asks");
  add.option("--region", request.place.region, "of the bucket, if the server needs it");
  add.option("--ca-file", options.ca_file, "PEM file with the authority of the endpoint");
  add_vault_time(add, "--keep", request.keep_ms, "how far back a restore can go; 30d");
  add_vault_time(add, "--every", request.every_ms, "the least time between two points; 1m");
  add_vault_time(add, "--patience", request.patience_ms, "a longer delay spoils the health; 1h");
  add.flag("--history", request.history, "also send content that only former versions have");
  add.notes("Run it again with the same address to change the key or the settings.");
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

  Command check = vault.add("check", "compare the bucket with the cluster, and mend it",
                            {"dfsctl vault check", "dfsctl vault check --all"});
  check.flag("--all", check.runs(vault_check, false).all, "read every key, and not only a sample");
  check.notes("The cluster does this once a day by itself. It prunes the vault too.");

  Command prune = vault.add("prune", "delete old points, and what only they need",
                            {"dfsctl vault prune --key-file deleting.key"});
  prune.option("--key-file", prune.runs(vault_check, true).key_file,
               "a key that may delete; the cluster does not store it");

  vault.add("remove", "stop writing the vault; the bucket stays as it is", {"dfsctl vault remove"})
      .runs(vault_remove);
}
const Registration kVaultCommands(Section::cluster, {"vault"}, declare_vault_commands);

}  // namespace

}  // namespace dfs::cli
