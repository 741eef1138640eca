// rebuild

#include "actors/client/ask.h"
#include "cli/commands.h"
#include "cli/local/key_file.h"
#include "cli/views/check_view.h"

namespace dfs::cli {

namespace {

struct RebuildCommand {
  uint32_t nodes = 0;
  bool yes = false;
  bool dry_run = false;
  std::string keys;  // a file
};

constexpr const char* kRebuildNotes =
    "The last resort when all heads are lost, and dfsctl restore-heads finds no archive:\n"
    "  1. find the cluster's id: the file identity in any storage node's directory has it, as\n"
    "     cluster=…\n"
    "  2. dfsd head --data EMPTY-DIRECTORY --rebuild ID, where the nodes look for a broker\n"
    "  3. start all storage nodes. Where nodes need a token to join, end and start those that run\n"
    "     too, for they need one as well: dfsctl login admin with the password that the head\n"
    "     printed, dfsctl node token --uses N, and put what it prints into the file that their\n"
    "     join-token = \"@FILE\" names; they look there until they are let in. A node without\n"
    "     that setting is started with --join-token\n"
    "  4. dfsctl rebuild --nodes N, for all N of them\n"
    "Every file comes back whose content is on the nodes, under the path it was written to. What\n"
    "is not certain goes to /lost+found. What only the heads had does not come back: small files\n"
    "that were in no pack, empty directories, names given by mv, removals whose blocks were still\n"
    "there, pools without a class of disks.\n"
    "Files of encrypted pools need --keys FILE. Without it, their packs stay unread. Their other\n"
    "files are in /lost+found, and can be read once dfsctl pool import-key gave the keys back.\n"
    "Exit status 0 when all is certain, 8 when some of it is a guess.";

std::string certainty(const AssembledFile& file) {
  return file.guess == Guess::none ? "certain" : "guessed";
}

void print_file(Context& context, const AssembledFile& file, const std::string& path) {
  if (context.json()) {
    JsonLine line;
    line.add("path", path).add("written_to", file.path).add("certainty", certainty(file));
    line.add("why", name_of(file.guess)).add("text", file.text);
    line.add("object", file.found.layout.object).add("size", file.found.size);
    if (file.found.member != 0) line.add("member", file.found.member);
    line.add("bytes", file.bytes).add("blocks", file.blocks);
    line.add("blocks_missing", file.blocks_missing).add("crc32c", hex32(file.found.crc32c));
    return context.print(line.str());
  }
  if (file.guess == Guess::none && path == file.path) return;
  std::string line = "guessed  " + context.shown(path.empty() ? "(imported before)" : path) + ": ";
  line += file.guess == Guess::none ? "another file or directory has its path" : file.text;
  if (!file.path.empty() && file.path != path) {
    line += "; it was written to " + context.shown(file.path);
  }
  context.print(line);
}

void print_summary(Context& context, const RebuildCommand& command, const RebuildSummary& sum) {
  for (const LeftObject& left : sum.left) context.warn(left_text(left));
  if (context.json()) {
    JsonLine line;
    line.add("summary", true).add("dry_run", command.dry_run).add("nodes", sum.nodes);
    line.add("blocks", sum.blocks).add("copies", sum.copies).add("copies_bad", sum.copies_bad);
    line.add("groups", sum.groups).add("certain", sum.certain);
    line.add("certain_bytes", sum.certain_bytes).add("guessed", sum.guessed);
    line.add("guessed_bytes", sum.guessed_bytes).add("lost_and_found", sum.lost);
    line.add("unplaceable", sum.unplaceable).add("imported", sum.imported);
    line.add("packs", sum.packs).add("packs_unread", sum.packs_unread);
    line.raw("left", left_json(sum.left));
    return context.print(line.str());
  }
  context.print("nodes    " + counted(sum.nodes, "storage node") + " with " +
                counted(sum.copies, "copy") + " of " + counted(sum.blocks, "block") + " in " +
                counted(sum.groups, "group") + ", " + std::to_string(sum.copies_bad) + " damaged");
  context.print("certain  " + counted(sum.certain, "file") + " of " +
                human_bytes(sum.certain_bytes));
  context.print("guessed  " + counted(sum.guessed, "file") + " of " +
                human_bytes(sum.guessed_bytes) + ", " + std::to_string(sum.lost) + " in " +
                kLostAndFound);
  if (sum.unplaceable > 0) {
    context.print("left     " + counted(sum.unplaceable, "object") +
                  " that no file can be made of; the blocks stay where they are");
  }
  if (sum.packs_unread > 0) {
    context.print("left     " + counted(sum.packs_unread, "pack") +
                  " of small files: damaged, or encrypted and --keys lacks the key; the blocks "
                  "stay where they are");
  }
  context.print(std::string("gone     ") +
                (sum.packs > 0 ? "small files that were in no pack" : "files of at most 4 KiB") +
                ", empty directories, later names, most pools: only the heads had them");
  context.print(command.dry_run
                    ? "nothing was changed"
                    : "the cluster works again; copies that are missing are being made: "
                      "dfsctl tasks");
}

// Somebody has to say that these are all the nodes: one that is forgotten takes its files with it.
int tell_nodes(Context& context) {
  auto map = context.session().run<ClusterMap>([](Client& client) { return client.map(); });
  if (!map) return context.fail("", map.error());
  std::string up;
  for (const NodeView& node : map->nodes) {
    if (node.state != NodeState::up) continue;
    up += (up.empty() ? "" : ", ") + std::string("storage/") + std::to_string(node.node) + " on " +
          node.host;
  }
  return context.fail(
      "", {Code::usage,
           "these storage nodes are up: " + (up.empty() ? "none" : up) +
               "; what others have would be left out. Say how many there must be with --nodes N "
               "(it waits for them), or --yes to take these"});
}

// What was on a directory that cannot be read is not in any list.
void warn_of_failed_directories(Context& context) {
  auto status =
      context.session().run<ClusterStatus>([](Client& client) { return client.status(); });
  if (!status) return;
  for (const NodeStatus& node : status->nodes) {
    const uint32_t failed = node.heartbeat.directories_failed;
    if (failed == 0) continue;
    context.warn("storage/" + std::to_string(node.view.node) + " on " + node.view.host + " has " +
                 std::to_string(failed) + " of " + std::to_string(node.heartbeat.directories) +
                 " directories that failed; what is there is left out");
  }
}

void warn_of_archive(Context& context) {
  const auto status = context.session().run<RebuildStatus>(
      [](Client& client) { return ask_monitor(client, GetRebuild()); });
  if (!status || !status->active || status->archives == 0) return;
  context.warn(
      "the storage nodes have an archive of the lost heads. A restore brings back all "
      "names, rights and small files, and a rebuild does not: see dfsctl restore-heads "
      "--help");
}

int rebuild(Context& context, const RebuildCommand& command) {
  warn_of_archive(context);
  if (command.nodes == 0 && !command.yes && !command.dry_run) return tell_nodes(context);
  RebuildOptions options;
  options.dry_run = command.dry_run;
  options.nodes = command.nodes;
  if (!command.keys.empty()) {
    auto keys = read_key_file(command.keys);
    if (!keys) return context.fail(command.keys, keys.error());
    options.keys = std::move(*keys);
  }
  uint64_t displaced = 0;
  options.found = [&](const AssembledFile& file, const std::string& path) {
    displaced += file.guess == Guess::none && !path.empty() && path != file.path ? 1 : 0;
    print_file(context, file, path);
  };
  std::string told;
  options.progress = [&](const RebuildSummary& now) {
    if (now.phase == told || context.json()) return;
    told = now.phase;
    context.say("dfsctl rebuild: " + told);
  };
  auto summary = context.session().run<RebuildSummary>(
      [&](Client& client) { return client.rebuild(options); });
  if (!summary) return context.fail("", summary.error());
  warn_of_failed_directories(context);
  print_summary(context, command, *summary);
  if (context.status() != kExitOk) return context.status();
  const uint64_t left = summary->unplaceable + summary->packs_unread;
  return summary->guessed + left + displaced == 0 ? kExitOk : kExitGuessed;
}

void declare_rebuild_command(Command dfsctl) {
  Command command =
      dfsctl.add("rebuild", "files from the storage nodes alone, when all heads were lost",
                 {"dfsctl rebuild --nodes 4 --dry-run"});
  RebuildCommand& given = command.runs(rebuild);
  command.option("--nodes", given.nodes, "wait until so many storage nodes are up");
  command.flag("--yes", given.yes, "those that are up are all there are");
  command.flag("--dry-run", given.dry_run, "only tell what would come back");
  command.option("--keys", given.keys, "of encrypted pools, as pool export-key wrote them");
  command.notes(kRebuildNotes);
}
const Registration kRebuildCommand(Section::cluster, {"rebuild"}, declare_rebuild_command);

}  // namespace

}  // namespace dfs::cli
