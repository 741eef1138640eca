#include "cli/kube/node/volume_mounts.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <thread>

#include "actors/client/descriptor.h"
#include "actors/client/paths.h"
#include "broker/log.h"
#include "broker/whole_file.h"
#include "cli/kube/node/group_change.h"
#include "cli/kube/node/mount_start.h"
#include "cli/kube/node/mount_trial.h"
#include "messages/doors/fences.h"
#include "messages/feature_levels.h"

namespace dfs::kube {

namespace {

using std::chrono::seconds;

constexpr Duration kTurnAwaited = seconds(30);
constexpr Duration kMountAnswers = seconds(10);
constexpr Duration kSessionAwaited = seconds(15);
constexpr Duration kSessionPause = std::chrono::milliseconds(250);
constexpr Duration kDrainAwaited = seconds(10);
// A detached mount may still send changes, and writes its log meanwhile.
constexpr Duration kFolderKept = std::chrono::hours(1);

Error given_up() {
  return {Code::cancelled, "kubelet no longer waits for this call"};
}

// These two never touch a mount, so they work when it is dead or stands still.
std::optional<cli::LocalMount> top_mount(const std::vector<cli::LocalMount>& all,
                                         const std::string& directory) {
  const auto found = std::find_if(all.rbegin(), all.rend(),
                                  [&](const auto& each) { return each.directory == directory; });
  return found == all.rend() ? std::nullopt : std::optional(*found);
}

Result<void> detach_all(const std::string& directory) {
  while (cli::mount_at(directory)) {
    if (::umount2(directory.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0)
      return local_error("cannot unmount", directory, errno);
  }
  return {};
}

// Two mounts of kubelet's directory in the container would show the mount of the node twice.
bool has_pods(const std::vector<cli::LocalMount>& all, const cli::LocalMount& own) {
  const std::string ending = base_name(parent_path(own.directory)) + kFolderMountPoint;
  return std::ranges::any_of(all, [&](const cli::LocalMount& each) {
    return each.device == own.device && !each.directory.ends_with(ending);
  });
}

}  // namespace

// The right to start or end the mount in one folder.
class VolumeMounts::Turn {
 public:
  Turn(VolumeMounts& owner, std::string folder, Duration patience)
      : owner_(owner), folder_(std::move(folder)) {
    std::unique_lock lock(owner_.turns_);
    is_taken_ = owner_.turn_ended_.wait_for(lock, patience,
                                            [&] { return owner_.at_work_.insert(folder_).second; });
  }
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;
  ~Turn() {
    const std::lock_guard lock(owner_.turns_);
    if (is_taken_) owner_.at_work_.erase(folder_);
    owner_.turn_ended_.notify_all();
  }
  bool is_taken() const { return is_taken_; }

