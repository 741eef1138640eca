#include "cli/daemon/server_from_vault.h"

#include <csignal>
#include <iostream>
#include <thread>

#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/vault/restore.h"
#include "actors/vault/s3_wire.h"
#include "broker/keys.h"
#include "broker/text_file.h"
#include "cli/daemon/head_disk.h"
#include "cli/daemon/s3_bucket.h"
#include "cli/daemon/server_options.h"
#include "cli/local/broker_doors.h"
#include "cli/local/introduction.h"
#include "cli/local/kit_file.h"
#include "cli/parsing/moment.h"
#include "cli/parsing/time_text.h"
#include "cli/terminal/output.h"
#include "messages/encoding/hex.h"

namespace dfs::cli {

namespace {

constexpr size_t kHeadUuidBytes = 16;
constexpr Duration kFormerHeadAccepts = std::chrono::seconds(1);
constexpr Duration kFormerHeadAnswers = std::chrono::seconds(3);

void wait_for_bucket(Duration pause, const Error& why) {
  if (pause >= std::chrono::seconds(1)) std::cout << why.text << "; trying again" << std::endl;
  std::this_thread::sleep_for(pause);
}

// A kit lies in its safe for years, and the bucket may move meanwhile.
Result<void> amend_kit(const FromVaultOptions& flags, VaultKit& kit) {
  VaultPlace& place = kit.place;
  if (!flags.address.empty()) place.address = flags.address;
  if (!flags.endpoint.empty()) place.endpoint = flags.endpoint;
  if (!flags.region.empty()) place.region = flags.region;
  if (!flags.ca_file.empty()) {
    DFS_VALUE(place.authorities, read_text_file(flags.ca_file));
  }
  if (!flags.key_file.empty()) {
    DFS_VALUE(kit.key, read_vault_key(flags.key_file));
  }
  if (const char* why = AddVault{place, kit.key}.invalid()) return {Code::usage, why};
  DFS_VALUE(const vault::S3Address address, vault::parse_place(place));
  place.address = vault::address_text(address);
  return {};
}

Result<VaultOrder> order_of(const FromVaultOptions& flags) {
  if (!flags.order.empty()) return flags.order.front();
  VaultOrder order{.rehearses = flags.rehearse, .at = flags.at};
  if (!flags.at.empty()) {
    // A bare number would be a log entry, which means nothing without the cluster.
    const Result<Moment> moment = parse_moment(flags.at, wall_ms());
    if (!moment) return Error{Code::usage, "--at: " + moment.error().text};
    if (moment->time_ms == 0) return Error{Code::usage, "--at takes a time, such as \"2h ago\""};
    order.until_ms = moment->time_ms;
  }
  DFS_VALUE(order.kit, read_kit(flags.kit, flags.passphrase_file));
  DFS_CHECK(amend_kit(flags, order.kit));
  return order;
}

// A server that was restored passes over the flag, so a container can keep its command line.
Result<bool> must_load(const ServerPlan& plan) {
  const FromVaultOptions& flags = plan.options.server.from_vault;
  const ServerState& state = plan.state;
  const std::string& home = plan.home.path();
  const bool awaits = state.awaits_vault && !plan.home.has_head();
  if (awaits && !flags.is_given()) {
    return Error{Code::usage, "the restore in " + home +
                                  " has not ended; start the server with --from-vault again"};
  }
  if (awaits || !flags.is_given()) return awaits;
  if (plan.home.is_new() && plan.home.used_directory().empty()) return true;
  const std::string has =
      home + " has " + (state.rehearses ? "a rehearsal" : "a cluster") + " already" +
      (state.from_vault ? ", from the point of " + human_time(state.vault_point_ms) : "");
  const std::string& at = flags.order.empty() ? flags.at : flags.order.front().at;
  if (!state.from_vault || state.rehearses != flags.rehearses() || state.vault_at != at) {
    return Error{Code::invalid, has + "; --from-vault needs empty data directories"};
  }
  std::cout << has << "; the server passes over --from-vault" << std::endl;
  return false;
}

// A forgotten --rehearse would end the backup of a healthy cluster.
Result<void> check_cluster_is_gone(VaultSource& source) {
  const bool is_newest = source.order.until_ms == INT64_MAX;
  const Result<vault::FoundPoint> newest = is_newest ? source.found : source.reader.find(INT64_MAX);
  const vault::Point& point = (newest ? *newest : source.found).point;
  if (!any_accepts(point.brokers, kFormerHeadAccepts)) return {};
  const Result<ClusterCard> card =
      describe_cluster({point.brokers, point.keys.cluster_keys}, {}, kFormerHeadAnswers);
  if (!card || card->cluster != source.order.kit.cluster) return {};
  return {Code::usage, "the cluster of this vault still runs, at " + comma_list(card->brokers) +
                           ". A restore would take its vault away. For a drill, give --rehearse; "
                           "else stop its servers first"};
}

std::string restored_text(const VaultSource& source) {
  const std::string state = "the state of " + human_time(source.found.name.time_ms) + " from " +
                            source.store.address() + ".\n";
  const std::string lacks =
      source.found.point.unreadable == 0
          ? ""
          : "That point lacks " + counted(source.found.point.unreadable, "new object") +
                ". An earlier point has the former state of their files; see --at.\n";
  if (source.order.rehearses) {
    return "This machine rehearses with " + state + lacks +
           "It never writes to the vault, and fetches only what is read. Log in as usual.\n";
  }
  return "This machine has restored " + state + lacks +
         "Users, passwords and keys are as they were. Clients run dfsctl connect with its "
         "address.\n"
         "The content follows. This waits for it, and names each file that does not come back:\n"
         "  dfsctl vault status --wait\n"
         "Add further machines with an invitation of dfsctl cluster invite.\n";
}

Result<void> load_head(const ServerPlan& plan, VaultSource& source) {
  const VaultKit& kit = source.order.kit;
  const DaemonOptions head = head_options(plan.options, plan.home.path());
  MonitorSettings settings = head.monitor;
  settings.directory = head.data;
  DFS_VALUE(const DataDirectory data, open_head_directory(head, settings.replica));
  const Member member{0, announced(head, raft_endpoint(head)), announced(head, head.listen),
                      to_hex(secure_random(kHeadUuidBytes))};
  const VaultRestore order{
      kit.place, kit.key,   kit.cluster,   kit.sealing_secret.bytes, source.order.rehearses,
      member,    wall_ms(), secure_random, machinery_of(settings)};
  DFS_CHECK(restore_from_vault(order, source.store, source.reader, source.found, *data.disk,
                               *data.table));
  return {};
}

}  // namespace

VaultSource::VaultSource(VaultOrder its_order)
    : order(std::move(its_order)),
      store(open_s3_bucket(order.kit.place, order.kit.key), order.kit.place.address,
            order.kit.cluster, order.kit.sealing_secret.bytes, !order.rehearses),
      reader(store, wait_for_bucket) {}

Result<void> plan_from_vault(ServerPlan& plan) {
  DFS_VALUE(const bool loads, must_load(plan));
  ServerState& state = plan.state;
  state.awaits_vault = loads;
  if (loads) {
    DFS_VALUE(VaultOrder order, order_of(plan.options.server.from_vault));
    plan.vault = std::make_shared<VaultSource>(std::move(order));
    Result<vault::FoundPoint> found = plan.vault->reader.find(plan.vault->order.until_ms);
    if (found.code() == Code::denied) found.error().text += "; --vault-key-file takes another key";
    DFS_VALUE(plan.vault->found, std::move(found));
    if (!plan.vault->order.rehearses) DFS_CHECK(check_cluster_is_gone(*plan.vault));
    state.card = {};
    state.from_vault = state.invites_itself = state.is_alone = true;
    state.rehearses = plan.vault->order.rehearses;
    state.vault_at = plan.vault->order.at;
    state.vault_point_ms = plan.vault->found.name.time_ms;
    plan.keys = plan.vault->found.point.keys;
  }
  if (!state.rehearses) return {};
  plan.options.health_hook = {};
  plan.options.webhooks = {};
  if (!loads) return {};
  // With keys of its own, no node or client of the real cluster can connect to it.
  const KeyPair own = make_key_pair();
  plan.keys->cluster_keys = {own.public_key};
  plan.keys->cluster_secret.bytes = own.secret_key;
  return {};
}

Result<void> load_from_vault(ServerPlan& plan) {
  if (!plan.vault) return {};
  VaultSource& source = *plan.vault;
  const vault::Chain& chain = source.found.point.chain;
  std::cout << "loading the point of " << human_time(source.found.name.time_ms) << ", "
            << human_bytes(chain.base_bytes + chain.piece_bytes) << std::endl;
  // RocksDB keeps the threads that it starts, and those must leave the signals to the server. This
  // thread still takes them, so Ctrl-C ends a long load.
  Result<void> loaded;
  std::thread([&] {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&signals, number);
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    loaded = load_head(plan, source);
  }).join();
  DFS_CHECK(loaded);
  plan.welcome = restored_text(source);
  plan.vault.reset();
  plan.state.awaits_vault = false;
  return plan.home.save(plan.state);
}

}  // namespace dfs::cli
