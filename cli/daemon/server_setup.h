// dfsd setup: makes this machine a server that systemd runs.
#pragma once

namespace CLI {
class App;
}

namespace dfs::cli {

// The command runs while `app` parses, and leaves its exit status in `status`.
void add_setup_command(CLI::App& app, int& status);

}  // namespace dfs::cli
