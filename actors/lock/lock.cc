#include "actors/lock/lock.h"

#include "actors/accounts/passwords/first_password.h"
#include "actors/lock/lock_state.h"

namespace dfs {

namespace {

constexpr Duration kFoundAgain = std::chrono::seconds(1);
constexpr Duration kLookAgain = std::chrono::milliseconds(200);
constexpr Duration kTellAgain = std::chrono::minutes(1);
constexpr const char* kReplicaService = "lock-replica";

}  // namespace

Result<void> check(const LockSettings& settings) {
  if (settings.ticket_lasts < std::chrono::seconds(1)) {
    return {Code::invalid, "ticket_lasts must be at least 1 s"};
  }
  if (settings.lock_lease < kLeaseTicks * std::chrono::milliseconds(10)) {
    return {Code::invalid, "lock_lease must be at least 80 ms"};
  }
  if (settings.password_checks_max == 0) {
    return {Code::invalid, "password_checks_max must be above zero"};
  }
  return {};
}

Lock::State::State(Bus& bus_, Replica& replica_, lock::LockMachine& machine_, Table& table_,
                   LockSettings settings_, MonitorFacts host_)
    : Service(bus_, replica_, table_),
      bus(bus_),
      replica(replica_),
      machine(machine_),
      table(table_),
      settings(std::move(settings_)),
      host(std::move(host_)),
      passwords(bus_, settings.password_checks_max, settings.password_waits_max),
      locks(*this, bus_, replica_, machine_, settings.lock_lease, settings.fence_key,
            [this](const Envelope& envelope, const lock::LockService::Asker& asker,
                   const std::string& what) { deny(envelope, asker.user, what); }) {
  machine.listen_to_locks(
      [this](const Command& command, const lock::LockWork& work) { locks.applied(command, work); });
  machine.listen([this](const lock::LockMachine::Change& change) { applied(change); });
}

Lock::State::~State() {
  cancel_timers();
  machine.listen_to_locks(nullptr);
  machine.listen(nullptr);
}

void Lock::State::cancel_timers() {
  bus.cancel(reign.publish_timer);
  bus.cancel(reign.denials_timer);
  bus.cancel(reign.tidy_timer);
  bus.cancel(reign.follow_timer);
}

void Lock::State::start() {
  opened = true;
  announcer.emplace(bus, settings.announce_period);
  announcer->begin(kReplicaService);
}

void Lock::State::lead() {
  if (stopping || leading) return;
  leading = true;
  ++reigns;
  reign = Reign();
  begin();
}

void Lock::State::begin() {
  if (founded()) return serve();
  if (machine.has_taken_over() || host.is_new()) {
    scope.spawn(found());
    return;
  }
  if (!reign.told_waiting || bus.now() - *reign.told_waiting >= kTellAgain) {
    reign.told_waiting = bus.now();
    bus.log(Level::info,
            "waiting for the users and locks of the earlier version: start its heads with this "
            "one; where `dfsd lock` has a process of its own, start that, too");
  }
  reign.tidy_timer = bus.after(kLookAgain, [this] { begin(); });
}

// The first leader of a new cluster does this; should it end before, the next one.
Task<void> Lock::State::found() {
  const uint64_t in = reigns;
  founding = true;
  if (first_password.empty()) {
    first_password = lock::new_first_password(settings.random_bytes);
    // Told before it is of any use: should this head die in between, it founds again with another.
    if (settings.founding) settings.founding(first_password);
  }
  Result<PasswordHash> hash = DFS_AWAIT(hash_of(first_password));
  if (in != reigns) co_return;
  if (!hash) {
    found_later(hash.error());
    co_return;
  }
  const SignKeys keys = make_sign_keys(settings.random_bytes(kSeedBytes));
  lock::FoundUsers command;
  command.cluster = host.cluster();
  command.secret.bytes = keys.secret;
  command.verify_key.bytes = keys.verify_key;
  command.password = std::move(*hash);
  command.sign_up = settings.sign_up;
  propose(command, [this, cluster = command.cluster](const Result<Outcome>& outcome) {
    if (!outcome) return found_later(outcome.error());
    first_password.clear();
    bus.log(Level::info, "users founded", {{"cluster", cluster}});
    serve();
    end_founding();
  });
}

void Lock::State::found_later(const Error& why) {
  command_failed("FoundUsers", why);
  reign.tidy_timer = bus.after(kFoundAgain, [this] {
    end_founding();
    if (!stopping) scope.spawn(found());
  });
}

void Lock::State::end_founding() {
  founding = false;
  for (const auto& then : std::exchange(after_founding, {})) then();
}

void Lock::State::serve() {
  learn_tickets();
  publish_tickets();
  locks.begin();
  reign.announcer = std::make_unique<Announcer>(bus, settings.announce_period);
  reign.announcer->begin(kLockService, replica.term());
  tidy();
  if (settings.outside.directory) follow_directory_after(Duration::zero());
}

void Lock::State::follow() {
  if (!std::exchange(leading, false)) return;
  ++reigns;
  locks.end();
  cancel_timers();
  reign = Reign();
  end_founding();
}

void Lock::State::stop() {
  stopping = true;
  announcer.reset();
  reign.announcer.reset();
  locks.end();
  cancel_timers();
  scope.clear();
}

void Lock::State::command_failed(const char* name, const Error& error) {
  if (stopping) return;
  bus.log(Level::error, "the lock actor's command was not logged",
          {{"command", name}, {"error", error.describe()}});
}

Lock::Lock(Bus& bus, Replica& replica, lock::LockMachine& machine, Table& rows,
           LockSettings settings, MonitorFacts host)
    : state_(std::make_unique<State>(bus, replica, machine, rows, std::move(settings),
                                     std::move(host))) {}

Lock::~Lock() = default;

void Lock::start(std::function<void(Result<void>)> ready) {
  state_->start();
  ready({});
}

void Lock::lead() {
  state_->lead();
}

void Lock::follow() {
  state_->follow();
}

void Lock::after_founding(std::function<void()> then) {
  if (!state_->founding) return then();
  state_->after_founding.push_back(std::move(then));
}

void Lock::receive(Envelope envelope) {
  state_->receive(envelope);
}

Result<std::vector<Ending>> Lock::endings() {
  Rows rows(state_->table);
  return state_->endings.soon(rows, state_->replica.time_ms(), state_->ticket_ms(),
                              state_->bus.now());
}

bool Lock::is_addressed(const Envelope& envelope) {
  return envelope.header.to == kLockService || envelope.header.to == kReplicaService;
}

void Lock::stop(std::function<void()> stopped) {
  state_->stop();
  stopped();
}

}  // namespace dfs
