#include "actors/mount/heads/mount_session.h"

#include "actors/client/ask.h"

namespace dfs::mount {

namespace {
constexpr uint32_t kHeadsLevelMin = 4;  // lower levels check no cached names
constexpr Duration kIndexPause = std::chrono::milliseconds(200);
constexpr Duration kFailedHeadPause = std::chrono::milliseconds(100);
}  // namespace

// A head whose disk fails cannot tell whether the others will apply the request. Only a repetition
// shows that. Else the heads could keep a lock that the mount does not know.
Task<Error> MountSession::retryable_if_in_doubt(Error error) {
  if (error.code != Code::io_error) co_return error;
  DFS_AWAIT(sleep(client_.bus(), kFailedHeadPause));
  error.code = Code::unavailable;
  co_return error;
}

Task<Result<void>> MountSession::open() {
  OpenMount request{{kRootIno, settings_.path}, settings_.host, settings_.directory};
  Bus& bus = client_.bus();
  const Instant begun = bus.now();
  for (bool told = false; bus.now() - begun < settings_.patience; told = true) {
    Result<OpenMountReply> reply = DFS_AWAIT(ask_monitor(client_, request));
    if (reply.code() == Code::is_link) {
      DFS_AWAIT_VALUE(request.root.path, client_.resolve(ResolvePath{request.root.path}));
      reply = DFS_AWAIT(ask_monitor(client_, request));
    }
    if (!reply) co_return reply.error();
    if (reply->level < kHeadsLevelMin) {
      if (reply->mount != 0) (void)DFS_AWAIT(ask(CloseMount{reply->mount}));
      co_return Error{Code::unsupported,
                      "some heads run an earlier version than this mount; upgrade all heads first "
                      "(dfsctl --json head list shows their feature levels)"};
    }
    opened_ = std::move(*reply);
    note();
    if (id() != 0) co_return Result<void>();
    if (!told) bus.log(Level::warn, "waiting: the heads index all names for the first mount");
    DFS_AWAIT(sleep(bus, kIndexPause));
  }
  co_return Error{Code::timeout, "the heads still index all names for the first mount; try later"};
}

void MountSession::open_without_session(OpenMountReply opened) {
  opened_ = std::move(opened);
  note();
}

void MountSession::note() {
  note_ = notebook.write(SessionNote{opened_, client_.bus().address(), client_.bus().brokers()});
}

void MountSession::inherit() {
  for (auto& noted : notebook.inherit<SessionNote>()) {
    opened_ = std::move(noted.value.opened);
    client_.bus().set_address(std::move(noted.value.address));
    for (const Link& broker : noted.value.brokers) client_.bus().add_broker(broker);
    note_ = std::move(noted.note);
  }
}

Task<void> MountSession::reopen() {
  reopening_ = true;
  client_.bus().log(Level::warn, "the heads ended the session of this mount", {{"mount", id()}});
  on_end();
  OpenMount request{{opened_.root.ino}, settings_.host, settings_.directory};
  Result<OpenMountReply> reply = DFS_AWAIT(ask_until_answered(request));
  if (reply.code() == Code::denied) {  // a token may reach its own directory by name only
    request.root = {kRootIno, settings_.path};
    reply = DFS_AWAIT(ask_until_answered(request));
  }
  if (reply) opened_.mount = reply->mount;
  note();
  reopened_ = reply ? Result<void>() : reply.error();
  reopening_ = false;
  changed_.notify();
}

Task<Result<void>> MountSession::replace(MountId ended) {
  if (ended == id() && !reopening_) scope_.spawn(reopen());
  while (reopening_) DFS_AWAIT(changed_.wait());
  co_return reopened_;
}

}  // namespace dfs::mount
