// sync
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <memory>

#include "actors/client/descriptor.h"
#include "actors/client/trees/local/mover.h"
#include "actors/client/trees/local/sides.h"
#include "actors/client/trees/target.h"
#include "cli/commands.h"
#include "cli/commands/links.h"
#include "cli/commands/lock_choice.h"
#include "cli/commands/walking.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kRemoteMark = "zdfs:";

struct SyncOptions {
  std::vector<std::string> ends;  // source and target
  bool by_checksum = false;
  bool remove = false;
  MoveChoice choice;
  std::shared_ptr<LockChoice> lock;
};

// Lets their owner remove what is in directories that are read-only.
void open_all(const std::string& directory) {
  (void)::chmod(directory.c_str(), 0700);
  const auto entries = list_local(directory);
  if (!entries) return;  // removing it tells why
  for (const LocalEntry& entry : *entries) {
    if (entry.directory()) open_all(join_path(directory, entry.name));
  }
}

class Sync {
 public:
  Sync(Context& context, const SyncOptions& options, const TransferOptions& transfer,
       const std::string& local, const std::string& remote, bool up);

  int run();

 private:
  Result<bool> look_at_ends();
  SyncPlan plan(bool target_exists);
  void show(const std::string& action, const SyncStep& step) const;
  void show_all(const SyncPlan& plan) const;
  Result<Told> told_of(const std::string& relative);
  std::vector<PlacedDirectory> directories_of(const std::vector<SyncStep>& steps);
  uint64_t copy(const std::vector<SyncStep>& steps);
  void link(const std::vector<SyncStep>& steps);
  void set_attributes(const std::vector<SyncStep>& steps);
  Result<void> remove(const SyncStep& step);
  void remove_all(const std::vector<SyncStep>& steps);
  void carry_out(const SyncPlan& plan);
  void fail(const std::string& relative, const Error& error);
  void sum_up(const SyncPlan& plan, Duration elapsed);

  std::string target_of(const std::string& relative) const {
    return up_ ? remote_.path_of(relative) : local_.path_of(relative);
  }
  bool dry_run() const { return options_.choice.dry_run; }

  Context& context_;
  const SyncOptions& options_;
  FileAttributes attributes_;
  LocalSide local_;
  RemoteSide remote_;
  bool up_;  // from here to there
  Mover mover_;
  std::unique_ptr<TreeTarget> target_;
  std::atomic<uint64_t> failed_ = 0;
  uint64_t copied_ = 0;
  std::atomic<uint64_t> changed_ = 0;  // but for their content
  uint64_t bytes_ = 0;
  uint64_t removed_ = 0;
};

Sync::Sync(Context& context, const SyncOptions& options, const TransferOptions& transfer,
           const std::string& local, const std::string& remote, bool up)
    : context_(context),
      options_(options),
      attributes_(context, {options.choice.archive, true}),
      local_(attributes_, local),
      remote_(context, attributes_, remote),
      up_(up),
      mover_(context, transfer, [this](const Move& move, const TransferOptions& own) {
        return up_ ? put_one(context_, attributes_, move, own)
                   : get_one(context_, attributes_, move, own);
      }) {
  if (up) mover_.move_together(put_together(context, attributes_, transfer));
  mover_.tell_no_sum();
  if (context.verbose) mover_.tell_each();
  target_ = up ? remote_target(context, attributes_, mover_.outage())
               : local_target(context, attributes_, mover_.outage());
}

// Whether the target is there; the source must be, and both are directories.
Result<bool> Sync::look_at_ends() {
  auto there = context_.kind_of(remote_.path_of(""));
  if (!there) return there.error();
  std::error_code unknown;
  const fs::file_status status = fs::status(local_.path_of(""), unknown);
  const TargetKind here = fs::is_directory(status) ? TargetKind::directory
                          : fs::exists(status)     ? TargetKind::file
                                                   : TargetKind::missing;
  const TargetKind source = up_ ? here : *there;
  const TargetKind target = up_ ? *there : here;
  const std::string which = up_ ? local_.path_of("") : remote_.path_of("");
  if (source == TargetKind::missing) {
    return Error{Code::not_found, "there is no source " + which + "; nothing was done"};
  }
  if (source == TargetKind::file || target == TargetKind::file) {
    return Error{Code::not_directory,
                 "sync wants two directories; for one file there are put and get"};
  }
  return target == TargetKind::directory;
}

