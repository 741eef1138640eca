// dfsd password: a new password for an administrator, with the key of the heads.
#pragma once

namespace CLI {
class App;
}

namespace dfs::cli {

// The command runs while `app` parses, and leaves its exit status in `status`.
void add_password_command(CLI::App& app, int& status);

}  // namespace dfs::cli
