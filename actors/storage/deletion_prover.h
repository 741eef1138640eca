// The one place that says a copy may be deleted. Movers and deleters, not disks, are what destroys
// data: so a copy goes only when it is proven that nobody will miss it.
//
//   dead     The monitor's log has declared the block's object dead. That is for ever.
//   surplus  This node is no part of the block's group. The monitor names the members that have
//            everything; as many of them as the pool asks for copies answer that they hold this
//            very block on stable storage, and have just read all of it to be sure.
//   stray    The block is live, but its object's layout has it in another group, its home; there it
//            is proven as if it were surplus.
//   moved    The block's object is in another pool. There it is proven like a stray, and every slot
//            of a band must vouch for its shard. The heads may be wrong about that place: a restore
//            can have taken them back to a time before the last move.
//   foreign  A head has written the block in a timeline that has lost, and has rescued its files.
//            Or such a head has used the number, and a complete holder has other bytes for it.
//
// An object may move back into a group, and a write then accepts the block that is still here. So
// the verdicts stray and moved end when a write or a fill for the block arrives after the question.
// They also end with a new epoch of the block's group, because a restore may make it the home.
//
// A bad copy is replaced, and then freed, by the engine itself. Whoever does not answer in time,
// knows an older map, or holds other content counts as if it had nothing.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "actors/storage/blocks/deletion_proof.h"
#include "actors/storage/membership.h"
#include "actors/storage/verifier.h"
#include "broker/calls.h"
#include "messages/reclaim.h"
#include "messages/repair.h"

namespace dfs::storage {

class DeletionProver {
 public:
  // A proof holds for these blocks, and at the moment in which the flow that asked for it goes on:
  // it is used there and then, before anything else is waited for.
  struct Proven {
    std::vector<BlockKey> keys;
    uint64_t bytes = 0;
    DeletionProof proof;
    // Blocks of which no member has a good copy; nothing when a member did not answer.
    std::optional<uint64_t> nowhere = {};
  };
  // The groups and objects of one question that have got no write and no fill since.
  using Untouched = std::set<std::pair<GroupId, ObjectId>>;
  // A group with copies, or the slots of a band.
  struct Home {
    GroupId first = 0;
    uint32_t slots = 1;
    auto operator<=>(const Home&) const = default;
  };
  struct Judged {
    Proven dead;
    std::vector<BlockView> live;
    std::map<GroupId, std::vector<BlockView>> strays;  // by home
    std::map<Home, std::vector<BlockView>> moved;
    std::shared_ptr<const Untouched> untouched;
    uint64_t news_stamp = 0;  // as in JudgeBlocksReply
    bool still_holds(const BlockKey& key) const {
      return untouched->contains({key.group, key.object});
    }
  };

  static constexpr Duration kMonitorDeadline = std::chrono::seconds(10);
  // Surplus copies and strays are proven so many bytes at a time, so that what was read for the
  // proof was read a moment before the proof is used.
  static constexpr uint64_t kPieceBytes = 16ull << 20;

  DeletionProver(Bus& bus, Calls& calls, Membership& membership, Verifier& verifier)
      : bus_(bus), calls_(calls), membership_(membership), verifier_(verifier) {}
  DeletionProver(const DeletionProver&) = delete;
  DeletionProver& operator=(const DeletionProver&) = delete;

  // Blocks as surplus() and stray() want them: at most kPieceBytes together, or a single one.
  static std::vector<std::vector<BlockView>> pieces(std::vector<BlockView> blocks);
  // Who may judge: "monitor", or one head. Empty: nobody, now.
  void ask_only(std::function<std::string()> judge) { judge_ = std::move(judge); }
  static Proven foreign(const std::vector<BlockView>& blocks);
  // What the monitor says of at most kVerdictsMax blocks. Those it is not certain of are left out.
  Task<Result<Judged>> judge(std::vector<BlockView> blocks);
  // A write arrives for this object; with 0, a fill for the whole group.
  void touch(GroupId group, ObjectId object);
  void map_changed();
  // Which of at most kCopyChecksMax live blocks of one group are surplus here. `invalid` when this
  // node is a member of the group or leaves it; `busy` while the members are not complete;
  // `stale_map` when this node and the monitor do not know the same epoch of the group.
  Task<Result<Proven>> surplus(GroupId group, std::vector<BlockView> blocks);
  // Which of at most kCopyChecksMax strays are held at their home. Errors as above, but for
  // `invalid`.
  Task<Result<Proven>> stray(GroupId home, std::vector<BlockView> blocks);
  // The same for blocks or shards whose object is in another pool.
  Task<Result<Proven>> moved(Home home, std::vector<BlockView> blocks);
  // Shows at most kCopyChecksMax blocks of a group to those members that have damaged blocks. They
  // fetch what they lack. This proves nothing, so the members need not be complete.
  Task<void> offer(GroupId group, std::vector<BlockView> blocks);

 private:
  struct Witnesses {
    Epoch epoch = 0;  // of the group
    uint32_t replicas = 0;
    std::vector<FillSource> members;  // others than this node
    bool self = false;                // this node's own copy in the group counts as well
  };
  // How many witnesses vouch for each copy of a check.
  struct Votes {
    std::vector<uint32_t> copies;
    bool all_answered = true;
  };
  Task<std::vector<BlockView>> whole_blocks(Home home, std::vector<BlockView> blocks);
  Task<Result<CopyCheck>> block_at(Home home, BlockView shard);
  Task<Result<Witnesses>> witnesses_of(GroupId home);
  Task<Result<Witnesses>> complete_members(GroupId group);
  Result<Witnesses> fellow_members(GroupId group) const;
  Task<Result<Proven>> prove(const char* why, GroupId group, Witnesses witnesses,
                             std::vector<BlockView> blocks);
  Task<Result<Votes>> count(Witnesses witnesses, CheckCopies check);
  Task<std::vector<uint8_t>> ask(FillSource member, Epoch epoch, CheckCopies check);
  Result<void> check_epoch(GroupId group, Epoch epoch) const;

  Bus& bus_;
  Calls& calls_;
  Membership& membership_;
  Verifier& verifier_;
  std::function<std::string()> judge_;
  std::vector<std::weak_ptr<Untouched>> questions_;
  std::map<GroupId, Epoch> epochs_;  // of the last map
};

}  // namespace dfs::storage