SyncPlan Sync::plan(bool target_exists) {
  const SyncRules rules{options_.by_checksum, options_.remove, options_.choice.newer,
                        options_.choice.filter,
                        up_ ? attributes_.is_administrator() : ::geteuid() == 0};
  SyncSide& source = up_ ? static_cast<SyncSide&>(local_) : remote_;
  SyncSide& target = up_ ? static_cast<SyncSide&>(remote_) : local_;
  const auto failed = [&](const std::string& path, const Error& error) {
    fail(path, error);
    return exit_code_of(error.code) != kExitUnavailable && !context_.interrupted();
  };
  SyncPlan plan = plan_sync(source, target, target_exists, rules, failed);
  const auto steps = [&](size_t count, const std::function<void(size_t)>& step) {
    do_steps(mover_.outage(), count, context_.options.jobs, step);
  };
  settle_doubts(plan, source, target, steps, failed);
  return plan;
}

void Sync::fail(const std::string& relative, const Error& error) {
  ++failed_;
  context_.fail(target_of(relative), error);
}

void Sync::show(const std::string& action, const SyncStep& step) const {
  const std::string path = target_of(step.path);
  if (context_.json()) {
    JsonLine line;
    line.add("command", "sync").add("action", action).add("path", path);
    if (!step.why.empty()) line.add("why", step.why);
    if (step.whole) line.add("whole", true);
    if (!step.target.empty()) line.add("target", step.target);
    return context_.print(line.add("dry_run", dry_run()).str());
  }
  if (!dry_run()) return;
  const std::string why = action == "link" ? " -> " + Context::shown(step.target)
                          : action == "copy"
                              ? "  (" + step.why + ", " + human_bytes(step.bytes) + ")"
                          : action == "change"                 ? "  (" + step.why + ")"
                          : step.whole                         ? "/ with all below"
                          : step.directory || action == "make" ? "/"
                                                               : "";
  context_.print("would " + action + " " + Context::shown(path) + why);
}

void Sync::show_all(const SyncPlan& plan) const {
  for (const SyncStep& step : plan.clears) show("remove", step);
  for (const SyncStep& step : plan.directories) show("make", step);
  for (const SyncStep& step : plan.copies) show("copy", step);
  for (const SyncStep& step : plan.links) show("link", step);
  for (const SyncStep& step : plan.attributes) show("change", step);
}

Result<Told> Sync::told_of(const std::string& relative) {
  return up_ ? local_.told(relative) : remote_.told(relative);
}

std::vector<PlacedDirectory> Sync::directories_of(const std::vector<SyncStep>& steps) {
  std::vector<PlacedDirectory> directories(steps.size());
  do_steps(mover_.outage(), steps.size(), requests_at_once(context_), [&](size_t i) {
    auto told = told_of(steps[i].path);
    directories[i].path = target_of(steps[i].path);
    if (!told) return fail(steps[i].path, told.error());
    directories[i].told = std::move(*told);
    directories[i].is_there = true;
  });
  return directories;
}

// Returns how many were not copied.
uint64_t Sync::copy(const std::vector<SyncStep>& steps) {
  Mover::Moves moves;
  for (const SyncStep& step : steps) {
    // A transfer would follow the link that is there, or write to the device.
    const auto removed = step.replaces_other ? remove(step) : Result<void>();
    if (!removed) {
      fail(step.path, removed.error());
      continue;
    }
    moves.push_back({local_.path_of(step.path), remote_.path_of(step.path), step.bytes, 0, true});
  }
  const uint64_t failed = mover_.run(moves, remote_.path_of(""));
  copied_ = mover_.files_done();
  bytes_ = mover_.bytes_done();
  return failed;
}

