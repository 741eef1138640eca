// Reads one object of a sliced file from the storage nodes, or from the disk cache.
#pragma once

#include <memory>

#include "actors/client/transfers/block_reader.h"
#include "messages/doors/slices.h"
#include "messages/frames/frames.h"

namespace dfs {

// It has the routes and the grant of one answer of the heads. After a failure, ask them again.
class RemoteObject {
 public:
  RemoteObject(const Workbench& bench, TransferOptions options, const SliceList& list,
               const ObjectView& view);
  ~RemoteObject() { transfer_.scope.clear(); }

  ObjectId id() const { return key_.object; }
  // The part that has this byte. All ranges are after compression, and before encryption.
  FileRange part_at(uint64_t offset) const;
  bool needs_whole_parts() const {
    return (seal_.cipher != Cipher::none && !seal_.framed) ||
           transfer_.options.cache == CacheUse::pin;
  }
  bool has_frames() const { return seal_.has_frames(); }
  const Compression& compression() const { return seal_.compression; }
  bool has_cache() const {
    return transfer_.bench.cache != nullptr && transfer_.options.cache != CacheUse::none;
  }

  // A range inside one part. Only whole parts pass through the disk cache.
  Task<Result<Payload>> read(FileRange range);
  // Waits until the disk cache has what was read. Fails only if the object was to be pinned.
  Task<Result<void>> settle();
  // The bytes that came from the disk cache since the last call.
  uint64_t take_bytes_cached();
  Task<Result<void>> on_pool(std::function<void()> work) {
    return transfer_.on_pool(std::move(work));
  }

  std::map<uint64_t, std::shared_ptr<const FramePage>> pages;  // that a FrameReader has read

 private:
  Task<void> open_cache();

  Transfer transfer_;
  const std::string path_;
  const Seal seal_;
  const bool by_ticket_;
  const uint64_t block_bytes_;
  CacheKey key_;
  enum class CacheState { closed, opening, open } cache_ = CacheState::closed;
  std::shared_ptr<CachedObject> cached_;
  std::unique_ptr<CacheFill> fill_;
  BlockReader parts_;
  BlockReader ranges_;
  uint64_t bytes_cached_ = 0;  // that were taken
};

// The object as if it were the content of a whole file.
OpenFileReply as_whole_file(const SliceList& list, const ObjectView& view);
// The other way round, for a file whose seal changes its bytes.
SliceList as_one_slice(const OpenFileReply& file, std::string path);

}  // namespace dfs
