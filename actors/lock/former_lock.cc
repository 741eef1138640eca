#include "actors/lock/former_lock.h"

#include "actors/accounts/machine/rows.h"
#include "actors/accounts/passwords/first_password.h"
#include "actors/lock/lock_machine.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/crypto/hand_over.h"
#include "messages/users.h"

namespace dfs {

namespace {

constexpr Duration kAgain = std::chrono::milliseconds(200);
constexpr Duration kDeadline = std::chrono::seconds(5);
// To be told too late that somebody serves "lock" does no harm, but users wait for the hand-over.
constexpr Duration kLookDeadline = std::chrono::milliseconds(500);
constexpr size_t kRowBytesMax = 256 << 10;  // of a part
constexpr size_t kRowsMax = 1024;
// Rows of the replica itself begin with a zero byte.
constexpr std::string_view kFirstKey = "\x01";

// Applies the former log: that of the lock actor alone.
class FormerMachine : public StateMachine {
 public:
  bool knows(Type type) const override {
    return machine_.knows(type) || type == Type::BecomeLeader || type == Type::ChangeMembers;
  }
  Outcome apply(const Command& command, Table& table, Batch& batch) override {
    if (machine_.knows(command.type)) return machine_.apply(command, table, batch);
    return {Type::None, {}};
  }
  void applied(const Command& command, const Outcome& outcome) override {
    if (machine_.knows(command.type)) machine_.applied(command, outcome);
  }
  Result<void> loaded(Table& table) override { return machine_.loaded(table); }

 private:
  lock::LockMachine machine_;
};

ReplicaSettings replica_settings(const FormerLockSettings& settings) {
  ReplicaSettings replica = settings.replica;
  replica.directory = settings.directory;
  replica.group = lock::kActor;
  replica.numbers_given = true;
  replica.level = 1;
  return replica;
}

}  // namespace

struct FormerLock::State {
  State(Bus& bus_, Disk& disk_, Table& table_, FormerLockSettings settings_)
      : bus(bus_),
        disk(disk_),
        table(table_),
        settings(std::move(settings_)),
        replica(bus_, disk_, table_, machine, replica_settings(settings)),
        calls(bus_) {}

  Task<void> run();
  Task<Result<void>> look();
  Task<bool> is_served();
  Task<void> hand_over();
  Task<void> hand_over_nothing();
  Task<void> renew_first_password();
  Task<Result<HandOverReply>> send(HandOver part);
  Result<HandOver> next_part(const std::string& from);
  // The cluster is new, or comes from a version without users.
  bool is_first() const { return !own && identity.member == 1 && !was_founded; }
  void open();
  void close(std::function<void()> closed);

