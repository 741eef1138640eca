// user import

#include <unistd.h>

#include "actors/client/sheets/user_sheet.h"
#include "broker/whole_file.h"
#include "cli/commands/users/export.h"
#include "cli/commands/users/homes.h"

namespace dfs::cli {

namespace {

// `password`: one that was made up, or empty.
void tell_step(Context& context, const ImportOptions& options, const ImportStep& step,
               const std::string& password) {
  const ImportedUser& wanted = step.wanted;
  const dfs::Role role = step.role();
  const char* const action = !step.there ? "add" : step.changes() ? "change" : "keep";
  if (context.json()) {
    JsonLine line;
    line.add("user", wanted.user).add("action", action).add("role", name_of(role));
    line.raw("joins", json_texts(wanted.groups)).add("dry_run", options.dry_run);
    if (!password.empty()) line.add("password", password);
    return context.print(line.str());
  }
  if (!step.changes()) return;
  std::string line = std::string(action) + " user " + wanted.user;
  if (step.changes_role() || (!step.there && role == dfs::Role::admin)) {
    line += std::string("; role ") + name_of(role);
  }
  if (!wanted.groups.empty()) line += "; joins " + printable(comma_list(wanted.groups));
  context.print(line + (password.empty() ? "" : "; first password: " + password));
}

// It prints each password at once, so an interrupted import loses none of those before.
Result<void> run_step(Context& context, const ImportOptions& options, ImportStep step) {
  const bool makes_up = !step.there && step.wanted.password.empty();
  if (makes_up) step.wanted.password = made_up_password();
  DFS_VALUE(const UserView user, context.session().run<UserView>(
                                     [&](Client& client) { return import_user(client, step); }));
  tell_step(context, options, step, makes_up ? step.wanted.password : "");
  // An earlier import may have ended between a user and the home.
  if (!options.no_home && user.must_change && user.login_ms == 0) give_home(context, user);
  return {};
}

Result<void> run_import(Context& context, const ImportOptions& options, const ImportPlan& plan) {
  for (const ImportStep& step : plan.steps) {
    if (options.dry_run) {
      tell_step(context, options, step, "");
    } else {
      DFS_CHECK(run_step(context, options, step));
    }
  }
  if (!options.dry_run) {
    DFS_CHECK(
        context.session().run<void>([&](Client& client) { return import_groups(client, plan); }));
  }
  for (const std::string& group : plan.new_groups) {
    JsonLine line;
    line.add("group", group).add("action", "add").add("dry_run", options.dry_run);
    context.print(context.json() ? line.str() : "add group " + printable(group));
  }
  return {};
}

std::string import_summary(const ImportOptions& options, const ImportPlan& plan) {
  size_t added = 0;
  size_t changed = 0;
  for (const ImportStep& step : plan.steps) {
    added += step.there ? 0 : 1;
    changed += step.there && step.changes() ? 1 : 0;
  }
  return counted(added, "new user") + ", " + std::to_string(changed) + " with changes, " +
         std::to_string(plan.steps.size() - added - changed) + " as before; " +
         counted(plan.new_groups.size(), "new group") +
         (options.dry_run ? "; this dry run has changed nothing" : "");
}

int import_users(Context& context, const ImportOptions& options) {
  const Result<std::string> bytes = options.file == "-"
                                        ? read_to_end(STDIN_FILENO, "stdin", kPeopleFileBytesMax)
                                        : read_whole_file(options.file, kPeopleFileBytesMax);
  if (!bytes) return context.fail("", bytes.error());
  if (std::optional<PeopleFile> exported = read_people_file(*bytes)) {
    return import_exported(context, options, std::move(*exported));
  }
  if (bytes->size() > kUserSheetBytesMax) {
    return context.fail(options.file, Error{Code::local_io, "it has more than 16 MiB; split it"});
  }
  Result<UserSheet> sheet = read_user_sheet(*bytes);
  if (!sheet) return context.fail(options.file, sheet.error());
  if (!sheet->ignored.empty()) {
    context.say("these columns are ignored: " + printable(comma_list(sheet->ignored)));
  }
  const Result<Ticket> asker = unverified_ticket(context.ticket());
  if (asker && asker->role != dfs::Role::admin) {
    return context.fail("", Error{Code::denied, "only administrators may import users"});
  }
  const auto plan = context.session().run<ImportPlan>(
      [&](Client& client) { return plan_import(client, sheet->users, asker ? asker->user : ""); });
  if (!plan) return context.fail("", plan.error());
  sheet->problems.insert(sheet->problems.end(), plan->problems.begin(), plan->problems.end());
  if (!sheet->problems.empty()) return refuse_import(context, options.file, sheet->problems);
  if (const Result<void> done = run_import(context, options, *plan); !done) {
    context.say("the import has stopped; run the same command again to finish it");
    return context.fail("", done.error());
  }
  if (!context.json()) context.print(import_summary(options, *plan));
  return context.status();
}

void declare_user_import(Command user) {
  Command command =
      user.add("import", "add users and groups from a CSV file",
               {"dfsctl user import --dry-run staff.csv", "dfsctl user import staff.csv"});
  command.notes(
      "The header names the columns: user (or email), role, groups, uid, password.\n"
      "Only the first one is needed. If a row is bad, the command changes nothing.\n"
      "It also reads the file of `dfsctl user export`, with all numbers and sources.");
  ImportOptions& options = command.runs(import_users);
  command.option("FILE", options.file, "as a spreadsheet saves it; - for stdin").required();
  command.flag("--dry-run", options.dry_run, "show what would change, and change nothing");
  command.flag("--no-home", options.no_home, "make no directories in /home");
}
const Registration kUserImport("user", declare_user_import);

}  // namespace

}  // namespace dfs::cli
