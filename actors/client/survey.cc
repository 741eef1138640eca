#include "actors/client/survey.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "actors/client/deep_paths.h"
#include "actors/client/transfers/patient_call.h"
#include "actors/client/transfers/remote_object.h"
#include "messages/blocks.h"
#include "messages/encoding/crc32c.h"
#include "messages/erasure/cells.h"
#include "messages/rebuild.h"

namespace dfs {

namespace {

constexpr Duration kSurveyDeadline = std::chrono::seconds(5);

// What one node is asked for, and what came of it.
struct Inquiry {
  GroupMember member;
  std::set<GroupId> groups;
  std::set<GroupId> telling;  // of those: the slots whose headers are read
  bool answered = false;
  std::map<std::pair<uint32_t, GroupId>, BlockView> blocks;  // by index and group
};

struct Inquiries {
  std::map<NodeId, Inquiry> nodes;
  std::map<uint32_t, ShardHint> shards;  // by block
  size_t open = 0;
  Signal step;
};

// The header of one shard has the checksums of the block and of all its shards.
Task<void> read_headers(Bus* bus, Calls* calls, const Inquiry* inquiry, Inquiries* all) {
  std::vector<BlockName> names;
  for (const auto& [place, block] : inquiry->blocks) {
    if (inquiry->telling.contains(block.group))
      names.push_back({block.object, block.index, block.group});
  }
  while (!names.empty()) {
    const auto first = names.end() - static_cast<ptrdiff_t>(std::min(names.size(), kHintsMax));
    ReadHints request{.blocks = {}, .frames = true};
    request.blocks.assign(first, names.end());
    names.erase(first, names.end());
    const Result<Answer<ReadHints>> answer = DFS_AWAIT(call_patiently(
        bus, calls, inquiry->member.node, inquiry->member.endpoint, request, kSurveyDeadline));
    if (!answer) break;
    for (const HintView& hint : answer->message.hints) {
      if (hint.shard.code.is_set() && hint.shard.invalid() == nullptr)
        all->shards[hint.index] = hint.shard;
    }
  }
}

Task<void> inquire(Bus* bus, Calls* calls, ObjectId object, Inquiry* inquiry, Inquiries* all) {
  inquiry->answered = inquiry->member.up;
  for (const GroupId group : inquiry->groups) {
    ListBlocks request;
    request.object = object;
    request.group = group;
    while (inquiry->answered) {
      const Result<Answer<ListBlocks>> answer = DFS_AWAIT(call_patiently(
          bus, calls, inquiry->member.node, inquiry->member.endpoint, request, kSurveyDeadline));
      inquiry->answered = answer.ok();
      if (!answer) break;
      for (const BlockView& block : answer->message.blocks) {
        if (block.object == object) inquiry->blocks[{block.index, block.group}] = block;
      }
      if (!answer->message.more || answer->message.blocks.empty()) break;
      const BlockView& last = answer->message.blocks.back();
      request.after_object = last.object;
      request.after_index = last.index;
      request.after_group = last.group;
    }
  }
  if (inquiry->answered) DFS_AWAIT(read_headers(bus, calls, inquiry, all));
  --all->open;
  all->step.notify();
}

const BlockView* copy_of(const Inquiry& inquiry, uint32_t index, GroupId group) {
  const auto found = inquiry.blocks.find({index, group});
  return found == inquiry.blocks.end() ? nullptr : &found->second;
}

// Of copies that differ, those count that most nodes agree on; or those that are as recorded, where
// the record speaks of this one block.
uint32_t agreed_crc(const std::vector<const BlockView*>& candidates,
                    std::optional<uint32_t> recorded) {
  std::map<uint32_t, size_t> votes;
  uint32_t best = 0;
  size_t most = 0;
  for (const BlockView* copy : candidates) {
    const size_t count = ++votes[copy->crc32c];
    if (copy->crc32c == recorded) return *recorded;
    if (count <= most) continue;
    most = count;
    best = copy->crc32c;
  }
  return best;
}

// `crc`: what the copy must have, or null if that is not known.
CopyView judge(const BlockSurvey& block, const GroupMember& member, const Inquiry& inquiry,
               const uint32_t* crc) {
  CopyView view{member.node, CopyState::good, 0, member.slot};
  const BlockView* copy = copy_of(inquiry, block.index, block.group + member.slot);
  if (!inquiry.answered) {
    view.state = CopyState::silent;
  } else if (copy == nullptr) {
    view.state = member.complete ? CopyState::missing : CopyState::filling;
  } else if (copy->bad) {
    view.state = CopyState::bad;
  } else if (copy->length != block.stored_length() || (crc != nullptr && copy->crc32c != *crc)) {
    view.state = CopyState::wrong;
  } else {
    view.verified_ms = std::max(copy->verified_ms, copy->created_ms);
  }
  return view;
}

uint32_t replicas_of(const ClusterMap& map, GroupId group) {
  const GroupView* const view = find_group(map.groups, group);
  const PoolView* const pool = find_pool(map.pools, view == nullptr ? 0 : view->pool);
  if (pool != nullptr) return pool->replicas;
  return map.pools.empty() ? 0 : map.pools.front().replicas;
}

BlockSurvey survey_band(BlockSurvey block, const GroupRoute& route, const Inquiries& inquiries) {
  const auto hint = inquiries.shards.find(block.index);
  const bool told = hint != inquiries.shards.end() && hint->second.code == block.code;
  if (told) block.crc32c = hint->second.block_crc32c;
  for (const GroupMember& member : route.members) {
    if (member.slot >= block.code.slots()) continue;
    const uint32_t* const crc = told ? &hint->second.crcs[member.slot] : nullptr;
    block.copies.push_back(judge(block, member, inquiries.nodes.at(member.node), crc));
  }
  return block;
}

BlockSurvey survey_block(const BlockSurvey& asked, const GroupRoute* route,
                         const Inquiries& inquiries, std::optional<uint32_t> recorded) {
  BlockSurvey block = asked;
  if (route == nullptr) return block;
  if (block.code.is_set()) return survey_band(block, *route, inquiries);
  std::vector<const BlockView*> candidates;
  for (const GroupMember& member : route->members) {
    const Inquiry& inquiry = inquiries.nodes.at(member.node);
    const BlockView* copy = copy_of(inquiry, block.index, block.group);
    if (inquiry.answered && copy != nullptr && !copy->bad && copy->length == block.length) {
      candidates.push_back(copy);
    }
  }
  block.crc32c = agreed_crc(candidates, recorded);
  for (const GroupMember& member : route->members) {
    block.copies.push_back(judge(block, member, inquiries.nodes.at(member.node), &block.crc32c));
  }
  return block;
}

void survey_blocks(const ClusterMap& map, const OpenFileReply& opened, const Inquiries& inquiries,
                   FileSurvey& file) {
  std::map<GroupId, const GroupRoute*> routes;
  for (const GroupRoute& route : opened.routes) routes[route.group] = &route;
  const uint64_t size = opened.seal.stored_size(opened.info.size);
  const uint32_t stored_crc = opened.seal.changes_bytes() ? opened.seal.crc32c : opened.info.crc32c;
  const uint64_t block_bytes = opened.layout.block_bytes;
  uint32_t crc = 0;
  bool known = true;
  for (uint64_t offset = 0; offset < size; offset += block_bytes) {
    BlockSurvey asked;
    asked.object = opened.layout.object;
    asked.index = static_cast<uint32_t>(offset / block_bytes);
    asked.group = opened.layout.group_of(asked.index);
    asked.length = std::min(block_bytes, size - offset);
    asked.wanted = replicas_of(map, asked.group);
    asked.code = opened.layout.code;
    const auto route = routes.find(asked.group);
    std::optional<uint32_t> recorded;
    if (size <= block_bytes) recorded = stored_crc;
    file.blocks.push_back(
        survey_block(asked, route == routes.end() ? nullptr : route->second, inquiries, recorded));
    known = known && file.blocks.back().good() > 0;
    known = known && (!asked.code.is_set() || inquiries.shards.contains(asked.index));
    crc = crc32c_combine(crc, file.blocks.back().crc32c, asked.length);
  }
  file.checksum_right = !known || crc == stored_crc;
}

bool is_pack_in(const SliceList& page, ObjectId object) {
  return std::ranges::any_of(page.slices, [&](const SliceView& slice) {
    return slice.object == object && slice.is_packed();
  });
}

// Adds the objects of a page that the file has not named before.
Task<Result<void>> survey_objects(Bus* bus, Calls* calls, const ClusterMap* map, PackSurveys* packs,
                                  const SliceList* page, std::set<ObjectId>* seen,
                                  FileSurvey* file) {
  for (const ObjectView& object : page->objects) {
    if (!seen->insert(object.layout.object).second) continue;
    const bool packed = is_pack_in(*page, object.layout.object);
    OpenFileReply whole = as_whole_file(*page, object);
    Task<Result<FileSurvey>> look = packed && packs != nullptr
                                        ? packs->of(bus, calls, map, std::move(whole))
                                        : survey(bus, calls, map, std::move(whole));
    DFS_AWAIT_VALUE(FileSurvey one, std::move(look));
    if (!one.is_faultless()) {
      file->confirmed = one.confirmed && (file->confirmed || file->is_faultless());
    }
    for (BlockSurvey& block : one.blocks) block.packed = packed;
    file->blocks.insert(file->blocks.end(), one.blocks.begin(), one.blocks.end());
    file->checksum_right = file->checksum_right && one.checksum_right;
  }
  co_return Result<void>();
}

}  // namespace

const char* name_of(CopyState state) {
  switch (state) {
    case CopyState::good:
      return "good";
    case CopyState::bad:
      return "bad";
    case CopyState::wrong:
      return "wrong";
    case CopyState::missing:
      return "missing";
    case CopyState::filling:
      return "filling";
    case CopyState::silent:
      return "silent";
  }
  return "unknown";
}

uint32_t BlockSurvey::good() const {
  return Redundancy(wanted, code)
      .copies_on(code.is_set() ? good_shards() : nodes_with(CopyState::good).size());
}

uint32_t BlockSurvey::good_shards() const {
  std::set<uint32_t> slots;
  for (const CopyView& copy : copies) {
    if (copy.state == CopyState::good) slots.insert(copy.slot);
  }
  return static_cast<uint32_t>(slots.size());
}

uint64_t BlockSurvey::stored_length() const {
  return code.is_set() ? Cells(code, length).shard_length() : length;
}

std::vector<NodeId> BlockSurvey::nodes_with(CopyState state) const {
  std::vector<NodeId> nodes;
  for (const CopyView& copy : copies) {
    if (copy.state == state) nodes.push_back(copy.node);
  }
  return nodes;
}

int64_t BlockSurvey::verified_ms() const {
  int64_t oldest = 0;
  for (const CopyView& copy : copies) {
    if (copy.state != CopyState::good || copy.verified_ms == 0) continue;
    oldest = oldest == 0 ? copy.verified_ms : std::min(oldest, copy.verified_ms);
  }
  return oldest;
}

bool FileSurvey::complete() const {
  return std::all_of(blocks.begin(), blocks.end(),
                     [](const BlockSurvey& block) { return block.good() >= block.wanted; });
}

bool FileSurvey::is_faultless() const {
  return complete() && checksum_right && std::ranges::all_of(blocks, [](const BlockSurvey& block) {
           return block.nodes_with(CopyState::bad).empty() &&
                  block.nodes_with(CopyState::wrong).empty();
         });
}

uint32_t FileSurvey::copies_min() const {
  uint32_t least = blocks.empty() ? 0 : UINT32_MAX;
  for (const BlockSurvey& block : blocks) least = std::min(least, block.good());
  return least;
}

int64_t FileSurvey::verified_ms() const {
  int64_t oldest = 0;
  for (const BlockSurvey& block : blocks) {
    const int64_t verified = block.verified_ms();
    if (verified != 0) oldest = oldest == 0 ? verified : std::min(oldest, verified);
  }
  return oldest;
}

Task<Result<FileSurvey>> PackSurveys::of(Bus* bus, Calls* calls, const ClusterMap* map,
                                         OpenFileReply pack) {
  Known& known = packs_[pack.layout.object];
  while (known.running) DFS_AWAIT(ended_.wait());
  if (known.survey && (known.survey->confirmed || known.survey->is_faultless() ||
                       bus->now() < known.surveyed + pause_)) {
    co_return *known.survey;
  }
  known.running = true;
  Result<FileSurvey> found = DFS_AWAIT(survey(bus, calls, map, std::move(pack)));
  known.running = false;
  known.surveyed = bus->now();
  if (found) {
    found->confirmed = known.survey.has_value();
    known.survey = *found;
  }
  ended_.notify();
  co_return found;
}

Task<Result<FileSurvey>> survey(Bus* bus, Calls* calls, const ClusterMap* map,
                                OpenFileReply opened) {
  FileSurvey file;
  file.info = opened.info;
  file.freshness = opened.freshness;
  if (opened.info.object == 0) co_return std::move(file);
  if (opened.layout.groups.empty() || opened.layout.block_bytes == 0) {
    co_return Error{Code::malformed, "the file's layout makes no sense"};
  }
  Inquiries inquiries;
  for (const GroupRoute& route : opened.routes) {
    for (const GroupMember& member : route.members) {
      Inquiry& inquiry = inquiries.nodes[member.node];
      inquiry.member = member;
      inquiry.groups.insert(route.group + member.slot);
      // A block that can be read has a shard in one of these slots.
      const ErasureCode& code = opened.layout.code;
      if (code.is_set() && member.slot <= code.parity)
        inquiry.telling.insert(route.group + member.slot);
    }
  }
  {
    TaskScope scope;
    inquiries.open = inquiries.nodes.size();
    for (auto& [node, inquiry] : inquiries.nodes) {
      scope.spawn(inquire(bus, calls, opened.layout.object, &inquiry, &inquiries));
    }
    while (inquiries.open > 0) DFS_AWAIT(inquiries.step.wait());
    // Not on the stack of the flow that is about to be destroyed.
    DFS_AWAIT(sleep(*bus, Duration::zero()));
  }
  survey_blocks(*map, opened, inquiries, file);
  co_return std::move(file);
}

Task<Result<FileSurvey>> survey(Bus* bus, Calls* calls, const ClusterMap* map, OpenFileReply opened,
                                OpenFile request, PackSurveys* packs) {
  DFS_AWAIT_VALUE(FileSurvey file, survey(bus, calls, map, std::move(opened)));
  std::set<ObjectId> seen;
  for (uint64_t offset = 0; file.info.sliced && offset < file.info.size;) {
    const ReadSlices page{.file = place_of(request.path, file.info.ino),
                          .range = {offset, file.info.size - offset},
                          .stale = request.stale,
                          .locates = true,
                          .packs = true,
                          .codes = true,
                          .frames = true};
    DFS_AWAIT_VALUE(const Answer<ReadSlices> answer, calls->ask(service_of(page), page));
    DFS_AWAIT_OK(survey_objects(bus, calls, map, packs, &answer.message, &seen, &file));
    offset = std::max(answer.message.until, offset + 1);
  }
  co_return file;
}

Task<Result<FileSurvey>> survey(Bus* bus, Calls* calls, const ClusterMap* map, KeyName version,
                                PackSurveys* packs) {
  FileSurvey file;
  std::set<ObjectId> seen;
  for (uint64_t offset = 0; offset == 0 || offset < file.info.size;) {
    OpenKey page{
        .name = version, .range = {offset, kFileBytesMax - offset}, .plain = true, .locates = true};
    page.knows_key_checks = page.packs = page.codes = page.frames = true;
    DFS_AWAIT_VALUE(const Answer<OpenKey> answer, calls->ask(service_of(page), page));
    const SliceList& slices = answer.message.content;
    file.info = slices.info;
    DFS_AWAIT_OK(survey_objects(bus, calls, map, packs, &slices, &seen, &file));
    offset = std::max(slices.until, offset + 1);
  }
  co_return file;
}

}  // namespace dfs
