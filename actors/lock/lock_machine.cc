#include "actors/lock/lock_machine.h"

#include "actors/lock/command_table.h"

namespace dfs::lock {

namespace {

// One command on its way through its operation.
struct Work {
  const Command& command;
  Table& table;
  Batch& batch;
  uint32_t voters;
  std::vector<Event> events;
};

template <Message Request, Fielded Reply>
Outcome perform(Result<Reply> (*operation)(PendingRows&, const Request&), Work& work) {
  PendingRows rows(work.table, work.command, work.voters, kActor);
  return dfs::perform(operation, work.command, rows, work.batch, work.events);
}

Outcome dispatch_command(Work& work) {
  Outcome outcome;
  const auto apply = [&](auto operation) { outcome = perform(operation, work); };
  if (find_operation(kCommands, work.command.type, apply)) return outcome;
  return not_understood(work.command);
}

}  // namespace

Outcome LockMachine::apply_to_locks(const Command& command, Table& table, Batch& batch) {
  lock_work_ = {};
  Outcome outcome = apply_lock_command(locks_, command, voters_, batch, lock_work_);
  PendingRows rows(table, command, voters_, kActor);
  for (LockEvent& event : lock_work_.events) rows.note(event.topic, std::move(event.fields));
  rows.commit(batch);
  events_ = rows.take_events();
  return outcome;
}

void LockMachine::rename_user(const std::string& former, const std::string& name, Batch& batch) {
  for (const LockId lock : locks_.rename_user(former, name)) {
    batch.put(keys::lock(lock), encode_row(*locks_.find(lock)));
  }
}

bool LockMachine::knows(Type type) const {
  return is_lock_command(type) || find_operation(kCommands, type, [](auto) {});
}

uint32_t LockMachine::level_of(Type type) const {
  return std::max(2u, level_in(kCommands, type));
}

Outcome LockMachine::apply(const Command& command, Table& table, Batch& batch) {
  if (ahead_ == 0) return apply_numbered(command, table, batch);
  Command numbered = command;
  numbered.index = number_of(command.index);
  return apply_numbered(numbered, table, batch);
}

Outcome LockMachine::apply_numbered(const Command& command, Table& table, Batch& batch) {
  tickets_changed_ = false;
  changed_basis_ = nullptr;
  if (is_lock_command(command.type)) return apply_to_locks(command, table, batch);
  const size_t before = batch.changes().size();
  Work work{command, table, batch, voters_, {}};
  Outcome outcome = dispatch_command(work);
  for (size_t i = before; i < batch.changes().size(); ++i) {
    const std::string& key = batch.changes()[i].first;
    tickets_changed_ |= key[0] == keys::kRevocation || key[0] == keys::kTicketKey;
    const bool founds = !founded_ && key == keys::users();
    if (founds || key == keys::numbers()) changed_basis_ = &table;
  }
  events_ = std::move(work.events);
  return outcome;
}

void LockMachine::applied(const Command& command, const Outcome& outcome) {
  if (changed_basis_ != nullptr) {
    const Result<void> reloaded = loaded(*std::exchange(changed_basis_, nullptr));
    DFS_ASSERT(reloaded.ok());
  }
  if (is_lock_command(command.type) && lock_listener_) lock_listener_(command, lock_work_);
  if (outcome.type == Type::Error || !listener_) return;
  listener_(Change{command, events_, tickets_changed_});
}

Result<void> LockMachine::loaded(Table& table) {
  locks_ = LockTable();
  DFS_CHECK(load_locks(table, locks_));
  Rows rows(table);
  auto numbers = rows.get<NumbersRow>(keys::numbers());
  if (!numbers) return numbers.error();
  auto users = rows.get<UsersRow>(keys::users());
  if (!users) return users.error();
  ahead_ = numbers->value_or(NumbersRow()).ahead;
  taken_over_ = numbers->has_value();
  founded_ = taken_over_ && users->has_value();
  return {};
}

}  // namespace dfs::lock
