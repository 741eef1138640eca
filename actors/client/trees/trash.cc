#include "actors/client/trees/trash.h"

#include <algorithm>
#include <optional>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/operations/locate.h"
#include "actors/client/paths.h"
#include "actors/client/trees/tree_walk.h"

namespace dfs {

namespace {

constexpr size_t kTrashReadsMax = 64;      // pages of events for one page of the trash
constexpr size_t kTrashRemovalsMax = 200;  // that one page looks at
constexpr size_t kTrashNamesMax = 2000;    // likewise, with the entries of removed directories
constexpr size_t kTrashProbesMax = 200;    // entries of a removed tree, to find content

// The heads tell the oldest removals first, and the trash wants the newest. So it asks for all at
// once. If one reply is not enough, it halves the rest of the log and reads the later half first.
class TrashReader {
 public:
  TrashReader(Client& client, std::string directory, LogIndex until)
      : client_(client), directory_(std::move(directory)), until_(until) {
    page_.next = until;
  }

  Task<Result<TrashPage>> read() {
    while (page_.next > 0 && seen_.size() < kTrashRemovalsMax &&
           (reads_ < kTrashReadsMax || page_.next == until_)) {
      if (stretches_.back().removals) {
        DFS_AWAIT_OK(judge_stretch());
      } else {
        DFS_AWAIT_OK(read_stretch());
      }
    }
    co_return std::move(page_);
  }

 private:
  // A part of the log. It ends where the next one begins; the last one ends at `page_.next`.
  struct Stretch {
    LogIndex since = 0;
    std::optional<std::vector<Event>> removals = {};  // once they are read
  };

  Task<Result<void>> read_stretch() {
    ReadChanges query{directory_, stretches_.back().since};
    query.own = directory_ == "/";
    query.removals = true;
    ++reads_;
    DFS_AWAIT_VALUE(ReadEventsReply reply, ask_within(client_, query, Duration::zero()));
    if (reply.more && reply.next <= query.since) {
      co_return Error{Code::malformed, "a head tells of events again that were read already"};
    }
    const LogIndex end = page_.next;
    std::erase_if(reply.events, [end](const Event& event) {
      return event.index > end || event.topic != "removed";  // older heads tell all topics
    });
    stretches_.back().removals = std::move(reply.events);
    const LogIndex rest = std::max(reply.next + 1, reply.first_kept) - 1;
    if (!reply.more || rest >= end) co_return Result<void>();
    stretches_.push_back({rest});
    if (end - rest > 1) stretches_.push_back({rest + (end - rest) / 2});
    co_return Result<void>();
  }

  Task<Result<void>> judge_stretch() {
    Stretch stretch = std::move(stretches_.back());
    stretches_.pop_back();
    for (auto event = stretch.removals->rbegin(); event != stretch.removals->rend(); ++event) {
      const bool full = seen_.size() >= kTrashRemovalsMax && event->index < page_.next;
      page_.next = event->index;
      if (full) co_return Result<void>();
      DFS_AWAIT_OK(judge(event->fields["path"], *event));
    }
    page_.next = stretch.since;
    co_return Result<void>();
  }

  bool is_wanted(const std::string& path) const {
    const bool within = directory_ == "/" || (path + "/").starts_with(directory_ + "/");
    return !path.empty() && within && !path.ends_with(kPartialSuffix);
  }

  Task<Result<void>> judge(std::string path, Event removal) {
    if (!is_wanted(path) || !seen_.insert(path).second) co_return Result<void>();
    const Moment at{removal.index - 1};
    const Result<InodeInfo> now = DFS_AWAIT(client_.stat(path));
    if (!now && is_retryable(now.code())) co_return now.error();
    if (now && now->type == FileType::directory) co_return DFS_AWAIT(judge_entries(path, removal));
    if (now.code() != Code::not_found) co_return Result<void>();
    const Result<std::optional<InodeInfo>> found = DFS_AWAIT(with_content(path, at));
    if (!found && is_retryable(found.code())) co_return found.error();
    if (found && *found) page_.entries.push_back({path, **found, removal.time_ms, at.index});
    co_return Result<void>();
  }

  // A removed directory exists again. What it has not got back is still in the trash.
  Task<Result<void>> judge_entries(std::string directory, Event removal) {
    const Result<ListReply> former = DFS_AWAIT(
        client_.list(List{directory, "", kListEntriesMax, false, Moment{removal.index - 1}}));
    if (!former) co_return is_retryable(former.code()) ? former.error() : Result<void>();
    for (const ListEntry& entry : former->entries) {
      if (seen_.size() >= kTrashNamesMax) break;
      DFS_AWAIT_OK(judge(directory + "/" + entry.name, removal));
    }
    co_return Result<void>();
  }

  // What was at `path`, if one of its files can still be read.
  Task<Result<std::optional<InodeInfo>>> with_content(std::string path, Moment at) {
    DFS_AWAIT_VALUE(TreeWalk walk, walk_from(client_, path, at, {.ahead = 0}));
    std::optional<InodeInfo> root;
    bool forgotten = false;
    for (size_t i = 0; i < kTrashProbesMax; ++i) {
      DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
      if (!entry) co_return std::optional<InodeInfo>();
      if (!root) root = entry->info;
      if (entry->info.type != FileType::file || entry->info.size == 0) continue;
      const auto file = DFS_AWAIT(client_.open(open_to_locate(entry->path, false, at)));
      if (file) co_return root;
      if (is_retryable(file.code())) co_return file.error();
      forgotten = true;
    }
    co_return forgotten ? std::nullopt : root;
  }

  Client& client_;
  const std::string directory_;
  const LogIndex until_;
  std::vector<Stretch> stretches_{Stretch()};  // still to be judged, the oldest first
  size_t reads_ = 0;
  std::set<std::string> seen_;
  TrashPage page_;
};

}  // namespace

Task<Result<TrashPage>> read_trash(Client& client, std::string directory, LogIndex until) {
  TrashReader reader(client, std::move(directory), until);
  co_return DFS_AWAIT(reader.read());
}

}  // namespace dfs
