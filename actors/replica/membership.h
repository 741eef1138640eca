// Who belongs to the group, and who leads it, when somebody wants that changed.
#pragma once

#include <functional>
#include <list>
#include <vector>

#include "actors/replica/applied_state.h"

namespace dfs {

class GroupChanges {
 public:
  using Go = std::function<void(Result<void>)>;

  GroupChanges(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied)
      : tools_(tools), seat_(seat), applied_(applied) {}

  // As in replica.h.
  void add_member(Member wanted, std::function<void(Result<MemberId>)> done);
  void remove_member(MemberId id, Go done);
  void transfer(const TransferLead& request, std::function<void(Result<MemberId>)> done);
  void moved(const Member& member);

  // Answers those whose change is applied.
  void answer_members();
  // What a leader does for the members by itself: one that has caught up may vote, and the log
  // gets the addresses that the members have now.
  void tend_members();
  // Those who wait for a change of the members. The caller answers them.
  std::vector<Go> take_waiting();

  // Answers who asked for a transfer, if it has worked or the core has given up.
  void notice_transfer();
  bool transferring() const { return transfer_done_ != nullptr; }
  void end_transfer(Result<MemberId> outcome);  // only while transferring()

 private:
  struct MemberWait {
    std::function<bool(const ChangeMembers&)> reached;
    Go done;
  };

  Result<void> leader_refusal() const;
  Result<void> removable(MemberId id) const;
  void change_members(std::vector<Member> wanted, MemberId last_id,
                      std::function<bool(const ChangeMembers&)> reached, Go done);
  void await_members(std::function<bool(const ChangeMembers&)> reached, Go done);
  bool needs_tending() const;

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  std::list<MemberWait> member_waits_;
  std::function<void(Result<MemberId>)> transfer_done_;
  uint64_t transfer_number_ = 0;
};

}  // namespace dfs
