#include "actors/lock/lock.h"

#include <cstdlib>
#include <optional>

#include "actors/accounts/accounts.h"
#include "actors/lock/lock_desk.h"
#include "actors/lock/lock_service.h"
#include "actors/replica/event_rows.h"
#include "actors/targets/target_desk.h"
#include "broker/announcer.h"
#include "messages/events.h"
#include "messages/heads.h"

namespace dfs {

namespace {

constexpr const char* kReplicaService = "lock-replica";

// Requests to the monitor have numbers without this bit: clients count from 1.
constexpr uint64_t kOfLock = uint64_t{1} << 63;

// Any head answers these, in its own way; all else is the leader's.
bool is_for_any_head(Type type) {
  return type == Type::ListHeads || type == Type::Ping;
}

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

// It answers what is asked about the heads, and hands all other requests to its parts.
struct Lock::State : Service {
  State(Bus& bus_, Replica& replica_, lock::LockMachine& machine_, Table& table,
        LockSettings settings_, MonitorFacts host_);
  ~State() override;

  void start();
  void lead();
  void serve();
  void follow();
  void stop();
  void applied(const lock::LockMachine::Change& change);
  bool founded() const override { return machine.founded(); }
  // Requests to the monitor may have the same numbers.
  void stamp(Command& command) const override;

  void receive(Envelope& envelope);
  void on(const Envelope& envelope, const ListHeads& request);
  void on(const Envelope& envelope, const TransferLead& request);
  void on(const Envelope& envelope, const Ping& request);
  void on(const Envelope& envelope, const GetHeadsTime& request);
  void on(const Envelope& envelope, const ReadEvents& request);

