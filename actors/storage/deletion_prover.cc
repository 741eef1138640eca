#include "actors/storage/deletion_prover.h"

#include <algorithm>
#include <set>
#include <utility>

#include "messages/rebuild.h"

namespace dfs::storage {

namespace {

BlockKey key_of(const BlockView& block) {
  return {block.object, block.index, block.group};
}

bool is_down(const NodeView* node) {
  return node != nullptr && node->state == NodeState::down;
}

bool is_coded(const Membership& membership, GroupId number) {
  const GroupView* const group = membership.group(number);
  return group != nullptr && membership.code_of(*group).is_set();
}

CheckCopies check_of(GroupId group, const std::vector<BlockView>& blocks) {
  CheckCopies check;
  check.group = group;
  for (const BlockView& block : blocks) {
    check.copies.push_back({block.object, block.index, block.length, block.crc32c});
  }
  return check;
}

// A member reads what it is asked about at the pace of repair beside clients, and others may ask it
// at the same time.
Duration time_to_read(const CheckCopies& check) {
  constexpr uint64_t kBytesPerMillisecond = 512;
  uint64_t bytes = 0;
  for (const CopyCheck& copy : check.copies) bytes += copy.length;
  return std::chrono::seconds(5) + std::chrono::milliseconds(20) * check.copies.size() +
         std::chrono::milliseconds(bytes / kBytesPerMillisecond);
}

}  // namespace

std::vector<std::vector<BlockView>> DeletionProver::pieces(std::vector<BlockView> blocks) {
  std::vector<std::vector<BlockView>> pieces;
  uint64_t bytes = 0;
  for (BlockView& block : blocks) {
    if (pieces.empty() || bytes + block.length > kPieceBytes) {
      pieces.emplace_back();
      bytes = 0;
    }
    bytes += block.length;
    pieces.back().push_back(std::move(block));
  }
  return pieces;
}

DeletionProver::Proven DeletionProver::foreign(const std::vector<BlockView>& blocks) {
  Proven proven{{}, 0, DeletionProof("foreign")};
  for (const BlockView& block : blocks) {
    proven.keys.push_back(key_of(block));
    proven.bytes += block.length;
  }
  return proven;
}

Task<Result<DeletionProver::Judged>> DeletionProver::judge(std::vector<BlockView> blocks) {
  using R = Result<Judged>;
  const std::string judge = judge_ ? judge_() : "monitor";
  if (judge.empty()) co_return R(Code::busy, "a head rescues files from this node");
  JudgeBlocks request;
  request.node = membership_.identity().node;
  request.proves_moves = true;
  const auto untouched = std::make_shared<Untouched>();
  std::erase_if(questions_, [](const auto& question) { return question.expired(); });
  questions_.push_back(untouched);
  for (const BlockView& block : blocks) {
    request.blocks.push_back({block.object, block.index, block.group});
    untouched->emplace(block.group, block.object);
  }
  CallOptions options;
  options.deadline = kMonitorDeadline;
  DFS_AWAIT_VALUE(Answer<JudgeBlocks> answer,
                  calls_.ask<JudgeBlocks>(judge, std::move(request), std::move(options)));
  const std::vector<BlockVerdict>& verdicts = answer.message.verdicts;
  if (verdicts.size() != blocks.size()) {
    co_return R(Code::malformed, "the monitor judged " + std::to_string(verdicts.size()) +
                                     " blocks and was asked about " +
                                     std::to_string(blocks.size()));
  }
  Judged judged{{{}, 0, DeletionProof("dead")}, {}, {}, {}, untouched, answer.message.news_stamp};
  for (size_t i = 0; i < blocks.size(); ++i) {
    switch (verdicts[i].verdict) {
      case Verdict::moved:
        // Older heads name no home.
        if (verdicts[i].slots != 0 && verdicts[i].slots <= kSlotsMax) {
          judged.moved[{verdicts[i].home, verdicts[i].slots}].push_back(blocks[i]);
        }
        break;
      case Verdict::dead:
        judged.dead.keys.push_back(key_of(blocks[i]));
        judged.dead.bytes += blocks[i].length;
        break;
      case Verdict::stray:
        if (verdicts[i].home != blocks[i].group) {
          judged.strays[verdicts[i].home].push_back(blocks[i]);
        }
        break;
      case Verdict::live:
        judged.live.push_back(blocks[i]);
        break;
      default:
        break;
    }
  }
  co_return judged;
}

void DeletionProver::touch(GroupId group, ObjectId object) {
  for (const std::weak_ptr<Untouched>& question : questions_) {
    const std::shared_ptr<Untouched> open = question.lock();
    if (open == nullptr) continue;
    open->erase(open->lower_bound({group, object}),
                open->upper_bound({group, object == 0 ? UINT64_MAX : object}));
  }
}

void DeletionProver::map_changed() {
  for (const auto& [group, epoch] : std::exchange(epochs_, {})) {
    if (!check_epoch(group, epoch)) touch(group, 0);
  }
  for (const GroupView& group : membership_.map().groups) epochs_[group.group] = group.epoch;
}

Task<Result<DeletionProver::Proven>> DeletionProver::surplus(GroupId group,
                                                             std::vector<BlockView> blocks) {
  using R = Result<Proven>;
  if (membership_.holds(group)) {
    co_return R(Code::invalid, "this node is a part of group " + std::to_string(group));
  }
  DFS_AWAIT_VALUE(Witnesses witnesses, complete_members(group));
  co_return DFS_AWAIT(prove("surplus", group, std::move(witnesses), std::move(blocks)));
}

Task<Result<DeletionProver::Proven>> DeletionProver::stray(GroupId home,
                                                           std::vector<BlockView> blocks) {
  DFS_AWAIT_VALUE(Witnesses witnesses, witnesses_of(home));
  co_return DFS_AWAIT(prove("stray", home, std::move(witnesses), std::move(blocks)));
}

// A move keeps the size of the blocks. So a block has the same length and checksum in every pool.
Task<Result<DeletionProver::Proven>> DeletionProver::moved(Home home,
                                                           std::vector<BlockView> blocks) {
  const std::vector<BlockView> whole = DFS_AWAIT(whole_blocks(home, blocks));
  std::vector<bool> held(blocks.size(), true);
  std::vector<Epoch> epochs;
  for (uint32_t slot = 0; slot < home.slots; ++slot) {
    DFS_AWAIT_VALUE(const Witnesses witnesses, witnesses_of(home.first + slot));
    CheckCopies check = check_of(home.first + slot, whole);
    check.shards = home.slots > 1;
    DFS_AWAIT_VALUE(const Votes votes, count(witnesses, std::move(check)));
    for (size_t i = 0; i < held.size(); ++i) {
      held[i] = held[i] && votes.copies[i] >= witnesses.replicas;
    }
    epochs.push_back(witnesses.epoch);
  }
  for (uint32_t slot = 0; slot < home.slots; ++slot) {
    DFS_CO_CHECK(check_epoch(home.first + slot, epochs[slot]));
  }
  Proven proven{{}, 0, DeletionProof("moved")};
  for (size_t i = 0; i < blocks.size(); ++i) {
    if (!held[i]) continue;
    proven.keys.push_back(key_of(blocks[i]));
    proven.bytes += blocks[i].length;
  }
  co_return proven;
}

// Gives each shard the length and checksum of its whole block. If nobody can tell them, the shard
// keeps its own, and no other pool has such a block.
Task<std::vector<BlockView>> DeletionProver::whole_blocks(Home home,
                                                          std::vector<BlockView> blocks) {
  std::vector<BlockKey> keys(blocks.size());
  std::ranges::transform(blocks, keys.begin(), key_of);
  const auto own = DFS_AWAIT(verifier_.whole_blocks(std::move(keys)));
  for (size_t i = 0; i < blocks.size(); ++i) {
    std::optional<CopyCheck> whole = own[i];
    if (!whole && blocks[i].bad && is_coded(membership_, blocks[i].group)) {
      const auto told = DFS_AWAIT(block_at(home, blocks[i]));
      if (told) whole = *told;
    }
    if (!whole) continue;
    blocks[i].length = whole->length;
    blocks[i].crc32c = whole->crc32c;
  }
  co_return blocks;
}

// The whole block of a shard, as one node of its home describes it.
Task<Result<CopyCheck>> DeletionProver::block_at(Home home, BlockView shard) {
  const BlockKey key{shard.object, shard.index, home.first};
  const Error missing{Code::no_such_block, "block " + to_string(key) + " is not at its home"};
  DFS_AWAIT_VALUE(const Witnesses witnesses, witnesses_of(home.first));
  if (witnesses.members.empty()) {
    const auto own = DFS_AWAIT(verifier_.whole_blocks({key}));
    if (!own.front()) co_return missing;
    co_return *own.front();
  }
  const Link link = witnesses.members.front().endpoint;
  const std::string name = "storage/" + std::to_string(witnesses.members.front().node);
  if (home.slots > 1) {
    ReadHints request{.blocks = {}, .frames = true};
    request.blocks.push_back({key.object, key.index, key.group});
    DFS_AWAIT_VALUE(const Answer<ReadHints> told, calls_.call(link, name, request, CallOptions()));
    if (told.message.hints.empty() || !told.message.hints.front().found) co_return missing;
    const ShardHint& hint = told.message.hints.front().shard;
    co_return CopyCheck{key.object, key.index, hint.block_length, hint.block_crc32c};
  }
  ListBlocks request{.object = key.object,
                     .group = key.group,
                     .after_object = key.object,
                     .after_group = key.group,
                     .limit = 1};
  if (key.index > 0) request.after_index = key.index - 1;
  DFS_AWAIT_VALUE(const Answer<ListBlocks> told, calls_.call(link, name, request, CallOptions()));
  if (told.message.blocks.empty() || key_of(told.message.blocks.front()) != key) co_return missing;
  co_return check_of(key.group, told.message.blocks).copies.front();
}

Task<Result<DeletionProver::Witnesses>> DeletionProver::witnesses_of(GroupId home) {
  if (membership_.holds(home)) co_return fellow_members(home);
  co_return DFS_AWAIT(complete_members(home));
}

Task<void> DeletionProver::offer(GroupId group, std::vector<BlockView> blocks) {
  const GroupView* const view = membership_.group(group);
  const std::vector<NodeId> members = view == nullptr ? std::vector<NodeId>() : view->members;
  // Without a complete member, a block may be missing on all of them.
  const bool all_lack = std::ranges::all_of(members, [&](NodeId id) { return view->lacks(id); });
  for (const NodeId number : members) {
    const NodeView* const node = membership_.node(number);
    if (node == nullptr || node->state != NodeState::up) continue;
    const FillSource member{number, node->endpoint, false};
    GetDigests request;
    request.groups = {group};
    const Result<Answer<GetDigests>> told = DFS_AWAIT(calls_.call<GetDigests>(
        member.endpoint, "storage/" + std::to_string(number), std::move(request), CallOptions()));
    if (!told || (told->message.damaged == 0 && !all_lack)) continue;
    for (const std::vector<BlockView>& piece : pieces(blocks)) {
      (void)DFS_AWAIT(ask(member, 0, check_of(group, piece)));
    }
  }
}

Task<Result<DeletionProver::Witnesses>> DeletionProver::complete_members(GroupId group) {
  using R = Result<Witnesses>;
  // The monitor would answer `busy` until the deadline, and the other groups would wait behind it.
  const GroupView* const view = membership_.group(group);
  if (view != nullptr && std::ranges::any_of(view->members, [&](NodeId member) {
        return is_down(membership_.node(member)) || view->lacks(member);
      })) {
    co_return R(Code::busy,
                "a member of group " + std::to_string(group) + " is down, or lacks blocks");
  }
  ConfirmSurplus request{membership_.identity().node, group};
  CallOptions options;
  options.deadline = kMonitorDeadline;
  DFS_AWAIT_VALUE(Answer<ConfirmSurplus> answer,
                  calls_.ask<ConfirmSurplus>("monitor", std::move(request), std::move(options)));
  const ConfirmSurplusReply& reply = answer.message;
  const Result<void> same = check_epoch(group, reply.epoch);
  if (!same) {
    membership_.want_map();
    co_return same.error();
  }
  Witnesses witnesses{reply.epoch, reply.replicas, {}, false};
  std::set<NodeId> seen{membership_.identity().node};
  for (const FillSource& member : reply.members) {
    if (member.complete && seen.insert(member.node).second) witnesses.members.push_back(member);
  }
  if (witnesses.replicas == 0 || witnesses.members.size() < witnesses.replicas) {
    co_return R(Code::busy, "group " + std::to_string(group) + " has too few complete members");
  }
  co_return witnesses;
}

// Of a group that this node is itself a part of: its own copy there is one of those that count.
Result<DeletionProver::Witnesses> DeletionProver::fellow_members(GroupId number) const {
  using R = Result<Witnesses>;
  const GroupView* const group = membership_.group(number);
  if (group == nullptr || !group->holds(membership_.identity().node)) {
    return R(Code::invalid, "this node is no part of group " + std::to_string(number));
  }
  Witnesses witnesses;
  witnesses.epoch = group->epoch;
  for (const PoolView& pool : membership_.map().pools) {
    if (pool.id == group->pool) witnesses.replicas = pool.redundancy().group_members();
  }
  for (const NodeId member : group->members) {
    if (member == membership_.identity().node) {
      witnesses.self = true;
    } else if (const NodeView* node = membership_.node(member)) {
      witnesses.members.push_back({member, node->endpoint, !group->lacks(member)});
    }
  }
  if (witnesses.replicas == 0) {
    return R(Code::stale_map, "the pool of group " + std::to_string(number) + " is not known");
  }
  return witnesses;
}

// Counts the copies of each block in `group`; those that have as many as there must be are proven.
Task<Result<DeletionProver::Proven>> DeletionProver::prove(const char* why, GroupId group,
                                                           Witnesses witnesses,
                                                           std::vector<BlockView> blocks) {
  DFS_AWAIT_VALUE(const Votes votes, count(witnesses, check_of(group, blocks)));
  Proven proven{{}, 0, DeletionProof(why)};
  if (votes.all_answered) proven.nowhere = std::ranges::count(votes.copies, 0u);
  for (size_t i = 0; i < blocks.size(); ++i) {
    const BlockView& block = blocks[i];
    if (votes.copies[i] < witnesses.replicas) continue;
    proven.keys.push_back(key_of(block));
    proven.bytes += block.length;
  }
  co_return proven;
}

Task<Result<DeletionProver::Votes>> DeletionProver::count(Witnesses witnesses, CheckCopies check) {
  Votes votes{std::vector<uint32_t>(check.copies.size(), 0)};
  for (const FillSource& member : witnesses.members) {
    const std::vector<uint8_t> good = DFS_AWAIT(ask(member, witnesses.epoch, check));
    votes.all_answered = votes.all_answered && !good.empty();
    for (size_t i = 0; i < good.size(); ++i) votes.copies[i] += good[i] == 1 ? 1 : 0;
  }
  const Instant until = bus_.now() + time_to_read(check);
  for (size_t i = 0; witnesses.self && i < check.copies.size(); ++i) {
    if (votes.copies[i] + 1 != witnesses.replicas) continue;  // the own one makes no difference
    const bool right = DFS_AWAIT(verifier_.vouch(check, i, until));
    votes.copies[i] += right ? 1 : 0;
  }
  // Copies that others count on must not be counted twice: who has become a member meanwhile keeps
  // what it has.
  DFS_CO_CHECK(check_epoch(check.group, witnesses.epoch));
  co_return votes;
}

// One element per copy asked about, or none when the member cannot be counted on.
Task<std::vector<uint8_t>> DeletionProver::ask(FillSource member, Epoch epoch, CheckCopies check) {
  // The deadline for large blocks is long, and the other groups would wait behind it.
  if (is_down(membership_.node(member.node))) co_return std::vector<uint8_t>();
  const size_t count = check.copies.size();
  CallOptions options;
  options.deadline = time_to_read(check);
  Result<Answer<CheckCopies>> answer =
      DFS_AWAIT(calls_.call<CheckCopies>(member.endpoint, "storage/" + std::to_string(member.node),
                                         std::move(check), std::move(options)));
  std::vector<uint8_t> good;
  if (!answer) {
    bus_.log(Level::debug, "a member does not vouch for its copies",
             {{"node", uint64_t{member.node}}, {"error", answer.error().describe()}});
  } else if (answer->message.epoch >= epoch && answer->message.good.size() == count) {
    good = std::move(answer->message.good);
  }
  co_return good;
}

Result<void> DeletionProver::check_epoch(GroupId number, Epoch epoch) const {
  const GroupView* const group = membership_.group(number);
  const Epoch known = group == nullptr ? 0 : group->epoch;
  if (known == epoch) return {};
  return {Code::stale_map, "this node knows epoch " + std::to_string(known) + " of group " +
                               std::to_string(number) + ", the answer was about epoch " +
                               std::to_string(epoch)};
}

}  // namespace dfs::storage
