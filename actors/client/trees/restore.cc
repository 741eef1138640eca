#include "actors/client/trees/restore.h"

#include "actors/client/ask.h"
#include "actors/client/paths.h"
#include "actors/client/trees/copy.h"
#include "actors/client/trees/in_place.h"
#include "actors/client/trees/job.h"
#include "messages/doors/slices.h"

namespace dfs::trees {

namespace {

constexpr size_t kEndsMax = 64;  // a directory may have been made anew again and again

// Where the entry comes back, without links above its last name.
Task<Result<std::string>> prepare_place(Client& client, const Restore& order) {
  DFS_AWAIT_VALUE(const std::string place, order.to == order.path
                                               ? place_to_restore(client, order.to, order.at)
                                               : real_place_at(client, order.to, Moment()));
  const std::string above = parent_path(place);
  if (order.parents && !order.dry_run && above != "/") {
    // A default access list, if there is one, keeps its right to write.
    DFS_AWAIT_OK(client.make_dir(MakeDir{above, true, 0775, {.umask = 022}}));
  }
  co_return place;
}

// The last page of a history, as of the entry that finishes its open version. A reader who may
// change nothing gets the page as it is.
Task<Result<HistoryList>> with_finished_version(Client& client, GetHistory request,
                                                HistoryList page) {
  const PastVersion& last = page.versions.back();
  if (last.until != 0 || !last.info.unfinished) co_return page;
  const FinishVersion finish{{last.info.ino}};
  const auto finished = DFS_AWAIT(ask_within(client, finish, Duration::zero()));
  if (!finished) co_return page;
  const LogIndex end = finished->receipt.index;
  DFS_AWAIT_VALUE(page, client.history(request));
  if (std::erase_if(page.versions, [end](const PastVersion& one) { return one.since > end; }) !=
      0) {
    page.more = false;
  }
  if (!page.more && !page.versions.empty() && page.versions.back().until > end) {
    page.versions.back().until = 0;
    page.versions.back().until_ms = 0;
  }
  co_return page;
}

// The moments before something at `path` ended, the latest first; when it is there at `at`, that
// moment is in front.
Task<Result<std::vector<Moment>>> ends_of(Client& client, std::string path, Moment at) {
  std::vector<PastVersion> versions;
  const auto keep_last_of_run = [&](const PastVersion& version) {
    if (!versions.empty() && versions.back().until == version.since) versions.pop_back();
    versions.push_back(version);
    if (versions.size() > kEndsMax) versions.erase(versions.begin());
  };
  DFS_AWAIT_OK(for_each_version(client, path, at, keep_last_of_run));
  std::vector<Moment> ends;
  const Result<StatReply> there = DFS_AWAIT(client.stat(Stat{path, false, at}));
  if (there) ends.push_back(at);
  if (!there && there.code() != Code::not_found) co_return there.error();
  for (size_t i = versions.size(); i-- > 0;) {
    if (versions[i].until > 1) ends.push_back({versions[i].until - 1, 0});
  }
  co_return ends;
}

// Looks for the name that ends at `end`, in the directories of `at`. If that name is a directory on
// the way, the search goes on in it as it was just before each of its ends.
Task<Result<Moment>> search_removal(Client& client, const std::string& path, size_t end,
                                    Moment at) {
  DFS_AWAIT_VALUE(const std::vector<Moment> ends, ends_of(client, path.substr(0, end), at));
  for (const Moment& moment : ends) {
    if (end == std::string::npos) co_return moment;
    Result<Moment> found = DFS_AWAIT(search_removal(client, path, path.find('/', end + 1), moment));
    if (found.code() != Code::not_found) co_return found;
  }
  co_return Error{Code::not_found, "nothing of that name is kept"};
}

}  // namespace

Task<Result<void>> restore(Client& client, Restore order, Tracker& tracker) {
  Job job(client, tracker);
  if (order.to.empty()) order.to = order.path;
  const Result<InodeInfo> was = DFS_AWAIT(job.stat(order.path, order.at));
  if (!was) co_return job.fail(order.path, was.error());
  const Result<std::string> place = DFS_AWAIT(prepare_place(client, order));
  if (!place) co_return job.fail(order.to, place.error());
  Copy back{order.path, *place, order.at, Existing::keep_if_same};
  back.whole = back.in_place = true;
  back.dry_run = order.dry_run;
  back.jobs = order.jobs;
  back.lock = order.lock;
  co_return DFS_AWAIT(copy(client, back, tracker));
}

Task<Result<HistoryList>> for_each_version(Client& client, std::string path, Moment at,
                                           std::function<void(const PastVersion&)> visit) {
  GetHistory request{std::move(path), 0, kListEntriesMax, std::move(at)};
  while (true) {
    DFS_AWAIT_VALUE(HistoryList page, client.history(request));
    if (!page.more && !page.versions.empty()) {
      DFS_AWAIT_VALUE(page, with_finished_version(client, request, page));
    }
    for (const PastVersion& version : page.versions) visit(version);
    if (!page.more || page.versions.empty()) co_return page;
    request.after = page.versions.back().since;
  }
}

Task<Result<Moment>> moment_before_removal(Client& client, std::string path) {
  co_return DFS_AWAIT(search_removal(client, path, path.find('/', 1), Moment()));
}

}  // namespace dfs::trees
