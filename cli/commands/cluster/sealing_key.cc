// cluster change-sealing-key

#include "actors/client/ask.h"
#include "actors/client/sealing_change.h"
#include "broker/keys.h"
#include "broker/text_file.h"
#include "cli/commands.h"
#include "cli/local/key_copy.h"
#include "cli/local/kit_file.h"
#include "messages/crypto/saved_keys.h"

namespace dfs::cli {

namespace {

struct SealingOptions {
  std::string path;
  std::string kit;
  std::string passphrase_file;
};

struct OpenedKit {
  VaultKit kit;
  std::string passphrase;
};

Result<OpenedKit> open_present_kit(const SealingOptions& options, const VaultStatus& vault) {
  if (options.kit.empty()) {
    if (vault.role.empty() || vault.role == kVaultRehearsal) return OpenedKit();
    return Error{Code::usage,
                 "the cluster has a vault, and its kit needs the new key; add --kit FILE"};
  }
  DFS_VALUE(const std::string text, read_text_file(options.kit));
  DFS_VALUE(const std::string passphrase, read_passphrase(options.passphrase_file, false));
  DFS_VALUE(const VaultKit kit, open_kit(text, passphrase));
  if (kit.place.address == vault.address) return OpenedKit{kit, passphrase};
  return Error{Code::invalid, options.kit + " is the kit of " + printable(kit.place.address) +
                                  ", which is not the vault of this cluster"};
}

// Both files come first. So no moment has data that the operator could not restore.
Result<void> save_and_change(Context& context, const SealingOptions& options) {
  Session& session = context.session();
  DFS_CHECK(check_place_of_key_copy(options.path));
  DFS_VALUE(const ClusterStatus status,
            session.run<ClusterStatus>([](Client& client) { return client.status(); }));
  for (const NodeStatus& node : status.nodes) {
    if (node.view.state == NodeState::up) continue;
    context.warn(
        "node " + std::to_string(node.view.node) +
        " is down; if it is stolen, drain and remove it, or its server can get the new keys");
  }
  DFS_VALUE(OpenedKit opened, open_present_kit(options, status.vault));
  const Result<SavedKeys> copy = read_key_copy(options.path);
  SealingKeys earlier = opened.kit.sealing_keys();
  if (copy) earlier.learn(sealing_keys_of(copy->keys));
  const auto plan = [&](Client& client) {
    return plan_sealing_change(client, make_key_pair().secret_key, earlier);
  };
  DFS_VALUE(const SavedKeys saved, session.run<SavedKeys>(plan));
  const SealingKeys keys = sealing_keys_of(saved.keys);
  if (!keys.has_all_of(opened.kit.sealing_keys()))
    return {Code::invalid, options.kit + " is the kit of another cluster"};
  DFS_CHECK(write_key_copy(options.path, saved));
  opened.kit.set_sealing_keys(keys);
  if (!options.kit.empty()) {
    DFS_CHECK(write_kit(options.kit, opened.kit, opened.passphrase));
    DFS_CHECK(session.run<void>(
        [&](Client& client) { return announce_kit(client, {opened.kit.digest()}); }));
  }
  DFS_VALUE(const SavedKeys written, read_key_copy(options.path));
  DFS_CHECK(session.run<void>(
      [&](Client& client) { return change_sealing_key(client, sealing_keys_of(written.keys)); }));
  DFS_CHECK(session.run<KeysConfirmed>(
      [&](Client& client) { return ask_monitor(client, ConfirmKeys{digest_of(written.keys)}); }));
  return {};
}

int replace_sealing_key(Context& context, const SealingOptions& options) {
  const Result<void> changed = save_and_change(context, options);
  if (!changed) return context.fail("", changed.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("file", options.path).add("kit", options.kit);
    context.print(line.str());
    return context.status();
  }
  context.print("the cluster has a new sealing key, and each encrypted pool has a new key");
  context.print("replace all your copies of the keys with " + context.shown(options.path));
  if (!options.kit.empty())
    context.print("replace all your copies of the kit with " + context.shown(options.kit));
  context.print("after a theft, go on with: dfsctl cluster change-keys");
  return context.status();
}

void declare_sealing_command(Command cluster) {
  Command change =
      cluster.add("change-sealing-key", "replace the key of secrets, archive and vault",
                  {"dfsctl cluster change-sealing-key /backup/zdfs.keys --kit /backup/zdfs.kit"});
  SealingOptions& options = change.runs(replace_sealing_key);
  change.option("FILE", options.path, "the local file for the new copy of the keys").required();
  change.option("--kit", options.kit, "the kit of the vault; it gets the new key");
  change.option("--passphrase-file", options.passphrase_file, "the passphrase of the kit");
  change.notes("Older copies of both files open no new data. After an interruption, run it again.");
}
const Registration kSealingCommand("cluster", declare_sealing_command);

}  // namespace

}  // namespace dfs::cli