  Bus& bus;
  Disk& disk;
  Table& table;
  const FormerLockSettings settings;
  FormerMachine machine;
  Replica replica;
  Calls calls;
  Identity identity;            // of the head
  std::optional<Identity> own;  // of the former data; nothing: there are none
  bool was_founded = false;
  bool opened = false;
  bool over = false;
  TaskScope scope;
};

// Waits until it is known who the head is.
Task<Result<void>> FormerLock::State::look() {
  struct Found {
    Result<std::optional<Identity>> head{std::optional<Identity>()};
    Result<std::optional<Identity>> own{std::optional<Identity>()};
    Result<bool> was_founded{false};
  };
  while (true) {
    const auto found = std::make_shared<Found>();
    const Result<void> ran = DFS_AWAIT(dfs::run(bus, [found, &disk = disk, settings = settings] {
      found->head = settings.identity();
      found->own = load_identity(disk, settings.directory);
      found->was_founded = settings.was_founded();
    }));
    if (ran && !found->head) co_return found->head.error();
    if (ran && !found->own) co_return found->own.error();
    if (ran && *found->head) {
      identity = **found->head;
      own = *found->own;
      was_founded = found->was_founded && *found->was_founded;
      co_return Result<void>();
    }
    DFS_AWAIT(sleep(bus, kAgain));
  }
}

Task<void> FormerLock::State::run() {
  const Result<void> looked = DFS_AWAIT(look());
  if (!looked) {
    bus.log(Level::error, "the users and locks of the earlier version cannot be read",
            {{"why", looked.error().describe()}});
    co_return;
  }
  bus.set_address(std::string(lock::kActor) + "/" + std::to_string(identity.member));
  if (own) open();
  while (true) {
    const bool served = DFS_AWAIT(is_served());
    if (served) break;
    if (replica.leading()) {
      DFS_AWAIT(hand_over());
    } else if (is_first()) {
      DFS_AWAIT(hand_over_nothing());
    }
    DFS_AWAIT(sleep(bus, kAgain));
  }
  if (settings.founding && is_first()) DFS_AWAIT(renew_first_password());
  bus.log(
      Level::info,
      "the monitors keep users and locks now: `dfsd lock` is no longer needed, and its data may be "
      "removed",
      {{"directory", settings.directory}});
  over = true;
  if (opened) replica.close([] {});
}

void FormerLock::State::open() {
  own->member = identity.member;
  replica.open(*own, bus.endpoint(), settings.broker, false, [this](const Result<void>& outcome) {
    opened = outcome.ok();
    if (outcome) return;
    bus.log(Level::error, "the users and locks of the earlier version cannot be read",
            {{"why", outcome.error().describe()}});
  });
}

Task<bool> FormerLock::State::is_served() {
  CallOptions options;
  options.deadline = kLookDeadline;
  const Result<Answer<GetTicketKeys>> answer =
      DFS_AWAIT(calls.ask<GetTicketKeys>(kLockService, GetTicketKeys{}, std::move(options)));
  co_return answer.ok();
}

Task<Result<HandOverReply>> FormerLock::State::send(HandOver part) {
  CallOptions options;
  options.deadline = kDeadline;
  const Result<Answer<HandOver>> answer =
      DFS_AWAIT(calls.ask<HandOver>("monitor", std::move(part), std::move(options)));
  if (!answer) {
    if (!is_retryable(answer.code())) {
      bus.log(Level::warn, "the monitor takes no users and locks of the earlier version",
              {{"why", answer.error().describe()}});
    }
    co_return answer.error();
  }
  co_return answer->message;
}

// `until` is empty at the end.
Result<HandOver> FormerLock::State::next_part(const std::string& from) {
  HandOver part;
  part.from.bytes = from;
  size_t bytes = 0;
  DFS_CHECK(table.scan(from, {}, [&](std::string_view key, std::string_view value) {
    if (bytes >= kRowBytesMax || part.rows.size() >= kRowsMax) {
      part.until.bytes = key;
      return false;
    }
    if (key == lock::keys::numbers()) return true;  // of the former log
    bytes += key.size() + value.size();
    part.rows.push_back({Blob{std::string(key)}, Blob{std::string(value)}});
    return true;
  }));
  part.last = part.until.bytes.empty();
  part.numbers = replica.applied();
  return part;
}

Task<void> FormerLock::State::hand_over() {
  std::string from(kFirstKey);
  uint64_t rows = 0;
  while (replica.leading()) {
    Result<HandOver> part = next_part(from);
    if (!part) co_return;
    from = part->until.bytes;
    rows += part->rows.size();
    const Result<HandOverReply> sent = DFS_AWAIT(send(std::move(*part)));
    if (!sent) co_return;
    if (!sent->over) continue;
    bus.log(Level::info, "users and locks are handed over to the monitors", {{"rows", rows}});
    co_return;
  }
}

Task<void> FormerLock::State::hand_over_nothing() {
  HandOver nothing;
  nothing.from.bytes = kFirstKey;
  nothing.last = true;
  (void)DFS_AWAIT(send(std::move(nothing)));
}

// Whoever starts this actor expects the password from it.
Task<void> FormerLock::State::renew_first_password() {
  HandOver question;
  question.from.bytes = kFirstKey;
  const Result<HandOverReply> answer = DFS_AWAIT(send(question));
  if (!answer || !answer->unused) co_return;
  const std::string password = lock::new_first_password(settings.random_bytes);
  const auto hash = std::make_shared<Result<PasswordHash>>(PasswordHash());
  const Result<void> ran = DFS_AWAIT(dfs::run(
      bus, [hash, password, salt = settings.random_bytes(kSaltBytes),
            cost = settings.password_cost] { *hash = hash_password(password, salt, cost); }));
  if (!ran || !*hash) co_return;
  settings.founding(password);
  question.first_password = **hash;
  const Result<HandOverReply> sent = DFS_AWAIT(send(std::move(question)));
  if (!sent) co_return;
  const auto noted = std::make_shared<Result<void>>();
  (void)DFS_AWAIT(dfs::run(bus, [noted, note = settings.note_founded] { *noted = note(); }));
}

void FormerLock::State::close(std::function<void()> closed) {
  scope.clear();
  if (!opened) return closed();
  replica.close(std::move(closed));
}

FormerLock::FormerLock(Bus& bus, Disk& disk, Table& table, FormerLockSettings settings)
    : state_(std::make_unique<State>(bus, disk, table, std::move(settings))) {}

FormerLock::~FormerLock() = default;

void FormerLock::start(std::function<void(Result<void>)> ready) {
  state_->scope.spawn(state_->run());
  ready({});
}

void FormerLock::receive(Envelope envelope) {
  if (!state_->replica.receive(envelope)) (void)state_->calls.receive(envelope);
}

void FormerLock::link_down(const Link& link) {
  state_->replica.link_down(link);
  state_->calls.link_down(link);
}

void FormerLock::stop(std::function<void()> stopped) {
  state_->close(std::move(stopped));
}

bool FormerLock::is_over() const {
  return state_->over;
}

}  // namespace dfs
