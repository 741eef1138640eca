// Data on a disk of its own. When that is not mounted, its mount point is an empty directory of the
// system disk, which must not be taken for a new data directory. So the mount is noted elsewhere:
// in the first of $STATE_DIRECTORY, /var/lib/zdfs and ~/.local/state/zdfs that can be written to.
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::cli {

// `not_found` when `path` was on a mount when remember_mount() was told of it, and is on the disk
// below that now, without the data that it had. Makes nothing.
Result<void> check_mounted(const std::string& path);

// Whether another disk is mounted where the data of `path` was, and `path` has no data on it.
bool is_on_new_disk(const std::string& path);

// Those of a daemon's data directories whose disks are there; the error of the first when none is.
Result<std::vector<std::string>> mounted_of(const std::vector<std::string>& directories);

// Notes which mount an existing `path` is on. What cannot be noted is not checked later.
void remember_mount(const std::string& path);

// The mount point that `path` is on, or will be when it is made: "/disk1".
std::string mount_of(const std::string& path);

}  // namespace dfs::cli
