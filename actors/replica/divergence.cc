#include "actors/replica/divergence.h"

#include <algorithm>
#include <memory>

#include "actors/replica/lost_tables.h"
#include "actors/replica/milestones.h"

namespace dfs {

namespace {

constexpr Duration kSetAsideAgain = std::chrono::seconds(1);
constexpr Duration kComplainOfAside = std::chrono::seconds(30);

}  // namespace

void Divergence::begin() {
  if (!applied_.given_up().empty()) stall(applied_.given_up());
}

bool Divergence::is_alone() const {
  return !seat_.core().has_given_up() && seat_.core().quorum().alone(seat_.id());
}

void Divergence::give_up(std::string why, uint64_t incarnation) {
  if (!seat_.running() || seat_.core().has_given_up() || installation_.replacing) return;
  setting_aside_ = {std::move(why), is_alone(), incarnation, seat_.id()};
  const auto alive = tools_.loop.shared_from_this();
  set_aside();
  stall(setting_aside_->why);
  if (seat_.running() && tools_.watcher.table_lost) tools_.watcher.table_lost();
  tools_.loop.pump();
}

void Divergence::stall(const std::string& why) {
  tools_.bus.log(Level::error, "this head gives up its table",
                 {{"why", why}, {"applied", applied_.index()}});
  drop_snapshot_();
  seat_.core().give_up_log(seat_.now());
  health_.give_up(why);
}

// The only voter commits each entry that it stores. A head of another timeline cannot learn any
// more which of its last entries were committed. So both keep the end of their log.
void Divergence::set_aside() {
  auto outcome = std::make_shared<Result<void>>();
  tools_.log.run(
      [outcome, &disk = tools_.disk, &table = tools_.table, home = tools_.settings.directory,
       loss = *setting_aside_](LogStore& log) {
        const bool with_log =
            loss.was_alone || loss.incarnation != 0 || loss.why == kHasOtherEntries;
        *outcome = set_table_aside(disk, table, with_log ? &log : nullptr, home, loss);
        Batch mark;
        mark.put(std::string(kGivenUpKey), loss.why);
        if (*outcome) *outcome = table.write(mark, Durability::synced);
      },
      [this, outcome] {
        if (!seat_.running()) return tools_.loop.close_when_idle();
        if (!*outcome && seat_.now() >= complain_at_) {
          complain_at_ = seat_.now() + kComplainOfAside;
          tools_.bus.log(Level::error, "table not set aside", {{"why", outcome->error().text}});
        }
        // No further try can read a table that has rotted.
        if (*outcome || tools_.table.damage()) {
          setting_aside_.reset();
          return tools_.loop.pump();
        }
        tools_.jobs.after(kSetAsideAgain, [this] {
          if (seat_.running()) set_aside();
        });
      });
}

bool Divergence::admits(const raft::Message& message) {
  if (is_alone() && !admits_while_alone(message)) return false;
  const auto* const reply = std::get_if<AppendEntriesReply>(&message);
  if (reply == nullptr || !has_own_entries(*reply)) return true;
  const TableVerdict verdict{seat_.group(),           seat_.id(), reply->term,
                             TableJudgement::differs, 0,          reply->milestone.front()};
  tools_.peers.send(reply->from, envelope_of(verdict), seat_.core().members());
  return false;
}

// No other member can lead without the vote of the only voter. So such a leader comes from the
// future of this member, or it was removed and comes from the past.
bool Divergence::admits_while_alone(const raft::Message& message) {
  const raft::Raft& core = seat_.core();
  const auto [sender, term] =
      std::visit([](const auto& each) { return std::pair(each.from, each.term); }, message);
  const bool is_of_leader = std::holds_alternative<AppendEntries>(message) ||
                            std::holds_alternative<InstallSnapshot>(message);
  if (!is_of_leader && !std::holds_alternative<RequestVote>(message)) return true;
  if (sender <= core.members().last_id) {
    if (core.role() != raft::Role::leader) return true;
    if (!std::ranges::contains(core.members().members, sender, &Member::id)) return false;
    if (!is_of_leader || term < core.term()) return true;
  }
  give_up(kWasAlone);
  return seat_.running() && core.has_given_up();
}

bool Divergence::admits(const AskLogPosition& question) {
  if (is_alone() && question.from > seat_.core().members().last_id) give_up(kWasAlone);
  return seat_.running() && !seat_.core().has_given_up();
}

// A leader has all committed entries. The core finds a difference in those that are not applied.
bool Divergence::has_own_entries(const AppendEntriesReply& reply) const {
  const raft::Raft& core = seat_.core();
  if (reply.milestone.empty() || core.role() != raft::Role::leader) return false;
  if (reply.term != core.term() || !core.progress().contains(reply.from)) return false;
  if (reply.applied > core.log().last()) return true;
  const Milestone& last = reply.milestone.front();
  if (health_.damaged() || installation_.replacing || last.index > applied_.index()) return false;
  const Result<bool> has = has_other_entries(tools_.table, last, reply.applied);
  return has && *has;
}

void Divergence::on(const TableVerdict& verdict) {
  const bool is_current = verdict.term == seat_.core().term() && verdict.milestone.index != 0 &&
                          verdict.milestone == applied_.milestone();
  if (is_current && verdict.judgement == TableJudgement::differs) give_up(kHasOtherEntries);
}

}  // namespace dfs
