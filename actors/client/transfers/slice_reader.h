// Reads any range of a file by its slices (messages/doors/slices.h), for a get and for a mount.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "actors/client/transfers/member_read.h"
#include "actors/client/transfers/range_map.h"
#include "messages/lru_list.h"

namespace dfs {

// Where a run of bytes is: in an object, here, or nowhere.
struct SliceRun {
  uint64_t length = 0;
  std::shared_ptr<RemoteObject> object = {};
  uint64_t object_offset = 0;
  Payload bytes = {};
  uint64_t object_end = 0;                        // of the slice that this is cut from
  std::shared_ptr<const PackMember> member = {};  // if the object is a pack; offsets count in it

  bool is_hole() const { return object == nullptr && bytes.empty(); }
  uint64_t size() const { return length; }
  SliceRun slice(uint64_t offset, uint64_t size) const;
};

class SliceReader;

// What all readers of a client share: three quarters for parts, and one for slices.
struct ReadMemory {
  ReadMemory(Bus& bus, uint64_t bytes) : parts(bus, bytes / 4 * 3), slice_bytes_max(bytes / 4) {}
  PartCache parts;
  const uint64_t slice_bytes_max;
  uint64_t slice_bytes = 0;
  LruList<SliceReader*> readers;  // that remember slices; each ages from its first one
};

class SliceReader {
 public:
  using AskSlices = std::function<Task<Result<SliceList>>(FileRange)>;
  SliceReader(const Workbench& bench, TransferOptions options, ReadMemory& memory, AskSlices ask)
      : bench_(bench), options_(std::move(options)), memory_(memory), ask_(std::move(ask)) {}
  ~SliceReader() { forget(); }
  SliceReader(const SliceReader&) = delete;
  SliceReader& operator=(const SliceReader&) = delete;

  // The bytes in their order; zeros in holes and behind the end. When nodes fail, it asks the heads
  // again, until the deadline of the options.
  Task<Result<std::vector<Payload>>> read(FileRange range, bool in_order);
  // Starts to fetch the range, and returns up to where the memory had room.
  Task<uint64_t> read_ahead(FileRange range);
  // The first runs of the range, one at least.
  Task<Result<std::vector<SliceRun>>> runs(FileRange range);

  uint64_t version() const { return version_; }  // the highest that it knows
  // Takes an answer for a range that began at `offset`.
  void learn(uint64_t offset, SliceList list);
  // The file has reached this version: by any change, or by one commit of these ranges.
  void changed(uint64_t version);
  void changed(uint64_t version, const std::vector<FileRange>& ranges);
  // The versions that it was told of never reached the heads.
  void forget_versions();

 private:
  Task<Result<std::vector<Payload>>> fetch(std::vector<SliceRun> runs, bool in_order);
  MemberRead read_member(const SliceRun& run, bool in_order);
  void forget();

  const Workbench bench_;
  const TransferOptions options_;
  ReadMemory& memory_;
  const AskSlices ask_;
  RangeMap<SliceRun> known_;
  uint64_t version_ = 0;  // of known_
  uint64_t weight_ = 0;   // its share of ReadMemory::slice_bytes
};

}  // namespace dfs
