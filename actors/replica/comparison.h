// The members compare their tables all the time, and the majority decides (timelines.md).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/replica/table_health.h"
#include "messages/cluster/member_checks.h"

namespace dfs {

class TableComparison {
 public:
  static constexpr Duration kRoundPeriod = std::chrono::milliseconds(500);
  // One round in so long also reads a range of rows. After the last range, the rows rest.
  static constexpr Duration kRangePeriod = std::chrono::seconds(2);
  static constexpr Duration kPassPause = std::chrono::seconds(10);
  static constexpr size_t kRangeRowsMax = 16'384;
  static constexpr size_t kRangeBytesMax = 4 << 20;

  // `differs` is called when the table of this member is not that of the majority.
  TableComparison(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
                  const Installation& installation, TableHealth& health,
                  std::function<void()> differs)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        health_(health),
        differs_(std::move(differs)) {}

  void begin();  // when the replica is open
  // Begins, repeats and ends the rounds of a leader. Call it from inside the pump.
  void tend();
  // Call it after each applied entry, so that the table does not pass the entry of a round.
  void take_digest();
  void table_replaced();

  void on(const CompareTables& question);
  void on(const TableDigest& digest);
  void on(const TableVerdict& verdict);

  bool may_lead() const { return !waits_for_ || health_.damaged(); }
  bool has_agreed_in(uint64_t term) const { return agreed_term_ == term; }
  bool scanning() const { return scanning_; }

 private:
  struct Round {
    CompareTables question;
    raft::Time began{};
    raft::Time asked{};
    std::map<MemberId, TableDigest> digests = {};
    std::set<MemberId> told = {};
  };

  // Each member.
  void tell_health();
  void answer(TableDigest digest);
  void accept(TableJudgement judgement);

  // The leader.
  void begin_round();
  void ask();
  void judge();
  void tell(MemberId member, TableJudgement judgement);
  bool is_over() const;
  void end_round();
  void dispute();

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  const Installation& installation_;
  TableHealth& health_;
  const std::function<void()> differs_;

  // The range that must be compared before this member answers clients.
  std::optional<std::string> waits_for_ = std::string();
  raft::Time waits_until_{};  // without a leader; then it gives stale answers again
  uint64_t agreed_term_ = 0;
  std::optional<CompareTables> question_;
  bool is_taken_ = false;  // the digest for that question, or it is under way
  std::optional<TableDigest> digest_;
  bool scanning_ = false;

  std::optional<Round> round_;
  std::optional<std::string> wanted_range_;  // by another member
  std::string next_range_;
  raft::Time round_at_{};
  raft::Time range_at_{};
  raft::Time complain_at_{};
};

}  // namespace dfs
