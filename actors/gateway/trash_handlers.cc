// The trash is a view of the history: what was removed, is not there again, and still has content.
#include <algorithm>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/tree_walk.h"
#include "actors/gateway/handlers.h"
#include "actors/gateway/views.h"
#include "messages/space.h"

namespace dfs::gateway {

namespace {

constexpr LogIndex kTrashWindowEntries = 2000;  // of the log, read at a time
constexpr size_t kTrashWindowsMax = 16;         // for one page
constexpr size_t kTrashRemovalsMax = 200;       // that one page looks at
constexpr size_t kTrashProbesMax = 200;         // entries of a removed tree, to find content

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
      if (page.code() == Code::expired && query.since != 0) {
        query.since = next = 0;  // from the oldest that is kept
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
      DFS_AWAIT_OK(judge(*event));
    }
    view_.next = next;
    co_return Result<void>();
  }

  Task<Result<void>> judge(Event removal) {
    const std::string path = removal.fields["path"];
    const bool wanted =
        !path.empty() && is_within(path, directory_) && !path.ends_with(kPartialSuffix);
    if (!wanted || !seen_.insert(path).second) co_return Result<void>();
    const Result<InodeInfo> now = DFS_AWAIT(client_.stat(path));
    if (!now && is_retryable(now.code())) co_return now.error();
    if (now.code() != Code::not_found) co_return Result<void>();
    const Moment at{removal.index - 1};
    TreeWalk walk(client_, {path}, at);
    const Result<std::optional<InodeInfo>> found = DFS_AWAIT(with_content(walk, at));
    if (!found && is_retryable(found.code())) co_return found.error();
    if (!found || !*found) co_return Result<void>();
    const InodeInfo& info = **found;
    view_.entries.push_back({path, type_word(info.type), info.size, removal.time_ms, at.index});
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

Task<HttpResponse> list_trash(Call call) {
  const Result<FindEntryReply> now = DFS_AWAIT(call.client().find_entry({}));
  if (!now) co_return error_response(now.error());
  const Result<uint64_t> until = number_of(*call.request, "until", now->index, now->index);
  if (!until) co_return error_response(until.error());
  TrashPage page(call.client(), call.path, *until);
  co_return answer_of(DFS_AWAIT(page.read()));
}

Task<HttpResponse> forget_entry(Call call) {
  const Result<Moment> at = moment_of(*call.request);
  if (!at) co_return error_response(at.error());
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), ForgetHistory{call.path, *at})));
}

}  // namespace dfs::gateway
