#include "actors/replica/comparison.h"

#include <algorithm>
#include <memory>
#include <ranges>

#include "actors/replica/state_hash.h"

namespace dfs {

namespace {

constexpr Duration kRoundPatience = std::chrono::seconds(2);
constexpr Duration kComplainOfDispute = std::chrono::seconds(30);
constexpr std::string_view kFirstMachineKey = "\1";  // the rows before it are the replica's own

bool is_same_digest(const TableDigest& a, const TableDigest& b) {
  return a.state == DigestState::taken && b.state == DigestState::taken && a.hash == b.hash &&
         a.rows == b.rows && a.next_key == b.next_key;
}

Result<void> add_range(const Table::LaterScan& scan, TableDigest& digest) {
  size_t rows = 0;
  size_t bytes = 0;
  return scan([&](std::string_view key, std::string_view value) {
    if (++rows > TableComparison::kRangeRowsMax || bytes > TableComparison::kRangeBytesMax) {
      digest.next_key.bytes = key;
      return false;
    }
    bytes += key.size() + value.size();
    digest.rows = mix(mix(digest.rows, key), value);
    return true;
  });
}

}  // namespace

// ---- each member

void TableComparison::begin() {
  const Duration patience = tools_.settings.election_max * 3 / 2;
  waits_until_ = seat_.now() + patience;
  tell_health();
  if (!waits_for_) return;
  tools_.jobs.after(patience, [this] {
    if (seat_.running()) tell_health();
  });
}

void TableComparison::tell_health() {
  const raft::Raft& core = seat_.core();
  if (core.level() < kSafeDefaultsLevel || core.quorum().alone(seat_.id())) waits_for_.reset();
  health_.set_confirmed(!waits_for_ || (core.leader() == 0 && seat_.now() >= waits_until_));
}

void TableComparison::table_replaced() {
  waits_for_.reset();
  question_.reset();
  digest_.reset();
  tell_health();
}

void TableComparison::on(const CompareTables& question) {
  raft::Raft& core = seat_.core();
  if (question.term != core.term() || question.from != core.leader()) return;
  if (!question_ || question_->number != question.number) {
    question_ = question;
    is_taken_ = false;
    digest_.reset();
  }
  if (digest_) return answer(*digest_);
  core.learn_commit(question.index, question.index_term);
  take_digest();
  tools_.loop.pump();
}

void TableComparison::take_digest() {
  if (!question_ || is_taken_) return;
  const bool has_table = !health_.damaged() && !installation_.fetch && !installation_.replacing;
  if (has_table && applied_.index() < question_->index) return;
  is_taken_ = true;
  TableDigest digest{seat_.group(), seat_.id(), question_->number, DigestState::no_table};
  if (!has_table) return answer(std::move(digest));
  const bool is_there =
      applied_.index() == question_->index && !(question_->with_rows && scanning_);
  digest.state = is_there ? DigestState::taken : DigestState::missed;
  digest.hash = applied_.row().hash;
  if (!is_there || !question_->with_rows) return answer(std::move(digest));
  const auto from = std::max<std::string_view>(question_->first_key.bytes, kFirstMachineKey);
  const auto scan = tools_.table.scan_later(from, kRangeRowsMax + 1);
  const auto made = std::make_shared<TableDigest>(std::move(digest));
  scanning_ = true;
  tools_.jobs.run(
      [made, scan] {
        if (!scan || !add_range(*scan, *made)) made->state = DigestState::no_table;
      },
      [this, made] {
        scanning_ = false;
        if (!seat_.running()) return tools_.loop.close_when_idle();
        if (question_ && question_->number == made->number) answer(std::move(*made));
        tools_.loop.pump();
      });
}

void TableComparison::answer(TableDigest digest) {
  digest.waits = waits_for_.has_value();
  digest.waits_for.bytes = waits_for_.value_or("");
  digest_ = std::move(digest);
  if (question_->from != seat_.id()) {
    return tools_.peers.send(question_->from, envelope_of(*digest_), seat_.core().members());
  }
  if (round_ && round_->question.number == digest_->number) round_->digests[seat_.id()] = *digest_;
}

void TableComparison::on(const TableVerdict& verdict) {
  if (!digest_ || verdict.number != digest_->number || verdict.term != question_->term) return;
  accept(verdict.judgement);
  tools_.loop.pump();
}

void TableComparison::accept(TableJudgement judgement) {
  if (judgement == TableJudgement::differs) return differs_();
  if (judgement == TableJudgement::disputed) {
    waits_for_ = question_->first_key.bytes;
    waits_until_ = raft::Time::max();
  } else {
    agreed_term_ = question_->term;
    if (question_->with_rows && waits_for_ == question_->first_key.bytes) waits_for_.reset();
  }
  tell_health();
}

// ---- the leader

void TableComparison::tend() {
  tell_health();
  const raft::Raft& core = seat_.core();
  if (round_ && (!core.established() || round_->question.term != core.term())) round_.reset();
  if (!core.established() || core.level() < kSafeDefaultsLevel || health_.damaged()) return;
  if (!round_) {
    // No member knows of a later commit. So none has passed the entry of the round.
    const bool is_level = applied_.index() == core.known_commit();
    if (!is_level || seat_.now() < round_at_ || core.progress().empty() || seat_.leaving()) return;
    begin_round();
  }
  if (seat_.now() - round_->asked >= tools_.settings.heartbeat) ask();
  judge();
  if (round_ && is_over()) end_round();
}

void TableComparison::begin_round() {
  std::optional<std::string> range = waits_for_ ? waits_for_ : std::exchange(wanted_range_, {});
  if (!range && seat_.now() >= range_at_) range = next_range_;
  question_ = {seat_.group(),    seat_.id(),          seat_.core().term(), tools_.bus.random() | 1,
               applied_.index(), applied_.row().term, range.has_value(),   {range.value_or("")}};
  round_ = {*question_, seat_.now()};
  is_taken_ = false;
  digest_.reset();
  take_digest();
  ask();
}

void TableComparison::ask() {
  round_->asked = seat_.now();
  for (const MemberId member : std::views::keys(seat_.core().progress())) {
    if (round_->digests.contains(member)) continue;
    tools_.peers.send(member, envelope_of(round_->question), seat_.core().members());
  }
}

void TableComparison::on(const TableDigest& digest) {
  if (!round_ || digest.number != round_->question.number) return;
  if (!seat_.core().progress().contains(digest.from)) return;
  round_->digests.emplace(digest.from, digest);
  tools_.loop.pump();
}

// If all voters have answered and no table has a majority, that of the leader stands: the clients
// have got their answers from it.
void TableComparison::judge() {
  const std::map<MemberId, TableDigest>& digests = round_->digests;
  const auto own = digests.find(seat_.id());
  if (own == digests.end() || own->second.state != DigestState::taken) return;
  if (round_->told.size() == digests.size()) return;
  const raft::Quorum& quorum = seat_.core().quorum();
  const auto has = [&](const TableDigest& wanted, MemberId member) {
    return digests.contains(member) && is_same_digest(digests.at(member), wanted);
  };
  const auto is_in = [&](DigestState state, MemberId member) {
    return digests.contains(member) && digests.at(member).state == state;
  };
  const auto agrees = std::bind_front(has, own->second);
  bool is_contested = false;
  for (const auto& [member, digest] : digests) {
    if (digest.state != DigestState::taken || agrees(member)) continue;
    if (quorum.won(std::bind_front(has, digest))) {
      round_.reset();
      return differs_();
    }
    is_contested |= quorum.contains(member);
  }
  const bool is_decided = quorum.won(agrees) ||
                          std::ranges::all_of(seat_.core().members().members, [&](const Member& m) {
                            return !quorum.contains(m.id) || is_in(DigestState::taken, m.id) ||
                                   is_in(DigestState::no_table, m.id);
                          });
  const bool is_unopposed = !is_contested && quorum.won([&](MemberId member) {
    return agrees(member) || is_in(DigestState::no_table, member);
  });
  if (!is_decided && !is_unopposed) return;
  for (const auto& [member, digest] : digests) {
    if (agrees(member)) {
      tell(member, TableJudgement::same);
    } else if (is_decided && digest.state == DigestState::taken) {
      tell(member, TableJudgement::differs);
    }
  }
}

void TableComparison::tell(MemberId member, TableJudgement judgement) {
  if (!round_->told.insert(member).second) return;
  if (member == seat_.id()) {
    accept(judgement);
    return tools_.loop.pump_again();
  }
  const CompareTables& asked = round_->question;
  tools_.peers.send(
      member,
      envelope_of(TableVerdict{asked.group, asked.from, asked.term, judgement, asked.number}),
      seat_.core().members());
}

// A leader that waits for its first verdict proposes nothing, so it can wait for slow members.
bool TableComparison::is_over() const {
  const auto is_awaited = [this](MemberId member) {
    return !round_->digests.contains(member) && seat_.in_contact(member);
  };
  const bool has_all = round_->digests.contains(seat_.id()) &&
                       std::ranges::none_of(std::views::keys(seat_.core().progress()), is_awaited);
  const bool may_wait = waits_for_ && applied_.index() == round_->question.index;
  return has_all || (!may_wait && seat_.now() - round_->began >= kRoundPatience);
}

void TableComparison::end_round() {
  const CompareTables& asked = round_->question;
  round_at_ = seat_.now() + kRoundPeriod;
  const auto own = round_->digests.find(seat_.id());
  const bool is_judged = round_->told.contains(seat_.id());
  if (is_judged && asked.with_rows && asked.first_key.bytes == next_range_) {
    next_range_ = own->second.next_key.bytes;
    range_at_ = seat_.now() + (next_range_.empty() ? kPassPause : kRangePeriod);
  }
  bool is_contested = false;
  for (const auto& [member, digest] : round_->digests) {
    if (digest.state != DigestState::taken || member == seat_.id()) continue;
    if (digest.waits && (!asked.with_rows || digest.waits_for != asked.first_key)) {
      wanted_range_ = digest.waits_for.bytes;
      if (!asked.with_rows) round_at_ = seat_.now();
    }
    is_contested |= own != round_->digests.end() && own->second.state == DigestState::taken &&
                    !is_same_digest(digest, own->second) && seat_.core().quorum().contains(member);
  }
  if (is_contested && !is_judged) dispute();
  round_.reset();
}

// Only a new term lets the lead begin again.
void TableComparison::dispute() {
  for (const auto& [member, digest] : round_->digests) {
    if (digest.state == DigestState::taken) tell(member, TableJudgement::disputed);
  }
  if (seat_.leads()) seat_.core().step_down(seat_.now());
  if (seat_.now() < complain_at_) return;
  complain_at_ = seat_.now() + kComplainOfDispute;
  tools_.bus.log(Level::error, "the tables of the heads differ, and none has a majority",
                 {{"index", round_->question.index},
                  {"what_to_do", "start the missing heads; if they are lost, restore the heads"}});
}

}  // namespace dfs
