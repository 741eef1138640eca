// The requests about tasks, and about nodes that join or leave.
#pragma once

#include <optional>

#include "actors/monitor/reign.h"
#include "messages/cluster.h"
#include "messages/tasks.h"

namespace dfs {

class Administration {
 public:
  Administration(const Leadership& head, std::optional<Reign>& reign)
      : head_(head), reign_(reign) {}

  void on(const Envelope& envelope, const ControlTask& request);
  void on(const Envelope& envelope, const Join& request);
  void on(const Envelope& envelope, const ChangeNode& request);
  Result<TaskList> list_tasks(Rows& rows, const ListTasks& request, const Requester& who) const;

 private:
  Result<void> check_is_redundant(NodeId node);
  Error with_advice(Error refusal, NodeId number);

  const Leadership& head_;
  std::optional<Reign>& reign_;
};

}  // namespace dfs
