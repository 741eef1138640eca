// mkdir rmdir mv touch
#include <algorithm>
#include <memory>

#include "actors/client/homes.h"
#include "actors/client/local_attributes.h"
#include "actors/client/memory_files.h"
#include "actors/client/trees/attributes.h"
#include "actors/client/trees/move.h"
#include "cli/commands.h"
#include "cli/commands/lock_choice.h"
#include "cli/commands/taken_names.h"
#include "cli/commands/walking.h"
#include "cli/parsing/rights_text.h"
#include "cli/parsing/time_text.h"
#include "cli/terminal/colours.h"

namespace dfs::cli {

namespace {

struct MakeDirOptions {
  std::vector<std::string> paths;
  bool parents = false;
  std::string mode;  // empty: what the umask leaves, or a default access list above says
};

// Of the directory that is to be made, as mkdir(1) has it.
Result<MakeDir> make_dir_request(const MakeDirOptions& options) {
  MakeDir request;
  request.parents = options.parents;
  request.mode = 0777;
  request.given.set_mode = !options.mode.empty();
  if (options.mode.empty()) {
    request.given.umask = process_umask();
    return request;
  }
  const auto mode = changed_mode(options.mode, FileType::directory, request.mode);
  if (!mode) return mode.error();
  request.mode = *mode;
  return request;
}

bool is_administrator(Context& context) {
  const auto ticket = unverified_ticket(context.ticket());
  return ticket && ticket->role == dfs::Role::admin;
}

int make_dirs(Context& context, const MakeDirOptions& options) {
  auto request = make_dir_request(options);
  if (!request) return context.fail("", request.error());
  for (const std::string& text : options.paths) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    request->path = *path;
    auto made = context.session().run<MakeDirReply>(
        [&](Client& client) { return client.make_dir(*request); });
    if (made.code() == Code::exists && is_administrator(context)) {
      made = context.session().run<MakeDirReply>(
          [&](Client& client) { return accept_unused_home(client, *request, made.error()); });
    }
    if (!made) {
      if (made.code() == Code::not_found && !options.parents) {
        made.error().text += "; try -p to make the directories above too";
      }
      context.fail(*path, made.error());
    } else if (context.json()) {
      JsonLine line;
      line.add("command", "mkdir").add("path", *path).add("ino", made->ino);
      context.print(line.raw("receipt", to_json(made->receipt)).str());
    } else if (context.verbose) {
      context.print("made " + context.shown(*path));
    }
  }
  return context.status();
}

struct RemoveDirOptions {
  std::vector<std::string> paths;
  bool parents = false;
  bool ignores_full = false;  // directories that are not empty are no failure
};

// Empty directories alone. With --parents those above, as far as they are empty then.
Result<void> remove_dir(Context& context, const std::string& path) {
  const auto info = context.stat(path);
  if (!info) return info.error();
  if (info->type != FileType::directory) {
    return Error{Code::not_directory, "dfsctl rm removes it"};
  }
  const auto removed = context.session().run<RemoveReply>(
      [&](Client& client) { return client.remove(path, false); });
  if (!removed) return removed.error();
  if (context.json()) {
    JsonLine line;
    line.add("command", "rmdir").add("path", path);
    context.print(line.raw("receipt", to_json(removed->receipt)).str());
  } else if (context.verbose) {
    context.print("removed " + context.shown(path));
  }
  return {};
}

int remove_dirs(Context& context, const RemoveDirOptions& options) {
  for (const std::string& text : options.paths) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    do {
      const auto removed = remove_dir(context, *path);
      if (!removed) {
        const bool ignored = options.ignores_full && removed.code() == Code::not_empty;
        if (!ignored) context.fail(*path, removed.error());
        break;
      }
      *path = parent_path(*path);
    } while (options.parents && *path != "/" && !context.interrupted());
  }
  return context.status();
}

struct MoveOptions {
  std::vector<std::string> paths;  // sources, then the target
  bool keep = false;               // what is at the target
  bool glob = false;
  bool dry_run = false;
  std::shared_ptr<LockChoice> lock;
};

