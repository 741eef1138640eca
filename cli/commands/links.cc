#include "cli/commands/links.h"

namespace dfs::cli {

Result<std::string> real_path(Context& context, const std::string& path) {
  return context.session().run<std::string>([&](Client& client) {
    return client.resolve(ResolvePath{path, context.stale, context.at});
  });
}

}  // namespace dfs::cli
