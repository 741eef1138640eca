// rm
#include <unistd.h>

#include <iostream>
#include <memory>
#include <string>

#include "actors/client/trees/remove.h"
#include "cli/commands.h"
#include "cli/commands/lock_choice.h"
#include "cli/commands/walking.h"

namespace dfs::cli {

namespace {

constexpr uint64_t kCountedMax = 10'000;  // of what is below; nobody waits for more of it

struct RemoveOptions {
  std::vector<std::string> paths;
  bool recursive = false;
  bool glob = false;
  bool force = false;
  bool ask = false;
  bool dry_run = false;
  std::shared_ptr<LockChoice> lock;

  bool asks_for(const InodeInfo& info) const {
    const bool terminal = isatty(STDIN_FILENO) != 0 && isatty(STDERR_FILENO) != 0;
    return ask || (info.type == FileType::directory && !force && terminal);
  }
};

// "12 files and 3 directories, 4.2 GiB": what goes with a directory.
std::string what_is_below(Context& context, const std::string& directory) {
  uint64_t files = 0;
  uint64_t directories = 0;
  uint64_t bytes = 0;
  const bool all = walk_remote(context, directory, {}, [&](const WalkedEntry& found) {
    if (found.depth == 0) return true;
    ++(found.directory() ? directories : files);
    bytes += found.info.size;
    return files + directories < kCountedMax;
  });
  if (all && files + directories == 0) return "nothing";
  return (all ? "" : "more than ") + counted(files, "file") + " and " +
         counted(directories, "directory") + ", " + human_bytes(bytes);
}

// True when the person at the terminal says so; the end of the input is a no.
bool confirmed(Context& context, const std::string& path, const InodeInfo& info) {
  const bool directory = info.type == FileType::directory;
  const std::string what = std::string("the ") + name_of(info.type) + " ";
  const std::string with = directory ? " with " + what_is_below(context, path) + " in it"
                                     : ", " + human_bytes(info.size);
  if (context.interrupted()) return false;
  std::cerr << "dfsctl rm: remove " + what + printable(path) + with + "? [y/N] " << std::flush;
  std::string answer;
  if (!std::getline(std::cin, answer)) std::cerr << std::endl;
  return answer == "y" || answer == "Y" || answer == "yes";
}

// What would be refused is told as the cluster would; rights and locks are not looked at.
void pretend(Context& context, const RemoveOptions& options, const std::string& path,
             const InodeInfo& info) {
  if (info.type == FileType::directory && !options.recursive) {
    auto page = list_page(context, path);
    if (!page) return (void)context.fail(path, page.error());
    if (!page->entries.empty()) {
      return (void)context.fail(path, Error{Code::not_empty, "the directory is not empty"});
    }
  }
  Lines lines(context);
  walk_remote(context, path, {}, [&](const WalkedEntry& found) {
    if (!context.json()) return lines.print("would remove " + context.shown(found.path));
    JsonLine line;
    line.add("command", "rm").add("path", found.path);
    line.add("type", name_of(found.info.type));
    return lines.print(line.add("dry_run", true).str());
  });
}

Result<void> remove_one(Context& context, const RemoveOptions& options, const std::string& path) {
  // Nobody asks the cluster what is there unless it makes a difference.
  const bool may_ask = options.ask || (options.recursive && !options.force);
  if (options.dry_run || may_ask) {
    DFS_VALUE(const InodeInfo info, context.stat(path));
    if (options.dry_run) pretend(context, options, path, info);
    if (options.dry_run || (options.asks_for(info) && !confirmed(context, path, info))) return {};
  }
  DFS_VALUE(const LockOptions lock, lock_options(context, *options.lock));
  DFS_VALUE(const RemoveReply removed, context.session().run<RemoveReply>([&](Client& client) {
    return trees::remove(client, Remove{path, options.recursive}, lock);
  }));
  if (context.verbose && !context.json()) context.print("removed " + Context::shown(path));
  if (!context.json()) return {};
  JsonLine line;
  line.add("command", "rm").add("path", path);
  context.print(line.raw("receipt", to_json(removed.receipt)).str());
  return {};
}

int remove_paths(Context& context, const RemoveOptions& options) {
  for (const std::string& text : named(context, options.paths, options.glob)) {
    if (context.interrupted()) break;
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    Result<void> removed = remove_one(context, options, *path);
    if (removed) continue;
    if (removed.code() == Code::not_found) {
      const std::string hint = glob_hint(text, options.glob);
      if (options.force && !hint.empty()) {
        context.say("dfsctl rm: " + printable(*path) + ": nothing has this name" + hint);
      }
      if (options.force) continue;
      removed.error().text += hint;
    }
    context.fail(removed.code() == Code::usage ? "" : *path, removed.error());
    // No head answers, so the other paths would only wait as long again.
    if (is_retryable(removed.code()) && removed.error().cause.contains("service")) break;
  }
  return context.status();
}

void declare_rm_command(Command dfsctl) {
  Command rm =
      dfsctl.add("rm", "remove files and directories",
                 {"dfsctl rm --dry-run --glob '/tmp/*.part'", "dfsctl rm -r /photos/2019"});
  RemoveOptions& options = rm.runs(remove_paths);
  rm.option("PATH", options.paths, "what to remove").required();
  add_glob_flag(rm, options.glob);
  rm.flag("-r,-R,--recursive", options.recursive,
          "directories with all below, at once; on a terminal it asks first");
  Option force = rm.flag("-f,--force", options.force, "no error when it is not there, no question");
  rm.flag("-i,--interactive", options.ask, "ask before each").excludes(force);
  add_verbose_flag(rm);
  rm.ignored_flag("-d,--dir", "as without it: empty directories go too");
  rm.flag("--dry-run", options.dry_run, "only print what would be removed");
  options.lock = add_lock_options(rm, true);
}
const Registration kRmCommand(Section::names, {"rm"}, declare_rm_command);

}  // namespace

}  // namespace dfs::cli
