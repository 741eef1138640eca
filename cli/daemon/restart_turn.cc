#include "cli/daemon/restart_turn.h"

#include <unistd.h>

#include <fstream>
#include <iostream>

#include "broker/own_program.h"
#include "broker/quantities.h"
#include "cli/parsing/exit_codes.h"
#include "cli/terminal/programs.h"

namespace dfs::cli {

namespace {

constexpr const char* kOpenTurnFile = "/run/zdfs-setup.turn";
constexpr const char* kHeardWithin = "10m";

bool is_not_yet(const Result<int>& status) {
  return status && (*status == kExitFailed || *status == kExitUnavailable);
}

Error no_turn(Code code, const std::string& why) {
  return Error{code, why + ". The server runs on unchanged; --force restarts it without asking"};
}

}  // namespace

Result<int> RestartTurn::dfsctl(std::vector<std::string> arguments) const {
  const std::string program = beside_own_program("dfsctl");
  if (program.empty()) return no_turn(Code::usage, "dfsctl is missing; install zdfs-client");
  arguments.insert(arguments.begin(), {program, "--config", client_file_});
  DFS_VALUE(const pid_t child, start_program(arguments));
  return wait_for_program(child, [] { return false; });
}

Result<int> RestartTurn::maintain(std::vector<std::string> flags) const {
  flags.insert(flags.begin(), {"node", "maintain", node_});
  return dfsctl(std::move(flags));
}

bool RestartTurn::is_open() {
  return ::access(kOpenTurnFile, F_OK) == 0;
}

// The dfsctl that waits only asks. So it takes no turn if it outlives this process.
Result<int> RestartTurn::begin_within(const std::string& wait) const {
  DFS_VALUE(const Duration longest, parse_duration(wait));
  std::cout << "waiting up to " << wait << " until this machine may stop" << std::endl;
  const auto begun = std::chrono::steady_clock::now();
  while (true) {
    const auto left_ms =
        (longest - (std::chrono::steady_clock::now() - begun)) / std::chrono::milliseconds(1);
    if (left_ms <= 0) return kExitFailed;
    DFS_VALUE(const int asked, maintain({"--dry-run", "--wait", std::to_string(left_ms) + "ms"}));
    if (asked != kExitOk) return asked;
    if (Result<int> status = maintain({}); !is_not_yet(status)) return status;
  }
}

// The first question does not wait, so that the administrator sees the reason of a no at once.
Result<void> RestartTurn::begin(const std::string& wait) const {
  Result<int> status = maintain({});
  if (status && *status == kExitDenied && ::isatty(STDIN_FILENO) != 0) {
    status = dfsctl({"login", "admin"});
    if (status && *status == kExitOk) status = maintain({});
  }
  if (is_not_yet(status)) status = begin_within(wait);
  if (!status) return status.error();
  if (*status == kExitOk) {
    if (std::ofstream(kOpenTurnFile) << node_ << std::endl) return {};
    DFS_CHECK(end());
    return no_turn(Code::local_io,
                   std::string("cannot write ") + kOpenTurnFile + "; make room in /run");
  }
  if (*status != kExitDenied) return no_turn(Code::conflict, "this machine may not stop");
  return no_turn(Code::denied,
                 "only an administrator can ask whether this machine may stop; set DFS_TICKET, or "
                 "run: sudo dfsctl login admin");
}

Result<void> RestartTurn::end() const {
  DFS_VALUE(const int status, maintain({"--end", "--wait", kHeardWithin}));
  (void)::unlink(kOpenTurnFile);
  if (status == kExitOk) return {};
  return {Code::unavailable,
          "the server runs, but it is still in maintenance; end that with: dfsctl node maintain " +
              node_ + " --end"};
}

}  // namespace dfs::cli
