// Decides when the leader counts the files that cannot be read, and keeps the result
// (../census.md).
#pragma once

#include "actors/monitor/census/harm_search.h"
#include "actors/monitor/census/trouble_list.h"
#include "broker/backoff.h"

namespace dfs {

class FileCensus {
 public:
  explicit FileCensus(const Leadership& head) : head_(head), timer_(head.bus) {}

  void begin() { look(); }
  void stop();
  // Takes NodeStatus::unreached_by. The map calls such a node up.
  void note_unreached(const std::vector<NodeStatus>& nodes);

  // While `counting`, the numbers are those of the last count. A new leader begins with 0.
  FileTroubles troubles() const;
  Result<TroubledFileList> list(Rows& rows, const ListTroubledFiles& request) const;
  // The command for this request, or one of its errors.
  Result<GiveUpLost> acceptance(const AcceptLoss& request) const;

 private:
  struct Count {
    Suspicion suspicion = {};
    LogIndex as_of = 0;
    std::map<GroupId, Readability> harmed_bands = {};
    TroubleList files{0};
    bool is_certain = true;
  };

  void look();
  bool is_due(const Suspicion& now) const;
  Task<void> count_and_rest(Suspicion suspicion);
  Task<Result<void>> count(Suspicion suspicion);
  NoteCensus verdict() const;

  const Leadership& head_;
  std::set<NodeId> unreached_;
  Count last_;
  bool has_failed_ = false;
  Instant rested_ = {};  // from then on, a change of the table is worth a count
  Instant stale_ = {};   // from then on, a repair may have brought blocks
  Backoff pauses_{std::chrono::seconds(1), std::chrono::minutes(10)};
  JobTimer timer_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs
