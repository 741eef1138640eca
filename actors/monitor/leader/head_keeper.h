// Keeps the heads of a cluster of servers complete. It learns which server runs which head, and
// carries out the plan of cluster/head_plan.h.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/monitor/cluster/head_plan.h"
#include "actors/monitor/leader/leadership.h"
#include "messages/cluster/servers.h"

namespace dfs {

class HeadKeeper {
 public:
  static constexpr Duration kOfferLasts = std::chrono::seconds(5);
  // A spare that has not become a head in this time lets the others go first.
  static constexpr Duration kStartMax = std::chrono::minutes(1);
  // A server becomes no head for so long after an administrator has removed its head.
  static constexpr Duration kRest = std::chrono::minutes(10);

  explicit HeadKeeper(const Leadership& head) : head_(head) {}

  // Takes the word of a server, and fills in `head`, `be_head` and `former_head`. The caller has
  // made sure that this head still leads.
  void hear(NodeId node, const GetServerDuty& asked, ServerDuty& duty);
  bool is_chosen(NodeId node) const;
  // Removes a head if the plan says so.
  void look();
  // `busy` while the server of a drained node still has to hear that its head has left. A removed
  // node hears nothing any more.
  Result<void> check_head_has_left(NodeId node) const;

 private:
  struct Word {
    GetServerDuty asked;
    Instant at;
    std::optional<Instant> chosen_since = {};
    Instant passed_over = {};
  };

  const Member* member(MemberId id) const;
  const Member* head_of(NodeId node, const GetServerDuty& asked) const;
  bool is_own_head(NodeId node, const GetServerDuty& asked, const Member& head) const;
  bool was_removed(MemberId id) const;
  bool is_spare(NodeId node, const Word& word) const;
  std::vector<SpareServer> spares() const;
  HeadPlan plan() const;
  void note(const SetServerHead& command);

  const Leadership& head_;
  std::map<NodeId, Word> words_;
  std::set<NodeId> noting_;  // their rows are on their way into the log
  bool removing_ = false;
};

}  // namespace dfs
