// tree find du
#include <algorithm>
#include <optional>
#include <tuple>

#include "actors/client/ask.h"
#include "cli/commands.h"
#include "cli/commands/walking.h"
#include "cli/parsing/find_filter.h"
#include "cli/parsing/time_text.h"
#include "cli/views/tree_view.h"
#include "messages/doors/tree_sizes.h"

namespace dfs::cli {

namespace {

std::function<bool(const WalkedEntry&)> kept_by(const trees::GlobFilter& filter,
                                                const std::string& root,
                                                bool directories_only = false) {
  return [&filter, root, directories_only](const WalkedEntry& found) {
    if (directories_only && !found.directory()) return false;
    return filter.empty() || filter.takes(found.below(root), found.directory());
  };
}

std::string json_of(Context& context, const WalkedEntry& found) {
  JsonLine line;
  line.add("name", found.name()).add("path", found.path).add("depth", found.depth);
  return context.add_freshness_to(context.add_entry_to(line, found.info)).str();
}

// Runs `one` for each of the paths, patterns expanded.
int for_each_path(Context& context, const std::vector<std::string>& texts,
                  const std::function<bool(const std::string&)>& one) {
  for (const std::string& text : expanded(context, texts)) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
    } else if (!one(*path) && context.status() == kExitUnavailable) {
      break;
    }
    if (context.interrupted()) break;
  }
  return context.status();
}

// What tree, find and du have in common.
struct WalkOptions {
  std::vector<std::string> paths = {"."};
  uint32_t depth = UINT32_MAX;
  trees::GlobFilter filter;
};

void add_walk_options(Command command, WalkOptions& options) {
  command.option("PATH", options.paths, "where it begins; / unless given");
  add_filter_options(command, options.filter);
  add_stale_flag(command);
  add_at_option(command);
}

// Does `one` for each path of a command.
template <class Options, auto one>
int on_each_path(Context& context, const Options& options) {
  return for_each_path(context, options.paths,
                       [&](const std::string& root) { return one(context, options, root); });
}

struct TreeOptions : WalkOptions {
  bool directories = false;
};

bool tree_one(Context& context, const TreeOptions& options, const std::string& root) {
  Lines lines(context);
  Branches branches;
  uint64_t directories = 0;
  uint64_t files = 0;
  const auto visit = [&](const WalkedEntry& found) {
    if (context.json()) return lines.print(json_of(context, found));
    if (found.depth > 0) ++(found.directory() ? directories : files);
    const std::string branch = branches.next(found.depth, found.last);
    const std::string name = printable(found.depth == 0 ? found.path : found.name());
    const bool slash = found.directory() && name != "/";
    const std::string& target = found.info.target;
    return lines.print(branch + name + (slash ? "/" : "") +
                       (target.empty() ? "" : " -> " + printable(target)));
  };
  const bool whole = walk_remote(
      context, root, {options.depth, kept_by(options.filter, root, options.directories)}, visit);
  if (!whole || context.json()) return whole;
  const std::string of_files = options.directories ? "" : ", " + counted(files, "file");
  return lines.print("\n" + counted(directories, "directory") + of_files);
}

struct FindOptions : WalkOptions {
  FindFilter wanted;
  std::vector<std::string> sizes;
  std::string newer;
  std::string older;
  std::vector<std::string> days;
  std::vector<std::string> minutes;
  std::string type;
  uint32_t depth_least = 0;
  bool empty = false;
  bool zero = false;
};

// A variable that is not set would let everything match, and what find prints may go to rm.
std::string not_empty(const std::string& text) {
  return text.empty() ? "an empty time; write an age like 2d, or a date" : "";
}

// What find(1) takes for syntax. Left out of the tests, it would turn them into their opposite.
const char* misread(const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    if (path == "!") {
      return "find has no `!`; leave names out with --exclude GLOB. A file of this name is ./!";
    }
    if (path == "(" || path == ")" || path == ",") {
      return "find has no brackets or commas: all of its tests must hold";
    }
  }
  return nullptr;
}

