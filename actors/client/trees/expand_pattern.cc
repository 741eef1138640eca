#include "actors/client/trees/expand_pattern.h"

#include <span>

#include "actors/client/paths.h"
#include "actors/client/trees/glob.h"

namespace dfs::trees {

namespace {

// The beginning that all matches of one component share.
std::string literal_prefix(std::string_view component) {
  std::string prefix;
  for (size_t i = 0; i < component.size(); ++i) {
    if (std::string_view("*?[").find(component[i]) != std::string_view::npos) break;
    if (component[i] == '\\' && i + 1 < component.size()) ++i;
    prefix += component[i];
  }
  return prefix;
}

bool is_absent(Code code) {
  return code == Code::not_found || code == Code::not_directory;
}

class Expansion {
 public:
  using Patterns = std::span<const std::string>;

  Expansion(TaskScope& scope, Lister lister, bool directories)
      : scope_(scope), lister_(std::move(lister)), directories_(directories) {}

  Task<Result<void>> search(std::string directory, Patterns patterns) {
    if (patterns.front() == "**") return search_below(std::move(directory), patterns.subspan(1));
    return match(std::move(directory), patterns);
  }

  std::set<std::string> paths;  // `a/**/**` finds one several times

 private:
  // `a/**` is all below a, and `a/**/b` is b in a and everywhere below.
  Task<Result<void>> search_below(std::string directory, Patterns rest) {
    std::vector<WalkedEntry> roots(1, {std::move(directory), {.type = FileType::directory}});
    TreeWalk walk(scope_, lister_, std::move(roots));
    while (true) {
      const Result<std::optional<WalkedEntry>> next = DFS_AWAIT(walk.next());
      if (!next) co_return is_absent(next.code()) ? Result<void>() : next.error();
      if (!*next) co_return Result<void>();
      const WalkedEntry& entry = **next;
      if (entry.closed) co_return *entry.closed;
      if (!rest.empty() && entry.directory()) DFS_AWAIT_OK(search(entry.path, rest));
      if (rest.empty() && entry.depth > 0) found(entry.path, entry.info);
    }
  }

  // The names in this directory that match the first pattern.
  Task<Result<void>> match(std::string directory, Patterns patterns) {
    const std::string prefix = literal_prefix(patterns.front());
    std::string after = prefix;
    // The greatest name that is less than the prefix and as short as it.
    if (!after.empty()) after.back() = static_cast<char>(static_cast<uint8_t>(after.back()) - 1);
    while (true) {
      const Result<ListReply> page = DFS_AWAIT(lister_(directory, after));
      if (!page) co_return is_absent(page.code()) ? Result<void>() : page.error();
      for (const ListEntry& entry : page->entries) {
        if (bad_name(entry.name) != nullptr) continue;
        if (!entry.name.starts_with(prefix) && entry.name > prefix) co_return Result<void>();
        if (!name_matches(patterns.front(), entry.name)) continue;
        const std::string path = join_path(directory, entry.name);
        const FileType type = entry.info.type;
        if (patterns.size() == 1) {
          found(path, entry.info);
        } else if (type == FileType::directory || type == FileType::link) {
          DFS_AWAIT_OK(search(path, patterns.subspan(1)));
        }
      }
      if (!page->more || page->entries.empty()) co_return Result<void>();
      after = page->entries.back().name;
    }
  }

  void found(const std::string& path, const InodeInfo& info) {
    if (info.type == FileType::directory || !directories_) paths.insert(path);
  }

  TaskScope& scope_;
  const Lister lister_;
  const bool directories_;
};

}  // namespace

Task<Result<std::set<std::string>>> expand_pattern(TaskScope& scope, Lister lister,
                                                   std::string pattern) {
  const std::vector<std::string> components = components_of(pattern);
  // The directories above the first wildcard need not be listed.
  std::string directory = "/";
  size_t plain = 0;
  while (plain < components.size() && !is_pattern(components[plain])) {
    directory = join_path(directory, unescaped(components[plain++]));
  }
  Expansion expansion(scope, std::move(lister), pattern.ends_with('/'));
  if (plain < components.size()) {
    DFS_AWAIT_OK(expansion.search(directory, std::span(components).subspan(plain)));
  }
  co_return std::move(expansion.paths);
}

}  // namespace dfs::trees
