// events
#include <unistd.h>

#include <atomic>
#include <memory>
#include <type_traits>
#include <utility>

#include "broker/config.h"
#include "cli/commands.h"
#include "cli/commands/event_start.h"
#include "cli/parsing/event_selection.h"

namespace dfs::cli {

namespace {

// Who looks on needs the time of day alone.
std::string event_line(const EventOptions& options, const Event& event) {
  const std::string time = human_time(event.time_ms);
  std::string line = options.since ? time : time.substr(11);
  if (event.index != 0) line += "  #" + std::to_string(event.index);
  line += "  " + printable(event.topic);
  for (const auto& [key, value] : event.fields) {
    line += "  " + printable(key) + "=" + printable(value);
  }
  return line;
}

// Prints what it hears, on the client's thread. Shared with that thread, which may still hear
// something when the command is over.
class Listener {
 public:
  Listener(Context& context, const EventOptions& options, LogIndex begin)
      : context_(context), options_(options), selection_(options, begin), resume_(begin) {}

  // What no log has numbered is shown as it is published; all else is read.
  void hear(const Event& event) {
    if (over_ || !selection_.take(event)) return;
    print(event);
    if (selection_.done() && end) end();
  }

  // False when enough was heard.
  bool read(const ReadEventsReply& page) {
    for (const Event& event : selection_.take(page)) print(event);
    resume_ = selection_.resume();
    const LogIndex last = page.freshness.applied;
    if (!std::exchange(told_end_, true) && options_.since && last < *options_.since) {
      context_.warn("the log ends at " + std::to_string(last) +
                    ", before what was asked for; waiting for later events");
    }
    return !selection_.done() && context_.status() == kExitOk && !stdout_closed();
  }

  void stop() { over_ = true; }
  LogIndex resume() const { return resume_; }

  std::function<void()> end;  // ends the command when an event that was not read was the last

 private:
  void print(const Event& event) {
    context_.print(context_.json() ? to_json(event) : event_line(options_, event));
  }

  Context& context_;
  EventOptions options_;
  EventSelection selection_;
  bool told_end_ = false;
  std::atomic<LogIndex> resume_;
  std::atomic<bool> over_ = false;
};

template <Request Query>
Task<void> drive(Client* client, Query query, Listener* listener,
                 std::function<void(Result<void>)> done) {
  Result<void> followed = DFS_AWAIT(client->follow(
      std::move(query), [listener](const ReadEventsReply& page) { return listener->read(page); }));
  done(std::move(followed));
}

// Follows the log until the listener has heard enough, or for `limit` unless that is 0.
template <Request Query>
Task<Result<int>> listen(Client* client, Query query, Duration limit,
                         std::shared_ptr<Listener> listener) {
  // What no log has is of no path.
  if constexpr (std::is_same_v<Query, ReadEvents>) {
    client->listen([listener](const Event& event) { listener->hear(event); });
  }
  dfs::Completion<Result<void>> completion;
  Bus::TimerId timer = 0;
  if (limit != Duration::zero()) {
    timer = client->bus().after(limit, [fire = completion.fire()] { fire(Result<void>()); });
  }
  listener->end = [fire = completion.fire()] { fire(Result<void>()); };
  TaskScope scope;
  scope.spawn(drive(client, std::move(query), listener.get(), completion.fire()));
  const Result<void> outcome = co_await completion;
  client->bus().cancel(timer);
  // Not on the stack of the flow that is about to be destroyed.
  DFS_AWAIT(sleep(client->bus(), Duration::zero()));
  if (!outcome) co_return outcome.error();
  co_return 0;
}

template <Request Query>
int follow(Context& context, const EventOptions& options, Query query, Duration limit) {
  query.stale = context.stale;
  auto listener = std::make_shared<Listener>(context, options, query.since);
  auto ended = context.session().run<int>(
      [&](Client& client) { return listen(&client, query, limit, listener); });
  listener->stop();
  const bool stopped = ended.code() == Code::cancelled || context.interrupted();
  if (!ended && !stopped) {
    return context.fail("", explained_gap(ended.error(), "entry " + std::to_string(query.since)));
  }
  tell_resume(context, listener->resume());
  return context.status();
}

struct Tap {
  EventOptions options;
  std::shared_ptr<EventStart> start;
  std::string path;  // empty: whatever happens
  std::string for_text;
};

int events(Context& context, const Tap& tap) {
  Duration limit{0};
  if (!tap.for_text.empty()) {
    auto parsed = parse_duration(tap.for_text);
    if (!parsed) return context.fail("--for", parsed.error());
    limit = *parsed;
  }
  const auto begin = find_start(context, *tap.start);
  if (!begin) return context.fail("", begin.error());
  EventOptions options = tap.options;
  if (!tap.start->is_now()) options.since = *begin;
  if (tap.path.empty()) {
    ReadEvents query;
    query.since = *begin;
    if (options.topics.size() == 1) query.prefix = options.topics.front();
    return follow(context, options, std::move(query), limit);
  }
  auto path = normal_path(tap.path);
  if (!path) return context.fail(tap.path, path.error());
  ReadChanges query;
  query.path = *path;
  query.since = *begin;
  return follow(context, options, std::move(query), limit);
}

void declare_event_commands(Command dfsctl) {
  Command tap =
      dfsctl.add("events", "what happens, as it happens, and what has happened",
                 {"dfsctl events node- --since 0", "dfsctl events --path /films --since 2h"});
  Tap& tapping = tap.runs(events);
  EventOptions& options = tapping.options;
  tap.option("TOPIC", options.topics, "only those whose topic begins so, such as node-");
  tapping.start = add_since_option(tap);
  tap.option("--path", tapping.path, "only what happens at this path and below it");
  tap.option("--until", options.until, "end after this log entry").whole_number();
  tap.option("-n,--count,--limit", options.count,
             "end after so many, and the others of the same log entry")
      .whole_number();
  tap.option("--for", tapping.for_text, "end after this time, such as 10s");
  Option follow = tap.ignored_flag("-f,--follow", "go on until interrupted (the default)");
  tap.flag("--no-follow", options.to_the_end, "end when all that there is was printed")
      .excludes(follow);
  add_stale_flag(tap);
}
const Registration kEventCommands(Section::events, {"events"}, declare_event_commands);

}  // namespace

}  // namespace dfs::cli
