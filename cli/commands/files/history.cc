// history restore undelete
#include <memory>

#include "actors/client/ask.h"
#include "actors/client/trees/restore.h"
#include "cli/command_line.h"
#include "cli/commands/files/copy_teller.h"
#include "cli/commands/lock_choice.h"
#include "cli/parsing/moment.h"
#include "messages/cluster/space.h"

namespace dfs::cli {

namespace {

// What made this version, as seen beside the one before it.
std::string what_happened(const PastVersion* before, const PastVersion& version) {
  const InodeInfo& info = version.info;
  const bool follows = before != nullptr && before->until == version.since;
  if (!follows) return info.type == FileType::directory ? "directory made" : "made";
  if (before->info.ino != info.ino) return "replaced by another file";
  return before->info.version != info.version ? "new content" : "attributes changed";
}

std::string version_json(Context& context, const std::string& path, const PastVersion& version) {
  JsonLine line;
  line.add("path", path).add("since", version.since);
  line.add("since_time", machine_time(version.since_ms)).add("since_ms", version.since_ms);
  if (version.until != 0) {
    line.add("until", version.until);
    line.add("until_time", machine_time(version.until_ms)).add("until_ms", version.until_ms);
  }
  return context.add_entry_to(line, version.info).str();
}

class HistoryTable {
 public:
  void add(const PastVersion& version) {
    if (before_ && before_->until != version.since) add_end(*before_);
    const InodeInfo& info = version.info;
    const bool file = info.type == FileType::file;
    table_.add({std::to_string(version.since), human_time(version.since_ms),
                file ? std::to_string(info.version) : "-", file ? human_bytes(info.size) : "-",
                file && info.crc32c_known ? hex32(info.crc32c) : "-",
                what_happened(before_ ? &*before_ : nullptr, version)});
    before_ = version;
  }
  std::string str() {
    if (before_ && before_->until != 0) add_end(*before_);
    std::string text = table_.str();
    text.pop_back();  // the last line's end
    return text;
  }

 private:
  void add_end(const PastVersion& version) {
    table_.add({std::to_string(version.until), human_time(version.until_ms), "-", "-", "-",
                "removed, or renamed"});
  }

