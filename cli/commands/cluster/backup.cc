// head backup, restore-heads

#include <unistd.h>

#include "actors/client/recovery/backup.h"
#include "actors/client/recovery/restore_heads.h"
#include "actors/disk/posix_disk.h"
#include "cli/commands.h"
#include "cli/commands/with_code.h"
#include "cli/local/key_copy.h"
#include "cli/terminal/passwords.h"
#include "cli/views/check_view.h"
#include "messages/crypto/saved_keys.h"

namespace dfs::cli {

namespace {

struct BackupCommand {
  std::string file;
  bool check = false;
};

struct RestoreCommand {
  RestoreOptions options;
  std::string user = kAdminName;
  std::string password_file;
};

constexpr const char* kBackupNotes =
    "The storage nodes keep an archive of the heads by themselves. A backup is a further copy, "
    "for\n"
    "another place. It has names, users and small files, but no blocks. The heads encrypt it, so\n"
    "keep their keys too. To use it: dfsd server --restore-from FILE, then dfsctl restore-heads.\n"
    "--check restores each copy of the archive into a temporary directory of the leading head, "
    "and\n"
    "compares its hash. It ends with status 6 if a copy fails.";

constexpr const char* kRestoreNotes =
    "When the cluster has lost all heads, or their majority:\n"
    "  1. On one machine: dfsd server --data DIR --restore KEYS, or dfsd setup --restore KEYS.\n"
    "     KEYS is the file of dfsctl cluster save-keys. Leave the other servers running.\n"
    "  2. There: dfsctl restore-heads --nodes N, for the N storage nodes that run\n"
    "With separate daemons, stop all heads, and begin with dfsd head --restore CLUSTER_ID. The "
    "file\n"
    "identity in the directory of any storage node has the id, as cluster=. Blocks that the\n"
    "restored state does not know become files in /lost+found. You can repeat this command. On a\n"
    "cluster that works, it only checks the files again.\n"
    "Exit status 8: files or former versions lack blocks, or a newer state may exist.";

std::string moment_text(LogIndex index, int64_t time_ms) {
  return "log entry " + std::to_string(index) + " of " + human_time(time_ms);
}

int check_copies(Context& context) {
  const auto check = context.session().run<ArchiveCheck>(check_archive);
  if (!check) return context.fail("", check.error());
  if (check->copies.empty()) {
    return context.fail("", {Code::too_few_nodes, "no storage node has the archive; start one"});
  }
  size_t faults = 0;
  for (const CheckedCopy& copy : check->copies) {
    faults += copy.fault.empty() ? 0 : 1;
    const std::string verdict = copy.fault.empty()
                                    ? "ok: " + moment_text(copy.index, copy.time_ms) + ", same hash"
                                    : "FAILED: " + copy.fault;
    context.print(context.json() ? to_json(copy)
                                 : "storage/" + std::to_string(copy.node) + "  " + verdict);
  }
  if (faults == 0) return context.status();
  return context.fail("", {Code::corrupt, counted(faults, "copy") +
                                              " of the archive failed; the heads replace a "
                                              "damaged copy now, so check again in a minute"});
}

int back_up(Context& context, const BackupCommand& command) {
  if (command.check) return check_copies(context);
  if (command.file.empty()) return context.fail("", {Code::usage, "give a FILE, or --check"});
  const auto saved = context.session().run<SavedBackup>(
      [&](Client& client) { return save_backup(client, make_posix_disk(), command.file); });
  if (!saved) return context.fail(command.file, saved.error());
  JsonLine line;
  line.add("command", context.command).add("file", command.file).add("bytes", saved->bytes);
  line.add("index", saved->index).add("time_ms", saved->time_ms);
  context.print(context.json() ? line.str()
                               : context.shown(command.file) + ": " + human_bytes(saved->bytes) +
                                     ", up to " + moment_text(saved->index, saved->time_ms));
  return context.status();
}

void print_state(Context& context, const RestoreState& state) {
  for (const std::string& warning : state.warnings) context.warn(warning);
  if (context.json()) return;
  if (state.phase == RestorePhase::none) {
    return context.print("state    the cluster has its heads; there is nothing to restore");
  }
  if (state.index == 0) return;  // the head was restarted since it loaded the state
  context.print("nodes    " + counted(state.nodes.size(), "storage node") + " reported");
  context.print("state    " + moment_text(state.index, state.time_ms) + ", from the " +
                state.source);
}

void print_restored(Context& context, const RestoreSummary& summary, bool dry_run) {
  const RestoreState& state = summary.state;
  for (const LeftObject& left : summary.left) context.warn(left_text(left));
  if (context.json()) {
    JsonLine line;
    line.add("summary", true).add("dry_run", dry_run);
    line.add("restored", state.phase == RestorePhase::loaded).add("nodes", state.nodes.size());
    line.add("source", state.source).add("index", state.index).add("time_ms", state.time_ms);
    line.add("incarnation", state.incarnation).add("warnings", state.warnings.size());
    line.add("files", summary.files).add("missing", summary.missing);
    line.add("lost_and_found", summary.found).add("unplaceable", summary.unplaceable);
    line.add("missing_former", summary.missing_former).add("moved", summary.moved);
    line.raw("left", left_json(summary.left)).add("incomplete", summary.incomplete);
    return context.print(line.str());
  }
  if (dry_run) return context.print("nothing was changed");
  context.print("checked  " + counted(summary.files, "file") + ", " +
                std::to_string(summary.missing - summary.missing_former) + " with missing blocks");
  if (summary.missing_former > 0) {
    context.print("former   " + counted(summary.missing_former, "version") +
                  " with missing blocks in snapshots, history or buckets");
  }
  if (summary.moved > 0) {
    context.print("moved    " + counted(summary.moved, "object") +
                  " found in another pool or pack");
  }
  if (summary.unplaceable > 0) {
    context.print("left     " + counted(summary.unplaceable, "unknown object") +
                  " that could not become files; their blocks stay on the nodes");
  }
  if (state.phase == RestorePhase::loaded) {
    context.print(
        "the cluster works again, with one head; servers add further heads by themselves, and "
        "separate heads need dfsd head --join");
  }
}

// A log-in needs the users of the head. So this step comes in the middle of a restore.
Result<void> log_in_again(Context& context, const RestoreCommand& command) {
  PasswordSource source(command.password_file);
  DFS_VALUE(const std::string password, source.next("password of " + command.user));
  const LogIn request{command.user, {password}};
  if (const char* why = request.invalid()) return Error{Code::usage, why};
  DFS_VALUE(const TicketReply session, log_in_with_code(context, source, request));
  return context.keep_ticket(session);
}

int restore(Context& context, const RestoreCommand& command) {
  const RestoreOptions& given = command.options;
  if (given.nodes == 0 && !given.dry_run) {
    return context.fail("", {Code::usage,
                             "say with --nodes N how many storage nodes the cluster has; --dry-run "
                             "shows how many have reported"});
  }
  RestoreOptions options = given;
  if (given.confirm.starts_with('@')) {
    const Result<SavedKeys> copy = read_key_copy(given.confirm.substr(1));
    if (!copy) return context.fail("--confirm", copy.error());
    options.confirm = restore_word_of(copy->keys);
  }
  context.waits_for_brokers = true;  // the head may still be starting
  bool is_loaded = false;
  bool has_users = false;
  options.progress = [&](const std::string& phase) {
    if (!context.json()) context.say("dfsctl restore-heads: " + phase);
  };
  options.loaded = [&](const RestoreState& state) {
    is_loaded = state.phase == RestorePhase::loaded;
    if (!std::exchange(has_users, true)) print_state(context, state);
  };
  options.found = [&](const std::string& path, const std::string& written_to) {
    const std::string origin =
        written_to.empty() ? "" : ", written to " + context.shown(written_to);
    context.print(context.json() ? JsonLine().add("found", path).add("written_to", written_to).str()
                                 : "found    " + context.shown(path) + origin);
  };
  options.incomplete = [&](const std::string& path, const std::string& why) {
    context.warn(context.shown(path) + " is incomplete (" + why +
                 "); it may be the rest of a failed upload; remove it if you do not need it");
  };
  options.missing = [&](const std::string& path) {
    context.print(context.json() ? JsonLine().add("missing", path).str()
                                 : "missing  " + context.shown(path));
  };
  options.missing_former = [&](const FsckFinding& finding) {
    JsonLine line;
    add_keeper(line.add("missing", finding.path), finding);
    context.print(context.json()
                      ? line.str()
                      : "missing  " + context.shown(finding.path) + keeper_text(finding));
  };
  const auto flow = [&](Client& client) { return restore_heads(client, options); };
  auto summary = context.session().run<RestoreSummary>(flow);
  const bool has_password = !command.password_file.empty() || ::isatty(STDIN_FILENO) != 0;
  if (!summary && exit_code_of(summary.code()) == kExitDenied && has_users && has_password) {
    const Result<void> logged_in = log_in_again(context, command);
    summary = logged_in ? context.session().run<RestoreSummary>(flow) : logged_in.error();
  }
  if (!summary && is_loaded) {
    summary.error().text +=
        "; the head has its users again: log in as an administrator if "
        "needed, and repeat this command";
  }
  if (!summary) return context.fail("", summary.error());
  print_restored(context, *summary, given.dry_run);
  if (is_loaded && !given.confirm.empty()) {
    context.warn(
        "if an absent machine has a former head, delete that head's folder before it starts. A "
        "majority of former heads could take changes, of which this cluster gets only the files");
  }
  if (context.status() != kExitOk) return context.status();
  return summary->missing == 0 && summary->state.warnings.empty() ? kExitOk : kExitGuessed;
}

void declare_backup_command(Command head) {
  Command command = head.add("backup", "save the data of the heads in a file, or check the archive",
                             {"dfsctl head backup heads.backup", "dfsctl head backup --check"});
  BackupCommand& given = command.runs(back_up);
  const Option file = command.option("FILE", given.file, "the local file to write");
  command.flag("--check", given.check, "restore the archive on trial, and compare its hash")
      .excludes(file);
  command.notes(kBackupNotes);
}
const Registration kBackupCommand("head", declare_backup_command);

void declare_restore_command(Command dfsctl) {
  Command command = dfsctl.add("restore-heads", "bring lost heads back from the archive",
                               {"dfsctl restore-heads --nodes 4 --dry-run"});
  RestoreCommand& all = command.runs(restore);
  RestoreOptions& given = all.options;
  command.option("--nodes", given.nodes, "wait until so many storage nodes have reported");
  command.flag("--dry-run", given.dry_run, "only show the moment that the restore would reach");
  command.option("--confirm", given.confirm,
                 "go on without absent nodes: @KEYS, or the word that an error names");
  command.option("--user", all.user, "who logs in, if that is needed; default admin");
  command.option("--password-file", all.password_file,
                 "file with the password, - for stdin; else it is asked for");
  command.notes(kRestoreNotes);
}
const Registration kRestoreHeadsCommand(Section::cluster, {"restore-heads"},
                                        declare_restore_command);

}  // namespace

}  // namespace dfs::cli