  Bus& bus;
  Replica& replica;
  lock::LockMachine& machine;
  LockSettings settings;
  const MonitorFacts host;
  bool stopping = false;
  std::optional<Announcer> announcer;       // of what any head serves
  std::optional<Announcer> lead_announcer;  // of what the leader serves
  lock::Accounts accounts;
  lock::LockService locks;
  lock::LockDesk lock_desk;
  lock::TargetDesk targets;
};

Lock::State::State(Bus& bus_, Replica& replica_, lock::LockMachine& machine_, Table& table,
                   LockSettings settings_, MonitorFacts host_)
    : Service(bus_, replica_, table),
      bus(bus_),
      replica(replica_),
      machine(machine_),
      settings(std::move(settings_)),
      host(std::move(host_)),
      accounts(*this, bus_, replica_, table, settings, host, stopping,
               {.has_taken_over = [this] { return machine.has_taken_over(); },
                .last_number = [this] { return machine.number_of(replica.applied()); },
                .serve = [this] { serve(); }}),
      locks(*this, bus_, replica_, machine_, settings.lock_lease, settings.fence_key,
            [this](const Envelope& envelope, const lock::LockService::Asker& asker,
                   const std::string& what) { accounts.audit().deny(envelope, asker.user, what); }),
      lock_desk(*this, machine_, locks, accounts.tickets(), accounts.audit(), host),
      targets(
          *this, replica_, table,
          [this](Rows& rows, const std::string& shown) {
            return accounts.access_keys().check_gateway_key(rows, shown);
          },
          [this](const ReadTargetEvents& request) { return host.target_events(request); }) {
  machine.listen_to_locks(
      [this](const Command& command, const lock::LockWork& work) { locks.applied(command, work); });
  machine.listen([this](const lock::LockMachine::Change& change) { applied(change); });
}

Lock::State::~State() {
  machine.listen_to_locks(nullptr);
  machine.listen(nullptr);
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
  accounts.lead();
}

void Lock::State::serve() {
  accounts.tickets().refresh();
  locks.begin();
  lead_announcer.emplace(bus, settings.announce_period);
  lead_announcer->begin(kLockService, replica.term());
  accounts.begin_upkeep();
}

void Lock::State::follow() {
  if (!std::exchange(leading, false)) return;
  ++reigns;
  locks.end();
  lead_announcer.reset();
  accounts.follow();
}

void Lock::State::stop() {
  stopping = true;
  announcer.reset();
  lead_announcer.reset();
  locks.end();
  accounts.stop();
}

// Every head sees every change; the one that leads tells the world.
void Lock::State::applied(const lock::LockMachine::Change& change) {
  if (change.tickets_changed || change.command.type == Type::IssueToken ||
      change.command.type == Type::IssueAccessKey) {
    accounts.tokens_changed();
  }
  if (!serving()) return;
  for (const Event& event : change.events) {
    bus.publish(kEventTopic + event.topic, envelope_of(event));
  }
  if (change.tickets_changed) accounts.tickets().refresh();
}

void Lock::State::stamp(Command& command) const {
  if (command.request != 0) command.request ^= kOfLock;
}

void Lock::State::receive(Envelope& envelope) {
  const Type type = envelope.header.type;
  // An error is somebody's answer; answering it could go on for ever.
  if (type == Type::Error) return;
  if (stopping) {
    return refuse(envelope, Error{Code::stopping, "the lock actor is shutting down; ask again"});
  }
  if (!serving() && !is_for_any_head(type)) return refuse(envelope, not_serving());
  if (lock_desk.receive(envelope) || accounts.receive(envelope)) return;
  if (lock::serve_if_among<ReadTargetEvents, HoldTarget>(*this, targets, envelope)) return;
  const Result<void> understood =
      dispatch<ListHeads, TransferLead, Ping, ReadEvents, GetHeadsTime>(*this, envelope);
  if (!understood) refuse(envelope, understood.error());
}

void Lock::State::on(const Envelope& envelope, const ListHeads& request) {
  if (accounts.tickets().refused_outsider(envelope)) return;
  if (!request.stale && !serving()) return refuse(envelope, not_serving());
  answer_with(envelope, Result<HeadList>(replica.status()));
}

void Lock::State::on(const Envelope& envelope, const TransferLead& request) {
  if (auto admin = accounts.tickets().admin_of(envelope); !admin)
    return refuse(envelope, admin.error());
  replica.transfer(request, [this, origin = origin_of(envelope)](const Result<MemberId>& leader) {
    if (!leader) return refuse(origin, leader.error());
    answer_with(origin, Result<TransferLeadReply>(TransferLeadReply{*leader}));
  });
}

void Lock::State::on(const Envelope& envelope, const Ping& request) {
  answer_with(envelope, Result<Pong>(Pong{request.nonce, bus.address()}));
}

void Lock::State::on(const Envelope& envelope, const GetHeadsTime&) {
  const int64_t now_ms = replica.time_ms();
  const bool steps = std::abs(bus.wall_ms() - now_ms) > kClockSkewMs ||
                     replica.latest_ms() - now_ms > kClockSkewMs;
  answer_with(envelope, Result<HeadsTime>(HeadsTime{now_ms, steps || replica.doubts_time()}));
}

void Lock::State::on(const Envelope& envelope, const ReadEvents& request) {
  if (auto admin = accounts.tickets().admin_of(envelope); !admin)
    return refuse(envelope, admin.error());
  ReadEvents current = request;
  current.stale = false;
  read(envelope, current, [this](Rows& rows, const ReadEvents& asked) {
    return read_events(rows, machine.number_of(replica.applied()), asked, lock::kActor);
  });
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

void Lock::tickets_changed() {
  if (state_->serving()) state_->accounts.tickets().refresh();
}

void Lock::follow() {
  state_->follow();
}

void Lock::after_founding(std::function<void()> then) {
  state_->accounts.after_founding(std::move(then));
}

void Lock::receive(Envelope envelope) {
  state_->receive(envelope);
}

Result<std::vector<Ending>> Lock::endings() {
  return state_->accounts.endings();
}

Result<void> Lock::check_gateway_key(Rows& rows, const std::string& shown) {
  return state_->accounts.access_keys().check_gateway_key(rows, shown);
}

LockSettings& Lock::settings() {
  return state_->settings;
}

void Lock::use(lock::OutsideLogIns outside) {
  state_->settings.outside = std::move(outside);
  if (state_->serving()) state_->accounts.follow_directory();
}

bool Lock::is_addressed(const Envelope& envelope) {
  return envelope.header.to == kLockService || envelope.header.to == kReplicaService;
}

void Lock::stop(std::function<void()> stopped) {
  state_->stop();
  stopped();
}

}  // namespace dfs
