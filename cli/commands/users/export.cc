// user export

#include "cli/commands/users/export.h"

#include <sys/stat.h>

#include "actors/client/people_records.h"
#include "actors/client/user_import.h"
#include "cli/commands/users/homes.h"
#include "cli/local/key_copy.h"
#include "cli/terminal/passwords.h"

namespace dfs::cli {

namespace {

constexpr size_t kProblemsShown = 50;

struct ExportOptions {
  std::string file;
};

// An older export stays until the new one is whole.
Result<void> replace_export(const std::string& path, const std::string& text) {
  struct stat there {};
  if (lstat(path.c_str(), &there) != 0 || S_ISREG(there.st_mode))
    return write_secret_file(path, text);
  return {Code::usage, path + " is no regular file; leave FILE out, and redirect stdout"};
}

int export_users(Context& context, const ExportOptions& options) {
  const auto records = context.session().run<std::vector<PeopleRecord>>(
      [](Client& client) { return export_records(client); });
  if (!records) return context.fail("", records.error());
  if (!options.file.empty() && options.file != "-") {
    const Result<void> written = replace_export(options.file, people_file_text(*records) + "\n");
    if (!written) return context.fail("", written.error());
  } else if (context.json()) {
    for (const PeopleRecord& record : *records) context.print(to_json(record));
  } else {
    context.print(people_file_text(*records));
  }
  return context.status();
}

// Returns the password. It is printed at once, so an interrupted import loses none.
Result<std::string> give_first_password(Context& context, const ImportOptions& options,
                                        const std::string& user) {
  ChangeUser request;
  request.user = user;
  request.password.bytes = made_up_password();
  DFS_VALUE(const UserReply reply, context.session().run<UserReply>([&](Client& client) {
    return client.change_user(request);
  }));
  if (!options.no_home) give_home(context, reply.user);
  return request.password.bytes;
}

void tell_record(Context& context, const ImportOptions& options, const PeopleRecord& record,
                 const RecordOutcome& outcome, const std::string& password) {
  if (record.kind != RecordKind::user && record.kind != RecordKind::group) return;
  const bool changes = outcome.changed || outcome.needs_password;
  const char* const action = outcome.added ? "add" : changes ? "change" : "keep";
  const bool is_user = record.is_of_user();
  const uint32_t number = is_user ? record.uid : record.gid;
  if (context.json()) {
    JsonLine line;
    line.add(is_user ? "user" : "group", record.name).add("action", action);
    line.add(is_user ? "uid" : "gid", number).add("source", record.source);
    if (!password.empty()) line.add("password", password);
    return context.print(line.add("dry_run", options.dry_run).str());
  }
  if (!outcome.added && !changes) return;
  context.print(action + std::string(is_user ? " user " : " group ") + printable(record.name) +
                (is_user ? "; uid " : "; gid ") + std::to_string(number) +
                (record.source.empty() ? "" : "; from " + record.source) +
                (password.empty() ? "" : "; first password: " + password));
}

Result<void> tell_records(Context& context, const ImportOptions& options, const PeopleFile& file,
                          const std::vector<RecordOutcome>& outcomes) {
  std::map<RecordKind, size_t> added;
  for (size_t i = 0; i < outcomes.size(); ++i) {
    const PeopleRecord& record = file.records[i];
    std::string password;
    if (outcomes[i].needs_password && !options.dry_run) {
      DFS_VALUE(password, give_first_password(context, options, record.name));
    }
    tell_record(context, options, record, outcomes[i], password);
    added[record.kind] += outcomes[i].added ? 1 : 0;
  }
  if (context.json()) return {};
  const size_t numbers = added[RecordKind::removed_user] + added[RecordKind::unnamed_group];
  context.print(counted(added[RecordKind::user], "new user") + ", " +
                counted(added[RecordKind::group], "new group") + ", " +
                counted(numbers, "reserved number") +
                (options.dry_run ? "; this dry run has changed nothing" : ""));
  return {};
}

void declare_user_export(Command user) {
  Command command = user.add("export", "write all users and groups, for another cluster",
                             {"dfsctl user export users.csv"});
  command.notes(
      "The file has numbers, sources and memberships, and no passwords.\n"
      "`dfsctl user import` reads it.");
  command.option("FILE", command.runs(export_users).file, "the CSV file; else stdout");
}
const Registration kUserExport("user", declare_user_export);

}  // namespace

int refuse_import(Context& context, const std::string& file, std::vector<ImportProblem> problems) {
  std::ranges::stable_sort(problems, {}, &ImportProblem::row);
  for (size_t i = 0; i < problems.size() && i < kProblemsShown; ++i) {
    const std::string row = std::to_string(problems[i].row);
    context.fail(
        file,
        Error{Code::usage, "row " + row + ": " + printable(problems[i].text), {{"row", row}}});
  }
  context.say("nothing is changed; mend the " + counted(problems.size(), "mistake") +
              " and run the command again");
  return context.status();
}

int import_exported(Context& context, const ImportOptions& options, PeopleFile file) {
  const auto run = [&](bool dry_run) {
    return context.session().run<std::vector<RecordOutcome>>(
        [&](Client& client) { return import_records(client, file.records, dry_run); });
  };
  Result<std::vector<RecordOutcome>> outcomes = run(true);
  if (!outcomes) return context.fail("", outcomes.error());
  for (size_t i = 0; i < outcomes->size(); ++i) {
    const std::string& problem = (*outcomes)[i].problem;
    const std::string& name = file.records[i].name;
    if (problem.empty()) continue;
    file.problems.push_back({file.rows[i], name.empty() ? problem : name + ": " + problem});
  }
  if (!file.problems.empty()) return refuse_import(context, options.file, file.problems);
  if (!options.dry_run) outcomes = run(false);
  const Result<void> done =
      outcomes ? tell_records(context, options, file, *outcomes) : Result<void>(outcomes.error());
  if (done) return context.status();
  context.say("the import has stopped; run the same command again to finish it");
  return context.fail("", done.error());
}

}  // namespace dfs::cli
