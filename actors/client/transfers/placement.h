// Where the blocks of one upload go: home groups by the layout, others after a failure.
#pragma once

#include <map>
#include <set>

#include "actors/client/journal.h"
#include "actors/client/transfers/transfer.h"

namespace dfs {

// A group and those of its members that will be written, in chain order. With a code it is a band.
struct BlockTarget {
  GroupId group = 0;
  Epoch epoch = 0;
  std::vector<GroupMember> chain;
  ErasureCode code = {};
};

// How to plan the upload of a pack; see PlanFile.
struct PackPlanning {
  Blob key;
  Ino directory = 0;
  std::string pool;
  KeyId pool_key = 0;
};

// How to plan the copy of an object that moves to another pool.
struct MovePlanning {
  ObjectId object = 0;
  Blob grant;
  std::string pool;
};

class Placement {
 public:
  Placement(Transfer& transfer, std::string path) : transfer_(transfer), path_(std::move(path)) {}

  void allow_missing_parents() { parents_ = true; }
  void begin_path_at(Ino in, Caller as) {
    in_ = in;
    as_ = std::move(as);
  }
  void plan_pack(PackPlanning pack) { pack_ = std::move(pack); }
  bool is_pack() const { return pack_.has_value(); }
  void plan_move(MovePlanning move) { move_ = std::move(move); }
  // The old copies of the bytes will go, so the heads want all copies. `frees` is as in PlanFile.
  void plan_replacement(bool frees) {
    replaces_ = true;
    frees_ = frees;
  }
  bool frees() const { return frees_; }
  bool encrypts() const { return encrypts_; }
  void ask_for_seal() { encrypts_ = true; }                      // also in a plain pool
  void name_pool(std::string pool) { pool_ = std::move(pool); }  // of a storage class

  // Asks for an object and its groups. `size` may be Source::kUnknownSize. Fails, after the
  // transfer's deadline, when no group can take as many copies as the transfer's level wants.
  Task<Result<void>> begin(uint64_t size, uint64_t block_bytes);

  // Goes on with the plan of an upload that was interrupted, and had stored `blocks`. False when it
  // makes no sense.
  [[nodiscard]] bool take_up(PlanFileReply plan, uint64_t size,
                             const std::vector<BlockDone>& blocks);

  // A group for block `index`, not one of `shunned` if there is another: its home group, else
  // another whole one, else what is left of one as long as that is min_copies(). Asks the monitor
  // for other groups when the known ones failed, and waits for nodes to come back while the
  // transfer's deadline allows.
  Task<Result<BlockTarget>> choose(uint32_t index, std::set<GroupId> shunned);

  // For a commit that was refused since the heads had no room: waits a moment, and for as long as
  // the cluster makes room. Fails when none will come.
  Task<Result<void>> wait_for_room(Error why);

  // Not to be used at its known epoch any more.
  void mark_stale(GroupId group);
  // The other known groups may be stale too. A block that must leave its home then prefers the
  // groups of a newer plan.
  void doubt_routes();

  const PlanFileReply& plan() const { return plan_; }
  ObjectId object() const { return plan_.object; }
  uint64_t block_bytes() const { return plan_.block_bytes; }
  const Blob& grant() const { return plan_.grant; }
  // The object's key, and the same wrapped; that is empty when the object is not to be encrypted.
  const Blob& key() const { return key_; }
  const Blob& wrapped_key() const { return plan_.wrapped_key; }
  void renew_grant(Blob grant) { plan_.grant = std::move(grant); }
  uint32_t min_copies() const { return min_copies_; }  // of each block
  uint32_t replicas() const { return plan_.replicas; }
  // What a block on these nodes is worth. A band has 0 in place of a node that lacks it.
  uint32_t copies_on(const std::vector<NodeId>& nodes) const;
  // As PlanFile and CommitFile want it said; 0: the pool's own.
  uint32_t copies_asked() const {
    return transfer_.options.copies == CopyLevel::standard && !replaces_ ? 0 : min_copies_;
  }
  Duration lease() const { return std::chrono::milliseconds(plan_.lease_ms); }  // 0: there is none
  GroupId home(uint32_t index) const { return plan_.groups[index % plan_.groups.size()].group; }
  std::vector<GroupId> home_groups() const;

 private:
  PlanFile request_for_target() const;
  size_t min_nodes() const { return plan_.redundancy().nodes_for(min_copies_); }
  const GroupRoute* known(GroupId group) const;  // nullptr when stale
  std::vector<GroupMember> live_members(const GroupRoute& route) const;
  bool whole(const GroupRoute& route) const;
  std::optional<BlockTarget> pick_whole(uint32_t index, const std::set<GroupId>& shunned);
  std::optional<BlockTarget> pick_what_is_left(uint32_t index);
  BlockTarget target_of(const GroupRoute& route, uint32_t index);
  Task<Result<void>> plan_again();
  Task<Result<Answer<PlanFile>>> ask_for_plan(PlanFile request);
  void tell_of_wait(const Error& why);
  const char* follow(PlanFileReply plan);

  Transfer& transfer_;
  std::string path_;
  Ino in_ = 0;  // as PlanFile has them
  Caller as_;
  bool parents_ = false;
  bool replaces_ = false;
  bool frees_ = false;
  bool encrypts_ = false;
  std::optional<PackPlanning> pack_;
  std::optional<MovePlanning> move_;
  std::string pool_;
  uint64_t asked_size_ = 0;
  Blob key_;
  PlanFileReply plan_;
  uint32_t min_copies_ = 1;
  std::map<GroupId, GroupRoute> routes_;            // the plan's and those learned later
  std::map<GroupId, Epoch> stale_;                  // refused at this epoch
  std::set<GroupId> doubted_;                       // in no plan since doubt_routes()
  uint64_t changes_ = 0;                            // of stale_ and doubted_
  std::pair<uint64_t, uint64_t> planned_at_{0, 0};  // failures and changes known at the last plan
  bool planning_ = false;                           // one flow asks, the others wait
  Signal planned_;
  bool told_of_wait_ = false;  // for room
  std::set<uint32_t> away_;    // blocks sent to other groups than home; each may need an override
};

}  // namespace dfs
