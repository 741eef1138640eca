#include "actors/replica/event_rows.h"

#include <algorithm>
#include <set>

#include "messages/reasons.h"

namespace dfs {

namespace keys {

std::string retention() {
  return "retention";
}

std::string events_from(LogIndex index) {
  std::string key(1, kEvent);
  append_u64(key, index);
  return key;
}

std::string event(LogIndex index, uint32_t number) {
  std::string out = events_from(index);
  append_u32(out, number);
  return out;
}

std::string listed_entry(const std::string& list, LogIndex index) {
  std::string key = kEventList + list + '\0';
  append_u64(key, index);
  return key;
}

}  // namespace keys

namespace {

constexpr size_t kPageBytes = 512 << 10;  // paths may be long
constexpr size_t kRowsVisited = 8192;     // a page of rare topics may be empty, but comes soon
constexpr size_t kListedAtOnce = 1024;    // entries of one list, for one page
constexpr size_t kStretchesMax = 16;      // that one page of the last events tries
// Rows that are counted anew at each look, before the count is worth a log entry.
constexpr uint64_t kUncountedMax = 4096;

Result<RetentionRow> retention_of(Rows& rows) {
  auto row = rows.get<RetentionRow>(keys::retention());
  if (!row) return row.error();
  return row->value_or(RetentionRow());
}

Result<uint64_t> count_rows(Rows& rows, const std::string& from, const std::string& until) {
  uint64_t count = 0;
  DFS_CHECK(rows.scan(from, until, [&](auto, auto) { return ++count > 0; }));
  return count;
}

std::string after_events() {
  return after_prefix(std::string(1, keys::kEvent));
}

// The first entry that stays when `excess` rows go, the oldest ones.
Result<LogIndex> first_after(Rows& rows, LogIndex from, uint64_t excess) {
  LogIndex first = from;
  DFS_CHECK(rows.scan(keys::events_from(from), after_events(), [&](auto key, auto) {
    first = read_u64(key, 1);
    return excess-- > 0;
  }));
  return first;
}

Error forgotten(LogIndex first_kept, const std::string& since) {
  return Error{Code::expired,
               "events are kept from log entry " + std::to_string(first_kept) + " on; some after " +
                   since + " are forgotten: look at the present state, then go on from 0",
               {{"first_kept", std::to_string(first_kept)}}};
}

// The first event of the entries in [from, until).
struct Found {
  LogIndex index = 0;
  int64_t time_ms = 0;
};
Result<std::optional<Found>> first_event(Rows& rows, LogIndex from, LogIndex until) {
  std::optional<Found> found;
  std::optional<Error> failed;
  DFS_CHECK(rows.scan(keys::events_from(from), keys::events_from(until), [&](auto key, auto value) {
    const auto row = decode<EventRow>(value);
    if (row) {
      found = Found{read_u64(key, 1), row->time_ms};
    } else {
      failed = row.error();
    }
    return false;
  }));
  if (failed) return *failed;
  return found;
}

// Whether a reader who has come to `since` can go on without missing anything.
Result<void> check_position(const RetentionRow& retention, LogIndex since) {
  if (since != 0 && since < retention.first_kept - 1) {
    return forgotten(retention.first_kept, std::to_string(since));
  }
  for (const LostEntries& lost : retention.lost) {
    if (since <= lost.after || since >= lost.before) continue;
    return Error{
        Code::expired,
        "the heads were restored to log entry " + std::to_string(lost.after) +
            ", so the changes up to " + std::to_string(since) +
            " are undone: look at the present state, then go on from 0",
        {{"first_kept", std::to_string(retention.first_kept)}, {"reason", reason::kRestored}}};
  }
  return {};
}

// Fills one reply with the events of whole entries, in the order of the log.
class EventPager {
 public:
  EventPager(Rows& rows, const ReadEvents& request, const EventChoice& choice,
             const std::string& actor, ReadEventsReply& reply)
      : rows_(rows), request_(request), choice_(choice), actor_(actor), reply_(reply) {}

  // Of the entries in [from, until).
  Result<void> add_all(LogIndex from, LogIndex until) {
    if (until > choice_.until) until = choice_.until + 1;
    if (from >= until) return {};
    Result<void> decoded;
    DFS_CHECK(
        rows_.scan(keys::events_from(from), keys::events_from(until), [&](auto key, auto value) {
          decoded = add(read_u64(key, 1), value);
          return decoded && !reply_.more;
        }));
    return decoded;
  }

