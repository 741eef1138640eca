// The trash is a view of the history: what was removed, is not there again, and still has content.
#include <algorithm>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/trees/tree_walk.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/cluster/space.h"

namespace dfs::gateway {

namespace {

constexpr LogIndex kTrashWindowEntries = 2000;  // of the log, read at a time
constexpr size_t kTrashWindowsMax = 16;         // for one page
constexpr size_t kTrashRemovalsMax = 200;       // that one page looks at
constexpr size_t kTrashNamesMax = 2000;         // likewise, with the entries of removed directories
constexpr size_t kTrashProbesMax = 200;         // entries of a removed tree, to find content

// Where the history begins, if the page failed because it begins too early. Else 0.
LogIndex first_kept(const Result<ReadEventsReply>& page) {
  if (page.code() != Code::expired) return 0;
  const auto told = page.error().cause.find("first_kept");
  return told == page.error().cause.end() ? 0 : whole_number(told->second).value_or(0);
}

// Reads the log backwards, so the newest removals come first.
class TrashPage {
 public:
  TrashPage(Client& client, std::string directory, LogIndex until)
      : client_(client), directory_(std::move(directory)) {
    view_.next = until;
  }

  Task<Result<TrashView>> read() {
    for (size_t i = 0; i < kTrashWindowsMax && view_.next > 0 && seen_.size() < kTrashRemovalsMax;
         ++i) {
      DFS_AWAIT_OK(read_window());
    }
    co_return view_;
  }

 private:
  Task<Result<void>> read_window() {
    const LogIndex until = view_.next;
    ReadChanges query{directory_, until - std::min(until, kTrashWindowEntries)};
    LogIndex next = query.since;
    std::vector<Event> removals;
    for (bool more = true; more && query.since < until;) {
      const Result<ReadEventsReply> page = DFS_AWAIT(ask_within(client_, query, Duration::zero()));
      if (const LogIndex kept = first_kept(page); kept > query.since + 1) {
        query.since = kept - 1;
        next = 0;
        continue;
      }
      if (!page) co_return page.error();
      std::copy_if(
          page->events.begin(), page->events.end(), std::back_inserter(removals),
          [&](const Event& event) { return event.topic == "removed" && event.index <= until; });
      query.since = page->next;
      more = page->more;
    }
    for (auto event = removals.rbegin(); event != removals.rend(); ++event) {
      if (seen_.size() >= kTrashRemovalsMax && event->index < view_.next) {
        view_.next = event->index;
        co_return Result<void>();
      }
      view_.next = event->index;
      DFS_AWAIT_OK(judge(event->fields["path"], *event));
    }
    view_.next = next;
    co_return Result<void>();
  }

  Task<Result<void>> judge(std::string path, Event removal) {
    const bool wanted =
        !path.empty() && is_within(path, directory_) && !path.ends_with(kPartialSuffix);
    if (!wanted || !seen_.insert(path).second) co_return Result<void>();
    const Moment at{removal.index - 1};
    const Result<InodeInfo> now = DFS_AWAIT(client_.stat(path));
    if (!now && is_retryable(now.code())) co_return now.error();
    if (now && now->type == FileType::directory) co_return DFS_AWAIT(judge_entries(path, removal));
    if (now.code() != Code::not_found) co_return Result<void>();
    TreeWalk walk(client_, {path}, at);
    const Result<std::optional<InodeInfo>> found = DFS_AWAIT(with_content(walk, at));
    if (!found && is_retryable(found.code())) co_return found.error();
    if (!found || !*found) co_return Result<void>();
    const InodeInfo& info = **found;
    view_.entries.push_back({path, type_word(info.type), info.size, removal.time_ms, at.index});
    co_return Result<void>();
  }

  // A removed directory exists again. What it has not got back is still in the trash.
  Task<Result<void>> judge_entries(std::string directory, Event removal) {
    const Result<ListReply> former = DFS_AWAIT(
        client_.list(List{directory, "", kListEntriesMax, false, Moment{removal.index - 1}}));
    if (!former) co_return is_retryable(former.code()) ? former.error() : Result<void>();
    for (const ListEntry& entry : former->entries) {
      if (seen_.size() >= kTrashNamesMax) break;
      DFS_AWAIT_OK(judge(path_in(directory, entry.name), removal));
    }
    co_return Result<void>();
  }

  // The root of the walk, if one of its files can still be read.
  Task<Result<std::optional<InodeInfo>>> with_content(TreeWalk& walk, Moment at) {
    std::optional<InodeInfo> root;
    bool forgotten = false;
    for (size_t i = 0; i < kTrashProbesMax; ++i) {
      DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
      if (!entry) co_return std::optional<InodeInfo>();
      if (!root) root = entry->info;
      if (entry->info.type != FileType::file || entry->info.size == 0) continue;
      const auto file = DFS_AWAIT(client_.open(OpenFile{entry->path, false, at, true}));
      if (file) co_return root;
      if (is_retryable(file.code())) co_return file.error();
      forgotten = true;
    }
    co_return forgotten ? std::nullopt : root;
  }

  Client& client_;
  const std::string directory_;
  std::set<std::string> seen_;
  TrashView view_;
};

}  // namespace

Answered list_trash(Call call) {
  DFS_AWAIT_VALUE(const FindEntryReply now, call.client().find_entry({}));
  DFS_CO_VALUE(const uint64_t until, number_of(*call.request, "until", now.index, now.index));
  TrashPage page(call.client(), call.path, until);
  co_return answer_of(DFS_AWAIT(page.read()));
}

Answered forget_entry(Call call) {
  DFS_CO_VALUE(const Moment at, moment_of(*call.request));
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), ForgetHistory{call.path, at})));
}

}  // namespace dfs::gateway
