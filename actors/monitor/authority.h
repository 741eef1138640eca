// Who asks this head, whether they may, and what is told of it when they may not.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "actors/common/ticket_checker.h"
#include "actors/monitor/operation_table.h"
#include "actors/monitor/reign.h"

namespace dfs {

class Authority {
 public:
  // `users` has the rows of the lock actor.
  Authority(const Leadership& head, std::optional<Reign>& reign, TicketChecker& ticket_checker,
            Table& users)
      : head_(head), reign_(reign), ticket_checker_(ticket_checker), users_(users) {}

  bool authenticates() const { return head_.cluster.authentication() == Authentication::required; }
  // Finds out who asks; false when that was refused.
  bool is_let_in(const Envelope& envelope, const OperationRow& row);
  const Requester& asker() const { return asker_; }  // of the request that is being received
  // Names the asker in the log.
  void stamp(Command& command) const;
  // The lock actor gave this fence to the asker. Answers when it did not.
  bool has_fence(const Envelope& envelope, const std::string& path, uint64_t fence,
                 const Blob& proof, bool subtree = false);

  // Counts what was refused for want of a right or a ticket, and tells of it.
  void refused(const Envelope& request, const Error& error);
  uint64_t denied() const { return denied_; }

 private:
  Result<Requester> judge_ticket(const Envelope& envelope);
  Result<void> judge_anchor(const Requester& who);
  Result<void> judge_asker(const Envelope& envelope, const OperationRow& row);

  const Leadership& head_;
  std::optional<Reign>& reign_;
  TicketChecker& ticket_checker_;
  Table& users_;
  Requester asker_ = superuser();
  bool asker_is_cluster_ = true;  // one of its nodes or heads
  uint64_t denied_ = 0;
  std::set<uint64_t> anchored_;  // sessions whose anchors held after the log entry below
  LogIndex anchored_at_ = 0;
};

}  // namespace dfs
