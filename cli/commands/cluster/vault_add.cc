// vault add, check-kit

#include "actors/client/ask.h"
#include "broker/quantities.h"
#include "broker/text_file.h"
#include "cli/commands/cluster/vault_group.h"
#include "cli/local/key_copy.h"
#include "cli/local/kit_file.h"

namespace dfs::cli {

namespace {

struct VaultAddOptions {
  AddVault request;
  std::optional<bool> history;
  std::string key_file;
  std::string ca_file;
  std::string kit;
  std::string passphrase_file;
};

// The cluster gets the vault only when the kit is safe. A vault without a kit would be useless.
Result<VaultKit> set_vault_up(Context& context, const VaultAddOptions& options,
                              std::vector<std::string>& risks) {
  AddVault trial = options.request;
  DFS_CHECK(check_place_of_key_copy(options.kit));
  DFS_VALUE(trial.key, read_vault_key(options.key_file));
  if (options.ca_file == kNoVaultOption) {
    trial.place.authorities = kNoVaultOption;
  } else if (!options.ca_file.empty()) {
    DFS_VALUE(trial.place.authorities, read_text_file(options.ca_file));
  }
  if (const char* why = trial.invalid()) return Error{Code::usage, why};
  DFS_VALUE(VaultKit kit, context.session().run<VaultKit>(
                              [&](Client& client) { return try_vault(client, trial, &risks); }));
  DFS_VALUE(const std::string passphrase, read_passphrase(options.passphrase_file, true));
  if (const Result<std::string> former = read_text_file(options.kit))
    keep_sealing_keys(kit, *former, passphrase);
  DFS_CHECK(write_kit(options.kit, kit, passphrase));
  DFS_CHECK(context.session().run<void>(
      [&](Client& client) { return add_vault(client, kit, options.request, options.history); }));
  return kit;
}

int vault_add(Context& context, const VaultAddOptions& options) {
  std::vector<std::string> risks;
  const Result<VaultKit> kit = set_vault_up(context, options, risks);
  if (!kit) return context.fail("", kit.error());
  const std::string& address = kit->place.address;
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("vault", address).add("kit", options.kit);
    context.print(line.raw("risks", json_texts(risks)).str());
    return context.status();
  }
  context.print("the cluster has the vault " + address + "; see dfsctl vault status");
  context.print("a restore needs " + context.shown(options.kit) +
                " and its passphrase; keep both in another building");
  if (!risks.empty()) context.print("this bucket does not protect against");
  for (const std::string& risk : risks) context.print("  - " + risk);
  return context.status();
}

struct KitCheckOptions {
  std::string kit;
  std::string passphrase_file;
};

int vault_check_kit(Context& context, const KitCheckOptions& options) {
  const Result<VaultKit> kit = read_kit(options.kit, options.passphrase_file);
  if (!kit) return context.fail("", kit.error());
  const auto confirmed = context.session().run<VaultChanged>(
      [&](Client& client) { return ask_monitor(client, ConfirmKit{kit->digest()}); });
  if (!confirmed) return context.fail("", confirmed.error());
  context.print(context.json()
                    ? JsonLine().add("command", context.command).add("kit", options.kit).str()
                    : context.shown(options.kit) + " opens the points that the cluster writes");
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

}  // namespace

void declare_vault_add(Command vault) {
  Command add =
      vault.add("add", "copy the cluster into an S3 bucket from now on, and write the kit",
                {"dfsctl vault add s3://backup/zdfs --endpoint URL --key-file key --kit zdfs.kit"});
  VaultAddOptions& options = add.runs(vault_add);
  AddVault& request = options.request;
  add.option("ADDRESS", request.place.address, "s3://BUCKET/PREFIX").required();
  add.option("--endpoint", request.place.endpoint,
             "the URL of the S3 server; a new vault needs it");
  add.option("--key-file", options.key_file, "an AWS profile, or Amazon's CSV file").required();
  add.option("--kit", options.kit, "the local file to write; a restore needs it").required();
  add.option("--passphrase-file", options.passphrase_file, "for the kit; without it, it asks");
  add.option("--region", request.place.region, "of the bucket, if the server needs it");
  add.option("--ca-file", options.ca_file, "PEM file with the authority of the endpoint");
  add.option("--proxy", request.place.proxy, "http://HOST:PORT, if the heads need one");
  add_vault_time(add, "--keep", request.keep_ms, "how far back a restore can go; 30d");
  add_vault_time(add, "--every", request.every_ms, "the least time between two points; 1m");
  add_vault_time(add, "--patience", request.patience_ms, "a longer delay spoils the health; 1h");
  add.flag(
      "--history", [&options] { options.history = true; },
      "also send content that only former versions have");
  add.flag(
      "--no-history", [&options] { options.history = false; }, "stop that");
  add.notes(
      "Run it again to change the key or an option; the others stay. The value none ends one.");

  Command check = vault.add("check-kit", "check that a saved kit opens new points",
                            {"dfsctl vault check-kit /safe/zdfs.kit"});
  KitCheckOptions& checked = check.runs(vault_check_kit);
  check.option("FILE", checked.kit, "the kit").required();
  check.option("--passphrase-file", checked.passphrase_file, "for the kit; without it, it asks");
}

}  // namespace dfs::cli
