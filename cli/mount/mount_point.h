// Attaches a FUSE connection to a directory, and detaches it. Root calls the kernel itself, and
// other users go through fusermount3.
#pragma once

#include <sys/types.h>

#include <string>

#include "actors/client/descriptor.h"
#include "actors/mount/attachment.h"
#include "cli/mount/mount_arguments.h"

namespace dfs::cli {

class MountPoint {
 public:
  // `path` is in the cluster.
  MountPoint(std::string path, std::string directory, KernelOptions options)
      : path_(std::move(path)), directory_(std::move(directory)), options_(std::move(options)) {}

  // A successor continues this connection, and mounts nothing. It is not open if it has ended.
  void inherit(Descriptor connection, dev_t device);
  int connection() const { return connection_.get(); }
  dev_t device_number() const { return device_; }

  // For FuseDevice::mount(), which must end before this object does.
  mount::Attachment attachment();
  // Unmounts lazily, but only if the directory still shows this mount. The device must go on to
  // serve the kernel meanwhile.
  void detach();

  // "0:52". The kernel gives the number to another mount when this one has ended.
  std::string device() const;
  // A write to this file ends the connection, and never another. Not open if there is none.
  Descriptor open_abort_file() const;

 private:
  Result<int> attach(const mount::MountTerms& terms);
  Result<int> copy_of_connection() const;
  bool is_connected() const;

  const std::string path_;
  const std::string directory_;
  const KernelOptions options_;
  Descriptor connection_;
  dev_t device_ = 0;
  bool is_inherited_ = false;
};

// Gives the mount at `directory` other flags. `suid` and `dev` stay, unless an option names them.
Result<void> remount(const std::string& directory, const KernelOptions& options);

}  // namespace dfs::cli
