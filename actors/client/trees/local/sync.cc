#include "actors/client/trees/local/sync.h"

#include <unistd.h>

#include "actors/client/trees/local/route.h"
#include "actors/client/trees/steady_moment.h"

namespace dfs::trees {

namespace {

class Sync {
 public:
  Sync(Route& route, const SyncOrder& order)
      : route_(route),
        job_(route.job),
        counts_(route.job.counts),
        order_(order),
        target_(route.target()),
        failed_before_(counts_.failed) {}

  Task<Result<void>> run();

 private:
  using Action = Step::Action;
  using Steps = std::vector<SyncStep>;

  Task<Result<bool>> look_at_roots();
  Task<SyncPlan> plan(bool target_exists);
  void tell(Action action, const SyncStep& step) const;
  Task<void> pretend(const SyncPlan& plan);
  Task<void> describe(const SyncStep& step, PlacedDirectory& directory);
  Task<std::vector<PlacedDirectory>> directories_of(const Steps& steps);
  Steps reachable(Steps steps) const;
  Task<void> copy(Steps steps);
  Task<void> link(Steps steps);
  Task<void> change(const SyncStep& step);
  Task<void> remove_all(const Steps& steps);
  Task<void> carry_out(const SyncPlan& plan);

  std::string target_of(const std::string& relative) const {
    return route_.destination().path_of(relative);
  }
  void fail(const std::string& relative, const Error& error) {
    ++counts_.failed;
    (void)job_.fail(target_of(relative), error);
  }

