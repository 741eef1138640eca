// What was: versions of a file, and the way back.
#include "actors/client/trees/restore.h"
#include "actors/client/trees/steady_moment.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"

namespace dfs::gateway {

namespace {

PastView past_view(const PastVersion& version) {
  const EntryView entry = view_of("/", version.info);
  PastView view;
  view.type = entry.type;
  view.ino = entry.ino;
  view.version = entry.version;
  view.size = entry.size;
  view.crc32c = entry.crc32c;
  view.mode = entry.mode;
  view.since = version.since;
  view.since_ms = version.since_ms;
  view.until = version.until;
  view.until_ms = version.until_ms;
  return view;
}

}  // namespace

Answered show_history(Call call) {
  HistoryView view;
  const auto add = [&](const PastVersion& one) { view.versions.push_back(past_view(one)); };
  DFS_AWAIT_VALUE(const HistoryList last,
                  trees::for_each_version(call.client(), call.path, Moment(), add));
  view.kept_since = last.kept_since;
  view.kept_since_ms = last.kept_since_ms;
  co_return json_response(view);
}

Answered restore_entry(Call call) {
  DFS_CO_VALUE(const Moment at, moment_of(*call.request));
  if (at.is_now() || call.path == "/") {
    co_return Error{Code::invalid,
                    "?at= is missing: the moment to go back to; and / stays as it is"};
  }
  DFS_AWAIT_VALUE(const Moment steady, steady_moment_if_possible(call.client(), at));
  trees::Restore order{call.path, steady};
  order.parents = call.request->flag("parents");
  order.lock = call.lock;
  trees::Tracker tracker;
  DFS_AWAIT_OK(trees::restore(call.client(), order, tracker));
  const trees::Counts& done = tracker.counts;
  co_return json_response(RestoredView{done.files + done.links + done.same, done.directories});
}

}  // namespace dfs::gateway
