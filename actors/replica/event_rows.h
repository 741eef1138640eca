// Events as rows of a replicated table: in the batch of the command they tell of, so that they are
// exactly those of the entries that were applied, numbered by the log.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "actors/replica/rows.h"

namespace dfs {

// What happened, for whoever reads events again. The log index is in the key.
struct EventRow {
  static constexpr bool kVersioned = false;
  std::string topic;
  int64_t time_ms = 0;
  uint64_t trace = 0;
  std::map<std::string, std::string> fields;
  std::vector<std::string> lists = {};  // that have the entry; only in the first event of a change
  DFS_FIELDS(topic, time_ms, trace, fields, lists)
};

// An event list is an index: it names the log entries whose events some readers want. The name of
// the list, without NUL, and the entry are in the key. The row is erased with the events.
struct ListedRow {
  static constexpr bool kVersioned = false;
  DFS_FIELDS()
};

// The numbers that a restore has left out. Lost entries may have had some of them.
struct LostEntries {
  LogIndex after = 0;
  LogIndex before = 0;
  DFS_FIELDS(after, before)
};

struct RetentionRow {
  static constexpr bool kVersioned = false;
  LogIndex first_kept = 1;  // events of entries before this one are forgotten
  LogIndex erased = 1;      // and of those, the rows before this one are erased
  LogIndex counted = 1;     // `rows` tells how many there are of entries before this one
  uint64_t rows = 0;
  std::vector<LostEntries> lost = {};
  LogIndex listed_from = 0;  // earlier entries are on no list; 0: no entry is
  DFS_FIELDS(first_kept, erased, counted, rows, lost, listed_from)
};

namespace keys {

inline constexpr char kEvent = 'v';
inline constexpr char kEventList = 'z';

std::string retention();
std::string events_from(LogIndex index);  // before all events of that entry
std::string event(LogIndex index, uint32_t number);
std::string listed_entry(const std::string& list, LogIndex index);

}  // namespace keys

// A page of the events of `actor`, of entries up to `applied`; see ReadEvents.
Result<ReadEventsReply> read_events(Rows& rows, LogIndex applied, const ReadEvents& request,
                                    const std::string& actor = kLogActor);

struct EventChoice {
  std::function<bool(const EventRow&)> wanted;
  std::vector<std::string> lists = {};  // entries on none of them are not read; empty: all are
  bool over_gaps = false;               // a `since` that is forgotten or lost is no error
  LogIndex until = UINT64_MAX;          // later entries are not read
};
// The same with only the chosen events.
Result<ReadEventsReply> read_events(Rows& rows, LogIndex applied, const ReadEvents& request,
                                    const EventChoice& choice,
                                    const std::string& actor = kLogActor);

// About `limit` of the last chosen events up to `choice.until`, the newest first. `next` is the
// `until` of the page before, or 0.
Result<ReadEventsReply> read_last_events(Rows& rows, uint32_t limit, EventChoice choice);

Result<bool> has_event_lists(Rows& rows);
// From this command on, each command must put its entry onto all lists that want it.
Result<void> begin_event_lists(PendingRows& rows);

// See FindEntry.
Result<FindEntryReply> find_entry(Rows& rows, LogIndex applied, const FindEntry& request);

// This command ends a gap of so many numbers. A cursor in that gap gets an error from now on.
Result<void> note_lost_entries(PendingRows& rows, LogIndex count);

struct TrimmedEvents {
  uint32_t rows = 0;
  bool more = false;
};
// Counts the rows that came since the last time, forgets the events of entries before `before`, and
// erases at most `limit` of their rows.
Result<TrimmedEvents> trim_event_rows(PendingRows& rows, LogIndex before, uint32_t limit);

// What may be kept of them.
struct EventLimits {
  uint64_t events_max = 0;
  int64_t oldest_ms = 0;
  uint32_t looks_max = 0;  // at those that may be too old, now
};
// Events before the returned entry are to be forgotten, or at least to be counted; 0: all stay.
Result<LogIndex> events_to_trim(Rows& rows, LogIndex applied, const EventLimits& limits);

}  // namespace dfs