void Sync::link(const std::vector<SyncStep>& steps) {
  std::vector<PlacedLink> links;
  for (const SyncStep& step : steps) {
    auto told = told_of(step.path);
    if (!told) {
      fail(step.path, told.error());
      continue;
    }
    if (context_.json()) show("link", step);
    links.push_back({target_of(step.path), step.target, std::move(*told)});
  }
  const uint64_t made = target_->link(links);
  copied_ += made;
  failed_ += links.size() - made;
}

void Sync::set_attributes(const std::vector<SyncStep>& steps) {
  do_steps(mover_.outage(), steps.size(), requests_at_once(context_), [&](size_t i) {
    const Instant begun = steady_now();
    const auto told = told_of(steps[i].path);
    const auto set = told ? target_->set(target_of(steps[i].path), FileType::file, *told)
                          : Result<void>(told.error());
    if (set) {
      mover_.outage().moved();
      ++changed_;
      if (context_.json()) show("change", steps[i]);
    } else if (mover_.outage().counts(set.error(), begun)) {
      fail(steps[i].path, set.error());
    }
  });
}

Result<void> Sync::remove(const SyncStep& step) {
  const std::string path = target_of(step.path);
  if (up_) {
    const auto lock = lock_options(context_, *options_.lock);
    if (!lock) return lock.error();
    auto removed = context_.session().run<RemoveReply>([&](Client& client) {
      return client.remove(Remove{path, step.whole}, *lock);
    });
    if (removed || removed.code() == Code::not_found) return {};
    return removed.error();
  }
  std::error_code error;
  if (step.whole) {
    open_all(path);
    fs::remove_all(path, error);
  } else {
    fs::remove(path, error);
  }
  if (error) return local_error("cannot remove", path, error.value());
  return {};
}

void Sync::remove_all(const std::vector<SyncStep>& steps) {
  if (failed_ > 0 && !steps.empty()) {
    return context_.warn("nothing is removed from the target, for not all was copied");
  }
  for (const SyncStep& step : steps) {
    if (mover_.outage().over()) return;
    if (!dry_run()) {
      auto removed = remove(step);
      if (!removed) {
        fail(step.path, removed.error());
        continue;
      }
      ++removed_;
    }
    if (dry_run() || context_.json()) show("remove", step);
  }
}

void Sync::carry_out(const SyncPlan& plan) {
  // Those that are closed to their owner are open until finish().
  std::vector<PlacedDirectory> opened = directories_of(plan.closed);
  const bool ready = target_->make(opened);
  remove_all(plan.clears);
  std::vector<PlacedDirectory> made = directories_of(plan.directories);
  if (!ready || !target_->make(made)) ++failed_;
  if (ready && !mover_.outage().over()) {
    const auto reachable = [&](std::vector<SyncStep> steps) {
      std::erase_if(steps,
                    [&](const auto& one) { return target_->is_cut_off(target_of(one.path)); });
      return steps;
    };
    for (const SyncStep& step : reachable(plan.directories)) {
      if (context_.json()) show("make", step);
    }
    failed_ += copy(reachable(plan.copies));
    link(reachable(plan.links));
    set_attributes(reachable(plan.attributes));
  }
  if (!mover_.outage().over()) remove_all(plan.removals);
  target_->finish(made);
  target_->finish(directories_of(plan.finished));
}

