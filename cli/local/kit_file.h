// The kit of a vault, and what goes with it, as files on this machine. These calls block.
#pragma once

#include <string>

#include "actors/client/recovery/vault_kit.h"

namespace dfs::cli {

// The first line of `file`. Without a file it asks on the terminal; for a new kit it asks twice.
Result<std::string> read_passphrase(const std::string& file, bool is_new);
Result<VaultKey> read_vault_key(const std::string& path);
Result<VaultKit> read_kit(const std::string& path, const std::string& passphrase_file);

// Durable on return, and read back. It replaces only a kit for the same vault; for any other file
// it fails with `exists`.
Result<void> write_kit(const std::string& path, const VaultKit& kit, const std::string& passphrase);

}  // namespace dfs::cli
