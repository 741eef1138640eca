// Gives all requests of one system call the same origin (monitor/fencing.md).
//
// The kernel makes several requests for a call: it looks up the path, checks rights, and only then
// asks for the change. If an early step has waited across the end of the session, the change must
// count as late too. So the threads that wait at the end of a silence get a *mark* with the origin
// from before it. The mark ends with the thread's next change, or after a moment.
#pragma once

#include <map>
#include <set>
#include <unordered_map>

#include "actors/mount/heads/mount_session.h"
#include "messages/lru_list.h"

namespace dfs::mount {

class LateCalls {
 public:
  // So long a thread may need from one step of its call to the next.
  static constexpr Duration kBetweenSteps = std::chrono::seconds(2);

  LateCalls(Bus& bus, MountSession& session) : bus_(bus), session_(session) {}

  // A request of the thread `pid` arrives. Returns the origin of its system call. All threads
  // outside the namespace of the mount have the number 0, and share a mark.
  ChangeOrigin begin(uint64_t request, uint32_t pid, bool changes);
  // It gets its answer. `goes_on`: the kernel repeats the call.
  void end(uint64_t request, bool goes_on);

  // The threads that wait for the mount, or were between two steps just now.
  std::vector<uint32_t> callers() const;
  // The silence ends. This marks the callers and the `blocked` threads, but not the `harmless`.
  void mark(const std::vector<uint32_t>& blocked, const std::set<uint32_t>& harmless);
  void inherit();

 private:
  struct Step {
    uint32_t pid = 0;
    bool changes = false;
    Instant since;
  };
  struct Mark {
    ChangeOrigin origin;
    Note note;
  };
  bool have_marks_ended() const;

  Bus& bus_;
  MountSession& session_;
  std::unordered_map<uint64_t, Step> steps_;  // by request
  LruList<uint32_t, Instant> answered_;       // threads, during a silence
  std::map<uint32_t, Mark> marks_;
  Instant marks_last_;
};

}  // namespace dfs::mount
