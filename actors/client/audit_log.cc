#include "actors/client/audit_log.h"

#include <algorithm>
#include <set>

namespace dfs {

namespace {

// Of the monitor's log, what concerns who may do what.
bool is_of_audit(const Event& event) {
  static const std::set<std::string> topics = {
      "node-joined",         "node-removed",   "loss-accepted",       "join-token-made",
      "join-rule-set",       "denied",         "grant-key-added",     "head-keys-given",
      "keys-exported",       "keys-saved",     "join-token-removed",  "vault-set",
      "vault-removed",       "vault-pool-set", "vault-restored",      "head-keys-changed",
      "sealing-key-changed", "vault-resumed",  "vault-restore-began", "files-given-up"};
  return event.actor != kLogActor || topics.contains(event.topic);
}

bool passes_audit_filter(const Event& event, const AuditFilter& filter) {
  const auto is_user = [&](const char* field) {
    const auto found = event.fields.find(field);
    return found != event.fields.end() && found->second == filter.user;
  };
  return is_of_audit(event) && event.time_ms >= filter.since_ms &&
         event.time_ms <= filter.until_ms &&
         (filter.user.empty() || is_user("user") || is_user("by"));
}

void keep_newest_events(AuditEvents& found, size_t limit) {
  std::vector<Event>& events = found.events;
  std::ranges::stable_sort(events, {}, &Event::time_ms);
  if (events.size() <= limit) return;
  const int64_t first_ms = events[events.size() - limit].time_ms;
  const auto is_older = [&](const Event& event) { return event.time_ms < first_ms; };
  if (std::erase_if(events, is_older) != 0) found.more = true;
}

using ReadAuditPage = Task<Result<ReadEventsReply>> (Client::*)(ReadEvents);

Task<Result<void>> add_audit_events(Client& client, ReadAuditPage read, LogIndex since,
                                    AuditFilter filter, AuditEvents& found) {
  ReadEvents request{since};
  while (true) {
    DFS_AWAIT_VALUE(ReadEventsReply page, (client.*read)(request));
    for (Event& event : page.events) {
      if (passes_audit_filter(event, filter)) found.events.push_back(std::move(event));
    }
    if (!page.more || found.events.size() > filter.limit) keep_newest_events(found, filter.limit);
    if (!page.more) co_return Result<void>();
    request.since = page.next;
  }
}

}  // namespace

Task<Result<AuditEvents>> read_audit(Client& client, AuditFilter filter) {
  if (filter.limit == 0) co_return Error{Code::invalid, "the limit must be at least 1"};
  AuditEvents found;
  DFS_AWAIT_OK(add_audit_events(client, &Client::audit, 0, filter, found));
  // The monitor has an event for each change of a file, so its older ones are better left unread.
  const FindEntry first{found.more ? found.events.front().time_ms : filter.since_ms};
  LogIndex since = 0;
  if (first.time_ms > 0) {
    const Result<FindEntryReply> entry = DFS_AWAIT(client.find_entry(first));
    if (entry) since = entry->index;
  }
  DFS_AWAIT_OK(add_audit_events(client, &Client::read_events, since, filter, found));
  co_return found;
}

}  // namespace dfs