void Sync::sum_up(const SyncPlan& plan, Duration elapsed) {
  if (dry_run()) {
    copied_ = plan.copies.size() + plan.links.size();
    changed_ = plan.attributes.size();
    removed_ = failed_ == 0 ? plan.clears.size() + plan.removals.size() : 0;
    for (const SyncStep& step : plan.copies) bytes_ += step.bytes;
  }
  if (context_.json()) {
    JsonLine line;
    line.add("command", "sync").add("source", options_.ends[0]).add("target", options_.ends[1]);
    line.add("copied", copied_).add("bytes", bytes_).add("removed", removed_);
    line.add("unchanged", plan.unchanged).add("failed", failed_.load());
    line.add("changed", changed_.load());
    line.add("seconds", std::chrono::duration<double>(elapsed).count());
    return context_.summary(line.add("dry_run", dry_run()).str());
  }
  std::string line = dry_run() ? "sync would copy " : "sync ";
  line += counted(copied_, "file") + "  " + human_bytes(bytes_);
  if (!dry_run()) line += "  in " + human_duration(elapsed) + "  " + human_rate(bytes_, elapsed);
  line += "  " + std::to_string(plan.unchanged) + " unchanged";
  if (changed_ != 0) line += "  " + std::to_string(changed_) + " with another time or mode";
  if (options_.remove) line += "  " + std::to_string(removed_) + " removed";
  if (failed_ != 0) line += "  " + std::to_string(failed_) + " failed";
  // What a dry run says is what it was asked for.
  dry_run() ? context_.print(line) : context_.summary(line);
}

int Sync::run() {
  const auto target_exists = look_at_ends();
  if (!target_exists) return context_.fail("", target_exists.error());
  const Instant begun = steady_now();
  const SyncPlan steps = plan(*target_exists);
  if (context_.interrupted() || context_.status() == kExitUnavailable) return context_.status();
  if (steps.others > 0) attributes_.count(LeftOut::special, steps.others);
  if (dry_run()) {
    show_all(steps);
    remove_all(steps.removals);
  } else {
    carry_out(steps);
  }
  attributes_.tell();
  sum_up(steps, steady_now() - begun);
  return context_.status();
}

int sync(Context& context, const SyncOptions& options) {
  const bool up = options.ends[1].starts_with(kRemoteMark);
  if (up == options.ends[0].starts_with(kRemoteMark)) {
    return context.fail("", Error{Code::usage,
                                  "one of SOURCE and TARGET must be here and the other in the "
                                  "cluster, written as zdfs:/PATH"});
  }
  if (up && !context.at.is_now()) {
    return context.fail("", Error{Code::usage, "--at needs a SOURCE in the cluster"});
  }
  const std::string& local = options.ends[up ? 0 : 1];
  if (local.empty()) return context.fail("", no_local_path());
  const std::string& text = options.ends[up ? 1 : 0];
  auto remote = normal_path(std::string_view(text).substr(kRemoteMark.size()));
  if (!remote) return context.fail(text, remote.error());
  remote = real_path(context, *remote);
  if (!remote) return context.fail(text, remote.error());
  TransferOptions transfer = transfer_options(context);
  auto rate = rate_of(options.choice);
  if (!rate) return context.fail("--bwlimit", rate.error());
  transfer.rate = *rate;
  transfer.resume.wanted = true;
  auto lock = lock_options(context, *options.lock);
  if (!lock) return context.fail("", lock.error());
  if (up) transfer.lock = *lock;
  return Sync(context, options, transfer, local, *remote, up).run();
}

void declare_sync_command(Command dfsctl) {
  Command command = dfsctl.add(
      "sync", "make TARGET hold what SOURCE holds, either way",
      {"dfsctl sync photos zdfs:/photos", "dfsctl sync --delete --dry-run zdfs:/photos photos"});
  SyncOptions& options = command.runs(sync);
  command
      .option("SOURCE TARGET", options.ends,
              "two directories, one of them in the cluster: zdfs:/PATH")
      .exactly(2);
  command.ignored_flag("-r,-t,--recursive,--times", "as always");
  command.flag("-c,--checksum", options.by_checksum,
               "compare contents, also where size and time are the same");
  command.flag("--delete", options.remove,
               "at the end, if all went well, remove what SOURCE does not have");
  add_move_options(command, options.choice);
  add_at_option(command);
  options.lock = add_lock_options(command, true);
  command.notes(
      "What is below SOURCE comes to be below TARGET, with modes and times. A file is copied when\n"
      "size or content differ; the content is compared when the time does. What --exclude leaves\n"
      "out stays as it is on both sides.");
}
const Registration kSyncCommand(Section::transfer, {"sync"}, declare_sync_command);

}  // namespace

}  // namespace dfs::cli
