#include "actors/client/trees/former_attributes.h"

#include "actors/client/trees/attributes.h"

namespace dfs::trees {

namespace {

// Returns whether the attributes differed.
Task<Result<bool>> set_former_attributes(Job& job, const Copy& order, Target& target,
                                         const FilePair& file) {
  DFS_AWAIT_VALUE(Told wanted, read_all_told(job, file.from, order.at));
  DFS_AWAIT_VALUE(Told there, read_all_told(job, file.to, Moment()));
  GivenAttributes& given = wanted.given;
  given.set_mode = there.given.set_mode = true;
  const bool same_owner = given.uid == there.given.uid && given.gid == there.given.gid;
  if (!same_owner && !job.client.is_administrator()) {
    job.leave_out(LeftOut::owner);
    given.uid = there.given.uid;
    given.gid = there.given.gid;
    wanted.mode = travelling_mode(file.info.type, wanted.mode, false);
  }
  if (wanted.mode == there.mode && encode(given) == encode(there.given)) co_return false;
  if (!order.dry_run) DFS_AWAIT_OK(target.set(file.to, file.info.type, wanted));
  co_return true;
}

}  // namespace

bool may_have_other_attributes(const InodeInfo& there, const InodeInfo& wanted) {
  if (there.mode != wanted.mode || there.uid != wanted.uid || there.gid != wanted.gid) return true;
  if (time_of(there) != time_of(wanted)) return true;
  const bool is_untouched = there.ino == wanted.ino && there.changed_ms == wanted.changed_ms;
  const auto has_lists = [](const InodeInfo& info) { return info.has_acl || info.has_xattrs; };
  return !is_untouched && (has_lists(there) || has_lists(wanted));
}

Task<void> restore_attributes(Job& job, const Copy& order, Target& target, FilePair file) {
  const Instant begun = job.now();
  const Result<bool> changed = DFS_AWAIT(set_former_attributes(job, order, target, file));
  // A copy leaves the same out of a file that belongs to another user.
  if (changed.code() == Code::denied) co_return job.leave_out(LeftOut::foreign_file);
  if (!changed) {
    ++job.counts.failed;
    co_return job.fail_step(file.to, changed.error(), begun);
  }
  job.step_done();
  if (!*changed) co_return;
  ++job.counts.changed;
  job.tell({Step::Action::change, file.from, file.to});
}

}  // namespace dfs::trees
