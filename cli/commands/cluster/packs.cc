// packs, packs on

#include "messages/doors/packs.h"

#include "actors/client/ask.h"
#include "cli/commands.h"

namespace dfs::cli {

namespace {

void print_packing(Context& context, const Packing& state) {
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("on", state.on).add("searching", state.searching);
    line.add("waiting", state.waiting).add("waiting_bytes", state.waiting_bytes);
    line.add("resident", state.resident).add("resident_bytes", state.resident_bytes);
    line.add("resident_bytes_max", state.resident_bytes_max);
    line.add("members", state.members).add("member_bytes", state.member_bytes);
    line.add("packs", state.packs).add("pack_bytes", state.pack_bytes);
    line.add("saved_bytes", state.saved_bytes);
    return context.print(line.add("to_rewrite", state.to_rewrite).str());
  }
  if (!state.on) return context.print("packs are off; turn them on with: dfsctl packs on");
  const auto row = [&](const char* name, uint64_t count, uint64_t bytes) {
    context.print(name + std::to_string(count) + ", " + human_bytes(bytes));
  };
  context.print(state.searching ? "packs are on; the heads look for older small files"
                                : "packs are on");
  row("small objects that wait     ", state.waiting, state.waiting_bytes);
  if (state.resident_bytes_max != 0) {
    context.print("resident on the heads       " + std::to_string(state.resident) + ", " +
                  human_bytes(state.resident_bytes) + " of " +
                  human_bytes(state.resident_bytes_max));
  }
  row("small objects in packs      ", state.members, state.member_bytes);
  if (state.saved_bytes != 0) {
    context.print("saved by compression        " + human_bytes(state.saved_bytes));
  }
  row("packs                       ", state.packs, state.pack_bytes);
  context.print("packs to rewrite            " + std::to_string(state.to_rewrite));
}

template <Request R>
int ask_for_packing(Context& context) {
  const auto state =
      context.session().run<Packing>([](Client& client) { return ask_monitor(client, R{}); });
  if (!state) return context.fail("", state.error());
  print_packing(context, *state);
  return context.status();
}

void declare_pack_commands(Command dfsctl) {
  Command packs = dfsctl.add("packs", "show where the bytes of small files are", {"dfsctl packs"});
  packs.notes("Only administrators get the counts.").runs(ask_for_packing<GetPacking>);
  packs
      .add("on", "store small files in packs from now on, and move the older ones",
           {"dfsctl packs on"})
      .notes("All heads must have this version. You cannot turn packs off again.")
      .runs(ask_for_packing<StartPacking>);
}
const Registration kPackCommands(Section::cluster, {"packs"}, declare_pack_commands);

}  // namespace

}  // namespace dfs::cli
