// The command line of mount.zdfs, as mount(8) writes it: PATH DIR [-fnsv] [-o OPTIONS].
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::cli {

struct MountArguments {
  std::vector<std::string> places;    // PATH and DIR
  std::vector<std::string> settings;  // as flags: "--broker=tcp://head:7000"
  std::string kernel_options;         // "ro,noexec"
  bool fake = false;                  // -f: check, and mount nothing
};

// Sorts the options: those of the kernel, those that only mount(8) and systemd read, and settings.
Result<MountArguments> read_mount_arguments(const std::vector<std::string>& words);

}  // namespace dfs::cli
