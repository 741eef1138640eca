#include "cli/commands/walking.h"

#include <unistd.h>

#include <sstream>

#include "actors/client/paths.h"
#include "actors/client/trees/expand_pattern.h"
#include "actors/client/trees/job.h"
#include "broker/text_file.h"
#include "cli/commands/relay.h"

namespace dfs::cli {

namespace {
constexpr size_t kLinesBytesMax = 32 * 1024;
constexpr Duration kLinesAge = std::chrono::milliseconds(200);
}  // namespace

namespace {

// The same patterns from a file.
void add_file_of_globs(Command command, const std::string& name, std::vector<std::string>& globs,
                       const std::string& about) {
  // After --include and --exclude, which are declared before.
  const auto read = [&globs](const std::string& path) -> Result<void> {
    const auto more = read_globs(path);
    if (!more) return more.error();
    globs.insert(globs.end(), more->begin(), more->end());
    return {};
  };
  command.option(name, read, about).type_name("FILE").repeatable();
}

}  // namespace

Result<std::vector<std::string>> read_globs(const std::string& path) {
  constexpr std::string_view kBlanks = " \t";
  const auto text = read_text_file(path);
  if (!text) return text.error();
  std::vector<std::string> globs;
  std::istringstream lines(*text);
  for (std::string line; std::getline(lines, line);) {
    line.erase(0, line.find_first_not_of(kBlanks));
    line.erase(line.find_last_not_of(kBlanks) + 1);
    if (line.starts_with("- ")) line.erase(0, 2);
    if (!line.empty() && line[0] != '#') globs.push_back(std::move(line));
  }
  return globs;
}

void add_filter_options(Command command, trees::GlobFilter& filter) {
  command.option("--include", filter.include, "only files that match GLOB; may be repeated")
      .type_name("GLOB")
      .repeatable();
  command.option("--exclude", filter.exclude, "leave out what matches GLOB, and all below it")
      .type_name("GLOB")
      .repeatable();
  add_file_of_globs(command, "--include-from", filter.include, "the same, one GLOB a line");
  add_file_of_globs(command, "--exclude-from", filter.exclude, "the same, one GLOB a line");
}

namespace {

Result<ListReply> ask_for_page(Context& context, const List& request) {
  auto page = context.session().run<ListReply>(
      [&](Client& client) { return client.list(request, context.links); });
  if (page) context.note(page->freshness);
  return page;
}

List list_of_names(const Context& context, const std::string& directory) {
  List request{directory, "", kListEntriesMax, context.stale, context.at};
  request.names_only = true;
  return request;
}

Result<void> visit_pages(Context& context, List request,
                         const std::function<bool(const ListEntry&)>& visit) {
  while (true) {
    DFS_VALUE(const ListReply page, ask_for_page(context, request));
    for (const ListEntry& entry : page.entries) {
      if (!visit(entry)) return {};
    }
    if (!page.more || page.entries.empty()) return {};
    request.after = page.entries.back().name;
  }
}

}  // namespace

Result<ListReply> list_page(Context& context, const std::string& directory) {
  return ask_for_page(context, List{directory, "", kListEntriesMax, context.stale, context.at});
}

Result<void> for_each_entry(Context& context, const std::string& directory,
                            const std::function<bool(const ListEntry&)>& visit) {
  const List first{directory, "", kListEntriesMax, context.stale, context.at};
  return visit_pages(context, first, visit);
}

Result<void> for_each_name(Context& context, const std::string& directory,
                           const std::function<bool(const ListEntry&)>& visit) {
  return visit_pages(context, list_of_names(context, directory), visit);
}

namespace {

// A walk on the client's thread, whose entries are visited on the thread of the command.
class RelayedWalk {
 public:
  using Visitor = std::function<bool(const WalkedEntry&)>;

  RelayedWalk(Context& context, const Visitor& visit, const Visitor& leave)
      : context_(context), relay_(context), visit_(visit), leave_(leave) {
    relay_.failed = [this](const std::string& path, const Error& error) {
      if (!ended_) context_.fail(path, error);
    };
  }

  bool run(WalkedEntry root, const RemoteWalk& how) {
    List model = list_of_names(context_, "");
    model.names_only = how.names_only;
    relay_.run([&, links = context_.links](Client& client) {
      return walk(client, lister_of(client, model, links), root, how);
    });
    return !ended_ && !relay_.over();
  }

 private:
  Task<Result<void>> walk(Client& client, Lister lister, WalkedEntry root, const RemoteWalk& how) {
    trees::Job job(client, relay_.tracker, context_.options.jobs, context_.stale);
    WalkRules rules = job.walk_rules();
    rules.depth_max = how.depth_max;
    rules.keep = how.keep;
    rules.leaves = leave_ != nullptr;
    TreeWalk tree(client.scope(), std::move(lister), std::vector(1, root), std::move(rules));
    while (!ended_ && !job.over()) {
      Result<std::optional<WalkedEntry>> next = DFS_AWAIT(tree.next());
      if (!next) {
        (void)job.fail(tree.failed_at(), next.error());
        continue;
      }
      if (!*next) break;
      relay_.post([this, entry = std::move(**next)] { show(entry); });
      DFS_AWAIT(job.keep_pace());
    }
    co_return job.outcome();
  }

