// Disk over the operating system's files.
#pragma once

#include <memory>

#include "actors/disk.h"

namespace dfs {

std::unique_ptr<Disk> make_posix_disk();
// The same, and what it makes is for the user of this process alone: files 0600, directories 0700.
std::unique_ptr<Disk> make_private_disk();

}  // namespace dfs
