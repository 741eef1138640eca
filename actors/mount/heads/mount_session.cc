#include "actors/mount/heads/mount_session.h"

#include "actors/client/ask.h"
#include "messages/reasons.h"

namespace dfs::mount {

namespace {
constexpr uint32_t kHeadsLevelMin = 4;  // lower levels check no cached names
constexpr Duration kIndexPause = std::chrono::milliseconds(200);
constexpr Duration kFailedHeadPause = std::chrono::milliseconds(100);
// A restore goes on with a higher entry than this. A rebuild begins a new log, and new inodes.
constexpr LogIndex kRestoredIndexMin = LogIndex{1} << 32;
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
    begin(std::move(*reply));
    if (id() != 0) co_return Result<void>();
    if (!told) bus.log(Level::warn, "waiting: the heads index all names for the first mount");
    DFS_AWAIT(sleep(bus, kIndexPause));
  }
  co_return Error{Code::timeout, "the heads still index all names for the first mount; try later"};
}

void MountSession::begin(OpenMountReply opened) {
  opened_ = std::move(opened);
  incarnation_ = client_.calls().incarnation();
  confirmed_ = {id(), id(), opened_.receipt.index, *incarnation_};
  renewed_ = clocks();
  note();
}

// The clock of the leader may be faster.
bool MountSession::may_have_ended() const {
  const Clocks now = clocks();
  const Duration by_wall = std::chrono::milliseconds(now.wall_ms - renewed_.wall_ms);
  return ends_silence_ || std::max(now.steady - renewed_.steady, by_wall) >= lease_ / 8 * 7;
}

void MountSession::note_renewal(Clocks asked, Duration lease) {
  if (asked.steady >= renewed_.steady) renewed_ = asked;
  lease_ = lease;
}

Task<void> MountSession::hold_answer() {
  if (!std::exchange(ends_silence_, true)) scope_.spawn(end_silence());
  while (ends_silence_) DFS_AWAIT(silence_ended_.wait());
}

Task<void> MountSession::end_silence() {
  DFS_AWAIT(on_return());
  renewed_ = clocks();
  ends_silence_ = false;
  silence_ended_.notify();
}

ChangeOrigin MountSession::origin() const {
  return {confirmed_.writer, id(), std::max(known_index_, confirmed_.heard),
          incarnation_.value_or(0)};
}

// It runs before the rest of the mount gets an answer.
Result<void> MountSession::hear(Code code, LogIndex index, bool is_fresh) {
  if (is_retryable(code)) return standing_;
  needs_ticket_ = code == Code::login_needed;
  const uint64_t present = client_.calls().incarnation();
  const std::optional<uint64_t> former = std::exchange(incarnation_, present);
  if (!former) confirmed_.incarnation = present;
  if (former && *former != present) {
    client_.bus().log(Level::error, "the cluster was restored; open files of this mount fail");
    was_restored_ = true;
    on_outdated();
  }
  if (was_restored_ && is_fresh && index != 0 && index < kRestoredIndexMin) {
    shut_out({Code::expired, "the cluster was rebuilt", {{"reason", reason::kShutOut}}});
  }
  known_index_ = std::max(known_index_, index);
  return standing_;
}

void MountSession::shut_out(Error why) {
  if (!standing_) return;
  client_.bus().log(Level::error, "this mount is fenced; unmount it", {{"why", why.text}});
  standing_ = std::move(why);
  note();
  on_end();
  on_outdated();
}

void MountSession::note() {
  SessionNote noted{opened_, client_.bus().address(), client_.bus().brokers()};
  if (incarnation_) noted.confirmed = confirmed_;
  if (!standing_) noted.shut_out = NotedError::of(standing_.error());
  note_ = notebook.write(noted);
}

void MountSession::inherit() {
  for (auto& noted : notebook.inherit<SessionNote>()) {
    opened_ = std::move(noted.value.opened);
    confirmed_ = {id(), id(), opened_.receipt.index};
    if (noted.value.confirmed.writer != 0) {
      confirmed_ = noted.value.confirmed;
      incarnation_ = confirmed_.incarnation;
      client_.calls().know_incarnation(confirmed_.incarnation);
    }
    if (noted.value.shut_out.code != Code::ok) standing_ = noted.value.shut_out.error();
    client_.bus().set_address(std::move(noted.value.address));
    for (const Link& broker : noted.value.brokers) client_.bus().add_broker(broker);
    note_ = std::move(noted.note);
  }
}

Task<void> MountSession::reopen() {
  reopening_ = true;
  client_.bus().log(Level::warn, "the heads ended the session of this mount", {{"mount", id()}});
  on_end();
  OpenMount request{{opened_.root.ino}, settings_.host, settings_.directory, confirmed_};
  Result<OpenMountReply> reply = DFS_AWAIT(ask_until_answered(request));
  if (reply.code() == Code::denied) {  // a token may reach its own directory by name only
    request.root = {kRootIno, settings_.path};
    reply = DFS_AWAIT(ask_until_answered(request));
  }
  if (reply) {
    opened_.mount = reply->mount;
    confirmed_ = origin();
  } else if (reply.error().has_reason(reason::kShutOut)) {
    shut_out(reply.error());
  } else if (was_restored_ &&
             (reply.code() == Code::not_found || reply.code() == Code::not_directory)) {
    shut_out({Code::expired,
              "the cluster has come back without the mounted directory",
              {{"reason", reason::kShutOut}}});
  }
  note();
  reopened_ = reply ? Result<void>() : reply.error();
  reopening_ = false;
  changed_.notify();
}

Task<Result<void>> MountSession::replace(MountId ended) {
  DFS_CO_CHECK(standing_);
  if (ended == id() && !reopening_) scope_.spawn(reopen());
  while (reopening_) DFS_AWAIT(changed_.wait());
  co_return reopened_;
}

}  // namespace dfs::mount
