#include "cli/commands/files/resuming.h"

#include <sys/stat.h>

#include <filesystem>

#include "cli/terminal/words.h"
#include "messages/encoding/crc32c.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

constexpr auto kKept = std::chrono::hours(24 * 7);

// Where journals are, made when it is missing; empty when there is no place for them. Those that
// nobody went on with for a week are forgotten.
std::string journal_directory(const Context& context) {
  const std::string& state = context.options.ticket_directory;
  if (state.empty()) return {};
  const std::string directory = state + "/transfers";
  std::error_code error;
  fs::create_directories(fs::path(state).parent_path(), error);
  (void)::mkdir(state.c_str(), 0700);
  if (::mkdir(directory.c_str(), 0700) == 0) return directory;
  const auto now = fs::file_time_type::clock::now();
  for (const auto& file : fs::directory_iterator(directory, error)) {
    const auto written = file.last_write_time(error);
    if (!error && now - written > kKept) fs::remove(file.path(), error);
  }
  return directory;
}

// One name for each pair of files; what is in the journal says which they are.
std::string journal_path(const Context& context, const trees::Places& move, bool up) {
  static const std::string directory = journal_directory(context);
  if (directory.empty()) return {};
  std::error_code error;
  const std::string local = fs::absolute(move.local, error).string();
  return directory + (up ? "/put-" : "/get-") + hex32(crc32c(local)) + hex32(crc32c(move.remote));
}

// Of an upload, whose blocks the cluster keeps for so long.
std::string time_left(const Unfinished& unfinished) {
  const auto plan = decode<PlanFileReply>(unfinished.plan.bytes);
  if (!plan || plan->object == 0 || plan->lease_ms == 0) return {};
  return " within " + human_duration(std::chrono::milliseconds(plan->lease_ms));
}

}  // namespace

void add_resume_options(Command command, ResumeChoice& choice, const std::string& verifies) {
  command.flag("--resume", choice.resume,
               "go on where a transfer of the same file was interrupted");
  command.flag("--verify", choice.verify, verifies);
}

void add_journal(Context& context, const trees::Places& file, bool up, ResumeOptions& resume) {
  const std::string path = journal_path(context, file, up);
  if (path.empty()) return;
  resume.journal = std::make_shared<Journal>(path);
  resume.told = [&context, remote = file.remote](uint64_t bytes, const std::string& why) {
    if (context.json()) return;
    const std::string begin = "dfsctl " + context.command + ": " + printable(remote);
    context.say(bytes > 0 ? begin + ": goes on after " + human_bytes(bytes)
                          : begin + ": begins anew: " + why);
  };
}

void tell_how_to_go_on(Context& context, const trees::Places& move, Journal& journal) {
  const bool put = context.command == "put";
  const bool tells = (put || context.command == "get") && !context.json();
  if (!tells) return;
  const auto unfinished = journal.read();
  if (!unfinished || unfinished->blocks.empty()) return;
  const std::string from = quoted_word(put ? move.local : move.remote, 0);
  const std::string to = quoted_word(put ? move.remote : move.local, 0);
  context.say("dfsctl " + context.command + ": " + human_bytes(unfinished->done_bytes()) + " of " +
              human_bytes(unfinished->begun.bytes) + " are there; to go on" +
              time_left(*unfinished) + ": dfsctl " + context.command + " --resume " + from + " " +
              to);
}

}  // namespace dfs::cli
