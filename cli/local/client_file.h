// The files in which a client finds its cluster, when the command line names no file.
#pragma once

#include <string>

#include "broker/config.h"
#include "messages/cluster/servers.h"

namespace dfs::cli {

inline constexpr const char* kSystemClientFile = "/etc/zdfs/client.conf";
// $XDG_CONFIG_HOME/zdfs/client.conf, or ~/.config/zdfs/client.conf; empty when neither is known.
std::string user_client_file();

// Settings::complete(), and then the user's file and the system's. It skips a file once the cluster
// is chosen, by --config, `cluster-key` or `insecure`. So settings of two clusters never mix.
Result<void> complete_client_settings(Settings& settings);

// The file that has given `broker` its value; empty if none has.
std::string file_of_brokers(const Settings& settings);
// Its `broker` and `cluster-key`. `usage`.
Result<ClusterCard> read_client_file(const std::string& path);

// Makes the file name this cluster, and keeps its other lines. A card without keys means an
// insecure cluster. A new file begins with `comment`. Everybody can read the file. `local_io`.
Result<void> write_client_file(const std::string& path, const ClusterCard& card,
                               const std::string& comment);

}  // namespace dfs::cli
