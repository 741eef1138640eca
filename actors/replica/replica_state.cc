#include "actors/replica/replica_state.h"

#include <algorithm>
#include <utility>

namespace dfs {

namespace {

constexpr Duration kHandOver = std::chrono::seconds(1);

}  // namespace

Replica::State::State(Bus& bus, Disk& disk, Table& table, StateMachine& machine,
                      ReplicaSettings settings)
    : tools(*this, bus, disk, table, machine, std::move(settings)),
      seat(tools),
      probe(tools, seat),
      commit_hint(tools, seat),
      guard(tools, seat),
      applied(tools, seat),
      health(tools, seat, applied, installation,
             {[this] {
                space.tell_room();
                if (tools.watcher.damaged) tools.watcher.damaged(health.damage());
              },
              [this] { lose_leadership(); }}),
      divergence(tools, seat, applied, installation, health, [this] { installer.drop_fetch(); }),
      comparison(tools, seat, applied, installation, health,
                 [this] { divergence.give_up(kHasOtherRows); }),
      space(tools, seat, applied, installation, health,
            [this] {
              trimmer.fit_log();
              trimmer.trim();
            }),
      writer(tools, seat, installation, space),
      source(bus, tools.jobs, disk, table, tools.snapshots),
      catch_up(tools, seat, applied, installation, health, source),
      trimmer(tools, seat, applied, installation, health, space, source, catch_up),
      proposer(tools, seat, applied, health, space, trimmer, proposals),
      leader_reads(tools, seat, applied),
      follower_reads(tools, seat, applied, installation, health, leader_reads),
      changes(tools, seat, applied),
      staleness(tools, seat, applied, installation, health),
      applier(tools, seat,
              {applied, installation, health, space, source, trimmer, proposals, follower_reads,
               comparison, [this](const LogEntry& entry) { applied_leader(entry); }}),
      lender(tools, seat, applied, installation, [this] { installer.install(); }),
      installer(tools, seat, installation,
                {applied, health, space, writer, trimmer, staleness,
                 [this] { return table_is_used(); }, [this] { comparison.table_replaced(); }}),
      opening(tools, seat, applied, health,
              [this](Result<void> outcome) { opened(std::move(outcome)); }) {}

void Replica::State::open(Identity self, std::string endpoint, std::string broker, bool founder,
                          std::function<void(Result<void>)> ready) {
  seat.take(std::move(self), std::move(endpoint), std::move(broker));
  ready_ = std::move(ready);
  opening.open(founder);
}

void Replica::State::opened(Result<void> outcome) {
  const auto alive = shared_from_this();
  if (outcome) {
    tools.bus.log(Level::info, "replica open",
                  {{"last", seat.core().log().last()},
                   {"applied", applied.index()},
                   {"term", seat.core().term()},
                   {"log_bytes", tools.log.facts().bytes}});
    seat.enter(Phase::open);
    divergence.begin();
    comparison.begin();
    guard.begin();
  } else {
    seat.fail(outcome.error());
    seat.use(nullptr);
  }
  std::exchange(ready_, nullptr)(outcome);
  if (seat.gone()) return;
  const bool has_members = outcome && !applied.members().members.empty();
  if (has_members && tools.watcher.members_changed) tools.watcher.members_changed();
  if (seat.gone()) return;
  if (outcome) {
    applied.copy_members();
    space.watch();
    probe.watch();
  }
  if (closed_.empty()) return pump();
  hand_over_and_close();
}

template <Message M, class Part>
bool Replica::State::receive_as(const Envelope& envelope, Part& part) {
  const auto message = decode<M>(envelope.body);
  if (!message || message->group != seat.group()) return false;
  const auto alive = shared_from_this();
  if (listens()) part.on(*message);
  return true;
}

bool Replica::State::receive(const Envelope& envelope) {
  if (seat.group().empty()) return false;
  const Type type = envelope.header.type;
  if (type == AskLogPosition::kType) return receive_as<AskLogPosition>(envelope, *this);
  if (type == LogPosition::kType) return receive_as<LogPosition>(envelope, guard);
  if (type == SlowDisk::kType) return receive_as<SlowDisk>(envelope, probe);
  if (type == CompareTables::kType) return receive_as<CompareTables>(envelope, comparison);
  if (type == TableDigest::kType) return receive_as<TableDigest>(envelope, comparison);
  if (type == TableVerdict::kType) return receive_as<TableVerdict>(envelope, *this);
  switch (type) {
    case Type::AskReadIndex:
      return receive_as<AskReadIndex>(envelope, follower_reads);
    case Type::ReadIndex:
      return receive_as<ReadIndex>(envelope, follower_reads);
    case Type::ReadSnapshot: {
      const auto read = decode<ReadSnapshot>(envelope.body);
      if (!read || read->group != seat.group()) return false;
      if (seat.running()) {
        source.serve(envelope, *read);
      } else {
        (void)tools.bus.reply(
            reply_to(envelope, Error{Code::stopping, "this replica is not open; ask again"}));
      }
      return true;
    }
    case Type::ReadSnapshotReply:
    case Type::Error: {
      const auto alive = shared_from_this();
      Envelope answer = envelope;
      return tools.calls.receive(answer);
    }
    default: {
      auto message = consensus_message(envelope);
      if (!message || !*message || group_of(**message) != seat.group()) return false;
      if (listens()) step(envelope, std::move(**message));
      return true;
    }
  }
}

// One that closes has nothing more to hear, unless it still leads.
bool Replica::State::listens() const {
  return seat.running() && (!seat.leaving() || seat.core().role() == raft::Role::leader);
}

void Replica::State::on(const AskLogPosition& question) {
  if (divergence.admits(question)) guard.on(question);
}

void Replica::State::on(const TableVerdict& verdict) {
  verdict.number == 0 ? divergence.on(verdict) : comparison.on(verdict);
}

void Replica::State::step(const Envelope& envelope, raft::Message message) {
  const auto alive = shared_from_this();
  raft::Raft& core = seat.core();
  const auto [to, term] =
      std::visit([](const auto& each) { return std::pair(each.to, each.term); }, message);
  tools.peers.heard(message, envelope.link);
  if (to == seat.id() && !divergence.admits(message)) return;
  core.tell_milestone(comparison.has_agreed_in(term) ? Milestone() : applied.milestone());
  const auto promise = staleness.promise_in(message);
  seat.tell_clock();
  std::optional<InstallSnapshot> offer;
  if (const auto* one = std::get_if<InstallSnapshot>(&message); one && health.damaged()) {
    offer = *one;
  }
  const auto* const append = std::get_if<AppendEntries>(&message);
  applier.set_entries_flow(append != nullptr && !append->entries.empty());
  core.step(seat.now(), std::move(message));
  if (core.diverged()) return divergence.give_up(kHasOtherEntries);
  for (const raft::Rollback& rollback : core.take_rollbacks()) {
    tools.bus.log(Level::warn, "a head has returned to an older state",
                  {{"head", rollback.member}, {"had", rollback.had}, {"has", rollback.has}});
  }
  if (offer) installer.consider_table(std::move(*offer));
  if (promise) staleness.await(*promise);
  pump();
}

// Callbacks of what is done here may come back in; then it goes round once more.
void Replica::State::pump() {
  if (!seat.running() || !seat.has_core()) return;
  if (pumping_) {
    pump_again_ = true;
    return;
  }
  const auto alive = shared_from_this();
  pumping_ = true;
  do {
    pump_again_ = false;
    notice_leadership();
    if (seat.running()) health.notice_damage();
    if (!seat.running()) break;
    writer.start_save();
    seat.send_messages();
    catch_up.start_fetches();
    catch_up.offer_snapshots();
    if (catch_up.follow()) trimmer.return_to_usual_length();
    installer.start_install();
    installer.install();
    if (!seat.running()) break;
    applier.apply_committed();
    if (!seat.running()) break;
    comparison.tend();
    if (seat.running()) notice_leadership();
    if (!seat.running()) break;
    leader_reads.answer();
    if (!seat.running()) break;
    staleness.notice_contact();
    changes.answer_members();
    if (!seat.running()) break;
    changes.tend_members();
  } while (pump_again_);
  if (seat.running()) applier.prepare_next();
  if (seat.running()) commit_hint.tend();
  pumping_ = false;
  if (seat.running()) set_timer();
  close_when_idle();
}

void Replica::State::set_timer() {
  const raft::Time wake = seat.core().wake_at();
  if (timer_ != 0 && timer_at_ <= wake) {
    // It comes early, and then asks again. But each commit of a leader puts the standby batch off.
    if (timer_at_ == wake || !seat.leads()) return;
  }
  if (timer_ != 0) tools.bus.cancel(timer_);
  timer_at_ = std::max(wake, seat.now());
  timer_ = tools.jobs.after(timer_at_ - seat.now(), [this] {
    timer_ = 0;
    if (!seat.running()) return;
    seat.tell_clock();
    seat.core().tick(seat.now());
    source.expire();
    pump();
  });
}

// The first entry of its own term: all that was committed before has been applied.
void Replica::State::applied_leader(const LogEntry& entry) {
  if (seat.core().role() != raft::Role::leader || entry.term != seat.core().term()) return;
  elected_term_ = entry.term;
  begin_leading();
}

void Replica::State::begin_leading() {
  const raft::Raft& core = seat.core();
  const bool is_elected = core.role() == raft::Role::leader && core.term() == elected_term_;
  if (!is_elected || !comparison.may_lead() || health.stalled()) return;
  seat.begin_leading(std::exchange(elected_term_, 0));
  staleness.forget_promise();
  tools.bus.log(Level::info, "leading", {{"term", core.term()}, {"applied", applied.index()}});
  if (tools.watcher.leading) tools.watcher.leading();
}

void Replica::State::notice_leadership() {
  const bool leads =
      seat.core().role() == raft::Role::leader && seat.core().term() == seat.leading_term();
  if (seat.leads() && !leads) lose_leadership();
  if (seat.running()) begin_leading();
  if (!seat.gone()) changes.notice_transfer();
}

void Replica::State::lose_leadership() {
  seat.end_leading();
  tools.bus.log(Level::info, "no longer leading",
                {{"term", seat.core().term()}, {"leader", seat.core().leader()}});
  answer_all(seat.not_leader());
  if (!seat.gone() && tools.watcher.following) tools.watcher.following();
}

// Everyone who waits for this member.
void Replica::State::answer_all(const Error& error) {
  const auto alive = shared_from_this();
  const auto reads = leader_reads.take_all();
  const auto member_waits = changes.take_waiting();
  for (const Proposals::Done& done : proposals.take_all()) {
    done(error);
    if (seat.gone()) return;
  }
  for (const auto& go : reads) {
    go(error);
    if (seat.gone()) return;
  }
  for (const auto& done : member_waits) {
    done(error);
    if (seat.gone()) return;
  }
  follower_reads.refuse_all(error);
}

// Nothing is sent or acknowledged any more, so that the others elect another leader.
void Replica::State::fail(const Error& error) {
  const auto alive = shared_from_this();
  seat.fail(error);
  installer.drop_fetch();
  tools.bus.log(Level::error, "replica failed",
                {{"why", error.text}, {"applied", applied.index()}});
  const bool disk_works = error.code == Code::unsupported || error.code == Code::conflict;
  const char* const what = disk_works ? "this head stopped (" : "the disk of this head failed (";
  const bool led = seat.end_leading();
  answer_all({Code::io_error,
              what + error.text +
                  "); whether this change took effect shows only later: look before repeating it",
              error.cause});
  if (!seat.gone() && changes.transferring()) changes.end_transfer(error);
  if (!seat.gone() && led && tools.watcher.following) tools.watcher.following();
  if (!seat.gone() && tools.watcher.failed) tools.watcher.failed(error);
  if (!seat.gone()) close_when_idle();
}

void Replica::State::close(std::function<void()> done) {
  if (seat.phase() == Phase::closed) return done();
  seat.leave();
  closed_.push_back(std::move(done));
  if (closed_.size() == 1 && seat.phase() != Phase::opening) hand_over_and_close();
}

// The others need not wait until they miss this leader; clients hardly notice then.
void Replica::State::hand_over_and_close() {
  const auto alive = shared_from_this();
  installer.drop_fetch();
  const bool leads = seat.running() && seat.core().role() == raft::Role::leader;
  if (leads) handing_over_ = seat.others_vote() && seat.core().transfer(seat.now(), 0).ok();
  if (seat.running()) {
    tools.jobs.after(kHandOver, [this] {
      handing_over_ = false;
      answer_all({Code::stopping,
                  "this head is shutting down, and does not know whether this "
                  "change took effect; ask another head again"});
      if (!seat.gone()) close_when_idle();
    });
    pump();
  }
  close_when_idle();
}

bool Replica::State::table_is_used() const {
  return trimmer.flushing() || applier.reading_log() || source.making() || lender.making() ||
         comparison.scanning() || divergence.setting_aside();
}

bool Replica::State::idle() const {
  const bool saves = writer.saving() && !space.log_full() && seat.phase() != Phase::failed;
  const bool hands_over = handing_over_ && seat.running() &&
                          seat.core().role() == raft::Role::leader && seat.core().transferring();
  return !saves && !hands_over && proposals.waiting() == 0 && !trimmer.flushing() &&
         !installation.replacing && tools.log.idle() && !lender.making() && !comparison.scanning();
}

void Replica::State::close_when_idle() {
  const bool can = seat.phase() == Phase::created || seat.phase() == Phase::open ||
                   seat.phase() == Phase::failed;
  if (closed_.empty() || !can || pumping_ || !idle()) return;
  const auto alive = shared_from_this();
  const bool led = seat.end_leading();
  seat.enter(Phase::closing);
  if (timer_ != 0) tools.bus.cancel(timer_);
  if (led && tools.watcher.following) tools.watcher.following();
  if (seat.gone()) return;
  auto outcome = std::make_shared<Result<void>>();
  tools.jobs.run(
      [outcome, &table = tools.table] { *outcome = table.flush(); },
      [this, outcome] {
        if (!*outcome) {
          // Not lost: the log has it, and the next start replays it.
          tools.bus.log(Level::warn, "table not flushed", {{"why", outcome->error().text}});
        }
        tools.log.close();  // frees the directory
        seat.enter(Phase::closed);
        for (const auto& call : std::exchange(closed_, {})) call();
      });
}

void Replica::State::abandon() {
  seat.enter(Phase::gone);
  if (timer_ != 0) tools.bus.cancel(timer_);
  installer.drop_fetch();
  tools.jobs.stop();
}

}  // namespace dfs
