// The mount's session with the heads (messages/doors/mounts.h), and its way to ask them.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "actors/client/client.h"
#include "actors/mount/kept/notes.h"
#include "messages/doors/mounts.h"
#include "messages/doors/name_changes.h"

namespace dfs::mount {

struct MountSettings {
  std::string path = "/";                              // in the cluster
  std::string host = {};                               // for `dfsctl mount list --all`
  std::string directory = {};                          // likewise
  Duration patience = std::chrono::minutes(10);        // then a waiting call fails with EIO
  uint64_t memory_bytes = 256 << 20;                   // for writes behind and reads ahead
  Duration attributes_last = std::chrono::seconds(1);  // names too; here and in the kernel together
  Duration commit_after = std::chrono::seconds(5);     // the age of writes that no program syncs
  bool leases = true;
  bool write_back = false;
  std::string rescue_directory = {};  // on this machine, for files that the cluster does not take
  bool snapshots = true;              // each directory has .snapshots
  bool notify = false;                // inotify hears of the changes of other clients
  Moment at = {};                     // the mount shows this moment, and has no session

  bool is_exact() const { return attributes_last == Duration::zero(); }
};

class MountSession {
 public:
  MountSession(Client& client, const MountSettings& settings)
      : client_(client), settings_(settings) {}

  Task<Result<void>> open();
  // For a mount of the past.
  void open_without_session(OpenMountReply opened) { begin(std::move(opened)); }
  // The heads have ended this session: calls `on_end` and opens another. Many may call it at once.
  Task<Result<void>> replace(MountId ended);
  std::function<void()> on_end;
  // The cluster was restored, or the mount is shut out. Nothing that it knows may be true any more.
  std::function<void()> on_outdated = [] {};
  // The heads answer after a silence that may have ended the session. The rest of the mount gets
  // no answer before this flow has ended.
  std::function<Task<void>()> on_return;
  bool may_have_ended() const;  // no renewal is young enough to rule that out
  void inherit();               // in place of open(): continues the session of a predecessor
  void note();                  // for a successor

  // Each request commits it first. So a successor knows of all that the heads may have done.
  Notebook notebook;

  MountId id() const { return opened_.mount; }
  bool lives(MountId mount) const { return mount == id() && !reopening_; }  // as far as is known
  // Of a change that begins now.
  ChangeOrigin origin() const;
  // The same as of the last renewal. Until then, the mount has heard of all changes of open files.
  const ChangeOrigin& confirmed() const { return confirmed_; }
  // It fails for ever once the mount is shut out, and so does each request.
  const Result<void>& standing() const { return standing_; }
  bool needs_ticket() const { return needs_ticket_; }  // the last answer has said so
  const OpenMountReply& opened() const { return opened_; }
  void note_level(uint32_t level) { opened_.level = level; }
  bool has_allowances() const { return opened_.level >= kServersLevel; }
  const MountSettings& settings() const { return settings_; }
  Client& client() { return client_; }
  LogIndex known_index() const { return known_index_; }  // no answer has told of a later entry
  uint64_t requests() const { return requests_; }        // without renewals, and polls for `notify`
  uint64_t fresh_request() { return client_.calls().fresh_request(); }

  // The same `number` marks a repetition of a request.
  template <Request R>
  Task<Result<typename R::Reply>> ask(R request, Duration deadline = {}, uint64_t number = 0) {
    DFS_CO_CHECK(standing_);
    notebook.commit();
    const MountId asked_in = id();
    const Clocks asked = clocks();
    CallOptions options;
    options.deadline = deadline != Duration::zero() ? deadline : settings_.patience;
    options.request = number;
    if constexpr (std::is_same_v<R, RenewMount>) {
      options.held = std::chrono::milliseconds(request.wait_ms);
    } else if constexpr (!std::is_same_v<R, ReadNameChanges>) {
      ++requests_;
    }
    Result<Answer<R>> answer =
        DFS_AWAIT(client_.calls().ask("monitor", std::move(request), options));
    if (on_return && !is_retryable(answer.code()) && may_have_ended()) DFS_AWAIT(hold_answer());
    if constexpr (std::is_same_v<R, RenewMount>) {
      if (answer) note_renewal(asked, std::chrono::milliseconds(answer->message.lease_ms));
    }
    const LogIndex index = answer ? index_in(answer->message) : 0;
    DFS_CO_CHECK(hear(answer.code(), index, !kHasReceipt<typename R::Reply>));
    if (std::is_same_v<R, RenewMount> && asked_in == id()) {
      confirmed_.heard = std::max(confirmed_.heard, index);
    }
    if (answer) co_return std::move(answer->message);
    co_return DFS_AWAIT(retryable_if_in_doubt(std::move(answer).error()));
  }
  // For work in the background, which no program has to wait for.
  template <Request R>
  Task<Result<typename R::Reply>> ask_until_answered(R request) {
    const uint64_t number = fresh_request();
    while (true) {
      Result<typename R::Reply> reply = DFS_AWAIT(ask(request, {}, number));
      if (!is_retryable(reply.code())) co_return reply;
    }
  }

 private:
  // Only the wall clock counts a suspend.
  struct Clocks {
    Instant steady;
    int64_t wall_ms = 0;
  };
  Clocks clocks() const { return {client_.bus().now(), client_.bus().wall_ms()}; }
  void note_renewal(Clocks asked, Duration lease);
  Task<void> hold_answer();
  Task<void> end_silence();

  template <class Reply>
  static constexpr bool kHasReceipt = requires(Reply reply) {
    reply.receipt;
  };
  template <class Reply>
  static LogIndex index_in(const Reply& reply) {
    if constexpr (kHasReceipt<Reply>) return reply.receipt.index;
    if constexpr (requires { reply.freshness; }) return reply.freshness.applied;
    if constexpr (requires { reply.index; }) return reply.index;
    return 0;
  }
  void begin(OpenMountReply opened);
  // `is_fresh`: the reply to a change may be a remembered one.
  Result<void> hear(Code code, LogIndex index, bool is_fresh);
  void shut_out(Error why);
  Task<void> reopen();
  Task<Error> retryable_if_in_doubt(Error error);

  Client& client_;
  const MountSettings& settings_;
  OpenMountReply opened_;
  ChangeOrigin confirmed_;
  std::optional<uint64_t> incarnation_;  // a predecessor of an earlier release has noted none
  bool was_restored_ = false;
  bool needs_ticket_ = false;
  Result<void> standing_;
  Note note_;
  LogIndex known_index_ = 0;
  uint64_t requests_ = 0;
  Clocks renewed_ = {};  // a successor does not know when
  Duration lease_ = std::chrono::seconds(1);
  bool ends_silence_ = false;
  Signal silence_ended_;
  bool reopening_ = false;
  Result<void> reopened_;
  Signal changed_;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs::mount
