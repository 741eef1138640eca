// A copy of the keys of the heads on this machine. These calls block.
#pragma once

#include <string>

#include "messages/cluster/servers.h"
#include "messages/result.h"

namespace dfs::cli {

// `path` is a file of `dfsctl cluster save-keys`, or a key directory of a head. A directory has
// only the keys.
Result<SavedKeys> read_key_copy(const std::string& path);

// `invalid` if a copy there would be lost together with the cluster.
Result<void> check_place_of_key_copy(const std::string& path);

// Durable on return, and only its owner can read it.
Result<void> write_secret_file(const std::string& path, const std::string& text);

// The same. It replaces only a copy whose sealing keys the new one has too; for any other file it
// fails with `exists`.
Result<void> write_key_copy(const std::string& path, const SavedKeys& saved);

}  // namespace dfs::cli
