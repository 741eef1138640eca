#include "actors/client/trees/tree_walk.h"

namespace dfs {

Task<Result<ListReply>> TreeWalk::list(std::string path, std::string after) {
  return client_.list(List{std::move(path), std::move(after), kListEntriesMax, false, at_});
}

Task<Result<std::optional<WalkedEntry>>> TreeWalk::find_next() {
  while (!open_.empty()) {
    Directory& directory = open_.back();
    std::vector<ListEntry>& entries = directory.page.entries;
    if (directory.visited < entries.size()) {
      const ListEntry& entry = entries[directory.visited++];
      const std::string above = directory.path == "/" ? "" : directory.path;
      co_return std::optional(WalkedEntry{above + "/" + entry.name, entry.info});
    }
    if (directory.page.more && !entries.empty()) {
      DFS_AWAIT_VALUE(directory.page, list(directory.path, entries.back().name));
      directory.visited = 0;
    } else {
      open_.pop_back();
    }
  }
  if (roots_visited_ == roots_.size()) co_return std::optional<WalkedEntry>();
  const std::string& root = roots_[roots_visited_++];
  DFS_AWAIT_VALUE(const StatReply found, client_.stat(Stat{root, false, at_}));
  co_return std::optional(WalkedEntry{root, found.info});
}

Task<Result<std::optional<WalkedEntry>>> TreeWalk::next() {
  DFS_AWAIT_VALUE(std::optional<WalkedEntry> entry, find_next());
  if (!entry || entry->info.type != FileType::directory) co_return entry;
  Result<ListReply> page = DFS_AWAIT(list(entry->path, ""));
  const bool closed = page.code() == Code::denied || page.code() == Code::bad_name;
  if (!page && !closed) co_return page.error();
  if (page) {
    open_.push_back({entry->path, std::move(*page)});
  } else {
    entry->closed = page.error();
  }
  co_return entry;
}

}  // namespace dfs
