// A mount is two processes. The worker serves the kernel. The keeper holds the connection and the
// kept memory, and starts a successor when the worker dies or hangs. See actors/mount/keeper.md.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace dfs::cli {

struct KeeperSettings {
  bool foreground = false;
  uint64_t memory_bytes = 0;
  std::vector<std::string> words;  // of the command line; successors show them too
  // These run in a copy of this process, and in the keeper itself.
  std::function<int(int socket)> first_worker;
  std::function<void(const std::string& why)> gives_up;
};

// Call it before any thread exists. In the foreground it returns the exit status of the last
// worker. Else it returns 0 as soon as the mount is there.
int run_kept(const KeeperSettings& settings);

}  // namespace dfs::cli
