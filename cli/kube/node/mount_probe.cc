#include "cli/kube/node/mount_probe.h"

#include <thread>

#include "actors/volumes/provisioner.h"
#include "broker/backoff.h"
#include "cli/local/mount_question.h"

namespace dfs::kube {

namespace {

Result<MountLook> look_now(const std::string& directory, const char* question) {
  MountLook look;
  DFS_VALUE(look.status, cli::ask_mount(directory, question));
  // The answer to statfs comes from the heads. So only the usual question waits for it.
  if (question == std::string_view(mount::kStatusXattr)) ::statvfs(directory.c_str(), &look.space);
  return look;
}

}  // namespace

Result<MountLook> MountProbe::look(const cli::LocalMount& mounted, Duration longest,
                                   const char* question) {
  std::unique_lock lock(guard_);
  std::erase_if(asked_, [](const auto& each) {
    return each.second.wait_for(Duration::zero()) == std::future_status::ready;
  });
  auto [entry, is_new] = asked_.try_emplace(mounted.device + question);
  if (is_new) {
    std::packaged_task<Result<MountLook>()> task(
        [directory = mounted.directory, question] { return look_now(directory, question); });
    entry->second = task.get_future();
    std::thread(std::move(task)).detach();
  }
  const std::shared_future<Result<MountLook>> answer = entry->second;
  lock.unlock();
  if (answer.wait_for(longest) == std::future_status::ready) return answer.get();
  return Error{Code::timeout, "the mount does not answer"};
}

bool MountProbe::drain(const cli::LocalMount& mounted, Duration longest) {
  const Instant end = steady_now() + longest;
  for (Backoff pauses(std::chrono::milliseconds(2), std::chrono::milliseconds(200));;) {
    const Result<MountLook> seen = look(mounted, end - steady_now(), mount::kDrainXattr);
    if (!seen || seen->status.is_settled || steady_now() >= end)
      return seen && seen->status.is_settled;
    std::this_thread::sleep_for(pauses.next());
  }
}

std::string trouble_of(const Result<MountLook>& look) {
  if (look.code() == Code::io_error) {
    return "both processes of the mount have ended; delete the pod, and its successor gets a new "
           "mount";
  }
  if (!look) return "the mount does not answer; check the load of the node, and the ZDFS cluster";
  const mount::MountStatus& status = look->status;
  if (!status.fenced.empty()) {
    return status.fenced + "; delete the pod, and its successor gets a new mount";
  }
  if (!status.failure.empty()) {
    return "changes were lost: " + status.failure +
           "; read the log of the driver on this node, and run dfsctl mount resume in its pod";
  }
  if (!status.connected) {
    return "the mount waits for the ZDFS cluster; check that its servers run, and that this node "
           "reaches them";
  }
  if (!status.troubles.empty()) return status.troubles.front();
  const struct statvfs& space = look->space;
  if (volumes::is_nearly_full(space.f_blocks * space.f_frsize, space.f_bavail * space.f_frsize)) {
    return "the volume is full; remove files, or raise the size of its claim";
  }
  return "";
}

}  // namespace dfs::kube