  using Align = TextTable::Align;
  TextTable table_{{{"ENTRY", Align::right},
                    {"WHEN"},
                    {"VERSION", Align::right},
                    {"SIZE", Align::right},
                    {"CRC32C"},
                    {"WHAT"}}};
  std::optional<PastVersion> before_;
};

int show_history(Context& context, const std::vector<std::string>& paths) {
  if (paths.empty()) return misuse(context, "PATH is required");
  for (const std::string& text : paths) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    HistoryTable table;
    std::vector<PastVersion> versions;
    const auto last = context.session().run<HistoryList>([&](Client& client) {
      return trees::for_each_version(client, *path, context.at,
                                     [&](const PastVersion& one) { versions.push_back(one); });
    });
    for (const PastVersion& version : versions) {
      context.json() ? context.print(version_json(context, *path, version)) : table.add(version);
    }
    if (!last) {
      context.fail(*path, last.error());
      continue;
    }
    if (context.json()) continue;
    if (paths.size() > 1) context.print(context.shown(*path) + ":");
    context.print(table.str());
    if (last->kept_since_ms != 0) {
      context.say("dfsctl history: what was before " + human_time(last->kept_since_ms) +
                  " is no longer kept");
    }
  }
  return context.status();
}

struct RestoreOptions {
  std::vector<std::string> paths;
  std::string to;
  bool dry_run = false;
  std::shared_ptr<LockChoice> lock;
};

// Brings back what was at `path` at a moment, a file or a whole tree, and says so.
void bring_back(Context& context, const RestoreOptions& options, const std::string& path,
                Moment moment) {
  const auto lock = lock_options(context, *options.lock);
  if (!lock) return (void)context.fail("", lock.error());
  const std::string to = options.to.empty() ? path : options.to;
  const trees::Restore order{path, moment, to, true, options.dry_run, context.options.jobs, *lock};
  Relay relay(context);
  tell_copies(context, relay, options.dry_run);
  relay.run([&](Client& client) { return trees::restore(client, order, relay.tracker); });
  relay.tell_left_out();
  if (!relay.tracker.begun || context.json() || options.dry_run) return;
  context.summary(context.command + " " + printable(to) + "  " + counts_text(relay.tracker.counts) +
                  "  as " + shown(moment));
}

int restore(Context& context, RestoreOptions options) {
  if (!options.to.empty()) {
    if (options.paths.size() > 1) {
      return context.fail("--to", Error{Code::usage, "it needs a single path"});
    }
    auto to = normal_path(options.to);
    if (!to) return context.fail(options.to, to.error());
    options.to = *to;
  }
  const Moment moment = std::exchange(context.at, Moment());
  for (const std::string& text : options.paths) {
    if (context.interrupted()) break;
    auto path = normal_path(text);
    path ? bring_back(context, options, *path, moment) : (void)context.fail(text, path.error());
  }
  return context.status();
}

Result<Moment> before_removal(Context& context, const std::string& path) {
  return context.session().run<Moment>(
      [&](Client& client) { return trees::moment_before_removal(client, path); });
}

int undelete(Context& context, const RestoreOptions& options) {
  for (const std::string& text : options.paths) {
    if (context.interrupted()) break;
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    const auto moment = before_removal(context, *path);
    if (!moment) {
      context.fail(*path, moment.error());
    } else if (moment->is_now()) {
      context.fail(*path, Error{Code::exists,
                                "it is there; dfsctl history tells what it was before, dfsctl "
                                "restore --at brings that back"});
    } else {
      bring_back(context, options, *path, *moment);
    }
  }
  return context.status();
}

Result<ForgetHistoryReply> forget_at(Context& context, const std::string& path, Moment at) {
  return context.session().run<ForgetHistoryReply>([&](Client& client) {
    return ask_monitor(client, ForgetHistory{path, at});
  });
}

// Where a directory on the way is gone as well, it is looked for as it was before.
Result<ForgetHistoryReply> forget_former(Context& context, const std::string& path) {
  auto forgotten = forget_at(context, path, Moment());
  if (forgotten.code() != Code::not_found || path == "/") return forgotten;
  const auto moment = before_removal(context, path);
  return moment ? forget_at(context, path, *moment) : forgotten;
}

std::string forgotten_text(const ForgetHistoryReply& reply) {
  if (reply.more) {
    return "former versions are forgotten in the background; the event history-forgotten tells "
           "when "
           "that is done";
  }
  if (reply.versions == 0) return "there is no former content that may be forgotten";
  const std::string forgotten = counted(reply.versions, "former version") + " forgotten";
  if (reply.bytes == 0) return forgotten + "; no node had space taken by them alone";
  return forgotten + ", " + human_bytes(reply.bytes) +
         " on each of the nodes that had a copy; they free it now";
}

int forget(Context& context, const std::vector<std::string>& paths) {
  for (const std::string& text : paths) {
    if (context.interrupted()) break;
    const auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    const auto reply = forget_former(context, *path);
    if (!reply) {
      context.fail(*path, reply.error());
    } else if (context.json()) {
      JsonLine line;
      line.add("command", context.command).add("path", *path).add("versions", reply->versions);
      context.print(line.add("bytes", reply->bytes).add("more", reply->more).str());
    } else {
      context.remark(printable(*path) + ": " + forgotten_text(*reply));
    }
  }
  return context.status();
}

void add_forget_command(Command history) {
  Command command =
      history.add("forget", "free the space of former versions and removed files at once, for good",
                  {"dfsctl history forget /films/old.mkv", "dfsctl history forget /"});
  command
      .option("PATH", command.runs(forget),
              "files, or directories with all below; there or removed")
      .required();
  command.notes(
      "Forgets the content of all former versions up to now: they cannot be read, restored or\n"
      "undeleted any more. What is there stays, and so does what a snapshot needs. Names, sizes "
      "and\n"
      "times stay in the history. Quotas count files as they are, so they do not change.\n"
      "For the owner of PATH, of whose files former versions are forgotten, and administrators.");
}

void declare_history_commands(Command dfsctl) {
  Command history = dfsctl.add("history", "what was at a path, and since which log entry",
                               {"dfsctl history /notes.txt", "dfsctl cat --at 4711 /notes.txt"});
  history.option("PATH", history.runs(show_history), "files or directories, there or removed");
  add_at_option(history).description(
      "in the directories as they were then: a log entry, an age or a time");
  history.notes("Each line is a log entry, for --at of ls, stat, cat, get, cp, diff and restore.");
  add_forget_command(history);

  Command restore_app =
      dfsctl.add("restore", "bring back what was at a path at a moment",
                 {"dfsctl restore --at 2h /notes.txt",
                  "dfsctl restore --at \"2026-01-31 10:15\" /project --to /project-then"});
  RestoreOptions& restoring = restore_app.runs(restore);
  restore_app.option("PATH", restoring.paths, "files or directories with all below").required();
  add_at_option(restore_app).required();
  restore_app.option("--to", restoring.to, "bring it back under this name");
  restore_app.flag("--dry-run", restoring.dry_run, "only say what would be brought back");
  restoring.lock = add_lock_options(restore_app, true);
  restore_app.notes("What is there becomes a former version; what was made since stays.");

  Command undelete_app = dfsctl.add("undelete", "bring back what was removed, as it was at last",
                                    {"dfsctl undelete /project/notes.txt"});
  RestoreOptions& undeleting = undelete_app.runs(undelete);
  undelete_app.option("PATH", undeleting.paths, "removed files or directories").required();
  undelete_app.flag("--dry-run", undeleting.dry_run, "only say what would be brought back");
  undeleting.lock = add_lock_options(undelete_app, true);
  undelete_app.notes(
      "Works for as long as history is kept (setting history-retention of the heads).");
}
const Registration kHistoryCommands(Section::history, {"history", "restore", "undelete"},
                                    declare_history_commands);

}  // namespace

}  // namespace dfs::cli
