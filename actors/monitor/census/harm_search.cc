#include "actors/monitor/census/harm_search.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

Task<Result<void>> HarmSearch::run() {
  for (std::string from = keys::object(0); !from.empty();) {
    DFS_CO_VALUE(ObjectPage page, read_object_page(head_.table, from));
    NoteGivenUp note;
    for (auto& object : page.objects)
      DFS_AWAIT_OK(examine(object.first, std::move(object.second), &note));
    if (!note.lost.empty() || !note.regained.empty()) DFS_AWAIT_OK(apply_command(head_, note));
    from = std::move(page.next);
    DFS_AWAIT(pace_.spend(page.objects.size()));
  }
  co_return Result<void>();
}

// An object that is given up may be whole again. Only all its bands can show that.
Task<Result<void>> HarmSearch::examine(ObjectId id, ObjectRow object, NoteGivenUp* note) {
  if (object.state != ObjectState::live) co_return Result<void>();
  std::map<GroupId, Readability> harms;
  if (object.absence == Absence::lost) harms[kBandOfAbsent] = Readability::lost;
  const Layout layout = object.layout(id);
  for (uint32_t index = 0; index < blocks_on_nodes(object); ++index) {
    DFS_AWAIT(pace_.spend());
    const BlockName block{id, index, layout.group_of(index)};
    if (!object.given_up && !suspicion_.bands.contains(block.group)) continue;
    DFS_AWAIT_VALUE(const Readability found, ask_for(block));
    if (found == Readability::readable) continue;
    if (object.given_up) co_return Result<void>();
    harms[block.group] = std::max(harms[block.group], found);
    if (harmed_.size() < limits_.verdicts) {
      harmed_[BlockPlace(id, index)] = found;
    } else {
      forgotten_from_ = std::min(forgotten_from_, id);
    }
  }
  const auto is_accepted = [this](const auto& harm) {
    return harm.second == Readability::lost && suspicion_.accepts(harm.first);
  };
  if (object.given_up) {
    if (harms.empty()) note->regained.push_back(id);
  } else if (std::ranges::any_of(harms, is_accepted)) {
    note->lost.push_back(id);
  } else {
    for (const auto& [band, harm] : harms) bands_[band] = std::max(bands_[band], harm);
  }
  co_return Result<void>();
}

// The object may die or move while the nodes answer.
Task<Result<Readability>> HarmSearch::ask_for(BlockName block) {
  const Readability found = DFS_AWAIT(finder_.find(block));
  if (found == Readability::readable) co_return found;
  co_return is_needed_block(head_.table, block) ? found : Readability::readable;
}

// Depth first, so it keeps one index of each level.
Task<Result<Readability>> HarmSearch::judge(std::vector<Slice> slices) {
  Readability worst = Readability::readable;
  Rows rows(head_.table);
  while (!slices.empty() && worst != Readability::lost) {
    DFS_AWAIT(pace_.spend());
    const Slice slice = slices.back();
    slices.pop_back();
    DFS_CO_VALUE(auto object, rows.get<ObjectRow>(keys::object(slice.object)));
    if (!object || object->state != ObjectState::live || object->given_up) continue;
    if (is_index(slice.object)) {
      slices.insert(slices.end(), object->slices.begin(), object->slices.end());
    } else if (is_forwarder(slice.object, *object)) {
      slices.push_back({0, slice.length, object->slices.front().object, slice.object_offset});
    } else if (is_small_object(slice.object)) {
      if (object->pack != 0) slices.push_back({0, object->size, object->pack, object->pack_offset});
    } else {
      DFS_AWAIT_VALUE(const Readability found, judge_blocks(slice, std::move(*object)));
      worst = std::max(worst, found);
    }
  }
  co_return worst;
}

// The offsets of a sealed object are not those of its blocks, so all its blocks count.
Task<Result<Readability>> HarmSearch::judge_blocks(Slice slice, ObjectRow object) {
  if (object.absence == Absence::lost) co_return Readability::lost;
  uint32_t index = 0;
  uint64_t end = blocks_on_nodes(object);
  if (end > 0 && slice.length > 0 && !object.seal.changes_bytes()) {
    index = static_cast<uint32_t>(slice.object_offset / object.block_bytes);
    end = std::min(end, (slice.object_offset + slice.length - 1) / object.block_bytes + 1);
  }
  const Layout layout = object.layout(slice.object);
  Readability worst = Readability::readable;
  for (; index < end && worst != Readability::lost; ++index) {
    DFS_AWAIT(pace_.spend());
    const BlockName block{slice.object, index, layout.group_of(index)};
    const auto known = harmed_.find(BlockPlace(block.object, index));
    if (known != harmed_.end()) {
      worst = std::max(worst, known->second);
    } else if (block.object >= forgotten_from_ && bands_.contains(block.group)) {
      DFS_AWAIT_VALUE(const Readability found, ask_for(block));
      worst = std::max(worst, found);
    }
  }
  co_return worst;
}

}  // namespace dfs
