// What an assembly makes of content that a restored table knows, and that has moved since: objects
// in other pools or formats, and members in other packs.
#include <algorithm>
#include <tuple>

#include "actors/client/assembly.h"
#include "messages/packs/descent_proof.h"

namespace dfs {

namespace {

bool is_in_layout(const Layout& layout, uint32_t index, GroupId group) {
  return group - layout.group_of(index) < layout.code.slots();
}

// A client wrote the table, so it may be wrong.
std::optional<ImportPack> import_of(const FoundFile& pack, const Blob& key,
                                    const std::vector<PlacedEntry>& table) {
  ImportPack import{{{}, pack.size, pack.crc32c, key}};
  import.pack.object.layout = pack.layout;
  uint64_t end = 0;
  for (const auto& [offset, entry] : table) {
    import.members.push_back({offset, entry.length});
    if (!entry.frames.empty()) import.pack.framed.push_back({offset, entry.frames});
    end = offset + bytes_in_pack(entry.length, entry.frames);
  }
  const bool fits = !table.empty() && import.invalid() == nullptr && end <= pack.size;
  return fits ? std::optional(std::move(import)) : std::nullopt;
}

}  // namespace

uint32_t fewest_copies(const ChosenBlocks& blocks) {
  uint32_t fewest = blocks.empty() ? 0 : UINT32_MAX;
  for (const auto& [index, block] : blocks)
    fewest = std::min(fewest, block.good ? block.copies : 0);
  return fewest;
}

void Assembly::add(const ClusterMap& map) {
  has_table_ = true;
  for (const GroupView& group : map.groups) {
    const PoolView* const pool = find_pool(map.pools, group.pool);
    if (pool == nullptr) continue;
    known_groups_.insert(group.group);
    pools_[group.group] = *pool;
    if (group.slot == 0) shapes_.claim(group.group, pool->code, GroupShapes::kCertain);
  }
}

void Assembly::add(const PoolHint& hint) {
  if (hint.pool.id == 0 && default_class_.empty()) default_class_ = hint.pool.disk_class;
  for (const GroupId group : hint.groups) pools_.try_emplace(group, hint.pool);
}

void Assembly::add(const ObjectFacts& facts) {
  const auto object = objects_.find(facts.object);
  if (object == objects_.end() || !facts.has_blocks()) return;
  object->second.known = true;
  object->second.row = facts;
}

template <class Keeps>
Assembly::Object Assembly::part_of(const Object& object, Keeps keeps) {
  Object part = object;
  for (auto& [index, copies] : part.blocks) {
    std::erase_if(copies, [&, at = index](const Copy& copy) { return !keeps(at, copy.group); });
  }
  std::erase_if(part.blocks, [](const auto& block) { return block.second.empty(); });
  return part;
}

// The blocks of one pool come first. A group whose pool no node remembers may belong to any.
std::vector<ChosenBlocks> Assembly::homes_of(const Object& object) const {
  const auto pool_of = [this](GroupId group) {
    const auto found = pools_.find(group);
    return found == pools_.end() ? std::string() : found->second.name;
  };
  std::set<std::string> names;
  for (const auto& [index, copies] : object.blocks) {
    for (const Copy& copy : copies) names.insert(pool_of(copy.group));
  }
  std::vector<ChosenBlocks> homes;
  const auto offer = [&](const Object& part) {
    for (const ErasureCode code : codes_of(part)) homes.push_back(choose_with(part, code));
  };
  for (const bool with_nameless : {false, true}) {
    for (const std::string& name : names) {
      offer(part_of(object, [&](uint32_t, GroupId group) {
        return pool_of(group) == name || (with_nameless && pool_of(group).empty());
      }));
    }
  }
  offer(object);
  return homes;
}

// The row keeps its layout unless another one has the same bytes on more nodes.
ChosenBlocks Assembly::follow(const Object& object, Assembled& out) const {
  const ObjectFacts& row = *object.row;
  const auto is_home = [&](uint32_t index, GroupId group) {
    return is_in_layout(row.layout, index, group);
  };
  ChosenBlocks best = choose_with(part_of(object, is_home), row.layout.code);
  const uint64_t blocks = (row.size + row.layout.block_bytes - 1) / row.layout.block_bytes;
  uint32_t most = best.size() == blocks ? fewest_copies(best) : 0;
  FoundLayout found{row.object, {}, row.size, row.crc32c};
  HintView hint;
  hint.file = {row.size, row.layout.block_bytes};
  for (ChosenBlocks& home : homes_of(object)) {
    if (home.size() != blocks || fewest_copies(home) <= most) continue;
    const FoundFile whole = assemble_file(row.object, hint, home, 0).found;
    if (whole.size != row.size || whole.crc32c != row.crc32c || whole.layout.object == 0) continue;
    most = fewest_copies(home);
    found.layout = {whole.layout};
    best = std::move(home);
  }
  // What is incomplete condemns nothing.
  if (most == 0) return best;
  found.leftovers = leftovers_of(object, found.layout.empty() ? row.layout : found.layout.front());
  if (!found.layout.empty() || !found.leftovers.empty()) out.moved.push_back(std::move(found));
  return best;
}

std::vector<GroupId> Assembly::leftovers_of(const Object& object, const Layout& layout) {
  std::set<GroupId> groups;
  for (const auto& [index, copies] : object.blocks) {
    for (const Copy& copy : copies) {
      if (!is_in_layout(layout, index, copy.group)) groups.insert(copy.group);
    }
  }
  return {groups.begin(), groups.end()};
}

// Only in a group that the heads know can they free a block. Nobody needs to be filled with these.
void Assembly::hold_leftovers(const Object& object, std::map<GroupId, Holding>& holdings) const {
  for (const auto& [index, copies] : object.blocks) {
    for (const Copy& copy : copies) {
      const auto shape = shapes_.of(copy.group);
      if (!shape || known_groups_.contains(copy.group)) continue;
      const GroupId first = copy.group - shape->slot;
      for (uint32_t slot = 0; slot < shape->code.slots(); ++slot)
        holdings.try_emplace(first + slot);
      holdings[copy.group].nodes.try_emplace(copy.node);
    }
  }
}

std::vector<ObjectId> Assembly::ancestors_wanted() const {
  std::set<ObjectId> wanted;
  for (const auto& [id, object] : objects_) {
    if (!object.known) wanted.insert(object.hint.file.descent.named);
  }
  wanted.erase(0);
  return {wanted.begin(), wanted.end()};
}

void Assembly::add_ancestor(const ObjectFacts& facts) {
  ancestors_[facts.object] = facts;
  add(facts);
}

bool Assembly::has_lost_blocks(ObjectId named) const {
  auto stored = ancestors_.find(named);
  if (stored->second.parts.size() == 1) stored = ancestors_.find(stored->second.parts.front());
  if (stored == ancestors_.end() || !stored->second.has_blocks()) return false;
  const ObjectFacts& row = stored->second;
  if (!objects_.contains(row.object)) return true;
  Assembled unused;
  const ChosenBlocks blocks = follow(objects_.at(row.object), unused);
  return blocks.size() * row.layout.block_bytes < row.size || fewest_copies(blocks) == 0;
}

// A successor may never have been committed. So it replaces only an object that is not whole.
void Assembly::take_successors(const std::map<ObjectId, uint32_t>& copies, Assembled& out) const {
  std::map<ObjectId, AssembledFile*> best;
  for (AssembledFile& file : out.files) {
    const ObjectId id = file.found.layout.object;
    const FileHint& hint = objects_.at(id).hint.file;
    const auto named = ancestors_.find(hint.descent.named);
    if (named == ancestors_.end() || named->second.proof == 0) continue;
    if (hint.descent.proof != proof_of_descent(named->second.proof, id)) continue;
    const bool is_whole = file.blocks_missing == 0 && file.bytes == hint.size && copies.at(id) > 0;
    if (!is_whole || !has_lost_blocks(named->first)) continue;
    AssembledFile*& chosen = best[named->first];
    if (chosen == nullptr || copies.at(id) >= copies.at(chosen->found.layout.object))
      chosen = &file;
  }
  for (const auto& [named, file] : best) {
    file->found.stands_for = named;
    out.successors.push_back(file->found);
  }
  std::erase_if(out.files, [](const AssembledFile& file) { return file.found.stands_for != 0; });
}

// A member whose own pack is gone goes to the best whole pack that has it. A member that the table
// can read already makes no file.
void Assembly::unpack(std::vector<AssembledFile> packs, const std::map<ObjectId, uint32_t>& copies,
                      Assembled& out) const {
  const auto copies_of = [&](ObjectId pack) {
    const auto found = copies.find(pack);
    return found == copies.end() ? 0 : found->second;
  };
  const auto rank = [&](const AssembledFile& pack) {
    const ObjectId id = pack.found.layout.object;
    return std::tuple(pack.guess == Guess::none, copies_of(id), id);
  };
  std::ranges::sort(packs, std::greater(), rank);
  std::set<ObjectId> adopted;
  for (const AssembledFile& pack : packs) {
    const ObjectId id = pack.found.layout.object;
    const Object& object = objects_.at(id);
    std::optional<ImportPack> import =
        import_of(pack.found, object.hint.file.sealed_path, object.table);
    if (!import) {
      out.packs_unread.push_back(id);
      continue;
    }
    for (uint32_t i = 0; i < object.table.size(); ++i) {
      const ObjectFacts known = i < object.members.size() ? object.members[i] : ObjectFacts();
      const bool is_lost = known.pack != 0 && copies_of(known.pack) == 0;
      if (known.object != 0 && (!is_lost || adopted.contains(known.object))) continue;
      if (is_lost && pack.guess == Guess::none) {
        import->adopted.resize(object.table.size());
        import->adopted[i] = known.object;
        adopted.insert(known.object);
      } else {
        out.files.push_back(member_of(pack, object.table[i].entry, i + 1));
      }
    }
    out.packs.push_back(std::move(*import));
  }
  std::ranges::sort(out.packs_unread);
  std::ranges::sort(out.packs, {},
                    [](const ImportPack& each) { return each.pack.object.layout.object; });
}

}  // namespace dfs
