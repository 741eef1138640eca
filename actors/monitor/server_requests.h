// The requests of servers and about them: invitations, duties, and the examination of machines.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/reign.h"
#include "broker/task.h"
#include "messages/agents.h"
#include "messages/cluster/examination.h"
#include "messages/cluster/servers.h"

namespace dfs {

class ServerRequests {
 public:
  ServerRequests(const Leadership& head, std::optional<Reign>& reign)
      : head_(head), reign_(reign) {}

  void on(const Envelope& envelope, const AddJoinToken& request);
  void on(const Envelope& envelope, const GetServerDuty& request);
  void on(const Envelope& envelope, const TakeHeadKeys& request);
  void on(const Envelope& envelope, const ExportKeys& request);
  void on(const Envelope& envelope, const ConfirmKeys& request);
  void on(const Envelope& envelope, const ChangeKeys& request);
  void on(const Envelope& envelope, const ExamineMachine& request);
  void on(const Envelope& envelope, const ExamineCluster& request);
  void on(const Envelope& envelope, const GetMachineLog& request);
  Result<ClusterCard> describe_cluster(Rows& rows, const DescribeCluster& request,
                                       const Requester& who) const;

  bool is_server_gateway(const std::string& shown) const;  // the key that a gateway shows
  void stop() { scope_.clear(); }

 private:
  KeyOrder key_order_for(const GetServerDuty& asked, const ServerDuty& duty);
  Result<KeyChange> advance_keys(const ChangeKeys& request);
  Task<void> examine_cluster();
  Task<void> fetch_log(Envelope origin, NodeView node);

  const Leadership& head_;
  std::optional<Reign>& reign_;
  std::vector<Envelope> examination_askers_;  // they share the one that is under way
  TaskScope scope_;                           // last: its flows use all of the above
};

}  // namespace dfs
