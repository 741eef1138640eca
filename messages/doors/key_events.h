// The conversation "key events": the events of the log, as S3 tells them.
//
//   listener → monitor:  ReadKeyEvents → KeyEventPage
//   gateway → lock:      HoldTarget → TargetHeld;  ReadTargetEvents → KeyEventPage
//
// A target is a webhook with a name. Only gateways know its address. The heads keep its place in
// the log, and let one gateway at a time send its events.
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

inline constexpr size_t kEventRulesMax = 100;  // of one bucket
inline constexpr size_t kEventNamesMax = 64;   // of one filter
inline constexpr int64_t kTargetLeaseMs = 10'000;

// Says why `name` cannot be that of a target, or returns nullptr.
const char* bad_target_name(const std::string& name);

struct EventFilter {
  std::vector<std::string> names = {};  // "s3:ObjectCreated:Put" or "s3:ObjectCreated:*"
  std::string prefix = {};
  std::string suffix = {};
  bool has_name(const std::string& name) const;
  bool fits(const std::string& name, const std::string& key) const;
  const char* invalid() const;
  DFS_FIELDS(names, prefix, suffix)
};

struct EventRule {
  std::string id = {};
  std::string target = {};
  EventFilter filter = {};
  std::string arn = {};  // as the owner wrote it
  bool topic = false;    // the XML had a topic, and no queue
  DFS_FIELDS(id, target, filter, arn, topic)
};
// The document "notification" of a bucket.
struct EventRules {
  std::vector<EventRule> rules = {};
  const char* invalid() const;
  DFS_FIELDS(rules)
};

// Where a reader goes on. A log entry has steps, and a step with a directory has many keys.
struct EventPlace {
  LogIndex entry = 0;  // 0: the oldest one that has events
  uint32_t step = 0;
  std::string key = {};
  DFS_FIELDS(entry, step, key)
};

struct KeyEvent {
  EventPlace place;    // it has the key; a reader that goes on here gets this event again
  std::string name;    // "s3:ObjectCreated:Put"
  std::string bucket;  // its name
  int64_t time_ms = 0;
  std::string user = {};  // empty: not known, or not for this reader
  uint64_t size = 0;
  std::string etag = {};
  std::string version = {};
  std::string rule = {};  // the id of the first rule that fits
  DFS_FIELDS(place, name, bucket, time_ms, user, size, etag, version, rule)
};

// Events of keys, and the place at which the reader goes on.
struct KeyEventPage {
  std::vector<KeyEvent> events;  // may be empty although there are more
  EventPlace next = {};
  bool more = false;      // else ask again after a pause
  std::string lost = {};  // not empty: why events before `next` are missing
  DFS_MESSAGE(KeyEventPage, events, next, more, lost)
};
// The events of one bucket. It leaves out the keys that the asker could not list at that time.
struct ReadKeyEvents {
  std::string bucket;  // its path
  EventFilter filter = {};
  EventPlace place = {};
  using Reply = KeyEventPage;
  const char* invalid() const;
  DFS_MESSAGE(ReadKeyEvents, bucket, filter, place)
};

struct TargetName {
  std::string path;  // of the directory that holds the buckets
  std::string name;
  const char* invalid() const;
  DFS_FIELDS(path, name)
};

// The events for a target, by the rules that each bucket had at that time. `denied` with reason
// "gateway".
struct ReadTargetEvents {
  std::string gateway;  // its own key, as NAME:SECRET
  TargetName target = {};
  EventPlace place = {};
  using Reply = KeyEventPage;
  const char* invalid() const;
  DFS_MESSAGE(ReadTargetEvents, gateway, target, place)
};

// Whether the asker may send, and the stored place of the target.
struct TargetHeld {
  bool held = false;  // else another sender has it
  EventPlace place = {};
  DFS_MESSAGE(TargetHeld, held, place)
};
// Makes the asker the only sender of a target for 10 s, and stores the place of the sender that
// holds it already. `denied` with reason "gateway".
struct HoldTarget {
  std::string gateway;
  TargetName target = {};
  uint64_t sender = 0;    // a random number of the process
  EventPlace place = {};  // the target has all events before it; entry 0: no news
  bool releases = false;  // the next sender need not wait
  using Reply = TargetHeld;
  const char* invalid() const;
  DFS_MESSAGE(HoldTarget, gateway, target, sender, place, releases)
};

}  // namespace dfs
