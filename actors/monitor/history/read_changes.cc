#include <algorithm>

#include "actors/monitor/history/operations.h"
#include "actors/monitor/rows/audiences.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/tree.h"
#include "actors/replica/event_rows.h"

namespace dfs {

namespace {

// Each event for a user needs look-ups of directories, so such a page is short.
constexpr uint32_t kJudgedMax = 100;

using Fields = std::map<std::string, std::string>;

// Whether it tells of something at `path` or below it. With a directory above goes all that is in
// it.
bool concerns(const std::string& topic, const Fields& fields, const std::string& path) {
  const bool takes_along = topic == "removed" || topic == "file-renamed";
  for (const char* const name : {"path", "from", "to"}) {
    const auto field = fields.find(name);
    if (field == fields.end()) continue;
    if (is_within(field->second, path)) return true;
    if (takes_along && is_within(path, field->second)) return true;
  }
  return false;
}

// What somebody may know of events: the names in a directory that they could read when it happened;
// and of the path they ask for, whose names they know, what they could find out by looking for it.
class Discretion {
 public:
  Discretion(Rows& rows, LogIndex applied, const ReadChanges& request, const Requester& who)
      : rows_(rows), applied_(applied), request_(request), who_(who) {}

  // Takes out of the event what they may not know; false when nothing is left that concerns them.
  bool tell(Event& event) {
    event.trace = 0;
    const auto by = event.fields.find("by");  // a file tells its owner, not who wrote to it
    if (by != event.fields.end() && by->second != who_.user) event.fields.erase(by);
    for (const char* const name : {"path", "from", "to", "copied_from"}) {
      const auto field = event.fields.find(name);
      if (field == event.fields.end()) continue;
      if (!may_know(field->second, event.index)) event.fields.erase(field);
    }
    return concerns(event.topic, event.fields, request_.path);
  }

 private:
  bool may_know(const std::string& path, LogIndex index) {
    PastRows then(rows_.table(), Moment{index, 0}, applied_);
    if (is_within(request_.path, path)) return find_place(then, path, who_).ok();
    if (!check_within(who_, path)) return false;
    const size_t end = path.rfind('/');
    const auto directory = find(then, end == 0 ? "/" : path.substr(0, end), who_);
    return directory && may(who_, directory->inode, kMayRead);
  }

  Rows& rows_;
  const LogIndex applied_;
  const ReadChanges& request_;
  const Requester& who_;
};

}  // namespace

Result<ReadEventsReply> read_changes(Rows& rows, LogIndex applied, const ReadChanges& request,
                                     const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  const bool sees_all = who.admin && who.below.empty();
  ReadEvents query{request.since, request.limit, request.removals ? "removed" : "", request.stale};
  const auto wanted = [&](const EventRow& row) {
    return (sees_all || is_change(row.topic)) && concerns(row.topic, row.fields, request.path);
  };
  const EventChoice choice{wanted, lists_of_reader(who, request), request.removals};
  if (sees_all) return read_events(rows, applied, query, choice);
  auto kept = rows.get<KeptRow>(keys::kept());
  if (!kept) return kept.error();
  // The rights of then are known from this entry on.
  const LogIndex known = kept->value_or(KeptRow()).history_index;
  if (request.removals && known > 0) query.since = std::max(query.since, known - 1);
  if (query.since != 0 && query.since + 1 < known) {
    Error error = no_longer_kept(**kept);
    error.cause["first_kept"] = std::to_string(known);
    return error;
  }
  query.limit = std::min(query.limit, kJudgedMax);
  auto page = read_events(rows, applied, query, choice);
  if (!page) return page;
  page->first_kept = std::max(page->first_kept, known);
  Discretion discretion(rows, applied, request, who);
  std::erase_if(page->events,
                [&](Event& event) { return event.index < known || !discretion.tell(event); });
  return page;
}

Result<ActivityPage> read_activity(Rows& rows, LogIndex applied, const ReadActivity& request,
                                   const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  const bool sees_all = who.admin && who.below.empty();
  const ReadChanges changes{.path = request.path, .own = request.own};
  const auto wanted = [&](const EventRow& row) {
    if (sees_all && request.all) return true;
    return (sees_all || is_change(row.topic)) && concerns(row.topic, row.fields, request.path);
  };
  const LogIndex until = request.until == 0 ? applied : std::min(request.until, applied);
  const EventChoice choice{wanted, lists_of_reader(who, changes), true, until};
  DFS_VALUE(ReadEventsReply last, read_last_events(rows, request.limit, choice));
  ActivityPage page{std::move(last.events), until, last.next};
  if (sees_all) return page;
  // The rights of then are known from this entry on.
  DFS_VALUE(const auto kept, rows.get<KeptRow>(keys::kept()));
  const LogIndex known = kept.value_or(KeptRow()).history_index;
  if (page.next < known) page.next = 0;
  Discretion discretion(rows, applied, changes, who);
  std::erase_if(page.events,
                [&](Event& event) { return event.index < known || !discretion.tell(event); });
  return page;
}

}  // namespace dfs