 private:
  VolumeMounts& owner_;
  const std::string folder_;
  bool is_taken_ = false;
};

Result<void> VolumeMounts::publish(const Publication& wanted) {
  if (!places_.contains(wanted.handle)) {
    return {Code::not_found, "the volumeHandle " + wanted.handle + " is no directory below " +
                                 places_.root() + "; correct it in the PersistentVolume"};
  }
  const Turn turn(*this, house_.folder_of(wanted.handle), kTurnAwaited);
  if (!turn.is_taken()) {
    return {Code::busy, "an earlier call still mounts this volume, or gives it its fsGroup"};
  }
  const std::optional<cli::LocalMount> present = cli::mount_at(wanted.target);
  if (present ? present->path != wanted.handle || present->read_only != wanted.options.read_only
              : !cli::source_of_mount(wanted.target).empty()) {
    return {Code::exists, wanted.target + " has another mount"};
  }
  const bool is_sole = wanted.writers != Writers::any && !wanted.options.read_only;
  // kubelet repeats the call for a pod that runs. That pod must not take the volume back.
  if (present && is_sole) {
    const Result<MountLook> look = await_session(*present);
    const bool has_ended = look ? !look->status.fenced.empty() : look.code() == Code::io_error;
    if (has_ended) return {Code::denied, trouble_of(look)};
    DFS_CHECK(look);
  }
  DFS_VALUE(const OpenMountReply found, find_directory(wanted.handle));
  DFS_VALUE(const cli::LocalMount source, live_mount(wanted, found.root.ino));
  if (present && present->device == source.device) return {};
  if (is_sole && found.level >= kFencingLevel) DFS_CHECK(fence_former_writer(source, wanted));
  if (wanted.group && !wanted.options.read_only)
    DFS_CHECK(give_to_group(source.directory, *wanted.group));
  return attach(source, wanted);
}

Result<OpenMountReply> VolumeMounts::find_directory(const std::string& handle) {
  Result<OpenMountReply> tried =
      link_.run<OpenMountReply>([&](Client& client) { return try_mount(client, handle); });
  if (tried.code() == Code::not_found || tried.code() == Code::not_directory ||
      tried.code() == Code::is_link) {
    return Error{Code::not_found,
                 tried.error().text + "; make that directory, or correct the volumeHandle"};
  }
  return tried;
}

// A mount hears of a fence or a restore only with its next answer. So the heads must confirm it.
Result<MountLook> VolumeMounts::await_session(const cli::LocalMount& mounted) {
  for (const Instant end = steady_now() + kSessionAwaited; steady_now() < end;) {
    Result<MountLook> look = probe_.look(mounted, kMountAnswers);
    if (!look || !look->status.fenced.empty()) return look;
    const auto ask = [&](Client& client) { return has_session(client, look->status.mount); };
    DFS_VALUE(const bool lives, link_.run<bool>(ask));
    if (lives && look->status.connected) return look;
    std::this_thread::sleep_for(kSessionPause);
  }
  return Error{Code::unavailable,
               "the mount of this volume does not reach the cluster; if that lasts, delete its "
               "pods on this node"};
}

Result<std::string> VolumeMounts::flaw_of(const cli::LocalMount& present, const Publication& wanted,
                                          Ino directory) {
  using Flaw = std::string;
  if (wanted.writers == Writers::one_pod && !wanted.options.read_only &&
      !cli::mount_at(wanted.target)) {
    return Flaw("a volume for one pod goes to another pod; the former one loses it");
  }
  const Result<MountLook> look = await_session(present);
  if (look.code() == Code::io_error) return Flaw("a mount has died; its pods must restart");
  // A second mount would fence the other pods of a volume for one node.
  if (look.code() == Code::unavailable && wanted.writers == Writers::any) {
    return Flaw("a mount does not reach the cluster; new pods get another one");
  }
  if (look.code() == Code::timeout) return Error{Code::unavailable, trouble_of(look)};
  DFS_CHECK(look);
  if (!look->status.fenced.empty()) return Flaw("a mount is fenced; its pods must restart");
  // A mount follows its directory through a rename or a removal. A new pod must not.
  const auto mounted = read_whole_file(house_.folder_of(wanted.handle) + kFolderInode);
  if (mounted && *mounted == std::to_string(directory)) return Flaw();
  return Flaw("another directory has the path of a volume; its pods keep the former one");
}

Result<void> VolumeMounts::fence_former_writer(const cli::LocalMount& source,
                                               const Publication& wanted) {
  const Result<MountLook> look = probe_.look(source, kMountAnswers);
  if (!look) return {Code::unavailable, trouble_of(look)};
  if (wanted.is_given_up()) return given_up();
  const BecomeSoleWriter request{look->status.mount};
  const auto ask = [&](Client& client) { return ask_monitor(client, request); };
  DFS_VALUE(const MountsFenced fenced, link_.run<MountsFenced>(ask));
  for (const MountView& former : fenced.mounts) {
    log_event(Level::warn, "driver", "the former writer is fenced",
              {{"volume", wanted.handle}, {"host", former.host}});
  }
  return {};
}

Result<cli::LocalMount> VolumeMounts::live_mount(const Publication& wanted, Ino directory) {
  const std::string folder = house_.folder_of(wanted.handle);
  const std::string point = folder + kFolderMountPoint;
  if (const std::optional<cli::LocalMount> present = cli::mount_at(point)) {
    DFS_VALUE(const std::string flaw, flaw_of(*present, wanted, directory));
    if (flaw.empty()) return *present;
    log_event(Level::error, "driver", flaw, {{"volume", wanted.handle}});
    DFS_CHECK(detach_all(point));
  }
  for (const std::string& path : {folder, point}) {
    if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
      return local_error("cannot make", path, errno);
  }
  std::ofstream(folder + kFolderInode) << directory;
  DFS_VALUE(const Credentials credentials, link_.credentials());
  const Result<void> started =
      start_mount(house_, credentials, wanted.handle, wanted.options.settings);
  if (!started) return link_.with_advice(started.error());
  const std::optional<cli::LocalMount> fresh = cli::mount_at(point);
  if (!fresh) return Error{Code::local_io, "the new mount has ended at once; see the driver's log"};
  if (const Result<std::string> warning = read_whole_file(folder + kFolderWarning))
    log_event(Level::error, "driver", *warning, {{"volume", wanted.handle}});
  log_event(Level::info, "driver", "mounted", {{"volume", wanted.handle}});
  return *fresh;
}

// The bind mount has its flags before a pod can see it.
Result<void> VolumeMounts::attach(const cli::LocalMount& source, const Publication& wanted) {
  const Descriptor bind(
      ::open_tree(AT_FDCWD, source.directory.c_str(), OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC));
  mount_attr flags{};
  if (wanted.options.read_only) flags.attr_set |= MOUNT_ATTR_RDONLY;
  if (wanted.options.no_exec) flags.attr_set |= MOUNT_ATTR_NOEXEC;
  flags.propagation = MS_PRIVATE;  // what kubelet mounts inside is for this pod only
  if (!bind.is_open() ||
      ::mount_setattr(bind.get(), "", AT_EMPTY_PATH, &flags, sizeof flags) != 0) {
    Error refusal = local_error("cannot clone the mount of", wanted.handle, errno);
    refusal.text += "; the driver needs Linux 5.12";
    return refusal;
  }
  // The mount may have ended since the last look. The clone then is the empty folder on the node.
  struct statx cloned {};
  ::statx(bind.get(), "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, 0, &cloned);
  if (std::to_string(cloned.stx_dev_major) + ":" + std::to_string(cloned.stx_dev_minor) !=
      source.device) {
    return {Code::unavailable, "the mount has just ended; the next attempt makes a new one"};
  }
  const std::lock_guard lock(targets_);
  if (wanted.is_given_up()) return given_up();
  DFS_CHECK(detach_all(wanted.target));  // a dead mount of this volume
  if (::mkdir(wanted.target.c_str(), 0) != 0 && errno != EEXIST) {
    return local_error("cannot make", wanted.target, errno);
  }
  if (::move_mount(bind.get(), "", AT_FDCWD, wanted.target.c_str(), MOVE_MOUNT_F_EMPTY_PATH) != 0) {
    return local_error("cannot mount", wanted.target, errno);
  }
  return {};
}

Result<void> VolumeMounts::unpublish(const std::string& handle, const std::string& target) {
  {
    const std::lock_guard lock(targets_);
    DFS_CHECK(detach_all(target));
    if (::rmdir(target.c_str()) != 0 && errno != ENOENT)
      return local_error("cannot remove", target, errno);
  }
  const std::string folder = house_.folder_of(handle);
  // Another call may wait for the cluster. The sweep comes after it.
  if (const Turn turn(*this, folder, seconds(1)); turn.is_taken()) release(folder);
  return {};
}

// Needs the turn.
void VolumeMounts::release(const std::string& folder) {
  const std::vector<cli::LocalMount> all = cli::local_mounts();
  const std::optional<cli::LocalMount> own = top_mount(all, folder + kFolderMountPoint);
  if (!own || has_pods(all, *own)) return;
  const bool has_arrived = probe_.drain(*own, kDrainAwaited);
  ::utimensat(AT_FDCWD, folder.c_str(), nullptr, 0);
  const Result<void> detached = detach_all(own->directory);
  if (!detached) return log_event(Level::warn, "driver", detached.error().text);
  log_event(has_arrived ? Level::info : Level::warn, "driver",
            has_arrived ? "unmounted" : "unmounted; the cluster may not have its last changes yet",
            {{"volume", own->path}});
}

Result<VolumeState> VolumeMounts::state(const std::string& handle, const std::string& target) {
  const std::optional<cli::LocalMount> mounted = cli::mount_at(target);
  if (!mounted || mounted->path != handle) {
    return Error{Code::not_found, "the volume " + handle + " is not mounted at " + target};
  }
  const Result<MountLook> look = probe_.look(*mounted, kMountAnswers);
  VolumeState state;
  if (look) state.space = look->space;
  state.trouble = trouble_of(look);
  const Result<std::string> warning = read_whole_file(house_.folder_of(handle) + kFolderWarning);
  if (state.trouble.empty() && warning) state.trouble = *warning;
  return state;
}

void VolumeMounts::sweep() {
  namespace fs = std::filesystem;
  const std::vector<cli::LocalMount> all = cli::local_mounts();
  for (const std::string& folder : house_.folders()) {
    const std::optional<cli::LocalMount> own = top_mount(all, folder + kFolderMountPoint);
    if (own && has_pods(all, *own)) continue;
    const Turn turn(*this, folder, Duration::zero());
    if (!turn.is_taken()) continue;
    if (own) release(folder);
    std::error_code error;
    const bool is_old =
        fs::file_time_type::clock::now() - fs::last_write_time(folder, error) > kFolderKept;
    // rmdir fails for a mount point. So the removal of the rest never enters a volume.
    const bool is_empty =
        is_old && !error && (::rmdir((folder + kFolderMountPoint).c_str()) == 0 || errno == ENOENT);
    if (is_empty) fs::remove_all(folder, error);
  }
}

}  // namespace dfs::kube
