// The command line of mount.zdfs, as mount(8) writes it: zdfs:/PATH DIR [-fnsv] [-o OPTIONS].
#pragma once

#include <sys/mount.h>

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::cli {

inline constexpr uint64_t kDistrustFlags = MS_NOSUID | MS_NODEV;

struct KernelOptions {
  uint64_t flags = kDistrustFlags | MS_NOATIME;  // of mount(2)
  uint64_t named = 0;                            // the flags that an option set or cleared
  std::vector<std::string> labels = {};          // of SELinux: "context=…"
  bool allow_other = false;
  bool allow_root = false;
  bool default_permissions = false;

  bool lets_others_in() const { return allow_other || allow_root; }
  bool checks_rights() const { return default_permissions || lets_others_in(); }
};

struct MountArguments {
  std::vector<std::string> places;    // the source and DIR
  std::vector<std::string> settings;  // as flags: "--broker=tcp://head:7000"
  KernelOptions kernel;
  std::vector<std::string>
      ignored;  // options, each with the reason: "mand: all locks are advisory"
  bool remount = false;
  bool fake = false;    // -f: check, and mount nothing
  bool sloppy = false;  // -s: an unknown option is no error
};

// Sorts the options: those of the kernel, those that a mount ignores, and settings.
Result<MountArguments> read_mount_arguments(const std::vector<std::string>& words);

// mount(8) takes `suid` and `dev` for defaults, and does not pass them to its helper. This finds
// them in `command`, the words of mount(8) itself, and in the line of `directory` in its fstab.
// What the helper was told stays as it is.
void recover_trust(const std::vector<std::string>& command, const std::string& directory,
                   MountArguments& arguments);

// The words of the parent process if that is mount(8); else none.
std::vector<std::string> calling_mount_command();

}  // namespace dfs::cli
