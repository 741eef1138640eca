#include "actors/monitor/tree/under_locks.h"

#include "actors/monitor/tree/tree.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

Error has_ended(LockId lock, const std::string& path) {
  Error error = error_at(Code::fenced, "a lock that this was done under has ended", path);
  error.text += "; somebody else may have had it since, and nothing was changed: do it again";
  error.cause["lock"] = std::to_string(lock);
  return error;
}

}  // namespace

Result<void> check_free(const lock::LockTable& locks, const UnderLocks& under,
                        const std::vector<LockTarget>& targets, const std::string& user) {
  const std::string* const owner = under.owner.empty() ? nullptr : locks.user_of(under.owner);
  if (owner != nullptr && *owner != user) {
    return Error{Code::denied,
                 "the owner " + under.owner + " is another user's",
                 {{"reason", reason::kLock}, {"owner", under.owner}}};
  }
  if (!under.heeded) return {};
  for (const LockTarget& target : targets) {
    lock::TakeLock take;
    take.target = target;
    take.owner = under.owner;
    DFS_CHECK(locks.would_grant(take));
  }
  return {};
}

Result<uint64_t> pass_locks(const VersionedRows& rows, const UnderLocks& under,
                            const std::vector<LockTarget>& targets, uint64_t fence) {
  const lock::LockMachine* const machine = rows.lock_machine();
  if (machine == nullptr || (!under.heeded && under.locks.empty())) return fence;
  const lock::LockTable& locks = machine->locks();
  for (const LockId lock : under.locks) {
    const lock::LockRow* const row = locks.find(lock);
    const bool held = row != nullptr && row->state == LockState::granted;
    if (!held || row->owner != under.owner) return has_ended(lock, targets.front().path);
  }
  DFS_CHECK(check_free(locks, under, targets, rows.requester().user));
  return machine->number_of(rows.index());
}

}  // namespace dfs
