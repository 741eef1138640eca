// The newest events first, for people who look at what happened (messages/events.h).
//
//   user → monitor:  ReadActivity → ActivityPage
#pragma once

#include <string>
#include <vector>

#include "messages/events.h"

namespace dfs {

inline constexpr uint32_t kActivityMax = 100;

struct ActivityPage {
  std::vector<Event> events;  // the newest first; may be empty although there are more
  LogIndex until = 0;         // the page ends with this entry; follow the events after it
  LogIndex next = 0;          // `until` of the page before this one; 0: the heads keep no more
  DFS_MESSAGE(ActivityPage, events, until, next)
};

// The last events up to a log entry. The asker gets the same events as from ReadChanges. The work
// does not grow with the number of older events.
struct ReadActivity {
  std::string path = "/";
  LogIndex until = 0;             // 0: now
  uint32_t limit = kActivityMax;  // all events of an entry are in one page, so it may have more
  bool own = false;               // as in ReadChanges
  bool all = false;               // an administrator also gets the events of nodes, heads and tasks
  using Reply = ActivityPage;
  const char* invalid() const {
    if (limit == 0 || limit > kActivityMax) return "limit is not between 1 and 100";
    return bad_path(path);
  }
  DFS_MESSAGE(ReadActivity, path, until, limit, own, all)
};

}  // namespace dfs
