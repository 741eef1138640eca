// Reads the content of a compressed object (../frames.md). The caches keep only its stored bytes.
#pragma once

#include "actors/client/transfers/part_cache.h"

namespace dfs {

class FrameReader {
 public:
  FrameReader(PartCache& parts, std::shared_ptr<RemoteObject> object, bool in_order)
      : parts_(parts), object_(std::move(object)), in_order_(in_order) {}

  // The beginning of this range of the content that one call can take.
  static FileRange first_of(FileRange content);
  Task<Result<Payload>> read(FileRange content);
  // False if the memory is full, or after a failure.
  Task<bool> read_ahead(FileRange content);

 private:
  Task<Result<std::shared_ptr<const FramePage>>> page_for(FileRange content);
  Task<Result<Payload>> fetch(FileRange stored, bool goes_on);

  PartCache& parts_;
  std::shared_ptr<RemoteObject> object_;
  bool in_order_;
};

}  // namespace dfs
