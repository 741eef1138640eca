#include "actors/monitor/rescue/rescuer.h"

#include "actors/monitor/rescue/rescue_run.h"
#include "broker/backoff.h"

namespace dfs::rescue {

namespace {

constexpr Duration kHoldPeriod = std::chrono::milliseconds(250);
constexpr Duration kSetAsideLook = std::chrono::milliseconds(50);
constexpr Duration kRescuePauseMax = std::chrono::seconds(5);
constexpr Duration kStuckAfter = std::chrono::seconds(15);
constexpr Duration kTellAgain = std::chrono::minutes(10);

}  // namespace

void Rescuer::begin() {
  scope_.spawn(work());
  scope_.spawn(hold_nodes());
}

void Rescuer::table_lost() {
  ++losses_;
  is_busy_ = true;
  if (const auto loss = world_.head.replica.setting_aside()) holds_nodes_ |= holds_nodes_for(*loss);
  changed_.notify();
}

// After a restore on this machine, the nodes must serve that restore.
bool Rescuer::holds_nodes_for(const TableLoss& loss) const {
  return loss.was_alone && loss.member == identity_.member;
}

void Rescuer::learn_brokers(const std::vector<std::string>& brokers) {
  for (const std::string& broker : brokers) {
    if (broker != world_.head.settings.broker && !broker.empty())
      world_.head.bus.add_broker(broker);
  }
}

Task<void> Rescuer::work() {
  Bus& bus = world_.head.bus;
  while (true) {
    while (world_.head.replica.setting_aside()) DFS_AWAIT(sleep(bus, kSetAsideLook));
    const uint64_t losses = losses_;
    const Result<bool> has_rescued = DFS_AWAIT(rescue_next());
    if (!has_rescued) {
      bus.log(Level::error, "lost tables not read", {{"why", has_rescued.error().text}});
      DFS_AWAIT(sleep(bus, kStuckAfter));
    } else if (!*has_rescued && losses == losses_) {
      is_busy_ = holds_nodes_ = false;
      while (!is_busy_) DFS_AWAIT(changed_.wait());
    }
  }
}

// False: no table waits.
Task<Result<bool>> Rescuer::rescue_next() {
  Bus& bus = world_.head.bus;
  const std::string& home = world_.machinery.replica.directory;
  const auto list = [&disk = world_.disk, home] { return lost_tables(disk, home); };
  DFS_AWAIT_VALUE(const std::vector<LostTable> waiting, archive::on_pool(bus, list));
  if (waiting.empty()) {
    const auto look = [&disk = world_.disk, home] { return keeps_lost_table(disk, home); };
    DFS_AWAIT_VALUE(keeps_table_, archive::on_pool(bus, look));
    co_return false;
  }
  const bool holds = holds_nodes_for(waiting.front().loss);
  holds_nodes_ |= holds;
  changed_.notify();
  learn_brokers(world_.head.settings.other_brokers);
  RescueRun run(world_, waiting.front(), holds);
  Backoff backoff(kSetAsideLook, kRescuePauseMax);
  for (Instant tell_at = bus.now() + kStuckAfter;;) {
    const Result<void> done = DFS_AWAIT(run.go_on());
    if (done) break;
    DFS_AWAIT(sleep(bus, backoff.next()));
    if (bus.now() < tell_at) continue;
    tell_at = bus.now() + kTellAgain;
    is_stuck_ = true;
    bus.log(Level::warn, "the rescue of files waits", {{"why", done.error().describe()}});
    DFS_AWAIT(run.tell_trouble(done.error().text));
  }
  is_stuck_ = false;
  bus.log(Level::info, "rescue ended",
          {{"table", run.lost().directory}, {"kept", uint64_t{run.keeps_table()}}});
  const auto retire = [&disk = world_.disk, lost = run.lost(), keeps = run.keeps_table()] {
    return retire_lost_table(disk, lost, keeps);
  };
  DFS_AWAIT_OK(archive::on_pool(bus, retire));
  co_return true;
}

Task<void> Rescuer::hold_nodes() {
  while (true) {
    while (!holds_nodes_) DFS_AWAIT(changed_.wait());
    HeadsMark mark{identity_.cluster,
                   std::max(identity_.incarnation, world_.head.cluster.incarnation())};
    mark.only_voter = identity_.member;
    mark.lost = true;
    world_.head.bus.publish(kHeadsMarkTopic, envelope_of(mark));
    DFS_AWAIT(sleep(world_.head.bus, kHoldPeriod));
  }
}

}  // namespace dfs::rescue
