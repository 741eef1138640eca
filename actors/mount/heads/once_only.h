// Lets a change apply once, although a successor repeats the call or the commit that caused it. It
// notes each change before it leaves, and then its success. The successor sends the changes without
// an outcome again, under their old numbers. The heads remember their answers by these.
#pragma once

#include <optional>
#include <unordered_map>

#include "actors/mount/heads/mount_session.h"

namespace dfs::mount {

class OnceOnly {
 public:
  // The heads surely remember an answer for so long, if the session lives.
  static constexpr Duration kRemembered = std::chrono::minutes(2);

  OnceOnly(Bus& bus, MountSession& session) : bus_(bus), session_(session) {}

  // Without a cause, the caller keeps the note until the answer.
  template <Request R>
  Note sending(Cause cause, const R& request, uint64_t number) {
    if (!session_.notebook.is_open()) return {};
    return sending({cause, R::kType, Blob{sparse_bytes_of(request)}, number, bus_.wall_ms()});
  }
  void applied(Cause cause, const InodesChanged& reply);
  void applied(Cause cause, const CommitWritesReply& reply) {
    keep({cause, {}, reply.range.length});
  }
  void applied(Cause cause) { keep({cause}); }
  // The change has failed, or the commit has ended.
  void forget(Cause cause) { causes_.erase(cause); }
  // All changes of this call have that origin, however long it waits before them.
  void begin_call(Cause call, const ChangeOrigin& origin) { origins_.try_emplace(call, origin); }
  // That origin, or the one with which a predecessor has sent the change.
  std::optional<ChangeOrigin> origin_of(Cause cause) const;
  void forget_call(Cause call);  // it has its answer

  // The rest is for a successor.
  void inherit();
  struct Settling {
    std::function<uint64_t(Ino)> version_of;  // that a file had before its commit
    std::function<void(const Lease&)> granted;
  };
  Task<void> settle(Settling settling);
  bool was_applied(Cause cause) const;
  std::optional<InodesChanged> reply_to(Cause cause) const;
  uint64_t copied_by(Cause cause) const;  // which was applied
  // The heads may have applied the commit, and forgotten that.
  bool is_in_doubt(Cause cause) const { return in_doubt_.contains(cause); }

 private:
  struct Known {
    Note note;
    bool applied = false;
    ChangeOrigin origin = {};
  };
  Note sending(const SentNote& sent);
  void keep(const OutcomeNote& outcome);
  template <Request R>
  Task<void> repeat(SentNote sent);

  Bus& bus_;
  MountSession& session_;
  std::unordered_map<Cause, Known> causes_;
  std::unordered_map<Cause, ChangeOrigin> origins_;  // by call
  std::vector<Inherited<SentNote>> unsettled_;
  std::set<Cause> in_doubt_;
  Settling settling_;
};

}  // namespace dfs::mount
