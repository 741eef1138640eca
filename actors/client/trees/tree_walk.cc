#include "actors/client/trees/tree_walk.h"

#include "actors/client/paths.h"

namespace dfs {

namespace {
constexpr size_t kLevelsAhead = 8;  // so many directories on the way down may look ahead in full
}  // namespace

struct TreeWalk::Page {
  std::optional<Result<ListReply>> reply;
  Signal arrived;
};

std::string WalkedEntry::name() const {
  return base_name(path);
}

std::string WalkedEntry::below(const std::string& root) const {
  if (path.size() <= root.size()) return {};
  return path.substr(root.ends_with('/') ? root.size() : root.size() + 1);
}

Lister lister_of(Client& client, List model, Links links) {
  return [&client, model = std::move(model), links](std::string directory, std::string after) {
    List request = model;
    request.path = std::move(directory);
    request.after = std::move(after);
    return client.list(std::move(request), links);
  };
}

TreeWalk::TreeWalk(TaskScope& scope, Lister lister, std::vector<WalkedEntry> roots, WalkRules rules)
    : scope_(scope),
      lister_(std::move(lister)),
      roots_(roots.begin(), roots.end()),
      rules_(std::move(rules)) {}

Task<void> TreeWalk::fetch(Task<Result<ListReply>> listing, std::shared_ptr<Page> page) {
  Result<ListReply> reply = co_await listing;
  page->reply.emplace(std::move(reply));
  page->arrived.notify();
}

std::shared_ptr<TreeWalk::Page> TreeWalk::ask(const std::string& directory, std::string after) {
  auto page = std::make_shared<Page>();
  scope_.spawn(fetch(lister_(directory, std::move(after)), page));
  return page;
}

bool TreeWalk::enters(const WalkedEntry& entry) const {
  return entry.directory() && entry.depth < rules_.depth_max;
}

bool TreeWalk::is_gone(const Error& error) const {
  const bool absent = error.code == Code::not_found || error.code == Code::not_directory;
  return absent && open_.back().directory.depth > 0;
}

void TreeWalk::enter(WalkedEntry directory) {
  std::shared_ptr<Page> page;
  if (!open_.empty()) page = std::move(open_.back().page_of_last_read);
  if (page == nullptr) page = ask(directory.path, "");
  open_.push_back({std::move(directory), std::move(page)});
}

void TreeWalk::leave() {
  pages_ahead_ -= open_.back().ahead;
  open_.pop_back();
}

void TreeWalk::take(OpenDirectory& open, ListReply page) {
  if (rules_.listed) rules_.listed(page.freshness);
  if (page.more && !page.entries.empty()) {
    open.next_page = ask(open.directory.path, page.entries.back().name);
  }
  for (ListEntry& listed : page.entries) {
    // Names come from the network: none may lead elsewhere.
    if (bad_name(listed.name) != nullptr) continue;
    WalkedEntry entry{join_path(open.directory.path, listed.name), std::move(listed.info),
                      open.directory.depth + 1};
    if (!rules_.keep || rules_.keep(entry)) open.entries.push_back({std::move(entry)});
  }
}

// It waits for two entries, because the second tells that the first is not the last.
Task<Result<void>> TreeWalk::fill() {
  OpenDirectory& open = open_.back();
  while (open.entries.size() < 2 && open.next_page != nullptr) {
    while (!open.next_page->reply) DFS_AWAIT(open.next_page->arrived.wait());
    const std::shared_ptr<Page> page = std::move(open.next_page);
    if (!*page->reply) co_return page->reply->error();
    take(open, std::move(**page->reply));
  }
  co_return Result<void>();
}

void TreeWalk::look_ahead(OpenDirectory& open) {
  while (open.looked_at < open.entries.size() && open.ahead < rules_.ahead &&
         pages_ahead_ < rules_.ahead * kLevelsAhead) {
    Waiting& waiting = open.entries[open.looked_at++];
    if (!enters(waiting.entry)) continue;
    waiting.first_page = ask(waiting.entry.path, "");
    ++open.ahead;
    ++pages_ahead_;
  }
}

Task<Result<std::optional<WalkedEntry>>> TreeWalk::read() {
  OpenDirectory& open = open_.back();
  if (open.entries.size() < 2) DFS_AWAIT_OK(fill());
  if (open.entries.empty()) co_return std::optional<WalkedEntry>();
  if (!rules_.breadth_first) look_ahead(open);
  Waiting first = std::move(open.entries.front());
  open.entries.pop_front();
  if (open.looked_at > 0) --open.looked_at;
  if (first.first_page != nullptr) {
    --open.ahead;
    --pages_ahead_;
  }
  open.page_of_last_read = std::move(first.first_page);
  first.entry.last = open.entries.empty();
  co_return std::optional(std::move(first.entry));
}

// The first page comes before the visit, because it tells whether the directory is closed.
Task<Result<std::optional<WalkedEntry>>> TreeWalk::descend(WalkedEntry directory) {
  enter(std::move(directory));
  const Result<void> filled = DFS_AWAIT(fill());
  WalkedEntry& entered = open_.back().directory;
  const Code code = filled.code();
  if (code == Code::denied || code == Code::bad_name || code == Code::local_io) {
    entered.closed = filled.error();
  } else if (!filled && !is_gone(filled.error())) {
    failed_at_ = entered.path;
    leave();
    co_return filled.error();
  }
  co_return std::optional(entered);
}

Task<Result<std::optional<WalkedEntry>>> TreeWalk::next() {
  while (!open_.empty() || !roots_.empty()) {
    if (open_.empty()) {
      WalkedEntry root = std::move(roots_.front());
      roots_.pop_front();
      if (!enters(root)) co_return std::optional(std::move(root));
      if (root.depth == 0) co_return DFS_AWAIT(descend(std::move(root)));
      enter(std::move(root));  // the level above has visited it
    }
    Result<std::optional<WalkedEntry>> entry = DFS_AWAIT(read());
    if (!entry) {
      if (is_gone(entry.error())) continue;
      failed_at_ = open_.back().directory.path;
      co_return entry;
    }
    if (*entry) {
      if (!enters(**entry)) co_return entry;
      if (!rules_.breadth_first) co_return DFS_AWAIT(descend(std::move(**entry)));
      roots_.push_back(**entry);
      co_return entry;
    }
    WalkedEntry left = std::move(open_.back().directory);
    leave();
    left.leaves = true;
    if (rules_.leaves) co_return std::optional(std::move(left));
  }
  co_return std::optional<WalkedEntry>();
}

Task<Result<TreeWalk>> walk_from(Client& client, std::string path, Moment at, WalkRules rules) {
  DFS_AWAIT_VALUE(StatReply root, client.stat(Stat{path, false, at}));
  List model;
  model.at = std::move(at);
  std::vector<WalkedEntry> roots(1, {std::move(path), std::move(root.info)});
  co_return TreeWalk(client.scope(), lister_of(client, std::move(model)), std::move(roots),
                     std::move(rules));
}

}  // namespace dfs