// What would be refused is told as the cluster would; rights and locks are not looked at.
void pretend_move(Context& context, const MoveOptions& options, const std::string& from,
                  const std::string& to) {
  auto source = context.stat(from);
  if (source.code() == Code::not_found) source.error().text += glob_hint(from, options.glob);
  if (!source) return (void)context.fail(from, source.error());
  auto there = context.kind_of(to);
  if (!there) return (void)context.fail(to, there.error());
  const bool replaces = *there != TargetKind::missing;
  if (replaces && options.keep) {
    return (void)context.fail(to, Error{Code::exists, "--no-replace keeps it"});
  }
  if (context.json()) {
    JsonLine line;
    line.add("command", "mv").add("path", from).add("to", to).add("replaces", replaces);
    return context.print(line.add("dry_run", true).str());
  }
  context.print("would move " + context.shown(from) + " to " + context.shown(to) +
                (replaces ? ", replacing what is there" : ""));
}

void move_one(Context& context, const MoveOptions& options, const std::string& text,
              const std::string& target, TargetKind kind, bool as_directory, size_t sources,
              TakenNames& taken) {
  auto from = normal_path(text);
  if (!from) return (void)context.fail(text, from.error());
  // A directory may be given the name "new/" that is not there yet.
  const bool must_be_directory = as_directory && kind != TargetKind::missing;
  auto to = target_path(target, kind, must_be_directory, sources, base_name(*from));
  if (!to) return (void)context.fail(target, to.error());
  if (const auto allowed = taken.check(*to, *from); !allowed) {
    return (void)context.fail(*to, allowed.error());
  }
  if (options.dry_run) return pretend_move(context, options, *from, *to);
  const auto lock = lock_options(context, *options.lock);
  if (!lock) return (void)context.fail("", lock.error());
  auto renamed = context.session().run<RenameReply>([&](Client& client) {
    return trees::move(client, Rename{*from, *to, !options.keep}, *lock);
  });
  if (renamed.code() == Code::not_found) renamed.error().text += glob_hint(text, options.glob);
  if (!renamed) return (void)context.fail(*from, renamed.error());
  taken.add(*to, *from);
  if (!context.json()) {
    if (context.verbose) {
      context.print("moved " + context.shown(*from) + " to " + context.shown(*to));
    }
    return;
  }
  JsonLine line;
  line.add("command", "mv").add("path", *from).add("to", *to);
  context.print(line.raw("receipt", to_json(renamed->receipt)).str());
}

int move(Context& context, MoveOptions options) {
  const std::string text = std::move(options.paths.back());
  options.paths.pop_back();
  auto target = normal_path(text);
  if (!target) return context.fail(text, target.error());
  auto kind = context.kind_of(*target);
  if (!kind) return context.fail(*target, kind.error());
  const std::vector<std::string> sources = named(context, options.paths, options.glob);
  const size_t count = std::max(sources.size(), options.paths.size());
  TakenNames taken;
  for (const std::string& source : sources) {
    if (context.interrupted()) break;
    move_one(context, options, source, *target, *kind, names_directory(text), count, taken);
  }
  return context.status();
}

struct TouchOptions {
  std::vector<std::string> paths;
  std::string time;       // to set
  std::string reference;  // a remote path that has it
  bool now = false;       // the time of the change
  bool keep = false;      // make nothing
  bool sets_time() const { return now || !time.empty() || !reference.empty(); }
};

// True when there was nothing.
Result<bool> make_empty(Context& context, const std::string& path) {
  auto kind = context.kind_of(path);
  if (!kind) return kind.error();
  if (*kind != TargetKind::missing) return false;
  TransferOptions options;
  options.deadline = context.options.timeout;
  options.expected_version = 0;
  options.mode = 0666;
  options.given.umask = process_umask();
  auto made = context.session().put(std::make_shared<MemorySource>(""), path, options);
  if (made) return true;
  // Somebody else was faster, and that is as good.
  if (made.code() == Code::conflict || made.code() == Code::exists) return false;
  return made.error();
}

Result<int64_t> time_to_set(Context& context, const TouchOptions& options) {
  if (!options.reference.empty()) {
    const auto path = normal_path(options.reference);
    if (!path) return path.error();
    const auto info = context.stat_followed(*path);
    if (!info) return info.error();
    return trees::time_of(*info);
  }
  if (options.time.empty()) return kTimeOfChange;
  const auto time = parse_time(options.time, wall_ms());
  if (!time) return time.error();
  constexpr int64_t kNsOfMs = 1'000'000;
  constexpr int64_t kMsMax = INT64_MAX / kNsOfMs - 1;
  if (time->first_ms > kMsMax || time->first_ms < -kMsMax) {
    return Error{Code::usage,
                 "'" + options.time + "' cannot be kept: times are those from 1678 to 2262"};
  }
  return time->first_ms * kNsOfMs + time->first_ns;
}