  void show(const WalkedEntry& entry) {
    if (ended_ || context_.interrupted() || !(entry.leaves ? leave_ : visit_)(entry)) {
      ended_ = true;
    } else if (entry.closed && !entry.leaves) {
      context_.fail(entry.path, *entry.closed);
    }
  }

  Context& context_;
  Relay relay_;
  const Visitor& visit_;
  const Visitor& leave_;
  std::atomic<bool> ended_ = false;
};

}  // namespace

bool walk_remote(Context& context, const std::string& root, const RemoteWalk& how,
                 const std::function<bool(const WalkedEntry&)>& visit,
                 const std::function<bool(const WalkedEntry&)>& leave) {
  auto info = context.stat(root);
  if (!info) {
    context.fail(root, info.error());
    return false;
  }
  return RelayedWalk(context, visit, leave).run({root, std::move(*info)}, how);
}

namespace {

// The lists of a pattern may come from any head.
Task<Result<ListReply>> list_and_note(Context& context, Task<Result<ListReply>> listing) {
  Result<ListReply> page = co_await listing;
  if (page) context.note(page->freshness);
  co_return page;
}

// The directory of the shell is a name, whatever signs it has.
Result<std::string> absolute_pattern(const std::string& text) {
  DFS_VALUE(const std::string meant, plain_path(text));
  if (meant.starts_with('/')) return normal_path(text);
  std::string directory;
  for (const char sign : working_directory()) {
    if (std::string_view("*?[\\").contains(sign)) directory += '\\';
    directory += sign;
  }
  return normal_path(join_path(directory, meant));
}

Result<std::vector<std::string>> matches_of(Context& context, const std::string& text) {
  if (!trees::is_pattern(text)) {
    return std::vector<std::string>{is_path_text(text) ? text : trees::unescaped(text)};
  }
  DFS_VALUE(const std::string path, absolute_pattern(text));
  using Matches = std::set<std::string>;
  const std::string pattern = names_directory(text) ? path + "/" : path;
  DFS_VALUE(const Matches matches, context.session().run<Matches>([&](Client& client) {
    const Lister lister = lister_of(client, list_of_names(context, ""), context.links);
    const auto noting = [&context, lister](std::string directory, std::string after) {
      return list_and_note(context, lister(std::move(directory), std::move(after)));
    };
    return trees::expand_pattern(client.scope(), context.stale ? Lister(noting) : lister, pattern);
  }));
  if (!matches.empty()) return std::vector(matches.begin(), matches.end());
  return Error{Code::not_found, "nothing matches this pattern; dfsctl find looks deeper"};
}

Result<std::vector<std::string>> name_or_matches(Context& context, const std::string& text) {
  if (!trees::is_pattern(text)) return std::vector<std::string>{text};
  DFS_VALUE(const std::string path, normal_path(text));
  auto literal = context.stat(path);
  if (literal) return std::vector<std::string>{text};
  const bool absent = literal.code() == Code::not_found || literal.code() == Code::not_directory ||
                      literal.code() == Code::bad_name;
  if (!absent) return literal.error();
  return matches_of(context, text);
}

std::vector<std::string> paths_of_all(Context& context, const std::vector<std::string>& texts,
                                      decltype(matches_of) paths_of) {
  std::vector<std::string> all;
  for (const std::string& text : texts) {
    auto paths = paths_of(context, text);
    if (!paths) {
      context.fail(text, paths.error());
      continue;
    }
    for (std::string& path : *paths) all.push_back(std::move(path));
  }
  return all;
}

}  // namespace

std::vector<std::string> expanded(Context& context, const std::vector<std::string>& texts) {
  return paths_of_all(context, texts, name_or_matches);
}

std::vector<std::string> named(Context& context, const std::vector<std::string>& texts, bool glob) {
  return glob ? paths_of_all(context, texts, matches_of) : texts;
}

void add_glob_flag(Command command, bool& glob) {
  command.flag("--glob", glob, "the sources are patterns with * ? [a-z] and **, and no names");
}

std::string glob_hint(const std::string& text, bool glob) {
  return !glob && trees::is_pattern(text) ? "; if it is a pattern, add --glob" : "";
}

Lines::Lines(Context& context, char end)
    : context_(context), end_(end), at_once_(isatty(STDOUT_FILENO) != 0), flushed_(steady_now()) {}

bool Lines::print(std::string_view line) {
  waiting_.append(line).append(1, end_);
  const bool due = at_once_ || waiting_.size() >= kLinesBytesMax;
  if (due || steady_now() - flushed_ >= kLinesAge) flush();
  return open_;
}

void Lines::flush() {
  if (waiting_.empty()) return;
  open_ &= context_.write(waiting_);
  waiting_.clear();
  flushed_ = steady_now();
}

}  // namespace dfs::cli
