// Compares the blocks of a node with the objects in the table. Holders that have all lost a block
// agree with each other, so only the table can tell that it is missing.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "actors/monitor/rows/cluster_view.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/blocks.h"
#include "messages/reclaim.h"

namespace dfs {

struct AuditResult {
  enum class Finding : uint8_t {
    whole,    // the node has a good copy of each live block of the group
    excused,  // but for known losses: damaged here, accepted, or older than a restore of the heads
    missing,
    failed,
  };
  GroupId group = 0;
  NodeId node = 0;
  Finding finding = Finding::whole;
  BlockName block = {};  // the first one that is missing
  std::string why = {};  // of `missing` and `failed`
};

class BlockAudit {
 public:
  using Done = std::function<void(const AuditResult&)>;
  BlockAudit(Bus& bus, Calls& calls, Table& table, const ClusterView& cluster)
      : bus_(bus), calls_(calls), table_(table), cluster_(cluster) {}

  // Covers all objects that are in the table now. The audits that wait share one pass over it.
  // `done` is called later, and never after this object has ended.
  void begin(GroupId group, NodeId node, Done done);
  // Whether a live object has that block in that group, and nobody has accepted its loss.
  bool is_needed(const BlockName& block) const;

 private:
  using Place = std::pair<ObjectId, uint32_t>;  // of a block in its group
  struct Subject {
    AuditResult result;
    Done done;
    std::vector<Place> good = {};  // of the last page of the node's list, in order
    bool is_open() const { return result.finding < AuditResult::Finding::missing; }
  };

  Task<void> work();
  Task<Result<void>> pass();
  Task<void> check_object(ObjectId id, ObjectRow object);
  Task<Result<void>> look_for(Subject* subject, BlockName block, int64_t created_ms);
  bool is_given_up(ObjectId id) const;
  Result<bool> is_known_loss(const BlockName& block, int64_t created_ms) const;

  Bus& bus_;
  Calls& calls_;
  Table& table_;
  const ClusterView& cluster_;
  std::deque<Subject> waiting_;  // the caller has one for each holder of a group at most
  std::multimap<GroupId, Subject> subjects_;  // of this pass
  bool works_ = false;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs
