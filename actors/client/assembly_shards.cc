// What an assembly makes of shards. A list does not tell a shard from a block; only a header does.
#include <algorithm>

#include "actors/client/assembly.h"

namespace dfs {

void Assembly::add_band(GroupId first, ErasureCode code) {
  shapes_.claim(first, code, GroupShapes::kCertain);
}

void Assembly::add_shard(Object& object, const HintView& hint) {
  const ShardHint& shard = hint.shard;
  if (shard.invalid() != nullptr || shard.slot > hint.group) return;
  shapes_.claim(hint.group - shard.slot, shard.code,
                std::min(hint.epoch, GroupShapes::kCertain - 1));
  object.shapes[{hint.index, hint.group}] = {shard.code, shard.slot};
  if (shard.code.is_set()) object.shards[{hint.index, shard.code}] = shard;
}

std::optional<ErasureCode> Assembly::code_of(GroupId group) const {
  const auto shape = shapes_.of(group);
  return shape ? std::optional(shape->code) : std::nullopt;
}

std::optional<GroupShapes::Shape> Assembly::slot_of(GroupId group) const {
  const auto shape = shapes_.of(group);
  return shape && shape->code.is_set() ? shape : std::nullopt;
}

bool Assembly::has_odd_header(const Object& object) const {
  return std::ranges::any_of(object.shapes, [this](const auto& header) {
    return shapes_.of(header.first.second) != header.second;
  });
}

// No layout can name a shard in a group of copies, or the reverse.
void Assembly::drop_odd_copies() {
  for (auto& [id, object] : objects_) {
    for (const auto& [place, shape] : object.shapes) {
      const uint32_t index = place.first;
      const GroupId group = place.second;
      const auto copies = object.blocks.find(index);
      if (shapes_.of(group) == shape || copies == object.blocks.end()) continue;
      odd_.try_emplace(id, "block " + std::to_string(index) +
                               " is of an earlier group with the number " + std::to_string(group) +
                               ", which has another shape now");
      std::erase_if(copies->second, [&](const Copy& copy) { return copy.group == group; });
      if (copies->second.empty()) object.blocks.erase(copies);
    }
  }
}

// An object has several while it moves between pools. Copies have the empty code.
std::set<ErasureCode> Assembly::codes_of(const Object& object) const {
  std::set<ErasureCode> codes;
  for (const auto& [index, copies] : object.blocks) {
    for (const Copy& copy : copies) {
      if (const auto code = code_of(copy.group)) codes.insert(*code);
    }
  }
  if (codes.empty()) codes.emplace();
  return codes;
}

// One header of each block has its length and checksum, and one of each band has its place. A block
// in several groups may be both copies and shards.
bool Assembly::wants_shard_hint(const Object& object, uint32_t index, const Copy& copy) const {
  if (const auto code = code_of(copy.group)) {
    return code->is_set() && !object.shards.contains({index, *code});
  }
  const auto is_elsewhere = [&](const Copy& other) { return other.group != copy.group; };
  return !object.shards.empty() || std::ranges::any_of(object.blocks.at(index), is_elsewhere);
}

std::optional<uint32_t> Assembly::good_slot(const Object& object, uint32_t index,
                                            const Copy& copy) const {
  const auto place = slot_of(copy.group);
  if (copy.bad || !place) return {};
  const auto hint = object.shards.find({index, place->code});
  const uint32_t slot = place->slot;
  const bool fits = hint == object.shards.end() || hint->second.crcs[slot] == copy.crc32c;
  return fits ? std::optional(slot) : std::nullopt;
}

// The block is in the band with most good shards. A failed attempt may have left some in another.
ChosenBlock Assembly::choose_band(const Object& object, uint32_t index, ErasureCode code) const {
  const std::vector<Copy>& copies = object.blocks.at(index);
  std::map<GroupId, std::set<uint32_t>> bands;
  for (const Copy& copy : copies) {
    const auto place = slot_of(copy.group);
    if (!place || place->code != code) continue;
    std::set<uint32_t>& good = bands[copy.group - place->slot];
    if (const auto slot = good_slot(object, index, copy)) good.insert(*slot);
  }
  ChosenBlock chosen{.length = copies.front().length * code.data, .code = code};
  if (bands.empty()) {
    chosen.group = shapes_.any_band(code);  // no shard is there, so every reader will fail
    return chosen;
  }
  const auto best =
      std::ranges::max_element(bands, {}, [](const auto& band) { return band.second.size(); });
  const auto hint = object.shards.find({index, code});
  chosen.group = best->first;
  chosen.copies = Redundancy(0, code).copies_on(best->second.size());
  chosen.good = best->second.size() >= code.data && (object.known || hint != object.shards.end());
  if (hint == object.shards.end()) return chosen;
  chosen.length = hint->second.block_length;
  chosen.crc32c = hint->second.block_crc32c;
  return chosen;
}

void Assembly::hold_shards(const Object& object, uint32_t index, const ChosenBlock& chosen,
                           std::map<GroupId, Holding>& holdings) const {
  for (uint32_t slot = 0; slot < chosen.code.slots(); ++slot) {
    Holding& holding = holdings[chosen.group + slot];
    holding.blocks += chosen.good ? 1 : 0;
    for (const Copy& copy : object.blocks.at(index)) {
      if (copy.group != chosen.group + slot) continue;
      holding.nodes[copy.node] += chosen.good && good_slot(object, index, copy) ? 1 : 0;
    }
  }
}

}  // namespace dfs
