#include "cli/commands/links.h"

#include <unistd.h>

namespace dfs::cli {

std::string name_for_now(const std::string& path) {
  return join_path(parent_path(path), ".link-" + std::to_string(::getpid()) + "-" +
                                          std::to_string(steady_now().time_since_epoch().count()));
}

Result<void> place_link(Context& context, const Link& link) {
  const auto make = [&](const std::string& path) {
    return context.session().run<MakeLinkReply>(
        [&](Client& client) { return client.make_link(path, link.target); });
  };
  auto made = make(link.path);
  if (made) return {};
  if (made.code() != Code::exists) return made.error();
  auto there = context.stat(link.path, Moment());
  if (there && there->type == FileType::link && there->target == link.target) return {};
  const std::string beside = name_for_now(link.path);
  made = make(beside);
  if (!made) return made.error();
  auto renamed = context.session().rename(beside, link.path);
  if (renamed) return {};
  (void)context.session().remove(beside);
  return renamed.error();
}

Result<std::string> real_path(Context& context, const std::string& path) {
  return context.session().run<std::string>([&](Client& client) {
    return client.resolve(ResolvePath{path, context.stale, context.at});
  });
}

Result<std::string> real_place(Context& context, const std::string& path) {
  if (path == "/") return path;
  auto above = context.session().run<std::string>([&](Client& client) {
    return client.resolve(ResolvePath{parent_path(path), false, Moment()});
  });
  if (!above) return above;
  return join_path(*above, base_name(path));
}

std::string pretended(const Context& context, const Link& link) {
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", link.path).add("target", link.target);
    return line.add("dry_run", true).str();
  }
  return "would link " + Context::shown(link.path) + " -> " + Context::shown(link.target);
}

}  // namespace dfs::cli
