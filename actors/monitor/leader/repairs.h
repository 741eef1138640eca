// What the leader does so that every block is kept as often as its pool says: gives up nodes that
// are down for long, moves groups away from them and from nodes that are drained, has members
// filled that lack blocks, compares what members hold, and rebalances. Everything that must outlive
// the leader is in the log; this is the memory of one reign.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/monitor/cluster/bands.h"
#include "actors/monitor/cluster/class_view.h"
#include "actors/monitor/cluster/growth.h"
#include "actors/monitor/cluster/members.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/monitor/cluster/symptom.h"
#include "actors/monitor/leader/block_audit.h"
#include "actors/monitor/leader/fill_witness.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/commands.h"
#include "broker/backoff.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/repair.h"
#include "messages/tasks.h"

namespace dfs {

class Repairs {
 public:
  // All of it outlives the Repairs. `propose` calls back only while this reign lasts.
  struct World {
    Bus& bus;
    Calls& calls;
    Table& table;
    const ClusterView& cluster;
    const Members& members;
    const MonitorSettings& settings;
    std::function<LogIndex()> applied;
    std::function<void(Command, std::function<void(Result<Outcome>)>)> propose;
    // The groups of the map; one that an upload was just sent to counts as used.
    std::function<std::vector<GroupView>()> groups;
    std::function<void()> regroup;                   // groups without data may have to change
    std::function<bool()> regrouping;                // they are about to
    std::function<bool(NodeId)> is_maintained = {};  // such a node is not given up
    std::function<void(GroupBytes, bool may_move)> measured = {};  // as in PoolGrowth
  };
  explicit Repairs(World world);
  ~Repairs();
  Repairs(const Repairs&) = delete;
  Repairs& operator=(const Repairs&) = delete;

  void begin();
  // Those that are down for long enough are out. To be called when one goes down: with a
  // repair_after of zero it is due at once.
  void give_up_nodes();
  // What is under way, by the log and as far as this leader knows.
  std::vector<TaskView> tasks();
  // What a rebalance would move.
  std::vector<PlannedMove> plan() const;
  // For the health: what only an administrator can mend.
  SymptomList troubles() const;

  // The live and complete copies of a group, or of its band.
  static size_t complete_live(const ClusterView& cluster, const GroupView& group);

 private:
  using Key = std::pair<GroupId, NodeId>;
  struct Fill {
    uint64_t number = 0;
    FillGroup request;
    std::vector<FillWitness> witnesses;
    std::string task;
    bool audited = false;    // it has ended on the node, and the table decides
    bool asking = false;     // an answer is awaited
    bool finishing = false;  // done, and on its way into the log
    uint32_t failures = 0;   // one after the other
    Instant again;           // when to ask next
    FillGroupReply last;
    uint64_t least_free_bytes = UINT64_MAX;  // of its node, since it began
  };
  // A fill that failed, or did all it could and does not count, waits, each time longer, unless its
  // sources or the holders of its group change, or the sources have fewer damaged blocks.
  struct Parked {
    Instant until;
    Backoff pauses{Duration::zero(), std::chrono::minutes(10)};  // the failure names the first one
    std::vector<NodeId> sources;
    Epoch epoch = 0;          // of the group
    uint64_t blocks_bad = 0;  // of the sources
    std::string why;
    bool lacks_room = false;  // then it also goes on when its node has more free bytes than these
    uint64_t free_bytes = 0;
    LogIndex as_of = 0;                     // of the fill
    std::optional<BlockName> missing = {};  // nobody gave it
  };
  struct Progress {
    uint64_t blocks = 0;
    uint64_t bytes = 0;
    std::deque<std::pair<Instant, uint64_t>> recent;  // bytes, as they came
  };

  void tick();
  template <Message M>
  void propose(const M& command, std::function<void(Result<Outcome>)> done = {});

  // Nodes (repairs.cc).
  void look_for_losses();

  // Moves (repairs.cc).
  std::vector<PlacementNode> candidates(const ClassView& disks) const;
  std::vector<GroupMembers> members_wanted(const std::vector<GroupView>& groups) const;
  bool can_wait(const GroupView& group) const;
  bool is_wanting(const GroupView& group) const;
  std::vector<GroupMove> moves_wanted() const;
  bool reseat_groups();
  void move_groups();
  void propose_moves(std::vector<GroupMove> moves, std::string reason);
  bool is_busy(const GroupView& group) const;
  size_t moving_max() const;
  static bool is_moving(const GroupView& group);

