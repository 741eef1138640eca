#include "actors/monitor/recovery/restorer.h"

#include <deque>
#include <set>

#include "actors/archive/marks.h"
#include "actors/archive/pool.h"
#include "actors/monitor/recovery/archiving.h"
#include "actors/monitor/recovery/new_incarnation.h"
#include "actors/replica/log/log_store.h"
#include "actors/replica/lost_tables.h"
#include "messages/crypto/hashes.h"
#include "messages/crypto/saved_keys.h"
#include "messages/reasons.h"
#include "messages/users.h"

namespace dfs {

namespace {

constexpr const char* kOldKeys =
    "the sealing key has changed since these keys were saved, so they open no later state";
constexpr size_t kWordBytes = 8;

std::string restoring_path(const std::string& directory) {
  return directory + "/restoring";
}

// Marks the directory, and returns the word in that file. Only who may read it can know the word.
Result<std::string> mark_directory(Disk& disk, const std::string& directory,
                                   const std::string& fresh_word) {
  const Result<std::string> word = read_file(disk, restoring_path(directory));
  if (word) return word->substr(0, word->find('\n'));
  DFS_CHECK(disk.make_directories(directory));
  DFS_CHECK(write_file_atomically(disk, restoring_path(directory), fresh_word + "\n"));
  return fresh_word;
}

Result<ClusterView> view_of(Table& table) {
  Rows rows(table);
  return ClusterView::load(rows);
}

Result<archive::Lineage> lineage_of(Table& table) {
  DFS_VALUE(const ClusterView cluster, view_of(table));
  DFS_VALUE(const auto given_up, table.get(kGivenUpKey));
  return archive::Lineage{cluster.incarnation(),
                          cluster.recovery() == Recovery::outdated || given_up};
}

// An old copy may have taken changes before a node told it better. They are rescued afterwards.
Result<void> set_old_copy_aside(Disk& disk, Table& table, const ReplicaSettings& settings) {
  const Result<ClusterView> cluster = view_of(table);
  if (!cluster || table.damage() || cluster->recovery() != Recovery::outdated) return {};
  DFS_VALUE(const auto given_up, table.get(kGivenUpKey));
  DFS_VALUE(const auto identity, load_identity(disk, settings.directory));
  if (given_up || !identity) return {};
  const auto log = LogStore::open(disk, {settings.directory, settings.segment_bytes});
  const TableLoss loss{"it ran on an old copy of its data", true, cluster->incarnation() + 1,
                       identity->member};
  return set_table_aside(disk, table, log ? log->get() : nullptr, settings.directory, loss);
}

std::string names_of(const std::vector<NodeId>& nodes) {
  constexpr size_t kNamed = 8;
  std::string text;
  for (size_t i = 0; i < std::min(nodes.size(), kNamed); ++i) {
    text += (i == 0 ? "storage/" : ", storage/") + std::to_string(nodes[i]);
  }
  return text + (nodes.size() > kNamed ? " and more" : "");
}

}  // namespace

Result<void> check_no_restore_began(Disk& disk, const std::string& directory) {
  DFS_VALUE(const bool began, disk.exists(restoring_path(directory)));
  if (!began) return {};
  return {Code::invalid, "a restore in " + directory +
                             " has not ended; start this head with --restore again, and run dfsctl "
                             "restore-heads"};
}

Restorer::Restorer(Bus& bus, Disk& disk, Table& table, Calls& calls,
                   const MonitorSettings& settings, archive::Machinery machinery, std::string uuid)
    : bus_(bus),
      table_(table),
      calls_(calls),
      settings_(settings),
      machinery_(std::move(machinery)),
      uuid_(std::move(uuid)),
      tools_{bus, disk, settings.archive.secret, settings.random_bytes, settings.restore} {}

Task<Result<std::string>> Restorer::prepare() {
  if (!settings_.restore_from.empty()) {
    archive::FileReader backup(tools_, settings_.restore_from);
    DFS_AWAIT_VALUE(const archive::Record first, backup.first(archive::RecordKind::base));
    tools_.cluster = first.head.cluster;
  }
  const auto load = [&disk = tools_.disk, directory = settings_.directory] {
    return load_identity(disk, directory);
  };
  DFS_AWAIT_VALUE(const std::optional<Identity> before, archive::on_pool(bus_, load));
  if (!before || before->cluster == tools_.cluster) co_return tools_.cluster;
  co_return Error{Code::invalid, settings_.directory + " belongs to cluster " + before->cluster +
                                     ", and not to " + tools_.cluster +
                                     "; check the id, or use an empty directory"};
}

std::string Restorer::what_to_do() const {
  return "this head waits to restore its cluster, and " + std::to_string(reports_.size()) +
         " storage nodes have reported; run: dfsctl restore-heads --nodes N";
}

Task<Identity> Restorer::serve() {
  std::deque<Announcer> announcers;
  for (const char* service : {"monitor", "monitor-replica", kLockService}) {
    announcers.emplace_back(bus_, settings_.heartbeat_period).begin(service);
  }
  bus_.log(Level::warn, "waiting for dfsctl restore-heads", {{"cluster", tools_.cluster}});
  while (true) {
    DFS_AWAIT(asked_.wait());
    const Result<std::optional<Identity>> done = DFS_AWAIT(attempt(*wanted_));
    if (done && *done) co_return **done;
    state_.phase = RestorePhase::planned;
    if (done) continue;
    failure_ = done.error();
    bus_.log(Level::warn, "not restored", {{"why", done.error().text}});
  }
}

// Nothing after a dry run.
Task<Result<std::optional<Identity>>> Restorer::attempt(RestoreHeads request) {
  const archive::Machinery machinery = machinery_;
  const std::shared_ptr<Table> table(&table_, [](Table*) {});
  const auto replay = std::make_shared<Replay>(table, machinery.make_machine, machinery.replica);
  archive::Recoverer::Sources sources{{}, settings_.restore_from, lineage_of};
  for (const auto& [name, report] : reports_) {
    if (!report.has_archive) continue;
    sources.nodes.emplace_back(calls_, report.node, report.endpoint, report.secret);
  }
  archive::Recoverer recoverer(tools_, machinery, replay, std::move(sources));
  const auto tell = [this](const archive::Recovered& state) {
    state_ = {RestorePhase::working, state_.nodes,  state.source,
              state.position.index,  state.time_ms, 0,
              state.warnings};
    if (!check_keys_are_new()) state_.warnings.push_back(kOldKeys);
  };
  DFS_AWAIT_VALUE(const archive::Recovered planned, recoverer.plan());
  tell(planned);
  if (request.dry_run) co_return std::optional<Identity>();

  const auto mark = [&disk = tools_.disk, directory = settings_.directory,
                     fresh = to_hex(settings_.random_bytes(kWordBytes))] {
    return mark_directory(disk, directory, fresh);
  };
  DFS_AWAIT_VALUE(const std::string word, archive::on_pool(bus_, mark));
  if (!same_secret(request.confirm, word)) DFS_CO_CHECK(check_keys_are_new());
  const auto set_aside = [&disk = tools_.disk, table, replica = machinery.replica] {
    return set_old_copy_aside(disk, *table, replica);
  };
  DFS_AWAIT_OK(archive::on_pool(bus_, set_aside));
  DFS_AWAIT_VALUE(const archive::Recovered loaded, recoverer.load());
  tell(loaded);
  DFS_AWAIT_VALUE(const ClusterView cluster,
                  archive::on_pool(bus_, [table] { return view_of(*table); }));
  if (cluster.map().cluster != tools_.cluster) {
    co_return Error{Code::not_found, "no state of cluster " + tools_.cluster + " has survived"};
  }
  const bool has_keys =
      settings_.secure &&
      same_secret(request.confirm, restore_word_of(settings_.archive.secret.present()));
  DFS_CO_CHECK(compare_nodes(cluster, has_keys || same_secret(request.confirm, word)));
  DFS_CO_VALUE(state_.incarnation, next_incarnation(cluster));

  NewIncarnation next{state_.incarnation,
                      cluster.incarnation(),
                      tools_.cluster,
                      {0, bus_.endpoint(), settings_.broker, uuid_},
                      0,
                      bus_.random()};
  for (const NodeId node : state_.nodes) {
    // Anybody can report, so an absurd number must not use up all others.
    if (node <= cluster.map().nodes.size() + kBatchMax) next.last_node = node;
  }
  const auto begin = [next, replay, &disk = tools_.disk,
                      replica = machinery.replica]() -> Result<Identity> {
    DFS_VALUE(Identity identity, begin_incarnation(next, *replay, disk, replica));
    DFS_CHECK(disk.remove(restoring_path(replica.directory)));
    DFS_CHECK(disk.sync_directory(replica.directory));
    return identity;
  };
  DFS_AWAIT_VALUE(const Identity identity, archive::on_pool(bus_, begin));
  bus_.log(Level::info, "heads restored",
           {{"source", state_.source}, {"index", state_.index}, {"incarnation", next.number}});
  co_return std::optional(identity);
}

// Old keys still open the beginning of the archive, so a restore would seem to work.
Result<void> Restorer::check_keys_are_new() const {
  const auto is_later = [key = tools_.key()](const auto& report) {
    return archive::has_later_key(key, report.second.mark);
  };
  if (std::ranges::none_of(reports_, is_later)) return {};
  return Error{Code::denied,
               std::string(kOldKeys) +
                   ". Start the head with the keys that dfsctl cluster change-sealing-key has "
                   "saved. To give up all later changes, add --confirm WORD, with the word in " +
                   restoring_path(settings_.directory) + " on the head",
               {{"reason", reason::kConfirm}}};
}

bool Restorer::is_known(const ClusterView& cluster, const NodeReport& report) const {
  const NodeView* const node = cluster.node(report.node);
  return node != nullptr && node->uuid == report.uuid &&
         (node->key == report.key || !settings_.secure);
}

// An absent node may have a newer archive. To go on without it is a decision of the operator, and
// no user can log in yet. So the request must show a word from the disk of this head, or the keys.
Result<void> Restorer::compare_nodes(const ClusterView& cluster, bool confirmed) {
  std::set<NodeId> present;
  std::vector<NodeId> strangers;
  for (const auto& [name, report] : reports_) {
    if (is_known(cluster, report)) {
      present.insert(report.node);
    } else {
      strangers.push_back(report.node);
    }
  }
  std::vector<NodeId> absent;
  for (const NodeView& node : cluster.map().nodes) {
    if (node.state == NodeState::up && !present.contains(node.node)) absent.push_back(node.node);
  }
  const bool has_users = cluster.authentication() == Authentication::required;
  if (!strangers.empty() && has_users) {
    state_.warnings.push_back("the restored state does not know " + names_of(strangers) +
                              "; restart each with a token from dfsctl node token");
  }
  if (absent.empty()) return {};
  const std::string why = names_of(absent) + " did not report, and may have a newer archive";
  state_.warnings.push_back(why);
  if (confirmed || !has_users) return {};
  return Error{Code::denied,
               why + ". Start all nodes and run this again. To go on without them, add --confirm " +
                   "@KEYS, with your copy of the keys; or --confirm WORD, with the word in " +
                   restoring_path(settings_.directory) + " on the head",
               {{"reason", reason::kConfirm}}};
}

Result<uint64_t> Restorer::next_incarnation(const ClusterView& cluster) const {
  uint64_t highest = cluster.incarnation();
  for (const auto& [name, report] : reports_) {
    if (!is_known(cluster, report) && !archive::is_proven(tools_.key(), report.mark)) continue;
    highest = std::max(highest, report.mark.incarnation);
  }
  if (highest + 1 < kIncarnationsMax) return highest + 1;
  return Error{Code::too_large, "the cluster was restored 4095 times; copy its files to a new one"};
}

std::vector<NodeId> Restorer::reported_nodes() const {
  std::vector<NodeId> nodes;
  for (const auto& [name, report] : reports_) nodes.push_back(report.node);
  std::ranges::sort(nodes);
  return nodes;
}

void Restorer::reply(const Envelope& envelope, const Result<RestoreState>& state) {
  if (envelope.header.request == 0) return;
  (void)bus_.reply(state ? reply_to(envelope, *state) : reply_to(envelope, state.error()));
}

void Restorer::receive(const Envelope& envelope) {
  const Result<void> served = dispatch<NodeReport, RestoreHeads, GetStatus>(*this, envelope);
  if (served.code() == Code::unsupported) {
    reply(envelope, Error{Code::unavailable, what_to_do(), {}, 500});
  } else if (!served) {
    reply(envelope, served.error());
  }
}

void Restorer::on(const Envelope&, const NodeReport& report) {
  const std::string name = report.uuid + report.key;
  if (report.cluster != tools_.cluster) return;
  if (reports_.size() < kBatchMax || reports_.contains(name)) reports_[name] = report;
}

void Restorer::on(const Envelope& envelope, const GetStatus&) {
  ClusterStatus status;
  status.cluster = tools_.cluster;
  status.health = "unavailable";
  status.reason = what_to_do();
  status.monitor = bus_.address();
  (void)bus_.reply(reply_to(envelope, status));
}

void Restorer::on(const Envelope& envelope, const RestoreHeads& request) {
  const bool is_same = wanted_ && wanted_->attempt == request.attempt;
  if (is_same && failure_) return reply(envelope, *failure_);
  if (is_same || state_.phase == RestorePhase::working) return reply(envelope, state_);
  if (reports_.size() < request.nodes) {
    return reply(envelope, RestoreState{RestorePhase::waiting, reported_nodes()});
  }
  wanted_ = request;
  failure_.reset();
  state_ = {RestorePhase::working, reported_nodes()};
  reply(envelope, state_);
  asked_.notify();
}

}  // namespace dfs
