// Which uploads live, and which blocks nobody will ever read.
#include <algorithm>

#include "actors/monitor/leader/uploads.h"
#include "actors/monitor/moves/operations.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/settled_rows.h"
#include "messages/doors/buckets.h"
#include "messages/doors/mounts.h"

namespace dfs {

namespace {

constexpr size_t kDeclaredAtOnce = 1024;

// What the rows say of objects and their blocks. Object ids are settled or handed out in order.
class Judge {
 public:
  static Result<Judge> of(Rows& rows) {
    auto cluster = rows.require<ClusterRow>(keys::cluster());
    if (!cluster) return cluster.error();
    auto content = rows.get<ContentRow>(keys::content());
    if (!content) return content.error();
    DFS_VALUE(const auto before, rows.get<SettledBeforeRow>(keys::kSettledBefore));
    return Judge(rows, cluster->next_object, content->value_or(ContentRow()),
                 before.value_or(SettledBeforeRow()));
  }

  // Nothing: no row knows the object.
  Result<std::optional<ObjectRow>> find(ObjectId id) {
    return rows_.get<ObjectRow>(keys::object(id));
  }
  bool settled(ObjectId id) const { return id >= unknown_ ? id < settled_ : before_.has(id); }
  bool handed_out(ObjectId id) const { return id >= unknown_ && id != 0 && id < next_; }

 private:
  Judge(Rows& rows, ObjectId next, const ContentRow& content, SettledBeforeRow before)
      : rows_(rows),
        next_(next),
        settled_(content.settled),
        unknown_(content.unknown_below),
        before_(std::move(before)) {}

