// A new disk in the place of a storage node's old one.
#pragma once

#include <string>
#include <vector>

#include "broker/keys.h"

namespace CLI {
class App;
}

namespace dfs::cli {

// `dfsd new-disk`; it leaves its exit status in `status`.
void add_new_disk_command(CLI::App& app, int& status);

// Does the work of that command for the directories whose disks are mounted and surely new. Call it
// before anything is written into them.
void accept_new_disks(const std::vector<std::string>& directories);
// The operator names the data directory of a server, and its node has a folder there.
void accept_new_disks_of_server(const std::vector<std::string>& directories);

// Writes the node's key into each of its directories, so that the key outlives any one disk.
void spread_node_key(const std::vector<std::string>& directories, const KeyPair& key);

}  // namespace dfs::cli
