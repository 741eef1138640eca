// The process of a mount that serves the kernel. mount_keeper.h starts it.
#pragma once

#include "actors/mount/heads/mount_session.h"
#include "cli/commands.h"
#include "cli/mount/mount_arguments.h"

namespace dfs::cli {

struct MountOptions {
  mount::MountSettings settings;
  KernelOptions kernel;
  std::string log_file;
  bool foreground = false;
};

// All three return the exit status.
int run_first_worker(Context& context, const MountOptions& options, int socket);
int run_successor();
int refuse_mount(const Error& error);

}  // namespace dfs::cli
