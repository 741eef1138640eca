#include "cli/kube/node/upkeep.h"

#include <iostream>

#include "actors/client/paths.h"
#include "broker/log.h"
#include "cli/kube/node/mount_logs.h"
#include "cli/kube/node/mount_trial.h"
#include "cli/local/mount_table.h"
#include "messages/feature_levels.h"

namespace dfs::kube {

namespace {

Task<Result<void>> check_level_of_heads(Client& client, std::string root) {
  DFS_AWAIT_VALUE(const OpenMountReply opened, try_mount(client, root));
  if (opened.level >= kFeatureLevel) co_return Result<void>();
  co_return Error{Code::unsupported, "the heads run an earlier release; upgrade them"};
}

}  // namespace

Result<void> Upkeep::begin() {
  DFS_CHECK(house_.open());
  DFS_VALUE(is_installed_, house_.has_this_program(program_));
  is_installed_ |= !house_.has_program();
  // A new image may have other libraries for the same program.
  return is_installed_ ? house_.install(program_) : Result<void>();
}

void Upkeep::renew_files() const {
  Result<void> renewed = house_.renew_name_service();
  const Result<Credentials> credentials = link_.credentials();
  if (renewed && credentials) renewed = house_.renew_credentials(*credentials);
  if (!renewed) log_event(Level::warn, "driver", renewed.error().text);
  for (const std::string& folder : house_.folders()) {
    const std::vector<std::string> lines = take_log_lines(folder);
    if (lines.empty()) continue;
    const std::optional<cli::LocalMount> mounted = cli::mount_at(folder + kFolderMountPoint);
    const std::string name = mounted ? mounted->path : base_name(folder);
    for (const std::string& line : lines) std::cerr << line + " volume=" + name + "\n";
  }
}

void Upkeep::upgrade() {
  if (is_installed_) return;
  Result<void> done =
      link_.run<void>([&](Client& client) { return check_level_of_heads(client, root_); });
  if (done) done = house_.install(program_);
  is_installed_ = done.ok();
  if (done) return log_event(Level::info, "driver", "the mounts get the program of this image");
  if (std::exchange(told_, done.error().text) != done.error().text)
    log_event(Level::warn, "driver", "the mounts keep their program", {{"why", told_}});
}

}  // namespace dfs::kube
