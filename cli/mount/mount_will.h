// The settings of a mount, as a worker leaves them to its successors. These take nothing from
// a file of settings, because it may have changed. A new field needs a default that means "as
// before".
#pragma once

#include <string>

#include "cli/mount/mount_worker.h"

namespace dfs::cli {

struct Will {
  GlobalOptions global;
  MountOptions options;
  std::string ticket;  // in use
  uint64_t device = 0;
  std::string cluster = {};  // its id; empty: not known
};

std::string encode_will(const Will& will);
Result<Will> decode_will(std::string_view bytes);

}  // namespace dfs::cli
