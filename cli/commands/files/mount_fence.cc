// mount fence.
#include "actors/client/ask.h"
#include "cli/commands.h"
#include "messages/doors/fences.h"

namespace dfs::cli {

namespace {

int fence_named_mounts(Context& context, const FenceMounts& request) {
  if ((request.mount == 0) == request.host.empty()) {
    return context.fail(
        "", {Code::usage, "name either a mount or --host; dfsctl mount list --all shows both"});
  }
  const auto fenced = context.session().run<MountsFenced>(
      [&](Client& client) { return ask_monitor(client, request); });
  if (!fenced) return context.fail("", fenced.error());
  if (context.json()) {
    context.print(to_json(*fenced));
    return context.status();
  }
  for (const MountView& one : fenced->mounts) {
    context.print("fenced mount " + std::to_string(one.mount) + ": " + printable(one.path) +
                  " at " + printable(one.host) + ":" + printable(one.directory));
  }
  if (fenced->ended > fenced->mounts.size()) {
    context.print("and " + std::to_string(fenced->ended - fenced->mounts.size()) + " more");
  }
  if (fenced->ended == 0) {
    context.warn(std::string("no such mount has a session now. The fence holds for one that comes "
                             "back with exactly this ") +
                 (request.host.empty() ? "number" : "host name"));
  }
  return context.status();
}

void declare_fence_command(Command mount) {
  Command command = mount.add("fence", "stop a mount for good, also one that is cut off",
                              {"dfsctl mount fence 4711", "dfsctl mount fence --host alpha"});
  FenceMounts& request = command.runs(fence_named_mounts);
  command.option("MOUNT", request.mount, "its number in dfsctl mount list --all").whole_number(1);
  command.option("--host", request.host, "all mounts that this machine has made so far");
}
const Registration kFenceCommand("mount", declare_fence_command);

}  // namespace

}  // namespace dfs::cli
