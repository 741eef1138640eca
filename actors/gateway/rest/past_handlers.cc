// What was: versions of a file, and the way back.
#include "actors/client/trees/in_place.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/links.h"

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

// Whose it was, as far as the one who restores it may say so.
GivenAttributes owner_of(const InodeInfo& info) {
  GivenAttributes given;
  given.set_owner = given.set_group = true;
  given.uid = info.uid;
  given.gid = info.gid;
  return given;
}

// Brings back the things at one path and below it as they were. What was made since stays, except
// for a symbolic link in the place of a file or a directory.
class Restoring {
 public:
  // No link is above `from` at that moment, and none is above `to` now.
  Restoring(std::shared_ptr<Session> session, Moment at, std::string from, std::string to)
      : session_(std::move(session)),
        at_(std::move(at)),
        from_(std::move(from)),
        to_(std::move(to)) {}

  Task<Result<RestoredView>> run() {
    DFS_AWAIT_VALUE(const StatReply was, session_->client.stat(Stat{from_, false, at_}));
    Result<void> restored = DFS_AWAIT(restore(from_, was.info));
    while (restored && !directories_.empty()) {
      std::string directory = std::move(directories_.back());
      directories_.pop_back();
      restored = DFS_AWAIT(fill(std::move(directory)));
    }
    if (!restored) co_return restored.error();
    co_return done_;
  }

 private:
  Task<Result<void>> restore(std::string path, InodeInfo info) {
    Client& client = session_->client;
    const std::string place = to_ + path.substr(from_.size());
    if (info.type == FileType::directory) {
      const MakeDir request{place, true, info.plain_mode(), owner_of(info)};
      DFS_AWAIT_OK(make_dir_in_place(client, request, lock_options()));
      ++done_.directories;
      directories_.push_back(std::move(path));
      co_return Result<void>();
    }
    ++done_.files;
    if (info.type == FileType::link) {
      const MakeLink request{place, info.target, owner_of(info)};
      const Result<MakeLinkReply> linked = DFS_AWAIT(client.make_link(request, Links::refused));
      if (!linked && linked.code() != Code::exists) co_return linked.error();
      co_return Result<void>();
    }
    const CopyFiles request{{{path, place}}, at_, true};
    DFS_AWAIT_OK(copy_files_in_place(client, request, lock_options()));
    co_return Result<void>();
  }

  Task<Result<void>> fill(std::string directory) {
    std::string after;
    while (true) {
      DFS_AWAIT_VALUE(const ListReply page,
                      session_->client.list(List{directory, after, kListEntriesMax, false, at_}));
      for (const ListEntry& entry : page.entries) {
        DFS_AWAIT_OK(restore(directory + "/" + entry.name, entry.info));
        after = entry.name;
      }
      if (!page.more || page.entries.empty()) co_return Result<void>();
    }
  }

  std::shared_ptr<Session> session_;
  const Moment at_;
  const std::string from_;
  const std::string to_;
  RestoredView done_;
  std::vector<std::string> directories_;  // as they were; they are there again, and still empty
};

Task<Result<RestoredView>> restore_at(Call call, Moment at) {
  DFS_AWAIT_VALUE(const std::string from, real_place_at(call.client(), call.path, at));
  DFS_AWAIT_VALUE(call.path, place_to_restore(call.client(), call.path, at));
  DFS_AWAIT_OK(make_parents(call));
  Restoring restoring(call.session, at, from, call.path);
  co_return DFS_AWAIT(restoring.run());
}

}  // namespace

Answered show_history(Call call) {
  HistoryView view;
  GetHistory request{call.path};
  while (true) {
    DFS_AWAIT_VALUE(const HistoryList page, call.client().history(request));
    for (const PastVersion& version : page.versions) view.versions.push_back(past_view(version));
    view.kept_since = page.kept_since;
    view.kept_since_ms = page.kept_since_ms;
    if (!page.more || page.versions.empty()) break;
    request.after = page.versions.back().since;
  }
  co_return json_response(view);
}

Answered restore_entry(Call call) {
  DFS_CO_VALUE(const Moment at, moment_of(*call.request));
  if (at.is_now() || call.path == "/") {
    co_return Error{Code::invalid,
                    "?at= is missing: the moment to go back to; and / stays as it is"};
  }
  co_return answer_of(DFS_AWAIT(restore_at(call, at)));
}

}  // namespace dfs::gateway
