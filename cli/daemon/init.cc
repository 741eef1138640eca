#include "cli/daemon/init.h"

#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <iostream>
#include <memory>

#include "broker/keys.h"
#include "cli/daemon/server_options.h"
#include "cli/local/security_options.h"
#include "cli/parsing/exit_codes.h"

namespace dfs::cli {

namespace {

struct Wish {
  std::string directory;
  bool next = false;
  bool take_next = false;
  bool drop_previous = false;
};

int fail(const Error& error) {
  std::cerr << "dfsd: " << error.text << std::endl;
  return error.code == Code::exists ? kExitUsage : exit_code_of(error.code);
}

int tell(const std::string& text) {
  std::cout << text << std::endl;
  return kExitOk;
}

// Root may run this for a daemon of another user.
void give_to_owner_of(const std::string& directory, std::initializer_list<const char*> names) {
  struct stat folder = {};
  if (::geteuid() != 0 || ::stat(directory.c_str(), &folder) != 0) return;
  for (const char* name : names)
    (void)!::lchown((directory + name).c_str(), folder.st_uid, folder.st_gid);
}

void give_keys_to_owner_of(const std::string& directory) {
  give_to_owner_of(directory,
                   {"/next.key", "/next.pub", "/cluster.key", "/cluster.pub", "/endorsements"});
}

int init(const Wish& wish) {
  std::error_code unknown;
  const bool is_server = std::filesystem::exists(wish.directory + kServerStateFile, unknown);
  const std::string dir = wish.directory + (is_server ? server::kKeysFolder : "");
  if (is_server && !std::filesystem::exists(dir, unknown)) {
    return fail({Code::usage, wish.directory +
                                  " is of a server without the keys of the heads; "
                                  "run this on a head, with its first data directory"});
  }
  if (wish.next) {
    auto made = make_next_keys(dir);
    if (!made) return fail(made.error());
    give_keys_to_owner_of(dir);
    if (is_server) {
      return tell(
          "The next key is in " + dir +
          ". Copy next.key and next.pub to the folder keys of every other head. Restart the "
          "heads, one after the other. Then run dfsd init --take-next on every head.");
    }
    return tell("cluster-key = \"" + made->public_key + "\"\nThe next key is in " + dir +
                ". Copy next.key and next.pub to the --keys directory of every head, add the line "
                "above to the cluster-key of every client and node, and restart all of them, one "
                "after the other. Then run dfsd init --take-next on every head.");
  }
  if (wish.take_next) {
    if (auto taken = take_next_keys(dir); !taken) return fail(taken.error());
    give_keys_to_owner_of(dir);
    return tell(
        "Restart this head, then do the same with the next one. When all of them are done, "
        "take the old line out of cluster-key everywhere, and run dfsd init "
        "--drop-previous on every head.");
  }
  if (wish.drop_previous) {
    if (auto dropped = drop_previous_key(dir); !dropped) return fail(dropped.error());
    return tell("The previous key is forgotten here when this head starts anew.");
  }
  auto made = init_cluster_keys(dir);
  if (!made) return fail(made.error());
  if (auto kept = save_key_pair(dir + kSealingKeyFile, make_key_pair()); !kept) {
    return fail(kept.error());
  }
  return tell(
      "cluster-key = \"" + made->public_key + "\"\nThe cluster's keys are in " + dir +
      ". Heads are started with --keys, each with a copy of that directory; clients, "
      "storage nodes and agents have the line above in their --config file. A process with "
      "cluster.key counts as a head: copy it over ssh, and keep it at 0600. Without sealing.key "
      "nobody can read encrypted pools: keep a copy elsewhere.");
}

int show_key(const std::string& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  auto keys = load_or_make_key_pair({directory + "/node.key"});
  if (!keys) return fail(keys.error());
  give_to_owner_of(directory, {"/node.key"});
  return tell(keys->public_key);
}

}  // namespace

void add_key_commands(CLI::App& app, int& status) {
  auto* init_app = app.add_subcommand("init", "makes the keys of a new cluster, and changes them");
  auto wish = std::make_shared<Wish>();
  init_app
      ->add_option("--dir", wish->directory,
                   "where they are kept, or the data directory of a server")
      ->required();
  auto* next = init_app->add_flag("--next", wish->next, "make the key that comes after this one");
  auto* take = init_app->add_flag("--take-next", wish->take_next, "serve with it from now on");
  auto* drop =
      init_app->add_flag("--drop-previous", wish->drop_previous, "no longer know the last");
  next->excludes(take)->excludes(drop);
  take->excludes(drop);
  init_app->callback([wish, &status] { status = init(*wish); });

  auto* key_app = app.add_subcommand("key", "prints the public key of a node or an agent");
  auto directory = std::make_shared<std::string>();
  key_app->add_option("--dir", *directory, "its directory; the key is made there if need be")
      ->required();
  key_app->callback([directory, &status] { status = show_key(*directory); });
}

}  // namespace dfs::cli
