// watch
#include <algorithm>
#include <deque>
#include <memory>

#include "cli/commands.h"
#include "cli/commands/event_start.h"
#include "cli/parsing/watch.h"
#include "cli/terminal/programs.h"

namespace dfs::cli {

namespace {

struct WatchOptions {
  std::string path;
  std::shared_ptr<EventStart> start;
  std::vector<std::string> command;
  uint64_t runs = 0;  // 0: no end
  bool each = false;
  bool ends_on_failure = false;
};

// Changes to run a command for, and the entry behind which the next ones are.
struct Batch {
  std::deque<WatchedChange> changes;
  LogIndex next = 0;
};

// Waits until there are some. Of all that is there already one change is made, unless `each`
// counts: then those of one page are enough, however many there are.
Task<Result<Batch>> next_batch(Client* client, ReadChanges query, bool each) {
  Batch batch;
  const auto take = [&batch, each](const ReadEventsReply& page) {
    for (const Event& event : page.events) {
      if (each || batch.changes.empty()) {
        batch.changes.push_back({event, 1});
      } else {
        batch.changes.back() = {event, batch.changes.back().count + 1};
      }
    }
    batch.next = page.next;
    return batch.changes.empty() || (page.more && !each);
  };
  DFS_AWAIT_OK(client->follow(std::move(query), take));
  co_return std::move(batch);
}

class Watcher {
 public:
  Watcher(Context& context, const WatchOptions& options, std::string path)
      : context_(context), options_(options) {
    query_.path = std::move(path);
  }

  int run() {
    const auto begin = find_start(context_, *options_.start);
    if (!begin) return context_.fail(query_.path, begin.error());
    query_.since = resume_ = *begin;
    const int status = watch();
    tell_resume(context_, resume_);
    return status;
  }

 private:
  int watch() {
    bool waiting = false;
    while (!context_.interrupted()) {
      auto batch = context_.session().run<Batch>(
          [this](Client& client) { return next_batch(&client, query_, options_.each); });
      if (!batch && context_.interrupted()) break;
      // The heads may be away for any time once watching has begun.
      if (!batch && is_retryable(batch.code()) && begun_) {
        if (!std::exchange(waiting, true)) context_.warn("waiting for the heads to answer again");
        continue;
      }
      if (!batch) {
        const std::string after = "entry " + std::to_string(query_.since);
        return context_.fail(query_.path, explained_gap(batch.error(), after));
      }
      begun_ = true;
      waiting = false;
      if (const auto over = serve(*batch)) return *over;
    }
    return kExitInterrupted;
  }

  // The exit status, when that was the end.
  std::optional<int> serve(const Batch& batch) {
    for (const WatchedChange& change : batch.changes) {
      const auto child = start_program(command_for(options_.command, path_of(change.event, path())),
                                       variables_for(change, path()));
      if (!child) return context_.fail("", child.error());
      const int status = wait_for_program(*child, [this] { return context_.interrupted(); });
      // What was cut short is not done: the next watch begins with it.
      if (context_.interrupted()) return kExitInterrupted;
      resume_ = change.event.index;
      tell(change, status);
      if (status != 0 && options_.ends_on_failure) return status;
      if (++runs_ == options_.runs) return context_.status();
    }
    query_.since = resume_ = batch.next;
    return std::nullopt;
  }

  void tell(const WatchedChange& change, int status) {
    if (context_.json()) {
      JsonLine line;
      line.add("command", context_.command).add("topic", change.event.topic);
      line.add("path", path_of(change.event, path())).add("index", change.event.index);
      context_.say(line.add("changes", change.count).add("status", status).str());
    } else if (status != 0) {
      context_.warn(options_.command[0] + " ended with " + std::to_string(status));
    }
  }

  const std::string& path() const { return query_.path; }

  Context& context_;
  const WatchOptions& options_;
  ReadChanges query_;
  LogIndex resume_ = 0;  // what is up to here was served
  uint64_t runs_ = 0;
  bool begun_ = false;
};

int watch(Context& context, const WatchOptions& options) {
  auto path = normal_path(options.path);
  if (!path) return context.fail(options.path, path.error());
  return Watcher(context, options, std::move(*path)).run();
}

void declare_watch_command(Command dfsctl) {
  Command command = dfsctl.add(
      "watch", "run a command whenever something changes at a path",
      {"dfsctl watch /inbox -- ./import.sh {}", "dfsctl watch --each /films -- echo {}"});
  WatchOptions& options = command.runs(watch);
  command.option("PATH", options.path, "a file or directory, which need not exist yet").required();
  command.option("COMMAND", options.command, "the command, after --; {} is the changed path")
      .at_least(1);
  command.flag("--each", options.each,
               "run it for every change; else once for all that came during the last run");
  options.start = add_since_option(command);
  command.option("-n,--count", options.runs, "end after so many runs").whole_number();
  command.flag("-e,--errexit", options.ends_on_failure, "end when the command fails");
  command.notes(
      "The command finds in its environment DFS_EVENT_TOPIC (file-committed, removed, …), _PATH,\n"
      "_FROM (the former name), _INDEX (of the log) and _COUNT (changes since the last run).");
}
const Registration kWatchCommand(Section::events, {"watch"}, declare_watch_command);

}  // namespace

}  // namespace dfs::cli