  Rows& rows_;
  ObjectId next_;
  ObjectId settled_;
  ObjectId unknown_;  // below it, what has no row is nobody's knowledge
  SettledBeforeRow before_;
};

// A block past the end of its object is none that a commit of ours could have left: nothing is
// certain about it.
BlockVerdict verdict_of(const ClusterView& cluster, const ObjectRow& object,
                        const BlockName& block) {
  if (object.state == ObjectState::dead || is_forwarder(block.object, object))
    return {Verdict::dead, 0};
  const bool inside = object.block_bytes != 0 && !object.groups.empty() &&
                      block.index <= (std::max<uint64_t>(object.size, 1) - 1) / object.block_bytes;
  if (!inside) return {Verdict::pending, 0};
  // Shards of zeros are equal in all slots. So only the same slot can stand in for a shard.
  const GroupView* const group = cluster.group(block.group);
  const ErasureCode code = group == nullptr ? ErasureCode() : cluster.pool_of(*group).code;
  if (code != object.code) return {Verdict::pending, 0};
  const uint32_t slot = group == nullptr ? 0 : group->slot;
  const GroupId home = object.layout(block.object).group_of(block.index) + slot;
  if (home == block.group) return {Verdict::live, 0};
  return {Verdict::stray, home};
}

// A restore that begins again must read the table of such a pack again.
Result<bool> is_being_imported(Rows& rows, const ClusterView& cluster, ObjectId pack) {
  if (!cluster.rebuilding()) return false;
  DFS_VALUE(const auto found, rows.get<FoundPackRow>(keys::found_pack(pack)));
  return found.has_value();
}

}  // namespace

Result<RenewUploadsReply> UploadKeeper::renew(Rows& rows, const RenewUploads& request,
                                              const Requester& who) {
  if (!head_.service.serving()) return head_.service.not_serving();
  auto judge = Judge::of(rows);
  if (!judge) return judge.error();
  RenewUploadsReply reply{lease_ms(), {}, {}};
  for (size_t i = 0; i < request.objects.size(); ++i) {
    const ObjectId id = request.objects[i];
    DFS_CHECK(
        grants_.check_upload_of(who, id, request.grants.empty() ? Blob() : request.grants[i]));
    if (grants_.needed()) reply.grants.emplace_back();
    auto object = judge->find(id);
    if (!object) return object.error();
    if (*object && (*object)->state == ObjectState::live) continue;
    if (*object || judge->settled(id) || !judge->handed_out(id) || doomed_.contains(id)) {
      reply.lost.push_back(id);
    } else if (!leases_.renew(id, who)) {
      return Error{Code::busy, "too many uploads are under way; try again", {}, 1000};
    } else if (grants_.needed()) {
      reply.grants.back() = grants_.make(id, BlockRight::write, who);
    }
  }
  return reply;
}

void UploadKeeper::applied(const Command& command) {
  if (leases_.empty()) return;
  if (command.type == Type::CommitFile) {
    const auto commit = decode<CommitFile>(command.body);
    if (commit) leases_.end(commit->layout.object);
  } else if (command.type == Type::CommitWrites) {
    const auto commit = decode<CommitWrites>(command.body);
    if (commit && !commit->objects.empty()) leases_.end(commit->objects[0].layout.object);
  } else if (command.type == Type::PutKey) {
    const auto put = decode<PutKey>(command.body);
    if (put && !put->stored.empty()) leases_.end(put->stored[0].layout.object);
  } else if (command.type == Type::CommitPack) {
    const auto commit = decode<CommitPack>(command.body);
    if (commit) leases_.end(commit->pack.object.layout.object);
  } else if (command.type == Type::PackObjects) {
    const auto moves = decode<PackObjects>(command.body);
    if (moves) leases_.end(moves->pack.object.layout.object);
  } else if (command.type == Type::FinishMove) {
    const auto move = decode<FinishMove>(command.body);
    if (move) leases_.end(move->stored.layout.object);
  } else if (command.type == Type::CommitChanges) {
    const auto batch = decode<CommitChanges>(command.body);
    if (batch && !batch->packs.empty()) leases_.end(batch->packs[0].object.layout.object);
  }
}

Result<JudgeBlocksReply> UploadKeeper::judge_blocks(Rows& rows, const JudgeBlocks& request) {
  if (!head_.service.serving()) return head_.service.not_serving();
  auto judge = Judge::of(rows);
  if (!judge) return judge.error();
  JudgeBlocksReply reply;
  Result<std::optional<ObjectRow>> object = std::optional<ObjectRow>();
  for (size_t i = 0; i < request.blocks.size(); ++i) {
    const BlockName& block = request.blocks[i];
    // Nodes ask about the blocks of an object together.
    if (i == 0 || block.object != request.blocks[i - 1].object) object = judge->find(block.object);
    if (!object) return object.error();
    BlockVerdict verdict;
    if (*object) {
      DFS_VALUE(const bool unfinished, is_being_imported(rows, head_.cluster, block.object));
      if (!unfinished) verdict = verdict_of(head_.cluster, **object, block);
      DFS_VALUE(const auto of_move, verdict_of_move(rows, head_.cluster, **object, block));
      if (of_move) verdict = *of_move;
      // The block may be one of a fetch that is under way.
      const bool is_absent = (*object)->absence != Absence::none;
      if (is_absent && (*object)->state == ObjectState::live) verdict = {Verdict::pending};
      const bool deletes_blindly = request.node != 0 && !request.proves_moves;
      if (verdict.verdict == Verdict::moved && deletes_blindly) verdict = {Verdict::pending};
    } else if (block.object != 0 && judge->settled(block.object)) {
      verdict = {Verdict::dead, 0};
    } else if (request.node != 0 && judge->handed_out(block.object) && given_up(block.object)) {
      doomed_.insert(block.object);
    }
    reply.verdicts.push_back(verdict);
  }
  declare_dead();
  if (request.node == 0) return reply;
  DFS_VALUE(reply.news_stamp, news_stamp(rows, request.node));
  return reply;
}

// A node misses news while it is down, when this leader drops some, and in a restore.
Result<uint64_t> UploadKeeper::news_stamp(Rows& rows, NodeId node) const {
  DFS_VALUE(const auto row, rows.get<NodeRow>(keys::node(node)));
  const auto up_since_ms = static_cast<uint64_t>(row ? row->state_ms : 0);
  return up_since_ms + space_.drops_for(node) + head_.cluster.incarnation();
}

// Of an object that is no content: whether no upload can be under way.
bool UploadKeeper::given_up(ObjectId object) const {
  const auto still_ours = [&](const ObjectRange& range) {
    return object >= range.first && object - range.first < range.count;
  };
  return leases_.complete() && !leases_.holds(object) && !still_ours(ids_) &&
         !still_ours(next_ids_);
}

// If a commit of the upload is on its way, the log decides between the two.
void UploadKeeper::give_up(ObjectId object, PoolId pool) {
  leases_.end(object);
  head_.service.propose(DeclareDead{{object}},
                        [this, object, pool](const Result<Outcome>& outcome) {
                          if (!outcome) return head_.command_failed("DeclareDead", outcome.error());
                          space_.free_blocks_in_pool(object, pool);
                        });
}

void UploadKeeper::declare_dead() {
  if (!head_.works() || declaring_ || doomed_.empty()) return;
  DeclareDead command;
  for (auto object = doomed_.begin();
       object != doomed_.end() && command.objects.size() < kDeclaredAtOnce; ++object) {
    command.objects.push_back(*object);
  }
  declaring_ = true;
  head_.service.propose(command, [this, objects = command.objects](const Result<Outcome>& outcome) {
    declaring_ = false;
    for (const ObjectId object : objects) doomed_.erase(object);
    if (!outcome) return head_.command_failed("DeclareDead", outcome.error());
    declare_dead();
  });
}

uint32_t UploadKeeper::lease_ms() const {
  return static_cast<uint32_t>(head_.settings.upload_lease / std::chrono::milliseconds(1));
}

void UploadKeeper::tick_leases() {
  leases_.tick();
  timer_.set(head_.settings.upload_lease / kLeaseTicks, [this] { tick_leases(); });
}

ObjectId UploadKeeper::lowest_upload(Rows& rows) const {
  if (!leases_.complete()) return 0;
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return 0;
  ObjectId lowest = std::min(cluster->next_object, leases_.first().value_or(UINT64_MAX));
  for (const ObjectRange& range : {ids_, next_ids_}) {
    if (range.count > 0) lowest = std::min(lowest, range.first);
  }
  return lowest;
}

}  // namespace dfs
