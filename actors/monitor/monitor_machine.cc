#include "actors/monitor/monitor_machine.h"

#include <algorithm>

#include "actors/lock/rows.h"
#include "actors/monitor/former_homes.h"
#include "actors/monitor/monitor.h"
#include "actors/monitor/operation_table.h"

namespace dfs {

namespace {

// One command on its way through its operation.
struct Work {
  const Command& command;
  Table& table;
  Batch& batch;
  const ClusterView& cluster;
  const lock::LockMachine* lock;
  std::vector<Event> events;
};

template <Message Request, Fielded Reply>
Outcome perform(Result<Reply> (*operation)(VersionedRows&, const Request&), Work& work) {
  VersionedRows rows(work.table, work.command, work.cluster.voters(), work.lock,
                     work.cluster.level());
  return dfs::perform(operation, work.command, rows, work.batch, work.events);
}

Outcome dispatch_command(Work& work) {
  const Type type = work.command.type;
  Outcome outcome;
  const auto apply = [&](auto operation) { outcome = perform(operation, work); };
  if (find_operation(kRequests, type, apply) || find_operation(kCommands, type, apply)) {
    return outcome;
  }
  return not_understood(work.command);
}

bool is_of_cluster(std::string_view key) {
  return key == keys::cluster() || key == keys::heads() || key == keys::rebuild() ||
         key[0] == keys::kNode || key[0] == keys::kPool;
}

// These add to the tree. All else may move a directory, or change who may search it.
bool leaves_directories(Type type) {
  switch (type) {
    case Type::MakeDir:
    case Type::CommitFile:
    case Type::CommitFiles:
    case Type::CopyFile:
    case Type::CopyFiles:
    case Type::MakeLink:
    case Type::SetXattr:
    case Type::MakeInode:
    case Type::CommitWrites:
    case Type::SetFileLock:
    case Type::ReserveObjects:
      return true;
    default:
      return false;
  }
}

}  // namespace

MonitorMachine::MonitorMachine(Table& table) : table_(table), lock_rows_(table, kLockRows) {}

Result<bool> knows_users(Table& table) {
  const auto numbers = Section(table, kLockRows).get(lock::keys::numbers());
  if (!numbers) return numbers.error();
  return numbers->has_value();
}

bool MonitorMachine::knows(Type type) const {
  const auto found = [](auto) {};
  return find_operation(kRequests, type, found) || find_operation(kCommands, type, found) ||
         lock_.knows(type);
}

uint32_t MonitorMachine::level_of(Type type) const {
  if (lock_.knows(type)) return lock_.level_of(type);
  return std::max(level_in(kRequests, type), level_in(kCommands, type));
}

Outcome MonitorMachine::apply_for_lock(const Command& command, Batch& batch) {
  lock_.set_voters(cluster_.voters());
  Batch changes;
  Outcome outcome = lock_.apply(command, lock_rows_, changes);
  lock_rows_.add(changes, batch);
  return outcome;
}

Outcome MonitorMachine::apply(const Command& command, Table& table, Batch& batch) {
  if (lock_.knows(command.type)) return apply_for_lock(command, batch);
  const size_t before = batch.changes().size();
  Work work{command, table, batch, cluster_, &lock_, {}};
  Outcome outcome = dispatch_command(work);
  for (size_t i = before; i < batch.changes().size() && !cluster_changed_; ++i) {
    const auto& [key, value] = batch.changes()[i];
    cluster_changed_ = is_of_cluster(key);
    if (key[0] == keys::kGroup && value) groups_changed_.emplace_back(read_u32(key, 1), *value);
  }
  events_ = std::move(work.events);
  return outcome;
}

void MonitorMachine::applied(const Command& command, const Outcome& outcome) {
  if (lock_.knows(command.type)) return lock_.applied(command, outcome);
  if (!leaves_directories(command.type)) ways_.forget();
  const Epoch epoch = cluster_.map().epoch;
  // A group may change with every commit; to load all of them each time would take too long.
  for (const auto& [group, value] : std::exchange(groups_changed_, {})) {
    const auto row = decode<GroupRow>(value);
    DFS_ASSERT(row.ok());
    if (!cluster_changed_) cluster_.set_group(group, *row);
  }
  if (cluster_changed_) {
    const Result<void> reloaded = load_cluster(table_);
    DFS_ASSERT(reloaded.ok());
  }
  if (outcome.type == Type::Error || !listener_) return;
  listener_(Change{command, events_, cluster_.map().epoch != epoch});
}

Result<void> MonitorMachine::loaded(Table& table) {
  DFS_CHECK(lock_.loaded(lock_rows_));
  return load_cluster(table);
}

Result<void> MonitorMachine::load_cluster(Table& table) {
  ways_.forget();
  Rows rows(table);
  auto cluster = ClusterView::load(rows);
  if (!cluster) return cluster.error();
  cluster_ = std::move(*cluster);
  cluster_changed_ = false;
  groups_changed_.clear();
  return {};
}

}  // namespace dfs
