// The walk through a tree: a directory first, then its entries by name. It follows no symbolic
// link.
//
// The walk asks for lists ahead. It holds a few pages for each directory on the way down, however
// large the tree is.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct WalkedEntry {
  std::string path;
  InodeInfo info;
  uint32_t depth = 0;   // 0: a root of the walk
  bool last = true;     // no sibling comes after it
  bool leaves = false;  // a directory comes a second time, after its entries (WalkRules::leaves)
  // Of a directory: `denied` if the asker may not list it, `bad_name` if it is too deep,
  // `local_io` if this machine cannot list it.
  std::optional<Error> closed = {};

  bool directory() const { return info.type == FileType::directory; }
  std::string name() const;
  // The path as seen from `root`: "/a/b/c" below "/a" is "b/c".
  std::string below(const std::string& root) const;
};

// Gives a page of the entries of `directory` whose names are greater than `after`, in their order.
// The flow may outlive the walk, so it must own what it uses.
using Lister = std::function<Task<Result<ListReply>>(std::string directory, std::string after)>;
// Lists the cluster. Each request is like `model`, apart from its `path` and `after`.
Lister lister_of(Client& client, List model = {}, Links links = Links::followed);

struct WalkRules {
  uint32_t depth_max = UINT32_MAX;  // the walk does not look deeper
  // The walk neither visits nor enters an entry for which this is false. It asks once for each
  // entry, long before the visit.
  std::function<bool(const WalkedEntry&)> keep = {};
  bool leaves = false;         // see WalkedEntry::leaves
  bool breadth_first = false;  // level by level; the walk then holds all directories of a level
  size_t ahead = 2;  // subdirectories of one directory that are listed before it is their turn
  std::function<void(const Freshness&)> listed = {};  // is told of each page
};

class TreeWalk {
 public:
  // The lists run in `scope`. The walk may end at any time, while they are under way.
  TreeWalk(TaskScope& scope, Lister lister, std::vector<WalkedEntry> roots, WalkRules rules = {});

  // Gives nothing after the last entry. A directory that is gone by its turn counts as empty.
  // After an error the walk can go on: it leaves out the rest of the directory failed_at().
  Task<Result<std::optional<WalkedEntry>>> next();
  const std::string& failed_at() const { return failed_at_; }

  // The steps of next(), for a caller that chooses the directories itself. enter() takes a root or
  // the entry that read() gave last. read() gives nothing at the end of the innermost directory.
  void enter(WalkedEntry directory);
  Task<Result<std::optional<WalkedEntry>>> read();
  void leave();

 private:
  struct Page;
  struct Waiting {
    WalkedEntry entry;
    std::shared_ptr<Page> first_page = {};  // if the walk has asked for it ahead
  };
  struct OpenDirectory {
    WalkedEntry directory;
    std::shared_ptr<Page> next_page;  // none after the last one
    std::deque<Waiting> entries = {};
    size_t looked_at = 0;  // of `entries`: they need no first page, or have one
    size_t ahead = 0;      // of `entries`: they have a first page
    std::shared_ptr<Page> page_of_last_read = {};
  };

  static Task<void> fetch(Task<Result<ListReply>> listing, std::shared_ptr<Page> page);
  std::shared_ptr<Page> ask(const std::string& directory, std::string after);
  bool enters(const WalkedEntry& entry) const;
  bool is_gone(const Error& error) const;
  Task<Result<void>> fill();
  void take(OpenDirectory& open, ListReply page);
  void look_ahead(OpenDirectory& open);
  Task<Result<std::optional<WalkedEntry>>> descend(WalkedEntry directory);

  TaskScope& scope_;
  Lister lister_;
  std::deque<WalkedEntry> roots_;
  WalkRules rules_;
  std::vector<OpenDirectory> open_;
  size_t pages_ahead_ = 0;
  std::string failed_at_;
};

// A walk through what is at `path` in the cluster, as it was at `at`.
Task<Result<TreeWalk>> walk_from(Client& client, std::string path, Moment at = {},
                                 WalkRules rules = {});

}  // namespace dfs
