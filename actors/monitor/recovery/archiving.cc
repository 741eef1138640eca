#include "actors/monitor/recovery/archiving.h"

#include "actors/archive/marks.h"
#include "actors/monitor/rows/commands.h"
#include "actors/server/ports.h"
#include "messages/cluster/rescue.h"

namespace dfs {

namespace {

constexpr Duration kMarkPeriod = std::chrono::milliseconds(500);
constexpr Duration kAskPeriod = std::chrono::milliseconds(50);
constexpr Duration kNodesAwaited = std::chrono::seconds(2);
constexpr Duration kCallPeriod = kMarkPeriod;
constexpr Duration kProposePause = std::chrono::milliseconds(400);

}  // namespace

Archiving::Archiving(World world)
    : world_(world),
      tools_{world.bus, world.disk, world.settings.archive.secret, world.settings.random_bytes,
             world.identity.cluster},
      reign_(world.bus.random() | 1),
      since_(world.replica.applied()),
      backups_(tools_, world.replica) {
  if (!world.settings.archive.tells_nodes) return;
  const auto is_up = [](const NodeView& node) { return node.state == NodeState::up; };
  if (world.just_started && std::ranges::any_of(world.cluster.map().nodes, is_up)) {
    awaits_until_ = world.bus.now() + kNodesAwaited;
  }
  publish_mark();
}

HeadsMark Archiving::mark() const {
  const uint64_t incarnation = world_.cluster.incarnation();
  const bool restored = incarnation != 0 && incarnation == world_.identity.incarnation;
  HeadsMark mark{tools_.cluster, incarnation, reign_, since_, world_.replica.applied(), restored};
  const ChangeMembers& heads = world_.replica.members();
  MemberId next_voter = heads.last_id + 1;
  size_t voters = 0;
  for (const Member& head : heads.members) {
    if (head.standing == Standing::learner) {
      next_voter = std::min(next_voter, head.id);
    } else {
      ++voters;
      mark.last_voter = std::max(mark.last_voter, head.id);
    }
  }
  if (voters == 1)
    std::tie(mark.only_voter, mark.next_voter) = std::pair(mark.last_voter, next_voter);
  return archive::proven(tools_.key(), std::move(mark));
}

// A node must know that this head is no longer alone before another one leads.
void Archiving::members_changed() {
  if (timer_ == 0) return;
  world_.bus.cancel(timer_);
  publish_mark();
}

// A machine from the past may run a head that the cluster has removed. No member speaks to it.
void Archiving::call_absent_servers() {
  const ChangeMembers& heads = world_.replica.members();
  if (world_.bus.now() < calls_again_ || heads.last_id == 1) return;
  calls_again_ = world_.bus.now() + kCallPeriod;
  CallHead call{mark()};
  for (const Member& head : heads.members) call.brokers.push_back(head.broker);
  for (const NodeView& node : world_.cluster.map().nodes) {
    if (node.state == NodeState::up || !world_.cluster.may_be_head(node.node)) continue;
    const std::string broker =
        server::broker_beside(node.endpoint.substr(0, node.endpoint.find('#')));
    if (broker.empty()) continue;
    (void)world_.bus.send(server::port_beside(broker, server::kLogPort),
                          envelope_of(call, "monitor-replica"));
  }
}

// During a rebuild the nodes keep the marks of the lost heads, so that this head can go past them.
// A first report may get lost, because the brokers do not know the new leader yet.
void Archiving::publish_mark() {
  timer_ = world_.bus.after(awaits_nodes() ? kAskPeriod : kMarkPeriod, [this] { publish_mark(); });
  if (is_outdated() || world_.cluster.recovery() == Recovery::rebuild) return;
  HeadsMark told = mark();
  told.asks = awaits_nodes();
  world_.bus.publish(kHeadsMarkTopic, envelope_of(told));
  call_absent_servers();
}

void Archiving::begin_work() {
  const archive::Settings& settings = world_.settings.archive;
  if (!settings.kept || is_outdated()) return;
  archiver_ = std::make_unique<archive::Archiver>(tools_, settings, world_.replica, world_.calls,
                                                  world_.cluster.map(), [this] { return mark(); });
  for (const NodeId node : holders_) archiver_->note_holder(node);
  checker_ = std::make_unique<archive::Checker>(tools_, settings, world_.machinery, *archiver_);
}

// The nodes repeat their reports, so a command that fails is proposed again.
template <Message M>
void Archiving::propose(const M& command) {
  if (world_.bus.now() < proposes_again_) return;
  proposes_again_ = world_.bus.now() + kProposePause;
  world_.service.propose(command, [](const Result<Outcome>&) {});
}

void Archiving::on(const NodeReport& report) {
  if (report.cluster != tools_.cluster) return;
  const Recovery recovery = world_.cluster.recovery();
  const NodeView* const node = world_.cluster.node(report.node);
  const bool is_known = node != nullptr && node->uuid == report.uuid;
  if (is_known) awaits_until_ = Instant::min();
  if (report.has_archive && is_known) {
    holders_.insert(report.node);
    if (archiver_) archiver_->note_holder(report.node);
  }
  if (recovery == Recovery::rebuild) {
    // The keys may be lost too, so no proof counts. The limit leaves room for later restores.
    const uint64_t known = report.mark.incarnation;
    const bool is_ahead = known >= world_.cluster.incarnation() && known < kIncarnationsMax / 2;
    if (is_ahead) propose(RaiseIncarnation{known});
    return;
  }
  const HeadsMark own = mark();
  if (recovery == Recovery::outdated || own.may_follow(report.mark) ||
      own.has_outgrown(report.mark))
    return;
  if (!archive::is_proven(tools_.key(), report.mark) || report.mark.cluster != tools_.cluster)
    return;
  // A leader that was deposed gets here too. It cannot commit the command.
  if (!std::exchange(behind_, true)) {
    world_.bus.log(Level::error, "a node knows later entries than this leader",
                   {{"node", report.node}, {"its", report.mark.index}, {"own", since_}});
    checker_.reset();
    archiver_.reset();
  }
  propose(NoteOutdated{report.node, report.mark.index});
}

void Archiving::when_deletable(std::function<void(Result<void>)> go) {
  if (is_outdated() || awaits_nodes() || world_.cluster.recovery() == Recovery::restore) {
    return go(Error{Code::busy, "the heads may not know all files yet; ask again later", {}, 2000});
  }
  archiver_ ? archiver_->when_archived(std::move(go)) : go({});
}

// A node that is down has no current copy, so its removal does not wait.
Result<void> Archiving::check_can_spare(NodeId node) {
  if (!archiver_ || !world_.cluster.is_up(node)) return {};
  return archiver_->check_can_spare(node);
}

Result<Answer<ReadBackup>> Archiving::read_backup(const ReadBackup& request) {
  return backups_.read(request, world_.cluster.incarnation());
}

Result<ArchiveCheck> Archiving::check(const CheckArchive& request) {
  if (checker_ && world_.settings.archive.open_table) return checker_->check(request);
  return Error{Code::invalid,
               world_.settings.archive.kept
                   ? "the heads write no archive now; see dfsctl cluster status"
                   : "the heads keep no archive; remove their setting archive = false"};
}

}  // namespace dfs
