// The inside of the Monitor actor (monitor.cc). It owns the parts, connects them, and takes them
// through the life of a head. operation_table.cc finds the part for each request here.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <tuple>

#include "actors/monitor/administration.h"
#include "actors/monitor/archive_requests.h"
#include "actors/monitor/census_requests.h"
#include "actors/monitor/file_requests.h"
#include "actors/monitor/head_requests.h"
#include "actors/monitor/heads_news.h"
#include "actors/monitor/health/health_watch.h"
#include "actors/monitor/health/trend_keeper.h"
#include "actors/monitor/joined_requests.h"
#include "actors/monitor/key_requests.h"
#include "actors/monitor/lease_requests.h"
#include "actors/monitor/maintenance_requests.h"
#include "actors/monitor/member_relay.h"
#include "actors/monitor/monitor.h"
#include "actors/monitor/rescue_requests.h"
#include "actors/monitor/retrieval_requests.h"
#include "actors/monitor/sealing/sealing_change.h"
#include "actors/monitor/server_requests.h"
#include "actors/monitor/settings/log_in_trials.h"
#include "actors/monitor/settings/setting_requests.h"
#include "actors/monitor/status.h"
#include "actors/monitor/table_questions.h"
#include "actors/monitor/tls_requests.h"
#include "actors/monitor/vault_requests.h"

namespace dfs {

struct Monitor::State : Service {
  State(Bus& bus_, Disk& disk_, Table& table_, MonitorSettings settings_);

  void start(std::function<void(Result<void>)> ready);
  Task<void> begin();
  void open();
  void report_ready(Result<void> outcome);
  void lead();
  void take_sealing_keys();
  void renew_reign();
  void create_cluster();
  void serve();
  void follow();
  void stop(std::function<void()> stopped);

  void receive(Envelope& envelope);
  bool compare_heads(const Envelope& envelope);
  void applied(const MonitorMachine::Change& change);
  Result<void> check_gateway_key(const std::string& key);
  Result<ClusterStatus> own_status();

  const ClusterView& cluster() const { return machine.cluster(); }
  bool founded() const override { return cluster().exists(); }
  void stamp(Command& command) const override { authority.stamp(command); }
  void refused(const Envelope& request, const Error& error) override {
    authority.refused(request, error);
  }

  // The parts that have handlers on(), or functions that a row of the table of operations names.
  auto handlers() {
    return std::tie(questions, files, commits, joined, leases, keys, key_ring, sealing, servers,
                    administration, maintenance, archive, vault, retrievals, census, heads, status,
                    setting_requests, health.gateways, health.caller, health.alarm, health.book,
                    tls_requests, trials, trends, rescues);
  }

  Bus& bus;
  Disk& disk;
  Table& table;
  MonitorSettings settings;  // only `live_settings` and `key_ring` change them
  const ToldKeys told_keys{settings.head_keys};
  MonitorMachine machine;
  Replica replica;
  Calls calls;
  HeadFinder finder;
  TicketChecker ticket_checker;
  std::unique_ptr<Lock> lock;  // on the same log; null without settings.lock
  LeaseCounts lease_counts;
  Identity identity;
  std::function<void(Result<void>)> ready;  // until it was called
  bool begun = false;                       // replica.open() was called
  bool stopping = false;
  bool awaits_key = false;  // it was elected, but lacks the present sealing key
  Instant started;
  std::optional<Announcer> announcer;  // that it serves whoever can do with a replica
  Members members;
  Grants grants;
  PoolKeys pool_keys;
  PackStore pack_store;
  MemberRelay relay;
  TableQuestions questions;
  HeadStart head_start;
  const Leadership leadership;
  std::optional<Reign> reign;  // never empty

  Authority authority;
  RecoveryGuard guard;
  MonitorNews news;
  FileRequests files;
  CommitRequests commits;
  JoinedRequests joined;
  LeaseRequests leases;
  KeyRequests keys;
  KeyRing key_ring{leadership, settings, [this] { take_sealing_keys(); }};
  SealingChange sealing{leadership, key_ring, [this] { return authority.asker().user; }};
  ServerRequests servers;
  Administration administration;
  MaintenanceRequests maintenance;
  ArchiveRequests archive;
  VaultRequests vault;
  RetrievalRequests retrievals{leadership, reign};
  CensusRequests census{leadership, reign};
  HeadRequests heads;
  HeadReports status;
  LiveSettings live_settings;
  HealthWatch health;
  SettingRequests setting_requests;
  TlsRequests tls_requests{leadership, live_settings, setting_requests, health.gateways};
  LogInTrials trials;
  TrendKeeper trends;
  rescue::Rescuer rescuer{{leadership, disk, pack_store, machinery_of(settings)}, identity};
  RescueRequests rescues{leadership, grants, guard, rescuer};

  TaskScope scope;  // last: its flows use all of the above
};

}  // namespace dfs
