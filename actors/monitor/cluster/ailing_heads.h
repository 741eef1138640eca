// Disks that fill and clocks that are wrong, of heads and of storage nodes: what the status says of
// them, and events when that begins, grows worse and ends.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/monitor/cluster/symptom.h"
#include "messages/cluster.h"
#include "messages/events.h"

namespace dfs {

SymptomList ailments(const ClusterStatus& status);

class AilmentWatch {
 public:
  // What has changed since the last look, for the leader to publish: `disk-filling` (from 85 % on),
  // `disk-nearly-full` (from 95 % on), `disk-has-room`, `clock-off`, `clock-right`. The fields name
  // `head` or `node`.
  std::vector<Event> look(const std::vector<HeadStatus>& heads,
                          const std::vector<NodeStatus>& nodes);

 private:
  enum class Disk { has_room, filling, full };
  void look_at_disk(const char* kind, uint64_t number, uint32_t percent);

  std::map<std::string, Disk> disks_;  // by "head 1", "node 3"; those with room are left out
  std::map<MemberId, bool> clocks_;    // of heads, those that are off
  std::vector<Event> events_;
};

}  // namespace dfs
