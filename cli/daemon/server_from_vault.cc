#include "cli/daemon/server_from_vault.h"

#include <charconv>
#include <csignal>
#include <iostream>
#include <thread>

#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/vault/restore.h"
#include "actors/vault/s3_wire.h"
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
#include "cli/views/timeline_view.h"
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
  if (!flags.proxy.empty()) place.proxy = flags.proxy == "none" ? "" : flags.proxy;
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
  VaultOrder order{.rehearses = flags.rehearse, .at = flags.choice()};
  if (const std::string& text = flags.timeline; !text.empty()) {
    const char* const end = text.data() + text.size();
    if (std::from_chars(text.data(), end, order.timeline).ptr != end || order.timeline == 0)
      return Error{Code::usage, "--vault-timeline takes the number of a timeline, such as 1"};
  }
  if (!flags.at.empty()) {
    // A bare number would be a log entry, which means nothing without the cluster.
    const Result<Moment> moment = parse_moment(flags.at, wall_ms());
    if (!moment) return Error{Code::usage, "--at: " + moment.error().text};
    if (moment->time_ms == 0) return Error{Code::usage, "--at takes a time, such as \"2h ago\""};
    order.until_ms = moment->time_ms;
  }
  DFS_VALUE(order.kit, read_kit(flags.kit, flags.passphrase_file));
  order.kit_access = order.kit.digest().access;
  DFS_CHECK(amend_kit(flags, order.kit));
  return order;
}

// A forgotten --rehearse would end the backup of a healthy cluster.
Result<void> check_cluster_is_gone(VaultSource& source) {
  const bool is_newest = source.order.until_ms == INT64_MAX && source.order.timeline == 0;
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

std::string timeline_lines(const std::vector<VaultTimeline>& all) {
  std::string lines;
  for (const VaultTimeline& each : all) lines += "\n  " + timeline_text(each);
  return lines;
}

// The time of a point does not tell that it continues an early state.
std::string timelines_text(const std::vector<VaultTimeline>& all, uint64_t taken) {
  const std::string text = "That point is of timeline " + std::to_string(taken) + ".";
  if (all.size() == 1) return text + "\n";
  return text + " The vault has several:" + timeline_lines(all) +
         "\nA timeline lacks the later changes of the one that it continues. For an earlier "
         "timeline,\n"
         "begin with empty directories again, and give --vault-timeline NUMBER.\n";
}

std::string restored_text(const VaultSource& source, const std::vector<VaultTimeline>& timelines) {
  const std::string state = "the state of " + human_time(source.found.name.time_ms) + " from " +
                            source.store.address() + ".\n" +
                            timelines_text(timelines, source.found.name.writer);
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
      kit.place, kit.key,   kit.cluster,   kit.sealing_keys(),     source.order.rehearses,
      member,    wall_ms(), secure_random, machinery_of(settings), source.order.kit_access};
  DFS_CHECK(restore_from_vault(order, source.store, source.reader, source.found, *data.disk,
                               *data.table));
  return {};
}

}  // namespace

VaultSource::VaultSource(VaultOrder its_order)
    : order(std::move(its_order)),
      store(open_s3_bucket(order.kit.place, order.kit.key), order.kit.place.address,
            order.kit.cluster, order.kit.sealing_keys(), !order.rehearses),
      reader(store, wait_for_bucket) {}

Result<server::VaultPoint> find_vault_point(ServerPlan& plan) {
  DFS_VALUE(VaultOrder order, order_of(plan.options.server.from_vault));
  plan.vault = std::make_shared<VaultSource>(std::move(order));
  VaultSource& source = *plan.vault;
  Result<vault::FoundPoint> found =
      source.reader.choose(source.order.until_ms, source.order.timeline);
  if (found.code() == Code::usage) {
    DFS_VALUE(const std::vector<VaultTimeline> timelines, source.reader.timelines());
    found.error().text += ":" + timeline_lines(timelines);
  }
  if (found.code() == Code::denied) found.error().text += "; --vault-key-file takes another key";
  DFS_VALUE(source.found, std::move(found));
  if (!source.order.rehearses) DFS_CHECK(check_cluster_is_gone(source));
  HeadKeys keys = source.found.point.keys;
  set_sealing_keys(keys, source.order.kit.sealing_keys());
  return server::VaultPoint{std::move(keys), source.found.name.time_ms};
}

Result<void> load_from_vault(ServerPlan& plan) {
  if (!plan.vault) return {};
  VaultSource& source = *plan.vault;
  DFS_VALUE(const std::vector<VaultTimeline> timelines, source.reader.timelines());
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
  plan.welcome = restored_text(source, timelines);
  plan.vault.reset();
  plan.boot.state.awaits_vault = false;
  return plan.home.save(plan.boot.state);
}

}  // namespace dfs::cli
