// Writes and reads packs (messages/doors/packs.h), and copies objects, for an actor that has no
// Client: a head.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/client/object_copy.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/key_wrap.h"
#include "messages/packs/pack_format.h"

namespace dfs {

struct BareBench;

struct WrittenPack {
  StoredPack stored;
  std::vector<uint64_t> offsets;  // of the members, in the order of the items
};

struct PackOrder {
  std::vector<PackItem> items;
  // One of these says which pool gets the pack, as in PlanFile.
  std::string path = "/";
  Ino directory = 0;
  std::string pool = {};
  // Called when the pack is durable, and again after it has returned `stale_map`.
  std::function<Task<Result<void>>(WrittenPack)> commit = {};
  bool makes_parents = false;  // the directories above `path` may be missing, as those of a key
  bool replaces = false;       // these two are as in PlanFile
  bool frees = false;
  std::function<void(ObjectId)> failed = {};  // the nodes may have blocks of this upload
  KeyId pool_key = 0;                         // as in PlanFile
};

class PackStore {
 public:
  PackStore(Bus& bus, Calls& calls, const RandomBytes& random_bytes);
  ~PackStore();
  PackStore(const PackStore&) = delete;
  PackStore& operator=(const PackStore&) = delete;

  Task<Result<void>> write(PackOrder order);
  // All bytes of a file whose slices the list has, with their grants. It never asks the heads.
  Task<Result<std::string>> read(SliceList file);
  // The same for a range, without a copy of the bytes.
  Task<Result<std::vector<Payload>>> read(SliceList file, FileRange range);
  Task<Result<void>> copy(ObjectCopy order);
  Task<Result<void>> store(ObjectArrival order);
  Task<Result<void>> store(ContentArrival order);

 private:
  const std::unique_ptr<BareBench> tools_;
};

}  // namespace dfs