  // Of the entries from `from` on that the chosen lists have.
  Result<void> add_listed(LogIndex from) {
    std::set<LogIndex> entries;
    LogIndex complete = choice_.until;  // up to this entry, all lists were read
    for (const std::string& list : choice_.lists) {
      size_t count = 0;
      const auto take = [&](std::string_view key, std::string_view) {
        const LogIndex index = read_u64(key, key.size() - sizeof(LogIndex));
        entries.insert(index);
        if (++count == kListedAtOnce) complete = index;
        return count < kListedAtOnce;
      };
      DFS_CHECK(rows_.scan(keys::listed_entry(list, from),
                           keys::listed_entry(list, complete) + '\0', take));
    }
    for (const LogIndex index : entries) {
      if (index > complete || reply_.more) break;
      DFS_CHECK(add_all(index, index + 1));
    }
    if (!reply_.more && complete != choice_.until) end_after(complete);
    return {};
  }

 private:
  Result<void> add(LogIndex index, std::string_view value) {
    const bool full =
        reply_.events.size() >= request_.limit || bytes_ >= kPageBytes || visited_ >= kRowsVisited;
    if (full && index != entry_) {
      end_after(entry_);
      return {};
    }
    entry_ = index;
    ++visited_;
    auto row = decode<EventRow>(value);
    if (!row) return row.error();
    if (!row->topic.starts_with(request_.prefix) || !choice_.wanted(*row)) return {};
    bytes_ += value.size();
    reply_.events.push_back(
        {std::move(row->topic), index, row->time_ms, actor_, row->trace, std::move(row->fields)});
    return {};
  }

  void end_after(LogIndex index) {
    reply_.more = true;
    reply_.next = index;
  }

