#include "actors/monitor/monitor.h"

#include <algorithm>
#include <bit>

#include "actors/monitor/buckets/buckets.h"
#include "actors/monitor/buckets/key_events.h"
#include "actors/monitor/heads_news.h"
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/rows/sealing_row.h"
#include "actors/monitor/tree/anchors.h"
#include "messages/cluster/member_checks.h"

namespace dfs {

namespace {

ReplicaSettings replica_settings(const MonitorSettings& settings) {
  ReplicaSettings replica = settings.replica;
  replica.directory = settings.directory;
  return replica;
}

Result<void> check(const MonitorSettings& settings) {
  using R = Result<void>;
  if (settings.replicas < 1 || settings.replicas > kReplicasMax) {
    return R(Code::invalid, "the setting replicas is not between 1 and 3");
  }
  if (settings.min_copies > settings.replicas) {
    return R(Code::invalid, "the setting min_copies is larger than replicas");
  }
  if (!std::has_single_bit(settings.groups) || settings.groups > kBatchMax) {
    return R(Code::invalid, "the setting groups is not a power of two up to 4096");
  }
  if (settings.check_interval <= Duration::zero() || settings.down_after <= Duration::zero() ||
      settings.heartbeat_period <= Duration::zero()) {
    return R(Code::invalid, "check_interval, down_after and heartbeat_period must be above zero");
  }
  if (settings.repair_after < Duration::zero() || settings.fills_per_node == 0) {
    return R(Code::invalid, "repair_after must not be below zero, fills_per_node not zero");
  }
  if (settings.events_kept_for <= Duration::zero() || settings.events_entries_max == 0) {
    return R(Code::invalid, "events_kept_for and events_entries_max must be above zero");
  }
  if (settings.upload_lease < kLeaseTicks * std::chrono::milliseconds(1) ||
      settings.history_retention < Duration::zero() ||
      settings.object_retention < Duration::zero()) {
    return R(Code::invalid, "upload_lease must be at least 8 ms, the retentions not below zero");
  }
  if (settings.lifecycle_day < std::chrono::seconds(1) ||
      settings.lifecycle_day > std::chrono::hours(24)) {
    return R(Code::invalid, "lifecycle_day must be between 1 s and 24 h");
  }
  if (settings.mount_lease < std::chrono::seconds(1) ||
      settings.mount_lease > std::chrono::minutes(1)) {
    return R(Code::invalid, "the setting mount_lease is not between a second and a minute");
  }
  if (settings.pack_after < Duration::zero() || settings.unpacked_bytes_max < kPackBytesMax) {
    return R(Code::invalid, "pack_after must not be below zero, unpacked_max not below 8 MiB");
  }
  if (settings.grant_lasts < std::chrono::seconds(1)) {
    return R(Code::invalid, "the setting grant_lasts is less than a second");
  }
  if (settings.ticket_trust < Duration::zero()) {
    return R(Code::invalid, "the setting ticket_trust is below zero");
  }
  if (settings.block_bytes < kBlockBytesMin || settings.block_bytes > kBlockBytesMax ||
      settings.block_bytes % kPartBytes != 0) {
    return R(Code::invalid, "block_bytes is not a multiple of 1 MiB between 1 MiB and 128 MiB");
  }
  return settings.lock ? check(*settings.lock) : Result<void>();
}

CreateCluster new_cluster(const std::string& cluster, bool rebuild,
                          const MonitorSettings& settings) {
  CreateCluster command;
  command.cluster = cluster;
  command.rebuild = rebuild;
  command.replicas = settings.replicas;
  command.min_copies =
      settings.min_copies != 0 ? settings.min_copies : std::max<uint32_t>(1, settings.replicas - 1);
  command.groups = settings.groups;
  command.join_rule = settings.join_rule;
  command.authentication = settings.authentication;
  command.new_users = !settings.has_former_users;
  command.grows = settings.grows;
  command.packs = settings.packs;
  if (settings.authentication == Authentication::required) {
    command.grant_key.bytes = settings.make_grant_key();
  }
  return command;
}

// The head has asked for it, and has given up.
bool is_late_answer(Type type) {
  constexpr Type kAnswers[] = {Type::HeadPlace,       Type::Pong,
                               Type::MachineFacts,    Type::ArchiveFiles,
                               Type::ArchiveBytes,    Type::ArchiveChanged,
                               Type::PlanFileReply,   Type::RenewUploadsReply,
                               Type::WriteBlockReply, Type::ReadBlockReply,
                               Type::PartUnderWay,    Type::HintList,
                               Type::DaemonSettings,  Type::HeadAlarm,
                               Type::HealthKept,      Type::Trends,
                               Type::VaultChanged,    SharedSealingKeys::kType,
                               ForkFound::kType,      RescueCompared::kType,
                               RescueNoted::kType};
  return std::ranges::find(kAnswers, type) != std::end(kAnswers);
}

constexpr Duration kCreateAgain = std::chrono::seconds(1);
constexpr Duration kJustStarted = std::chrono::minutes(10);

}  // namespace

Monitor::State::State(Bus& bus_, Disk& disk_, Table& table_, MonitorSettings settings_)
    : Service(bus_, replica, table_),
      bus(bus_),
      disk(disk_),
      table(table_),
      settings(std::move(settings_)),
      machine(table_),
      replica(bus_, disk_, table_, machine, replica_settings(settings)),
      calls(bus_),
      finder(bus_, calls, replica,
             {settings.broker, settings.other_brokers, settings.refused_as_clone}),
      ticket_checker(bus_, calls, settings.ticket_trust),
      grants(bus_, replica, cluster(), settings.grant_lasts),
      pool_keys(table_, cluster(), settings.key_of_keys, settings.random_bytes),
      pack_store(bus_, calls, settings.random_bytes),
      relay(bus_, pack_store),
      questions(replica, cluster(), machine.ways(), grants, pool_keys, relay,
                settings.lifecycle_day),
      head_start({bus_, disk_, table_, calls, finder, settings, identity, machinery_of(settings),
                  [this] { report_ready({}); }}),
      leadership{bus_, calls, table_, replica, *this, cluster(), members, settings, stopping},
      authority(leadership, reign, ticket_checker, machine.lock_rows()),
      guard(leadership, reign, identity,
            [this] {
              announcer.reset();
              reign->announcer.reset();
            }),
      news(leadership, identity),
      files(leadership, reign, authority),
      commits(leadership, reign, authority, machine, grants, pool_keys),
      joined(leadership, commits),
      leases(leadership, reign, authority, machine.leases(), commits),
      keys(leadership, authority, identity, grants, pool_keys),
      servers(leadership, reign),
      administration(leadership, reign),
      maintenance(leadership, authority, [this] { return own_status(); }),
      archive(leadership, reign, guard, head_start),
      vault(leadership, reign, machine.lock_rows()),
      heads(leadership, authority, identity, finder),
      status(leadership, reign,
             {identity, started, authority, guard, lock, machine.leases(), lease_counts, news,
              [this](ClusterStatus& of) { return health.add_to(of); },
              [this](std::vector<HealthFinding>& all) { return health.book.add_times(all); }}),
      live_settings(leadership, settings, machine.lock_rows(), lock),
      health(leadership, disk_, machine.lock_rows(),
             {live_settings, std::bind_front(&State::check_gateway_key, this),
              [this] { return !guard.recovery_text().empty(); }},
             [this] { return own_status(); }),
      setting_requests(leadership, {live_settings, machine.lock_rows(),
                                    [this] { return authority.asker().user; },
                                    [this] { return health.gateways.settings(); },
                                    [this] { return health.gateways.is_complete(); }}),
      trials(leadership, live_settings),
      trends(leadership, disk_, [this] { return status.requests_about_files(); }) {
  renew_reign();
  calls.set_pass([this] { return grants.make(0, BlockRight::inside, superuser()).bytes; });
  ticket_checker.use_clock([this] { return replica.time_ms(); });
  machine.listen([this](const MonitorMachine::Change& change) { applied(change); });
  machine.on_conflicts = [this](const auto& conflicts) { reign->recalls.recall(conflicts); };
  if (settings.lock) {
    MonitorFacts facts;
    facts.needs_ticket = [this] { return authority.authenticates(); };
    facts.is_new = [this] { return cluster().new_users(); };
    facts.cluster = [this] { return identity.cluster; };
    facts.is_server_gateway = [this](const std::string& key) {
      return servers.is_server_gateway(key);
    };
    facts.bucket = [this](const std::string& path) -> Result<OpenedBucket> {
      Rows rows(leadership.table);
      DFS_VALUE(Bucket bucket, find_bucket(rows, path, superuser()));
      return OpenedBucket{bucket.inode.uid, std::move(bucket.documents)};
    };
    facts.target_events = [this](const ReadTargetEvents& request) {
      Rows rows(leadership.table);
      return read_target_events(rows, {replica.applied(), replica.time_ms()}, request);
    };
    facts.check_anchor = std::bind_front(check_anchor, std::ref(leadership.table));
    facts.is_recovering = [this] { return !guard.recovery_text().empty(); };
    facts.prepare_user = [this]() -> Result<void> {
      if (!guard.recovery_text().empty()) return guard.recovery_refusal();
      propose(MakeDir{"/home", false, 0755}, [](const Result<Outcome>&) {});
      return {};
    };
    lock = std::make_unique<Lock>(bus, replica, machine.lock(), machine.lock_rows(), *settings.lock,
                                  std::move(facts));
  }
  Replica::Watcher watcher;
  watcher.leading = [this] { lead(); };
  watcher.following = [this] { follow(); };
  watcher.members_changed = [this] {
    heads.heads_changed();
    if (reign->archiving) reign->archiving->members_changed();
  };
  watcher.table_lost = [this] { rescuer.table_lost(); };
  watcher.damaged = [this](const std::string& why) { news.tell_damage(why); };
  watcher.failed = settings.failed;
  replica.watch(std::move(watcher));
}

void Monitor::State::start(std::function<void(Result<void>)> done) {
  started = bus.now();
  ready = std::move(done);
  if (Result<void> good = check(settings); !good) return report_ready(std::move(good));
  scope.spawn(begin());
}

Task<void> Monitor::State::begin() {
  const Result<void> known = DFS_AWAIT(head_start.begin());
  if (!known) co_return report_ready(known);
  open();
}

void Monitor::State::report_ready(Result<void> outcome) {
  if (ready) std::exchange(ready, nullptr)(std::move(outcome));
}

void Monitor::State::open() {
  bus.set_address("monitor/" + std::to_string(identity.member));
  begun = true;
  const bool founder = head_start.founds();
  replica.open(identity, bus.endpoint(), settings.broker, founder, [this](Result<void> outcome) {
    if (!outcome) return report_ready(std::move(outcome));
    opened = true;
    if (stopping) return;
    heads.heads_changed();
    finder.begin(identity);
    bus.subscribe(std::string(kHeartbeatTopic) + "storage/");
    bus.subscribe(std::string(kHeartbeatTopic) + kAgentService);
    bus.subscribe(kCountsTopic);
    if (settings.archive.tells_nodes) bus.subscribe(kHeadsMarkTopic);
    ticket_checker.begin(identity.cluster);
    announcer.emplace(bus, settings.heartbeat_period);
    announcer->begin("monitor-replica");
    if (lock) lock->start([](const Result<void>&) {});
    key_ring.begin();
    live_settings.begin();
    health.begin();
    trends.begin();
    guard.begin();
    rescuer.begin();
    // A founder is ready when there is something to serve.
    if (!head_start.founds() || cluster().exists()) report_ready({});
  });
}

void Monitor::State::lead() {
  if (stopping || leading) return;
  awaits_key = !key_ring.refresh();
  if (awaits_key) return;
  leading = true;
  ++reigns;
  live_settings.refresh();
  renew_reign();
  cluster().exists() ? serve() : create_cluster();
}

void Monitor::State::take_sealing_keys() {
  if (lock) lock->settings().key_of_keys = settings.key_of_keys;
  live_settings.open_again();
  if (std::exchange(awaits_key, false)) lead();
}

void Monitor::State::renew_reign() {
  reign.emplace(Reign::World{leadership, disk, machine, members, grants, pool_keys, pack_store,
                             lease_counts, [this] { status.watch_ailments(); },
                             std::bind_front(&HeadReports::room, &status),
                             std::bind_front(&LeaseRequests::check_room_for_queue, &leases)});
}

// The first leader of a new cluster does this; should it end before, the next one.
void Monitor::State::create_cluster() {
  const CreateCluster command = new_cluster(identity.cluster, head_start.rebuilds(), settings);
  propose(command, [this, command](const Result<Outcome>& outcome) {
    if (!outcome) {
      leadership.command_failed("CreateCluster", outcome.error());
      report_ready(outcome.error());
      reign->create_timer.set(kCreateAgain, [this] { create_cluster(); });
      return;
    }
    bus.log(
        Level::info, "cluster created",
        {{"cluster", command.cluster}, {"replicas", command.replicas}, {"groups", command.groups}});
    serve();
  });
}

void Monitor::State::serve() {
  const bool just_started = bus.now() - started < kJustStarted;
  reign->archiving = std::make_unique<Archiving>(
      Archiving::World{bus, disk, calls, replica, *this, cluster(), settings, identity,
                       machinery_of(settings), just_started});
  reign->nodes.begin();
  reign->uploads.begin();
  reign->mounts.begin();
  reign->jobs.begin();
  if (!cluster().rebuilding()) reign->begin_work();
  reign->nodes.publish_map();
  news.tell_leader();
  reign->announcer = std::make_unique<Announcer>(bus, settings.heartbeat_period);
  if (!guard.superseded()) reign->announcer->begin("monitor", replica.term());
  reign->nodes.check_later();
  sealing.lead();
  scope.spawn(head_start.forget_beginning());
  if (!lock) return report_ready({});
  lock->lead();
  // Whoever reads "ready" may end the process, and relies on the first password.
  lock->after_founding([this] { report_ready({}); });
}

void Monitor::State::follow() {
  awaits_key = false;
  if (!std::exchange(leading, false)) return;
  sealing.stop();
  ++reigns;
  reign->refuse_waiting(not_serving());
  if (lock) lock->follow();
  reign->stop();
  renew_reign();
}

void Monitor::State::stop(std::function<void()> stopped) {
  stopping = true;
  announcer.reset();
  reign->stop();
  scope.clear();  // first: a flow may wait inside the restorer
  sealing.stop();
  key_ring.stop();
  servers.stop();
  maintenance.stop();
  vault.stop();
  live_settings.stop();
  health.stop();
  setting_requests.stop();
  trials.stop();
  relay.stop();
  rescuer.stop();
  head_start.stop();
  finder.stop();
  const Error error{Code::stopping, "the monitor is shutting down"};
  reign->refuse_waiting(error);
  report_ready(error);
  if (lock) lock->stop([] {});
  if (!begun) return stopped();
  const auto busy = std::make_shared<size_t>(2);
  const auto one_less = [busy, stopped = std::move(stopped)] {
    if (--*busy == 0) stopped();
  };
  trends.stop(one_less);
  replica.close(one_less);
}

// False: the request is refused. A head from the past must not make its sender forget the others.
bool Monitor::State::compare_heads(const Envelope& envelope) {
  const Header& header = envelope.header;
  const bool is_past = settings.archive.tells_nodes && cluster().recovery() == Recovery::none &&
                       knows_later_heads(replica, identity.cluster, guard.incarnation(), header);
  if (!is_past)
    return tell_of_heads(bus, replica, identity.cluster, guard.incarnation(), told_keys, envelope);
  if (header.request == 0 || RescueRequests::tells_fate(header.type)) return true;
  refuse(envelope, {Code::unavailable,
                    "this head has returned to the time when it was the only one; start the other "
                    "heads, or restore the heads if those are lost"});
  return false;
}

void Monitor::State::receive(Envelope& envelope) {
  const Type type = envelope.header.type;
  if (is_between_members(type)) {
    if (begun && !replica.receive(envelope)) heads.notice_foreign(envelope);
    return;
  }
  const OperationRow* const row = request_row(type);
  // The packer asks its own head. Such a request has the number of a pending call.
  if (row == nullptr && calls.pending() > 0 && calls.receive(envelope)) return;
  if (is_late_answer(type)) return;
  // An error is somebody's answer; answering it could go on for ever.
  if (type == Type::Error) {
    if (begun) (void)replica.receive(envelope);
    return;
  }
  if (head_start.restorer() != nullptr && !begun) return head_start.restorer()->receive(envelope);
  if (opened && !compare_heads(envelope)) return;
  if (!RescueRequests::tells_fate(type) && !guard.is_of_own_incarnation(envelope)) return;
  if (lock && Lock::is_addressed(envelope)) {
    if (live_settings.holds_back(envelope)) return;
    if (!guard.is_refused_for_old_copy(envelope)) lock->receive(std::move(envelope));
    return;
  }
  if (stopping) {
    return refuse(envelope, Error{Code::stopping, "the monitor is shutting down; ask again"});
  }
  const bool is_for_any_head = row != nullptr && row->has(kAnyHead);
  if (!serving() && !is_for_any_head && !reads_locally(envelope)) {
    return refuse(envelope, not_serving());
  }
  if (row == nullptr) {
    const std::string number = std::to_string(static_cast<int>(type));
    return refuse(envelope,
                  Error{Code::unsupported, "message type " + number + " is not understood here"});
  }
  if (!authority.is_let_in(envelope, *row)) return;
  const bool is_for_users = row->access == Access::users || row->access == Access::heads_or_users;
  if (is_for_users && guard.is_refused_after_start(envelope)) return;
  if (serving() && !row->has(kWhileRebuilding) && guard.is_refused_for_rebuild(envelope)) return;
  const Result<void> understood = row->serve(*this, envelope);
  if (!understood) refuse(envelope, understood.error());
}

void Monitor::State::applied(const MonitorMachine::Change& change) {
  if (change.command.type == Type::CommitChanges) ++lease_counts.batches;
  if (change.command.type == UseSealingKey::kType) key_ring.refresh();
  if (change.command.type == NoteRescue::kType && lock) lock->tickets_changed();
  news.applied(change);
  if (serving()) reign->applied(change);
}

Result<void> Monitor::State::check_gateway_key(const std::string& key) {
  Rows rows(machine.lock_rows());
  return lock ? lock->check_gateway_key(rows, key) : Result<void>();
}

Result<ClusterStatus> Monitor::State::own_status() {
  Rows rows(table);
  return status.status(rows, GetStatus(), superuser());
}

Monitor::Monitor(Bus& bus, Disk& disk, Table& table, MonitorSettings settings)
    : state_(std::make_unique<State>(bus, disk, table, std::move(settings))) {}

Monitor::~Monitor() = default;

void Monitor::start(std::function<void(Result<void>)> ready) {
  state_->start(std::move(ready));
}

void Monitor::receive(Envelope envelope) {
  state_->receive(envelope);
}

void Monitor::observe(const std::string& topic, Envelope envelope) {
  const std::string of_agents = std::string(kHeartbeatTopic) + kAgentService;
  if (topic.starts_with(of_agents)) return state_->status.heard_agent(envelope);
  if (topic == kHeadsMarkTopic) {
    if (const auto mark = reply_as<HeadsMark>(envelope)) state_->guard.heard(*mark);
    return;
  }
  if (topic.starts_with(kHeartbeatTopic)) state_->reign->nodes.heartbeat(envelope);
  if (topic.starts_with(kCountsTopic)) state_->status.heard_counts(envelope);
  if (topic == kTicketsTopic) state_->ticket_checker.observe(envelope);
}

// Requests carry their link; what cannot be answered any more is answered to a retry.
void Monitor::link_down(const Link& link) {
  state_->replica.link_down(link);
  state_->calls.link_down(link);
}

// A first password that was told must become valid.
void Monitor::stop(std::function<void()> stopped) {
  if (!state_->lock) return state_->stop(std::move(stopped));
  state_->lock->after_founding([this, stopped = std::move(stopped)] { state_->stop(stopped); });
}

const Replica& Monitor::replica() const {
  return state_->replica;
}

}  // namespace dfs