  Route& route_;
  Job& job_;
  Counts& counts_;
  const SyncOrder& order_;
  Target& target_;
  const uint64_t failed_before_;
};

// Whether the target is there; the source must be, and both are directories.
Task<Result<bool>> Sync::look_at_roots() {
  const std::string& from = route_.source().root;
  DFS_AWAIT_VALUE(const std::optional<InodeInfo> source, route_.source().find(from));
  DFS_AWAIT_VALUE(const std::optional<InodeInfo> target, route_.destination().find(target_of("")));
  if (!source)
    co_return Error{Code::not_found, "there is no source " + from + "; nothing was done"};
  if (source->type != FileType::directory || (target && target->type != FileType::directory)) {
    co_return Error{Code::not_directory,
                    "sync wants two directories; for one file there are put and get"};
  }
  co_return target.has_value();
}

Task<SyncPlan> Sync::plan(bool target_exists) {
  const bool gives_owners = route_.up ? job_.client.is_administrator() : ::geteuid() == 0;
  const SyncRules rules{order_.by_checksum, order_.remove, order_.newer, order_.filter,
                        gives_owners};
  const auto failed = [this](const std::string& path, const Error& error) {
    fail(path, error);
    return !job_.over();
  };
  const auto each = [this](size_t count, std::function<Task<void>(size_t)> step) {
    return job_.each(count, job_.jobs, std::move(step));
  };
  return plan_sync(route_.source(), route_.destination(), target_exists, rules,
                   {job_.client.scope(), job_.walk_rules(), failed, each});
}

void Sync::tell(Action action, const SyncStep& planned) const {
  Step step{action, {}, target_of(planned.path), planned.target, planned.why};
  step.directory = planned.directory;
  step.whole = planned.whole;
  step.report.bytes = planned.bytes;
  job_.tell(std::move(step));
}

Task<void> Sync::pretend(const SyncPlan& plan) {
  const std::array<std::pair<Action, const Steps*>, 5> lists = {
      {{Action::remove, &plan.clears},
       {Action::make, &plan.directories},
       {Action::copy, &plan.copies},
       {Action::link, &plan.links},
       {Action::change, &plan.attributes}}};
  for (const auto& list : lists) {
    for (const SyncStep& step : *list.second) {
      tell(list.first, step);
      DFS_AWAIT(job_.keep_pace());
    }
  }
  counts_.files += plan.copies.size();
  counts_.links += plan.links.size();
  counts_.changed += plan.attributes.size();
  for (const SyncStep& step : plan.copies) counts_.bytes += step.bytes;
  if (counts_.failed == failed_before_) counts_.removed += plan.clears.size();
  DFS_AWAIT(remove_all(plan.removals));
}

Task<void> Sync::describe(const SyncStep& step, PlacedDirectory& directory) {
  Result<Told> told = DFS_AWAIT(route_.source().told_of(step.path));
  if (!told) co_return fail(step.path, told.error());
  directory.told = std::move(*told);
  directory.is_there = true;
}

Task<std::vector<PlacedDirectory>> Sync::directories_of(const Steps& steps) {
  std::vector<PlacedDirectory> directories;
  for (const SyncStep& step : steps) directories.push_back({target_of(step.path)});
  const auto step = [&](size_t i) { return describe(steps[i], directories[i]); };
  DFS_AWAIT(job_.each(steps.size(), job_.requests_at_once(), step));
  co_return directories;
}

Sync::Steps Sync::reachable(Steps steps) const {
  std::erase_if(steps,
                [&](const SyncStep& one) { return target_.is_cut_off(target_of(one.path)); });
  return steps;
}

Task<void> Sync::copy(Steps steps) {
  std::vector<Move> moves;
  for (const SyncStep& step : steps) {
    // A transfer would follow the link that is there, or write to the device.
    if (step.replaces_other && !job_.over()) {
      const Result<void> removed = DFS_AWAIT(target_.remove(target_of(step.path), false));
      if (!removed) {
        fail(step.path, removed.error());
        continue;
      }
    }
    moves.push_back({route_.places_of(step.path), step.bytes});
  }
  // The files that an outage keeps from their turn have failed too.
  const uint64_t settled = counts_.files + counts_.failed + moves.size();
  DFS_AWAIT(route_.move(std::move(moves), true));
  counts_.failed = settled - counts_.files;
}

Task<void> Sync::link(Steps steps) {
  std::vector<PlacedLink> links;
  for (const SyncStep& step : steps) {
    if (job_.over()) break;
    Result<Told> told = DFS_AWAIT(route_.source().told_of(step.path));
    if (!told) {
      fail(step.path, told.error());
      continue;
    }
    tell(Action::link, step);
    links.push_back({target_of(step.path), step.target, std::move(*told)});
  }
  const uint64_t failed = DFS_AWAIT(target_.link(std::move(links)));
  counts_.failed += failed;
}

Task<void> Sync::change(const SyncStep& step) {
  const Instant begun = job_.now();
  const std::string path = target_of(step.path);
  const Result<Told> told = DFS_AWAIT(route_.source().told_of(step.path));
  Result<void> set = told ? Result<void>() : told.error();
  if (set) set = DFS_AWAIT(target_.set(path, FileType::file, *told));
  if (!set) {
    ++counts_.failed;
    co_return job_.fail_step(path, set.error(), begun);
  }
  job_.step_done();
  ++counts_.changed;
  tell(Action::change, step);
}

// No later run could read a file with a customer's key. So it must not hold the removals back.
Task<void> Sync::remove_all(const Steps& steps) {
  if (counts_.failed > failed_before_ + job_.lacked_keys()) {
    if (!steps.empty() && order_.removes_nothing) order_.removes_nothing();
    co_return;
  }
  for (const SyncStep& step : steps) {
    if (job_.over()) co_return;
    Result<void> removed;
    if (!order_.dry_run) removed = DFS_AWAIT(target_.remove(target_of(step.path), step.whole));
    if (!removed) {
      fail(step.path, removed.error());
      continue;
    }
    ++counts_.removed;
    tell(Action::remove, step);
    DFS_AWAIT(job_.keep_pace());
  }
}

Task<void> Sync::carry_out(const SyncPlan& plan) {
  // Those that are closed to their owner are open until finish().
  std::vector<PlacedDirectory> opened = DFS_AWAIT(directories_of(plan.closed));
  const bool ready = DFS_AWAIT(target_.make(opened));
  DFS_AWAIT(remove_all(plan.clears));
  std::vector<PlacedDirectory> made = DFS_AWAIT(directories_of(plan.directories));
  bool all_made = false;
  if (ready) all_made = DFS_AWAIT(target_.make(made));
  if (!all_made) ++counts_.failed;
  if (ready && !job_.over()) {
    for (const SyncStep& step : reachable(plan.directories)) tell(Action::make, step);
    DFS_AWAIT(copy(reachable(plan.copies)));
    DFS_AWAIT(link(reachable(plan.links)));
    const Steps changes = reachable(plan.attributes);
    const auto step = [&](size_t i) { return change(changes[i]); };
    DFS_AWAIT(job_.each(changes.size(), job_.requests_at_once(), step));
  }
  if (!job_.over()) DFS_AWAIT(remove_all(plan.removals));
  DFS_AWAIT(target_.finish(std::move(made)));
  std::vector<PlacedDirectory> finished = DFS_AWAIT(directories_of(plan.finished));
  DFS_AWAIT(target_.finish(std::move(finished)));
}

Task<Result<void>> Sync::run() {
  const Result<bool> target_exists = DFS_AWAIT(look_at_roots());
  if (!target_exists) co_return job_.fail("", target_exists.error());
  const SyncPlan steps = DFS_AWAIT(plan(*target_exists));
  if (job_.over()) co_return job_.outcome();
  job_.tracker.begun = true;
  job_.leave_out(LeftOut::special, steps.others);
  counts_.same += steps.unchanged;
  DFS_AWAIT(order_.dry_run ? pretend(steps) : carry_out(steps));
  co_return job_.outcome();
}

}  // namespace

Task<Result<void>> sync(Client& client, Places roots, SyncOrder order, Tracker& tracker) {
  Job job(client, tracker, order.transfer.jobs, order.transfer.stale);
  order.attributes.replaced = true;
  Result<std::string> real =
      DFS_AWAIT(client.resolve(ResolvePath{roots.remote, job.stale, order.transfer.at}));
  if (!real) co_return job.fail(roots.remote, real.error());
  roots.remote = std::move(*real);
  if (!job.stale) {
    const Result<void> whole =
        DFS_AWAIT(check_whole_moment(client, order.transfer.at, roots.remote));
    if (!whole) co_return job.fail(roots.remote, whole.error());
  }
  Route route(job, roots, order, order.up, true);
  Sync flow(route, order);
  co_return DFS_AWAIT(flow.run());
}

}  // namespace dfs::trees
