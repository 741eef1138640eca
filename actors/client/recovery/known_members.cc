// The packer names each member, with a proof. Clients and earlier packers do not, and after a
// rebuild the number means another object. Such a member is known only if the file with its inode
// or its path has exactly its length and checksum.
#include "actors/client/recovery/known_members.h"

#include <map>

#include "actors/client/recovery/describe.h"

namespace dfs {

namespace {

// 0: there is none.
Task<Result<Ino>> file_of_entry(Calls* calls, const PackEntry* entry) {
  if (entry->file_offset != UINT64_MAX) co_return Ino{0};
  if (entry->ino != 0 || bad_path(entry->path) != nullptr) co_return entry->ino;
  const Stat request{entry->path, false};
  const Result<Answer<Stat>> answer = DFS_AWAIT(calls->ask("monitor", request));
  if (is_retryable(answer.code())) co_return answer.error();
  co_return answer ? answer->message.info.ino : 0;
}

// An object that did not wait for a pack yet has no size.
bool has_length_of(const ObjectFacts& facts, const PackEntry& entry) {
  return facts.object != 0 && !facts.has_blocks() && facts.parts.empty() &&
         (facts.pack == 0 || facts.size == entry.length);
}

Task<Result<void>> find_by_number(Calls* calls, const std::vector<PlacedEntry>* table,
                                  std::vector<ObjectFacts>* known) {
  std::vector<ObjectId> objects;
  for (const PlacedEntry& placed : *table) {
    if (placed.entry.object != 0) objects.push_back(placed.entry.object);
  }
  const std::vector<Ino> no_files;
  DFS_AWAIT_VALUE(const ObjectFactsList list, describe_all(calls, objects, no_files));
  std::map<ObjectId, ObjectFacts> by_object;
  for (const ObjectFacts& facts : list.objects) by_object[facts.object] = facts;
  for (size_t i = 0; i < table->size(); ++i) {
    const PackEntry& entry = (*table)[i].entry;
    const ObjectFacts& facts = by_object[entry.object];
    if (has_length_of(facts, entry) && facts.proof == entry.proof) (*known)[i] = facts;
  }
  co_return Result<void>();
}

// It looks only for the members that are not known yet.
Task<Result<void>> find_by_file(Calls* calls, const std::vector<PlacedEntry>* table,
                                std::vector<ObjectFacts>* known) {
  std::vector<Ino> files(table->size());
  for (size_t i = 0; i < table->size(); ++i) {
    if ((*known)[i].object != 0) continue;
    DFS_AWAIT_VALUE(files[i], file_of_entry(calls, &(*table)[i].entry));
  }
  std::vector<Ino> asked = files;
  std::erase(asked, Ino{0});
  const std::vector<ObjectId> no_objects;
  DFS_AWAIT_VALUE(const ObjectFactsList list, describe_all(calls, no_objects, asked));
  std::map<Ino, ObjectFacts> by_file;
  for (const ObjectFacts& facts : list.objects) by_file[facts.ino] = facts;
  for (size_t i = 0; i < table->size(); ++i) {
    const PackEntry& entry = (*table)[i].entry;
    const ObjectFacts& facts = by_file[files[i]];
    if (has_length_of(facts, entry) && facts.crc32c == entry.crc32c) (*known)[i] = facts;
  }
  co_return Result<void>();
}

}  // namespace

Task<Result<std::vector<ObjectFacts>>> known_members(Calls* calls,
                                                     const std::vector<PlacedEntry>* table) {
  std::vector<ObjectFacts> known(table->size());
  DFS_AWAIT_OK(find_by_number(calls, table, &known));
  DFS_AWAIT_OK(find_by_file(calls, table, &known));
  co_return known;
}

}  // namespace dfs