  // Shares (rebalance.cc).
  struct Held {
    std::map<GroupId, uint64_t> bytes;
    std::map<GroupId, uint64_t> padding;
    std::vector<ClassSpace> space;  // at the same moment; older nodes do not tell it
  };
  void rebalance();
  void relieve_cramped();
  uint64_t held_by(NodeId node, GroupId group) const;
  void measure_if_due(Duration period);
  Task<void> measure();
  GroupBytes sizes_of_bands() const;
  bool is_repairing() const;
  uint64_t bytes_of(const GroupView& group) const;
  uint64_t others_on(NodeId node, const ClassView& disks, uint64_t used_bytes) const;
  std::vector<BalanceNode> nodes_to_balance(const ClassView& disks) const;
  std::vector<BalanceGroup> groups_to_balance(const ClassView& disks) const;
  std::vector<GroupMove> moves_to_balance(BalanceGoal goal, size_t most) const;

  // Fills (repair_fills.cc).
  struct Wanted {
    size_t complete;  // live holders: the fewer, the sooner
    Key key;
    auto operator<=>(const Wanted&) const = default;
  };
  void tend_fills();
  void drop_stale_fills();
  bool refresh(const Key& key, Fill& fill);
  std::vector<Wanted> fills_wanted() const;
  void begin_fills();
  FillGroup sources_for(const GroupView& group, NodeId node) const;
  bool has_all_others(const GroupView& group, const FillGroup& request) const;
  bool is_worth_a_try(const GroupView& group, const FillGroup& request) const;
  uint64_t blocks_bad_of(const std::vector<NodeId>& nodes) const;
  bool may_wait(const Key& key, const FillGroup& request) const;
  Task<void> ask(Key key);
  void take_answer(const Key& key, Fill& fill, const Result<Answer<FillGroup>>& answer);
  void take_progress(Fill& fill, const FillGroupReply& reply);
  Task<void> take_done(Key key);
  void audit(const Key& key, Fill& fill);
  void take_audit(const AuditResult& result);
  void finish(const Key& key, Fill& fill, bool is_proven);
  void park(const Key& key, Duration pause, const std::string& why);
  ClassSpace space_for(const Key& key) const;
  std::set<Key> short_of_room() const;
  std::string why_parked(const std::string& task) const;
  void report_filled();

  // Digests (repair_digests.cc).
  using Digests = std::map<GroupId, std::map<NodeId, Digest>>;  // by band
  bool is_quiet(const GroupView& group) const;
  Task<void> compare_digests();
  Task<Digests> look(std::vector<GroupId> groups);
  std::vector<GroupId> comparable() const;
  void judge(const Digests& before, const Digests& now);

  // Tasks (repair_tasks.cc).
  void load_tasks();
  const TaskRow& task(const std::string& id) const;
  bool paused(const std::string& id) const { return task(id).paused; }
  uint64_t limit(const std::string& id) const;
  std::string task_of(const GroupView& group) const;
  void set_active(const std::string& id, bool active);
  void begin_and_end_tasks();
  uint64_t bytes_about(const GroupView& group) const;
  std::string shortage_of(const std::string& id) const;
  std::string missing_room(const std::string& id) const;
  TaskView view_of(const std::string& id) const;
  void count_left(TaskView& view) const;
  void add_jobs(std::vector<TaskView>& views) const;
  std::vector<PlannedMove> described(const std::vector<GroupMove>& moves) const;

  World world_;
  Bus::TimerId timer_ = 0;
  std::map<NodeId, Instant> down_since_;
  std::set<NodeId> given_up_;
  std::map<NodeId, Instant> returned_;    // of those, until they have their places back
  std::optional<Instant> surplus_since_;  // some groups have more members than their pool wants
  std::set<std::string> proposed_;        // what is on its way into the log, by name
  uint64_t last_fill_ = 0;
  std::map<Key, Fill> fills_;
  std::map<Key, Parked> parked_;
  std::vector<GroupFilled> filled_;  // to be reported
  Instant digests_again_;
  bool comparing_ = false;
  std::map<NodeId, Held> held_;  // as nodes said last
  GroupBytes sizes_;             // the most that one of them has of each group
  GroupBytes paddings_;          // what each group may need beyond that
  Instant measure_again_;
  Instant measured_;
  Instant balance_again_;
  Instant relieve_again_;
  bool balanced_ = false;  // the rebalance only waits for the groups without data
  bool measuring_ = false;
  std::map<std::string, TaskRow> tasks_;
  std::map<std::string, Progress> progress_;
  Instant repair_seen_;  // when there was last something to repair
  BlockAudit audit_{world_.bus, world_.calls, world_.table, world_.cluster};
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
