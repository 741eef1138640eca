// cp
#include "actors/client/trees/copy.h"

#include <memory>

#include "cli/commands/files/copy_teller.h"
#include "cli/commands/lock_choice.h"
#include "cli/commands/taken_names.h"

namespace dfs::cli {

namespace {

struct CopyOptions {
  std::vector<std::string> paths;  // sources, then the target
  bool recursive = false;
  bool whole = false;
  bool archive = false;
  bool keep_there = false;
  bool dry_run = false;
  std::shared_ptr<LockChoice> lock;

  bool takes_trees() const { return recursive || archive; }
};

// The target is a thing of now, whatever moment the sources are of.
Result<TargetKind> kind_now(Context& context, const std::string& path) {
  auto info = context.stat_followed(path, Moment());
  if (info) {
    return info->type == FileType::directory ? TargetKind::directory : TargetKind::file;
  }
  if (info.code() == Code::not_found) return TargetKind::missing;
  return info.error();
}

void copy_source(Context& context, const CopyOptions& options, const std::string& text,
                 const std::string& target, TargetKind kind, Relay& relay, TakenNames& taken) {
  auto from = normal_path(text);
  if (!from) return (void)context.fail(text, from.error());
  auto info = context.stat(*from);
  if (!info) return (void)context.fail(*from, info.error());
  const bool tree = info->type == FileType::directory;
  if (tree && !options.takes_trees()) {
    return (void)context.fail(*from, Error{Code::is_directory, "it was left out; try -r"});
  }
  const bool as_directory =
      names_directory(options.paths.back()) && !(tree && kind == TargetKind::missing);
  auto to = target_path(target, kind, as_directory, options.paths.size() - 1, base_name(*from));
  if (!to) return (void)context.fail(target, to.error());
  if (*to == *from && context.at.is_now()) {
    return (void)context.fail(*from, Error{Code::usage, "it would be copied to itself"});
  }
  if (const auto allowed = taken.check(*to, *from); !tree && !allowed) {
    return (void)context.fail(*to, allowed.error());
  }
  const auto lock = lock_options(context, *options.lock);
  if (!lock) return (void)context.fail("", lock.error());
  trees::Copy order{*from, *to, context.at};
  if (options.keep_there) order.existing = trees::Existing::keep;
  order.whole = options.whole || options.archive;
  // As cp(1) does it: with -r links are copied themselves, else what they lead to.
  order.follows_link = !options.takes_trees();
  order.dry_run = options.dry_run;
  order.jobs = context.options.jobs;
  order.lock = *lock;
  const trees::Counts& counts = relay.tracker.counts;
  const uint64_t before = counts.files + counts.links;
  relay.run([&](Client& client) { return trees::copy(client, order, relay.tracker); });
  if (!tree && counts.files + counts.links > before) taken.add(*to, *from);
}

int copy(Context& context, const CopyOptions& options) {
  auto target = normal_path(options.paths.back());
  if (!target) return context.fail(options.paths.back(), target.error());
  const auto kind = kind_now(context, *target);
  if (!kind) return context.fail(*target, kind.error());
  Relay relay(context);
  tell_copies(context, relay, options.dry_run);
  TakenNames taken;
  for (size_t i = 0; i + 1 < options.paths.size() && !relay.over(); ++i) {
    copy_source(context, options, options.paths[i], *target, *kind, relay, taken);
  }
  relay.tell_left_out();
  if (!context.json() && !options.dry_run && options.takes_trees()) {
    context.summary("cp " + printable(*target) + "  " + counts_text(relay.tracker.counts));
  }
  return context.status();
}

void declare_copy_command(Command dfsctl) {
  Command command = dfsctl.add("cp", "copy files and trees inside the cluster",
                               {"dfsctl cp /films/a.mkv /films/b.mkv",
                                "dfsctl cp -r --at 2h /project /project-two-hours-ago"});
  CopyOptions& options = command.runs(copy);
  command.option("PATH", options.paths, "what to copy, then the new name or directory").at_least(2);
  command.flag("-r,-R,--recursive", options.recursive, "directories with all below");
  command.flag("-p,--preserve", options.whole, "times, owners, access lists and hard links");
  command.flag("-a,--archive", options.archive, "as -r -p");
  command.flag("-n,--no-clobber", options.keep_there, "leave alone what is there already");
  add_verbose_flag(command);
  command.ignored_flag("-f,--force", "as without it; for those who type it by habit");
  command.flag("--dry-run", options.dry_run, "only say what would be copied");
  add_at_option(command);
  options.lock = add_lock_options(command, true);
  command.notes(
      "A copy names the same stored bytes, which are kept for as long as anything names them.\n"
      "A copy into another pool gets its own bytes, which pass through this machine.");
}
const Registration kCopyCommand(Section::names, {"cp"}, declare_copy_command);

}  // namespace

}  // namespace dfs::cli