  Rows& rows_;
  const ReadEvents& request_;
  const EventChoice& choice_;
  const std::string& actor_;
  ReadEventsReply& reply_;
  LogIndex entry_ = 0;  // the one visited last
  size_t visited_ = 0;
  size_t bytes_ = 0;
};

// As much of an event as must be read of each that is erased.
struct ListsOfEvent {
  std::vector<std::string> lists;
  DFS_FIELDS(lists)
};

Result<void> erase_event(PendingRows& rows, const std::string& key) {
  DFS_VALUE(const ListsOfEvent event, rows.require<ListsOfEvent>(key));
  for (const std::string& list : event.lists)
    rows.erase(keys::listed_entry(list, read_u64(key, 1)));
  rows.erase(key);
  return {};
}

}  // namespace

Result<ReadEventsReply> read_events(Rows& rows, LogIndex applied, const ReadEvents& request,
                                    const std::string& actor) {
  const EventChoice all{[](const EventRow&) { return true; }};
  return read_events(rows, applied, request, all, actor);
}

Result<ReadEventsReply> read_events(Rows& rows, LogIndex applied, const ReadEvents& request,
                                    const EventChoice& choice, const std::string& actor) {
  DFS_VALUE(const RetentionRow retention, retention_of(rows));
  if (!choice.over_gaps) DFS_CHECK(check_position(retention, request.since));
  ReadEventsReply reply;
  reply.first_kept = retention.first_kept;
  reply.next = std::max(request.since, applied);
  if (request.since >= applied) return reply;  // also of a head that is behind
  const LogIndex from = std::max(request.since + 1, reply.first_kept);
  const bool by_lists = !choice.lists.empty() && retention.listed_from != 0;
  EventPager pager(rows, request, choice, actor, reply);
  DFS_CHECK(pager.add_all(from, by_lists ? retention.listed_from : UINT64_MAX));
  if (by_lists && !reply.more) DFS_CHECK(pager.add_listed(std::max(from, retention.listed_from)));
  return reply;
}

// A table reads only forward. So this reads stretches of the log, each before the last one. A
// stretch grows while events are rare, and shrinks when it has more than the page takes.
Result<ReadEventsReply> read_last_events(Rows& rows, uint32_t limit, EventChoice choice) {
  DFS_VALUE(const RetentionRow retention, retention_of(rows));
  choice.over_gaps = true;
  ReadEventsReply page;
  page.first_kept = retention.first_kept;
  const LogIndex end = choice.until;
  LogIndex length = limit;
  for (size_t tries = 0; choice.until >= page.first_kept && page.events.size() < limit; ++tries) {
    if (tries >= kStretchesMax && choice.until < end) break;
    length = std::min(length, choice.until - page.first_kept + 1);
    const ReadEvents request{choice.until - length,
                             limit - static_cast<uint32_t>(page.events.size())};
    DFS_VALUE(ReadEventsReply stretch, read_events(rows, choice.until, request, choice));
    if (stretch.more && length > 1) {
      length /= 2;
      continue;
    }
    std::move(stretch.events.rbegin(), stretch.events.rend(), std::back_inserter(page.events));
    choice.until -= length;
    for (const LostEntries& lost : retention.lost) {
      if (choice.until > lost.after && choice.until < lost.before) choice.until = lost.after;
    }
    length *= 2;
  }
  page.more = choice.until >= page.first_kept;
  page.next = page.more ? choice.until : 0;
  return page;
}

Result<bool> has_event_lists(Rows& rows) {
  DFS_VALUE(const RetentionRow retention, retention_of(rows));
  return retention.listed_from != 0;
}

Result<void> begin_event_lists(PendingRows& rows) {
  DFS_VALUE(RetentionRow retention, retention_of(rows));
  retention.listed_from = rows.index();
  rows.put(keys::retention(), retention);
  return {};
}

Result<void> note_lost_entries(PendingRows& rows, LogIndex count) {
  DFS_VALUE(RetentionRow retention, retention_of(rows));
  std::erase_if(retention.lost,
                [&](const LostEntries& lost) { return lost.before < retention.first_kept; });
  retention.lost.push_back({rows.index() - count - 1, rows.index()});
  rows.put(keys::retention(), retention);
  return {};
}

// A binary search. If the log's time has stepped back, it finds one of the two places.
Result<FindEntryReply> find_entry(Rows& rows, LogIndex applied, const FindEntry& request) {
  if (request.time_ms == 0) return FindEntryReply{applied, {}};
  const auto retention = retention_of(rows);
  if (!retention) return retention.error();
  LogIndex low = retention->first_kept;  // what is before it is earlier, or forgotten
  LogIndex high = applied + 1;           // nothing from here on is earlier
  while (low < high) {
    const LogIndex middle = low + (high - low) / 2;
    const auto next = first_event(rows, middle, high);
    if (!next) return next.error();
    if (*next && (*next)->time_ms < request.time_ms) {
      low = (*next)->index + 1;
    } else {
      high = middle;
    }
  }
  const bool all_kept = retention->first_kept <= 1 || low > retention->first_kept;
  if (!all_kept) return forgotten(retention->first_kept, "that time");
  return FindEntryReply{low - 1, {}};
}

// The rows are counted here, in batches, and not with each command that adds some: those are many,
// and need not read and write one row more.
Result<TrimmedEvents> trim_event_rows(PendingRows& rows, LogIndex before, uint32_t limit) {
  auto found = retention_of(rows);
  if (!found) return found.error();
  RetentionRow retention = *found;
  retention.first_kept = std::max(retention.first_kept, before);
  if (rows.index() > retention.counted) {
    auto added =
        count_rows(rows, keys::events_from(retention.counted), keys::events_from(rows.index()));
    if (!added) return added.error();
    retention.rows += *added;
    retention.counted = rows.index();
  }

  std::vector<std::string> gone;
  bool more = false;
  DFS_CHECK(rows.scan(keys::events_from(retention.erased), keys::events_from(retention.first_kept),
                      [&](auto key, auto) {
                        more = gone.size() == limit;
                        if (!more) gone.emplace_back(key);
                        return !more;
                      }));
  for (const std::string& key : gone) {
    DFS_CHECK(erase_event(rows, key));
    if (read_u64(key, 1) < retention.counted) --retention.rows;
  }
  if (!more) retention.erased = retention.first_kept;
  // The last entry of a full batch may have more events, which the next batch takes.
  if (more && !gone.empty()) retention.erased = read_u64(gone.back(), 1);
  rows.put(keys::retention(), retention);
  return TrimmedEvents{static_cast<uint32_t>(gone.size()), more};
}

Result<LogIndex> events_to_trim(Rows& rows, LogIndex applied, const EventLimits& limits) {
  const auto retention = retention_of(rows);
  if (!retention) return retention.error();
  // What was forgotten is erased first; it still counts.
  if (retention->erased < retention->first_kept) return retention->first_kept;
  LogIndex before = retention->first_kept;
  const std::string until = keys::events_from(applied + 1);
  const auto uncounted = count_rows(rows, keys::events_from(retention->counted), until);
  if (!uncounted) return uncounted.error();
  const uint64_t kept = retention->rows + *uncounted;
  const uint64_t most = limits.events_max;
  // A command that forgets is an entry itself, which may be told of. Without some slack an idle
  // cluster would go on for ever, forgetting one event with each.
  if (kept > most + most / 16) {
    const auto first = first_after(rows, before, kept - most);
    if (!first) return first.error();
    before = std::max(before, *first);
  }

  uint32_t visited = 0;
  DFS_CHECK(rows.scan(keys::events_from(before), until, [&](auto key, auto value) {
    const auto event = decode<EventRow>(value);
    const bool old = event && event->time_ms < limits.oldest_ms;
    if (old) before = read_u64(key, 1) + 1;
    return old && ++visited < limits.looks_max;
  }));
  return before > retention->first_kept || *uncounted > kUncountedMax ? before : 0;
}

}  // namespace dfs
