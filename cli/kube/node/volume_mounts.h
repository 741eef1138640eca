// The volumes of the pods on one node. The node has one mount for each volume, and each pod gets a
// bind mount of it. The mount table is the only state, so each call may be repeated after a kill.
#pragma once

#include <condition_variable>
#include <functional>
#include <optional>
#include <set>

#include "actors/volumes/volume_record.h"
#include "cli/kube/common/cluster_link.h"
#include "cli/kube/common/mount_options.h"
#include "cli/kube/node/mount_house.h"
#include "cli/kube/node/mount_probe.h"
#include "messages/doors/mounts.h"

namespace dfs::kube {

// Who may write to a volume beside a new pod.
enum class Writers { any, one_node, one_pod };

struct Publication {
  std::string handle;
  std::string target;
  VolumeOptions options = {};
  std::optional<gid_t> group = {};
  std::function<bool()> is_given_up;  // kubelet no longer waits, and may unpublish
  Writers writers = Writers::any;
};

struct VolumeState {
  struct statvfs space = {};  // zeros if the mount does not tell
  std::string trouble = {};   // empty: none
};

// Any thread may call any method. A call that waits delays no other volume.
class VolumeMounts {
 public:
  VolumeMounts(const MountHouse& house, ClusterLink& link, volumes::Places places)
      : house_(house), link_(link), places_(std::move(places)) {}

  // It succeeds only if a live mount of this volume is at the target. `exists`: the target has
  // another mount. `busy`: an earlier call still works on the volume.
  Result<void> publish(const Publication& wanted);
  // It needs no cluster, and deletes nothing but the empty mount point.
  Result<void> unpublish(const std::string& handle, const std::string& target);
  // `not_found` if the volume is not mounted there.
  Result<VolumeState> state(const std::string& handle, const std::string& target);
  // Ends the mounts that no pod has, and removes the folders of mounts that have ended long ago.
  void sweep();

 private:
  class Turn;

  Result<OpenMountReply> find_directory(const std::string& handle);
  Result<cli::LocalMount> live_mount(const Publication& wanted, Ino directory);
  // Why the pod needs another mount than this one. Empty: it does not.
  Result<std::string> flaw_of(const cli::LocalMount& present, const Publication& wanted,
                              Ino directory);
  // Waits until the mount has a session, or is fenced. `unavailable` if it stays away.
  Result<MountLook> await_session(const cli::LocalMount& mounted);
  Result<void> fence_former_writer(const cli::LocalMount& source, const Publication& wanted);
  Result<void> attach(const cli::LocalMount& source, const Publication& wanted);
  void release(const std::string& folder);

  const MountHouse& house_;
  ClusterLink& link_;
  const volumes::Places places_;
  MountProbe probe_;
  std::mutex targets_;  // a target gets its mount, or loses it
  std::mutex turns_;    // guards the next one
  std::set<std::string> at_work_;
  std::condition_variable turn_ended_;
};

}  // namespace dfs::kube