// What the texts of the options mean; the error names the option.
Result<FindFilter> wanted_by(const FindOptions& options) {
  FindFilter wanted = options.wanted;
  const auto complain = [](const std::string& option, const Error& error) {
    return Error{Code::usage, option + ": " + error.text};
  };
  for (const std::string& text : options.sizes) {
    auto test = parse_size_test(text);
    if (!test) return complain("--size", test.error());
    wanted.sizes.push_back(*test);
  }
  if (!options.newer.empty()) {
    auto moment = parse_time(options.newer, wall_ms());
    if (!moment) return complain("--newer", moment.error());
    wanted.newer_ms = moment->first_ms;
  }
  if (!options.older.empty()) {
    auto moment = parse_time(options.older, wall_ms());
    if (!moment) return complain("--older", moment.error());
    wanted.older_ms = moment->first_ms;
  }
  wanted.now_ms = wall_ms();
  for (const auto& [texts, option, unit_ms] : {std::tuple(&options.days, "--mtime", 86'400'000),
                                               std::tuple(&options.minutes, "--mmin", 60'000)}) {
    for (const std::string& text : *texts) {
      auto test = parse_age_test(text, unit_ms);
      if (!test) return complain(option, test.error());
      wanted.ages.push_back(*test);
    }
  }
  if (options.type == "f") wanted.type = FileType::file;
  if (options.type == "d") wanted.type = FileType::directory;
  if (options.type == "l") wanted.type = FileType::link;
  if (options.type == "p") wanted.type = FileType::fifo;
  if (options.type == "s") wanted.type = FileType::socket;
  if (options.type == "b") wanted.type = FileType::block_device;
  if (options.type == "c") wanted.type = FileType::character_device;
  return wanted;
}

// A file without content, or a directory with nothing in it.
bool is_empty(Context& context, const WalkedEntry& found) {
  if (!found.directory()) return found.info.type == FileType::file && found.info.size == 0;
  const auto page = list_page(context, found.path);
  return page && page->entries.empty();
}

int find(Context& context, const FindOptions& options) {
  if (const char* why = misread(options.paths)) {
    return context.fail("", Error{Code::usage, why});
  }
  const auto wanted = wanted_by(options);
  if (!wanted) return context.fail("", wanted.error());
  const bool names_only = !wanted->needs_attributes() && !options.empty && !context.json();
  Lines lines(context, options.zero ? '\0' : '\n');
  return for_each_path(context, options.paths, [&](const std::string& root) {
    const auto visit = [&](const WalkedEntry& found) {
      if (found.depth < options.depth_least || !wanted->matches(found.name(), found.info))
        return true;
      if (options.empty && !is_empty(context, found)) return true;
      if (context.json()) return lines.print(json_of(context, found));
      return lines.print(options.zero ? found.path : context.shown(found.path));
    };
    return walk_remote(context, root, {options.depth, kept_by(options.filter, root), names_only},
                       visit);
  });
}

struct UsageOptions : WalkOptions {
  bool summarize = false;
  bool files = false;
  bool human = false;
  bool bytes = false;
};

struct Usage {
  uint64_t bytes = 0;
  uint64_t files = 0;
  uint64_t directories = 0;  // below

  void add(const Usage& other) {
    bytes += other.bytes;
    files += other.files;
    directories += other.directories;
  }
};

bool print_usage(Context& context, Lines& lines, const UsageOptions& options,
                 const std::string& path, const Usage& usage) {
  if (context.json()) {
    JsonLine line;
    line.add("path", path).add("bytes", usage.bytes).add("files", usage.files);
    line.add("directories", usage.directories);
    return lines.print(context.add_freshness_to(line).str());
  }
  const std::string size = options.bytes ? std::to_string(usage.bytes) : human_bytes(usage.bytes);
  return lines.print(std::string(size.size() < 12 ? 12 - size.size() : 0, ' ') + size + "  " +
                     context.shown(path));
}

// The heads know the sums of a directory with a quota. If they refuse, the walk says what is wrong.
Result<std::optional<Usage>> usage_by_heads(Context& context, const std::string& root) {
  const GetTreeSizes request{{root}, context.stale};
  const auto reply = context.session().run<TreeSizes>(
      [&](Client& client) { return ask_monitor(client, request); });
  if (is_retryable(reply.code())) return reply.error();
  if (!reply || reply->sizes.size() != 1 || !reply->sizes[0].known) return std::optional<Usage>();
  context.note(reply->freshness);
  const TreeSize& size = reply->sizes.front();
  return std::optional(
      Usage{size.bytes + size.other_bytes, size.files + size.others, size.directories});
}

bool usage_of(Context& context, const UsageOptions& options, const std::string& root) {
  Lines lines(context);
  if ((options.summarize || options.depth == 0) && options.filter.empty() && context.at.is_now()) {
    const Result<std::optional<Usage>> known = usage_by_heads(context, root);
    if (!known) {
      context.fail(root, known.error());
      return false;
    }
    if (*known) return print_usage(context, lines, options, root, **known);
  }
  std::vector<Usage> open = {Usage{}};  // of the directories on the way down
  const auto shows = [&](uint32_t depth) {
    return depth == 0 || (!options.summarize && depth <= options.depth);
  };
  const auto visit = [&](const WalkedEntry& found) {
    if (found.directory()) {
      open.emplace_back();
      return true;
    }
    const Usage own{found.info.size, 1, 0};
    open.back().add(own);
    const bool shown = found.depth == 0 || (options.files && found.depth <= options.depth);
    return !shown || print_usage(context, lines, options, found.path, own);
  };
  const auto leave = [&](const WalkedEntry& directory) {
    const Usage all = open.back();
    open.pop_back();
    open.back().add(all);
    ++open.back().directories;
    return !shows(directory.depth) || print_usage(context, lines, options, directory.path, all);
  };
  return walk_remote(context, root, {UINT32_MAX, kept_by(options.filter, root)}, visit, leave);
}

void add_tree(Command dfsctl) {
  Command tree = dfsctl.add("tree", "draw what is below directories",
                            {"dfsctl tree -L 2 --exclude cache /projects"});
  TreeOptions& options = tree.runs(on_each_path<TreeOptions, tree_one>);
  tree.flag("-d", options.directories, "directories only");
  tree.ignored_flag("-a", "as always: all names");
  tree.option("-L,--depth", options.depth, "so many levels").whole_number(1);
  add_walk_options(tree, options);
}

void add_find(Command dfsctl) {
  Command command =
      dfsctl.add("find", "print the paths below directories that match",
                 {"dfsctl find /photos --iname '*.jpg' --size +10M --newer 2026-01-31",
                  "dfsctl find /logs --older 90d --type f -0 | xargs -0 dfsctl rm"});
  FindOptions& options = command.runs(find);
  command.option("--name", options.wanted.names, "the name matches, such as '*.jpg'")
      .type_name("GLOB")
      .repeatable();
  command.option("--iname", options.wanted.names_any_case, "likewise, in any case")
      .type_name("GLOB")
      .repeatable();
  command.option("--size", options.sizes, "files over +10M, under -1k, or of N bytes").repeatable();
  command.option("--newer", options.newer, "changed since TIME: an age like 2d, or a date")
      .type_name("TIME")
      .check(not_empty);
  command.option("--older", options.older, "changed before TIME")
      .type_name("TIME")
      .check(not_empty);
  command
      .option("--type", options.type,
              "f: files, d: directories, l: symbolic links; p, s, b, c as find(1)")
      .one_of({"f", "d", "l", "p", "s", "b", "c"});
  command.option("--maxdepth", options.depth, "so many levels; 0: only PATH itself");
  command.option("--mindepth", options.depth_least, "nothing above so many levels");
  for (const auto& [name, texts, unit] : {std::tuple("--mtime", &options.days, "days"),
                                          std::tuple("--mmin", &options.minutes, "minutes")}) {
    command.option(name, *texts, std::string("changed +N, -N or N whole ") + unit + " ago")
        .type_name("N")
        .repeatable();
  }
  command.flag("--empty", options.empty, "files without content, directories without names");
  command.ignored_flag("--print", "as always");
  command.flag("-0,--print0", options.zero, "end each path with NUL, for xargs -0");
  add_walk_options(command, options);
  command.notes("Several tests must all hold.");
}

void add_usage(Command dfsctl) {
  Command command =
      dfsctl.add("du", "how much the files below directories hold", {"dfsctl du -d 1 /home"});
  UsageOptions& options = command.runs(on_each_path<UsageOptions, usage_of>);
  command.long_help_only();
  Option summarize = command.flag("-s,--summarize", options.summarize, "only PATH itself");
  command.option("-d,--max-depth", options.depth, "print so many levels below PATH")
      .excludes(summarize);
  Option human = command.flag("-h,--human", options.human, "sizes like 1.5 GiB (the default)");
  command.flag("-b,--bytes", options.bytes, "sizes in bytes").excludes(human);
  command.flag("-a,--all", options.files, "files, too").excludes(summarize);
  add_walk_options(command, options);
  command.notes(
      "Counted are the bytes of the files, each once: the disks hold them as often as their pool\n"
      "wants copies (dfsctl df). With -s, a directory with a quota needs no walk.");
}

void declare_find_commands(Command dfsctl) {
  add_tree(dfsctl);
  add_find(dfsctl);
  add_usage(dfsctl);
}
const Registration kFindCommands(Section::names, {"tree", "find", "du"}, declare_find_commands);

}  // namespace

}  // namespace dfs::cli
