// diff
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "actors/client/local_files.h"
#include "actors/client/trees/compare.h"
#include "actors/client/trees/steady_moment.h"
#include "cli/commands.h"
#include "cli/commands/relay.h"
#include "cli/parsing/moment.h"
#include "cli/terminal/programs.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

constexpr uint64_t kTextBytesMax = 64 << 20;
constexpr int kDifferent = 1;  // as diff(1)

struct DiffOptions {
  std::string path;
  Moment from = {};
  Moment to = {};
  bool brief = false;
};

using Sides = trees::Difference;

bool is_directory(const std::optional<InodeInfo>& info) {
  return info && info->type == FileType::directory;
}

class Differ {
 public:
  Differ(Context& context, const DiffOptions& options) : context_(context), options_(options) {}

  int run() {
    Relay relay(context_);
    const auto found = [&](Sides sides) {
      relay.post([this, sides = std::move(sides)] { show(sides); });
    };
    relay.run([&](Client& client) {
      return trees::compare(client, options_.path, options_.from, options_.to, found,
                            relay.tracker);
    });
    if (context_.status() != kExitOk) return context_.status();
    return different_ ? kDifferent : kExitOk;
  }

 private:
  void show(const Sides& sides) {
    const std::string& path = sides.path;
    different_ = true;
    const char* const what = !sides.before ? "added" : !sides.after ? "removed" : "changed";
    if (context_.json()) {
      JsonLine line;
      line.add("path", path).add("change", what);
      const auto add = [&](const char* key, const std::optional<InodeInfo>& info) {
        if (!info) return;
        JsonLine side;
        line.raw(key, context_.add_entry_to(side, *info).str());
      };
      add("before", sides.before);
      add("after", sides.after);
      return context_.print(line.str());
    }
    const bool directory = is_directory(sides.after ? sides.after : sides.before);
    std::string text = std::string(1, what[0] == 'a'   ? '+'
                                      : what[0] == 'r' ? '-'
                                                       : '~') +
                       " " + context_.shown(path) + (directory ? "/" : "");
    if (sides.before && sides.after) {
      text += "  " + human_bytes(sides.before->size) + " -> " + human_bytes(sides.after->size) +
              ", version " + std::to_string(sides.before->version) + " -> " +
              std::to_string(sides.after->version);
    }
    context_.print(text);
    if (path == options_.path && !options_.brief) show_text(sides);
  }

  // Both contents, to diff(1) if there is one.
  void show_text(const Sides& sides) {
    for (const auto& side : {sides.before, sides.after}) {
      if (side && (side->type != FileType::file || side->size > kTextBytesMax)) return;
    }
    std::string folder = (fs::temp_directory_path() / "dfsctl-diff-XXXXXX").string();
    if (mkdtemp(folder.data()) == nullptr) return;
    const std::string before = folder + "/before";
    const std::string after = folder + "/after";
    if (fetch(sides.before, options_.from, before) && fetch(sides.after, options_.to, after)) {
      run_diff(before, after);
    }
    std::error_code ignored;
    fs::remove_all(folder, ignored);
  }

  bool fetch(const std::optional<InodeInfo>& info, Moment moment, const std::string& local) {
    if (!info) return std::ofstream(local).good();
    TransferOptions options;
    options.at = moment;
    options.cache = CacheUse::read;
    options.deadline = context_.options.timeout;
    auto got = context_.session().get(options_.path, file_sink(local), options);
    if (!got) context_.fail(options_.path, got.error());
    return got.ok();
  }

  void run_diff(const std::string& before, const std::string& after) {
    const std::string from = options_.path + " " + shown(options_.from);
    const std::string to = options_.path + (options_.to.is_now() ? "" : " " + shown(options_.to));
    const auto child = start_program({"diff", "-u", "--label", from, "--label", to, before, after});
    if (!child) return context_.warn("the lines are not compared: " + child.error().text);
    (void)wait_for_program(*child, [this] { return context_.interrupted(); });
  }

  Context& context_;
  const DiffOptions& options_;
  bool different_ = false;
};

int diff(Context& context, DiffOptions options) {
  auto path = normal_path(options.path);
  if (!path) return context.fail(options.path, path.error());
  options.path = *path;
  for (Moment* const moment : {&options.from, &options.to}) {
    const Moment& at = *moment;
    if (at.is_now() || context.stale) continue;
    const auto steady = context.session().run<Moment>(
        [&](Client& client) { return steady_moment_if_possible(client, at); });
    if (!steady) return context.fail(options.path, steady.error());
    *moment = *steady;
  }
  return Differ(context, options).run();
}

void declare_diff_command(Command dfsctl) {
  Command command = dfsctl.add(
      "diff", "what changed at a path between two moments",
      {"dfsctl diff --from 2h /project", "dfsctl diff --from 4711 --to 4800 /notes.txt"});
  DiffOptions& options = command.runs(diff);
  command.option("PATH", options.path, "a file, or a directory with all below").required();
  add_moment_option(command, "--from", options.from,
                    "the first moment: a log entry, an age (2h, 3d) or a time")
      .required();
  add_moment_option(command, "--to", options.to, "the second one; now unless given");
  command.flag("-q,--brief", options.brief, "of a file, only whether its content changed");
  command.notes(
      "+ added, - removed, ~ changed content. Ends with 0 when all is the same, else with 1.");
}
const Registration kDiffCommand(Section::history, {"diff"}, declare_diff_command);

}  // namespace

}  // namespace dfs::cli
