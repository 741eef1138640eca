// What the events of one log entry mean for keys. This needs no rows.
#pragma once

#include <span>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/buckets.h"
#include "messages/events.h"

namespace dfs {

// Adds to the last event of this path what only S3 knows. `how` is "Put", "Post", "Copy",
// "CompleteMultipartUpload", "Delete" or "DeleteMarkerCreated".
void mark_key_event(VersionedRows& rows, const std::string& path, const char* how,
                    const KeyEntry& entry);

struct KeyStep {
  enum class Kind : uint8_t {
    told,        // the event has all facts
    unfinished,  // likewise, but a mount may go on writing
    named,       // the file has the size and the ETag
    tree,        // it stands for all keys below the path
  };

  Kind kind = Kind::told;
  const Event* event = nullptr;
  std::string name = {};  // "s3:ObjectCreated:Put"
  std::string path = {};  // that of a key such as "d/" ends with a slash too
  uint64_t size = 0;
  std::string etag = {};
  std::string version = {};
  bool removes() const { return name.starts_with("s3:ObjectRemoved:"); }
};

// The steps point into `entry`.
std::vector<KeyStep> key_steps_of(std::span<const Event> entry);

std::string event_field(const Event& event, const char* name);  // empty if it is missing
uint64_t event_number(const Event& event, const char* name, uint64_t otherwise = 0);

}  // namespace dfs
