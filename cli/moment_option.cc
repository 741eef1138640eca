// --at, and what it means where a snapshot has the name of a moment.
#include <CLI/CLI.hpp>

#include "actors/client/trees/steady_moment.h"
#include "cli/commands.h"
#include "cli/parsing/arguments.h"
#include "cli/parsing/moment.h"
#include "cli/terminal/words.h"

namespace dfs::cli {

namespace {

enum class SnapshotPlace { nowhere, elsewhere, here };

// Whether there is a snapshot `name` with any of the paths that the command was given.
Result<SnapshotPlace> find_snapshot(Context& context, const std::string& name,
                                    const std::vector<std::string>& paths) {
  SnapshotPlace place = SnapshotPlace::nowhere;
  for (const std::string& text : paths) {
    const auto path = normal_path(unshielded(text));
    if (!path) continue;
    const auto reply = context.session().run<StatReply>([&](Client& client) {
      return client.stat(Stat{*path, context.stale, Moment{0, 0, name}});
    });
    if (reply) return SnapshotPlace::here;
    const Error& error = reply.error();
    const bool names_it = error.cause.contains("snapshot");
    if (names_it && error.code == Code::not_found) return SnapshotPlace::nowhere;
    if (names_it && error.code == Code::invalid) {
      place = SnapshotPlace::elsewhere;
      continue;
    }
    const int status = exit_code_of(error.code);
    if (status == kExitUnavailable || status == kExitInterrupted || status == kExitDenied) {
      return error;
    }
    return SnapshotPlace::here;  // what is wrong there, the command will say
  }
  return place;
}

std::vector<std::string> paths_of(const CLI::App& command) {
  const CLI::Option* const option = command.get_option_no_throw("PATH");
  if (option == nullptr || option->results().empty()) return {"."};
  return option->results();
}

}  // namespace

Result<void> settle_moments(Context& context) {
  for (const DoubtfulMoment& doubt : context.doubtful_moments) {
    const auto place = find_snapshot(context, doubt.text, paths_of(*doubt.command));
    if (!place) return place.error();
    if (*place == SnapshotPlace::nowhere) continue;
    const std::string begin = "dfsctl " + context.command + ": " + doubt.option + " " +
                              typed_word(doubt.text) + " means the ";
    const std::string mark = doubt.moment->index != 0 ? "entry:" : "time:";
    if (*place == SnapshotPlace::here) {
      context.say(begin + "snapshot of that name; the moment is " + typed_word(mark + doubt.text));
      *doubt.moment = Moment{0, 0, doubt.text};
    } else {
      context.say(begin + "moment; the snapshot of that name has nothing at this path");
    }
  }
  // A stale read needs no leader, and a mount does this itself.
  if (context.at.is_now() || context.stale || context.command == "mount") return {};
  DFS_VALUE(context.at, context.session().run<Moment>([&](Client& client) {
    return steady_moment_if_possible(client, context.at);
  }));
  return {};
}

Option add_moment_option(Command command, const std::string& name, Moment& moment,
                         const std::string& description) {
  const auto read = [command, &moment, name](const std::string& text) -> Result<void> {
    const auto parsed = parse_moment_or_snapshot(text, wall_ms());
    if (!parsed) return parsed.error();
    moment = *parsed;
    if (may_be_snapshot(text, moment)) {
      command.context().doubtful_moments.push_back({name, text, &moment, &command.parser()});
    }
    return {};
  };
  return command.option(name, read, description);
}

Option add_at_option(Command command) {
  return add_moment_option(command, "--at", command.context().at,
                           "what was then: a log entry, an age (2h, 3d), a time or a snapshot");
}

}  // namespace dfs::cli
