// The outside of a Replica: each function finds the part that does the work.
#include "actors/replica/replica.h"

#include <utility>

#include "actors/replica/replica_state.h"
#include "actors/replica/status.h"

namespace dfs {

Replica::Replica(Bus& bus, Disk& disk, Table& table, StateMachine& machine,
                 ReplicaSettings settings)
    : state_(std::make_shared<State>(bus, disk, table, machine, std::move(settings))) {
  state_->tools.jobs.hold(state_);
}

Replica::~Replica() {
  state_->abandon();
}

void Replica::watch(Watcher watcher) {
  state_->tools.watcher = std::move(watcher);
}

void Replica::open(Identity self, std::string endpoint, std::string broker, bool founder,
                   std::function<void(Result<void>)> ready) {
  state_->open(std::move(self), std::move(endpoint), std::move(broker), founder, std::move(ready));
}

void Replica::propose(Command command, std::function<void(Result<Outcome>)> done) {
  state_->proposer.propose(std::move(command), std::move(done));
}

std::optional<Outcome> Replica::remembered(const Command& command) const {
  if (!state_->seat.refusal()) return std::nullopt;
  Result<std::optional<Outcome>> reply = state_->applied.reply_for(command);
  if (!reply) return std::nullopt;
  return std::move(*reply);
}

void Replica::read(std::function<void(Result<void>)> go) {
  state_->leader_reads.read(std::move(go));
}

void Replica::read_anywhere(std::function<void(Result<void>)> go) {
  const auto alive = state_;
  alive->follower_reads.read_anywhere(std::move(go));
}

std::optional<Duration> Replica::staleness() const {
  return state_->staleness.staleness();
}

bool Replica::receive(const Envelope& envelope) {
  return state_->receive(envelope);
}

void Replica::link_down(const Link& link) {
  state_->tools.calls.link_down(link);
}

void Replica::add_member(Member wanted, std::function<void(Result<MemberId>)> done) {
  state_->changes.add_member(std::move(wanted), std::move(done));
}

void Replica::remove_member(MemberId id, std::function<void(Result<void>)> done) {
  state_->changes.remove_member(id, std::move(done));
}

void Replica::transfer(const TransferLead& request, std::function<void(Result<MemberId>)> done) {
  state_->changes.transfer(request, std::move(done));
}

void Replica::read_log(LogIndex from, size_t bytes_max,
                       std::function<void(Result<LogEntries>)> done) {
  state_->lender.read_log(from, bytes_max, std::move(done));
}

void Replica::keep_log_after(LogReader reader, std::optional<LogIndex> index) {
  state_->trimmer.keep_log_after(reader, index);
}

void Replica::lend_checkpoint(std::function<void(Result<std::shared_ptr<const Checkpoint>>)> done) {
  state_->lender.lend_checkpoint(std::move(done));
}

void Replica::give_up_table(std::string why, uint64_t incarnation) {
  const auto alive = state_;
  alive->divergence.give_up(std::move(why), incarnation);
}

std::optional<TableLoss> Replica::setting_aside() const {
  return state_->divergence.setting_aside();
}

bool Replica::has_given_up() const {
  return state_->seat.running() && state_->seat.core().has_given_up();
}

bool Replica::is_alone() const {
  return state_->seat.running() && state_->divergence.is_alone();
}

void Replica::moved(const Member& member) {
  state_->changes.moved(member);
}

std::vector<Member> Replica::places() const {
  const ReplicaSeat& seat = state_->seat;
  if (!seat.running()) return {};
  std::vector<Member> places = seat.core().members().members;
  for (Member& member : places) member = state_->tools.peers.placed(member);
  return places;
}

bool Replica::leading() const {
  const ReplicaSeat& seat = state_->seat;
  return seat.running() && !seat.leaving() && seat.leads();
}

uint32_t Replica::level() const {
  const ReplicaSeat& seat = state_->seat;
  return seat.has_core() ? seat.core().level() : 1;
}

MemberId Replica::id() const {
  return state_->seat.id();
}

MemberId Replica::leader() const {
  const ReplicaSeat& seat = state_->seat;
  return seat.running() ? seat.core().leader() : 0;
}

std::string Replica::leader_address() const {
  return leader() == 0 ? std::string() : state_->tools.peers.address(leader());
}

uint64_t Replica::term() const {
  const ReplicaSeat& seat = state_->seat;
  return seat.has_core() ? seat.core().term() : 0;
}

LogIndex Replica::applied() const {
  return state_->applied.index();
}

LogIndex Replica::commit() const {
  const ReplicaSeat& seat = state_->seat;
  return seat.has_core() ? seat.core().commit() : state_->applied.index();
}

int64_t Replica::logged_ms() const {
  return state_->applied.row().time_ms;
}

int64_t Replica::time_ms() const {
  const ReplicaSeat& seat = state_->seat;
  const int64_t time_ms = seat.has_core() ? seat.core().time().at(seat.now()) : 0;
  return time_ms != 0 ? time_ms : state_->tools.bus.wall_ms();
}

int64_t Replica::latest_ms() const {
  const ReplicaSeat& seat = state_->seat;
  const int64_t time_ms = seat.has_core() ? seat.core().time().latest(seat.now()) : 0;
  return time_ms != 0 ? time_ms : state_->tools.bus.wall_ms();
}

int64_t Replica::steady_ms(Duration within) const {
  const ReplicaSeat& seat = state_->seat;
  const int64_t time_ms = seat.has_core() ? seat.core().time().steady(seat.now(), within) : 0;
  return time_ms != 0 ? time_ms : state_->tools.bus.wall_ms();
}

bool Replica::doubts_time() const {
  constexpr int64_t kFarMs = 3'600'000;
  const ReplicaOpening& opening = state_->opening;
  const int64_t time = time_ms();
  const bool starts = state_->seat.now() - opening.opened_at() < raft::GroupTime::kStepAfter;
  const bool leapt = opening.left_off_ms() != 0 && time - opening.left_off_ms() > kFarMs;
  return time - state_->tools.bus.wall_ms() > kFarMs || (starts && leapt);
}

size_t Replica::waiting() const {
  return state_->proposals.waiting() + state_->leader_reads.waiting() +
         state_->follower_reads.waiting();
}

size_t Replica::waiting_max() const {
  return state_->tools.settings.proposals_max;
}

const ChangeMembers& Replica::members() const {
  return state_->applied.members();
}

uint64_t Replica::state_hash() const {
  return state_->applied.row().hash;
}

HeadList Replica::status() const {
  const State& state = *state_;
  return list_group(state.tools, state.seat, state.applied, state.installation, state.space,
                    state.writer);
}

bool Replica::passes_reads_on() const {
  const ReplicaSeat& seat = state_->seat;
  return seat.running() && state_->tools.table.damage() && seat.has_stand_in();
}

std::optional<uint64_t> Replica::room_bytes() const {
  const ReplicaSpace& space = state_->space;
  if (!state_->seat.has_core() || space.room().disk_bytes == 0) return std::nullopt;
  return space.room_of_all();
}

bool Replica::is_filled_by_rows() const {
  return state_->space.is_filled_by_rows();
}

uint32_t Replica::reserve_percent() const {
  return state_->space.reserve_percent();
}

const raft::Raft* Replica::core() const {
  const ReplicaSeat& seat = state_->seat;
  return seat.running() ? &seat.core() : nullptr;
}

void Replica::close(std::function<void()> closed) {
  state_->close(std::move(closed));
}

}  // namespace dfs
