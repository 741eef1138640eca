// What a leader knows of one other member.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <string>

#include "messages/raft.h"

namespace dfs::raft {

using Time = std::chrono::nanoseconds;  // of a clock that never goes back; only differences count

// A disk is slow when a write takes this long, and stuck when it stays slow for this long.
inline constexpr Time kSlowAfter = std::chrono::seconds(1);
inline constexpr Time kStuckAfter = std::chrono::seconds(5);

// Probe: one append at a time finds where the logs part. Replicate: appends are sent one after the
// other without waiting. Snapshot: what it lacks is no longer in the log.
enum class Flow : uint8_t { probe, replicate, snapshot };

// The disk of a member, as it tells the others.
struct Room {
  uint64_t disk_bytes = 0;
  uint64_t disk_free_bytes = 0;
  std::string full;  // where its data is, when there is no space for changes; empty: there is
  std::string damaged = {};  // these three as in HeadStatus (messages/heads.h)
  uint64_t table_bytes = 0;
  uint64_t room_bytes = 0;
};

struct Progress {
  Flow flow = Flow::probe;
  LogIndex match = 0;     // its log is ours up to here, on its disk
  LogIndex next = 1;      // sent next
  bool waiting = false;   // probe: for an answer
  bool fetching = false;  // for entries from our own disk
  LogIndex applied = 0;
  uint64_t round = 0;  // the latest that it echoed
  Time contact{};      // when it was heard last
  bool heard = false;  // at all
  uint32_t level = 0;  // its feature level; 0: it was not heard
  Room room;
  bool differs = false;  // it has given up its table and its log
  bool standby = false;  // faster members make the majority, so it gets new entries in batches

  uint64_t match_round = 0;     // the leader's round when `match` grew last
  uint64_t rollback_round = 0;  // answers to earlier rounds speak of a disk that is gone
  LogIndex needs = 0;           // the commit index when it was last found to lack entries
  Time stands_for{};            // it lacks entries and has stored none, counted in heartbeats
  Time slow_for{};              // as it has reported of its disk
  Time slow_until{};            // that report counts until then

  struct Flight {
    LogIndex last = 0;
    size_t bytes = 0;
  };
  std::deque<Flight> flights;  // appends without an answer, oldest first
  size_t flying_bytes = 0;

  bool is_behind() const { return match < needs || flow == Flow::snapshot; }
  // One more `heartbeat` has passed, and the leader's log ends at `last`.
  void count_standstill(LogIndex last, Time heartbeat) {
    const bool installs = flow == Flow::snapshot && room.full.empty();
    stands_for = match >= last || installs ? Time::zero() : stands_for + heartbeat;
  }
  void become_probe() { restart(Flow::probe, match + 1); }
  void become_replicate() { restart(Flow::replicate, match + 1); }
  void become_snapshot() { restart(Flow::snapshot, match + 1); }
  void sent(LogIndex last, size_t bytes) {
    flights.push_back({last, bytes});
    flying_bytes += bytes;
  }
  void landed(LogIndex upto) {
    while (!flights.empty() && flights.front().last <= upto) {
      flying_bytes -= flights.front().bytes;
      flights.pop_front();
    }
  }

 private:
  void restart(Flow to, LogIndex from) {
    flow = to;
    next = from;
    waiting = false;
    fetching = false;
    flights.clear();
    flying_bytes = 0;
  }
};

}  // namespace dfs::raft
