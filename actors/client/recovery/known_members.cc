// The packer names each member, with a proof. Clients and earlier packers do not. Such a member is
// known only if the file with its inode or its path has exactly its length and checksum.
#include "actors/client/recovery/known_members.h"

#include <map>

#include "actors/client/recovery/describe.h"

namespace dfs {

namespace {

// 0: there is none.
Task<Result<Ino>> file_of_entry(Calls* calls, const PackEntry* entry) {
  if (entry->object != 0 || entry->file_offset != UINT64_MAX) co_return Ino{0};
  if (entry->ino != 0 || bad_path(entry->path) != nullptr) co_return entry->ino;
  const Stat request{entry->path, false};
  const Result<Answer<Stat>> answer = DFS_AWAIT(calls->ask("monitor", request));
  if (is_retryable(answer.code())) co_return answer.error();
  co_return answer ? answer->message.info.ino : 0;
}

}  // namespace

Task<Result<std::vector<ObjectFacts>>> known_members(Calls* calls,
                                                     const std::vector<PlacedEntry>* table) {
  std::vector<ObjectId> objects;
  std::vector<Ino> files;
  for (const PlacedEntry& placed : *table) {
    if (placed.entry.object != 0) objects.push_back(placed.entry.object);
    DFS_AWAIT_VALUE(const Ino ino, file_of_entry(calls, &placed.entry));
    files.push_back(ino);
  }
  std::vector<Ino> asked = files;
  std::erase(asked, Ino{0});
  DFS_AWAIT_VALUE(const ObjectFactsList list, describe_all(calls, objects, asked));
  std::map<ObjectId, ObjectFacts> by_object;
  std::map<Ino, ObjectFacts> by_file;
  for (const ObjectFacts& facts : list.objects) {
    if (facts.has_blocks() || !facts.parts.empty()) continue;
    (facts.ino != 0 ? by_file[facts.ino] : by_object[facts.object]) = facts;
  }
  std::vector<ObjectFacts> known(table->size());
  for (size_t i = 0; i < known.size(); ++i) {
    const PackEntry& entry = (*table)[i].entry;
    const ObjectFacts& facts = entry.object != 0 ? by_object[entry.object] : by_file[files[i]];
    const bool is_same =
        entry.object != 0 ? facts.proof == entry.proof : facts.crc32c == entry.crc32c;
    // An object that did not wait for a pack yet has no size.
    if (is_same && (facts.pack == 0 || facts.size == entry.length)) known[i] = facts;
  }
  co_return known;
}

}  // namespace dfs