Result<bool> touch_one(Context& context, const TouchOptions& options, const std::string& path,
                       int64_t time_ns) {
  bool made = false;
  if (!options.keep) {
    auto empty = make_empty(context, path);
    if (!empty) return empty;
    made = *empty;
  }
  if (!options.sets_time() || (made && time_ns == kTimeOfChange)) return made;
  SetAttributes request;
  request.path = path;
  request.set_modified = true;
  request.modified_ns = time_ns;
  const auto set = context.session().run<SetAttributesReply>(
      [&](Client& client) { return client.set_attributes(request, Links::followed); });
  if (!set && !(options.keep && set.code() == Code::not_found)) return set.error();
  return made;
}

int touch(Context& context, const TouchOptions& options) {
  const auto time_ns = time_to_set(context, options);
  if (!time_ns) return context.fail(options.reference, time_ns.error());
  for (const std::string& text : options.paths) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    auto made = touch_one(context, options, *path, *time_ns);
    if (!made) {
      context.fail(*path, made.error());
    } else if (context.json()) {
      JsonLine line;
      line.add("command", "touch").add("path", *path).add("created", *made);
      context.print(line.str());
    } else if (!*made && !options.sets_time() && !options.keep) {
      context.say("dfsctl touch: " + printable(*path) +
                  " is there and stays as it is; -m sets its modification time");
    }
  }
  return context.status();
}

void declare_namespace_commands(Command dfsctl) {
  Command mkdir =
      dfsctl.add("mkdir", "make directories", {"dfsctl mkdir -p /projects/2026/spring"});
  MakeDirOptions& making = mkdir.runs(make_dirs);
  mkdir.option("PATH", making.paths, "the directories").required();
  mkdir.flag("-p,--parents", making.parents,
             "make those above too; no error when it is there already");
  mkdir.option("-m,--mode", making.mode, "just this mode, such as 750, whatever the umask");
  add_verbose_flag(mkdir);

  Command rmdir = dfsctl.add("rmdir", "remove empty directories", {"dfsctl rmdir /films/empty"});
  RemoveDirOptions& removing = rmdir.runs(remove_dirs);
  rmdir.option("PATH", removing.paths, "the directories").required();
  rmdir.flag("-p,--parents", removing.parents, "then those above, as far as they are empty");
  rmdir.flag("--ignore-fail-on-non-empty", removing.ignores_full,
             "leave alone what is not empty, and say nothing");
  add_verbose_flag(rmdir);

  Command mv = dfsctl.add("mv", "rename, or move into a directory",
                          {"dfsctl mv --glob '/inbox/*.pdf' /archive/"});
  MoveOptions& moving = mv.runs(move);
  mv.option("PATH", moving.paths, "what to move, then the new name or directory").at_least(2);
  mv.flag("-n,--no-replace,--no-clobber", moving.keep,
          "refuse when there is something under the new name");
  mv.ignored_flag("-f,--force", "as always: asks no question");
  add_verbose_flag(mv);
  mv.flag("--dry-run", moving.dry_run, "only print what would be moved");
  moving.lock = add_lock_options(mv, true);
  add_glob_flag(mv, moving.glob);

  Command touch_app = dfsctl.add(
      "touch", "make empty files where there is nothing, or set times",
      {"dfsctl touch /projects/.keep", "dfsctl touch -d \"yesterday 10:15\" /notes.txt"});
  touch_app.alias("create");
  TouchOptions& touching = touch_app.runs(touch);
  touch_app.option("PATH", touching.paths, "the files").required();
  Option date = touch_app.option("-d,--date", touching.time, "set this modification time");
  date.type_name("TIME");
  touch_app.option("-r,--reference", touching.reference, "a remote file that has the time")
      .type_name("PATH")
      .excludes(date);
  touch_app.flag("-c,--no-create", touching.keep, "set times alone, and make nothing");
  touch_app.flag("-m,-a", touching.now, "set the modification time to now");
  touch_app.notes("What is there stays as it is, unless a time is to be set.");
}
const Registration kNamespaceCommands(Section::names, {"mkdir", "rmdir", "mv", "touch", "create"},
                                      declare_namespace_commands);

}  // namespace

}  // namespace dfs::cli
