// Keeps the heads in contact when their addresses change, and tells a head that moved from a clone.
//
// The log has the addresses of the heads, but it cannot change while they do not find each other.
// So a head that is out of contact greets the others, directly and through every broker that it
// knows. A head that is greeted from a new address first asks the old one. If the same head still
// answers there, the new one is a clone.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/replica/replica.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/heads.h"

namespace dfs {

struct HeadFinderSettings {
  std::string broker;                  // of this head
  std::vector<Link> other_brokers;     // beside those of the bus; they may be of another cluster
  std::function<void(Error)> refused;  // the leader has found this head to be a clone; may be empty
};

class HeadFinder {
 public:
  static constexpr Duration kPeriod = std::chrono::milliseconds(500);
  static constexpr Duration kAnswer = std::chrono::seconds(2);
  static constexpr Duration kSilent = std::chrono::seconds(1);  // then the leader greets a member
  static constexpr Duration kComplainAfter = std::chrono::seconds(3);
  static constexpr Duration kComplainAgain = std::chrono::minutes(1);

  HeadFinder(Bus& bus, Calls& calls, Replica& replica, HeadFinderSettings settings);

  // Before the replica opens: `denied` when this head still runs at `former`, the endpoint that
  // its directory had before.
  Task<Result<void>> check_former(Identity self, std::string former);
  // When the replica is open.
  void begin(Identity self);
  void stop() { scope_.clear(); }

  Result<HeadPlace> greeted(const GreetHead& greeting);

 private:
  // What is known about a process that says that a head has moved.
  struct Claim {
    uint64_t boot = 0;
    std::string former;         // the endpoint that was asked
    std::optional<bool> clone;  // nothing: no answer yet
    Instant judged;
  };

  HeadPlace own_place() const;
  Task<void> keep_looking();
  void look();
  void greet_everywhere(const std::string& address, const Link& endpoint);
  Task<void> greet(Link link, std::string address);
  void complain(const std::vector<Member>& places);
  Result<void> judge(const HeadPlace& claimed);
  Result<void> check_gone(const HeadPlace& claimed, const Member& known);
  Task<void> examine(HeadPlace claimed, Link former);
  Task<bool> has_twin(HeadPlace place, Link endpoint);

  Bus& bus_;
  Calls& calls_;
  Replica& replica_;
  const HeadFinderSettings settings_;
  const uint64_t boot_;
  Identity self_;
  bool refused_ = false;
  std::set<std::pair<Link, std::string>> greeting_;  // calls under way
  std::map<MemberId, Claim> claims_;
  std::optional<Instant> complain_at_;  // set while no head leads
  TaskScope scope_;                     // last: its flows use all of the above
};

}  // namespace dfs
