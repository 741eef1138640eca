// Which cluster this client speaks to. Numbers of objects mean something only together with that,
// so whatever keeps them for longer than a connection has to know.
#pragma once

#include <string>

#include "broker/calls.h"
#include "broker/task.h"

namespace dfs {

class ClusterName {
 public:
  ClusterName(Bus& bus, Calls& calls) : bus_(bus), calls_(calls) {}

  // A ticket names the cluster it is of.
  void take_ticket(std::string cluster) { of_ticket_ = std::move(cluster); }
  // Asks, unless the answer is known or a ticket may have it. Costs no time beside another request.
  void ask_ahead();
  // Empty when nobody tells. With `by_ticket` a head has just accepted the ticket, and so is of the
  // cluster that this names; where no tickets are asked for, an old one may be of any.
  Task<std::string> get(bool by_ticket);
  // There may be another cluster at the same address next time.
  void link_down(const Link& link);

 private:
  Task<void> ask();

  Bus& bus_;
  Calls& calls_;
  std::string of_ticket_;
  std::string told_;
  bool asking_ = false;
  Signal answered_;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs
