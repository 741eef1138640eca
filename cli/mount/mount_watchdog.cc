#include "cli/mount/mount_watchdog.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <string>

#include "actors/mount/processes.h"
#include "cli/parsing/exit_codes.h"

namespace dfs::cli {

namespace {

// A child process, and the end of a pipe from it that this side has.
struct Forked {
  pid_t pid = -1;  // 0 in the child
  int pipe = -1;
};

Forked fork_with_pipe(int flags) {
  std::array<int, 2> ends{};
  const pid_t pid = ::pipe2(ends.data(), O_CLOEXEC | flags) == 0 ? ::fork() : -1;
  if (pid < 0) {
    std::perror("mount.zdfs: cannot start a process");
    std::_Exit(kExitFailed);
  }
  ::close(ends[pid == 0 ? 0 : 1]);
  return {pid, ends[pid == 0 ? 1 : 0]};
}

int exit_status_of(pid_t child) {
  int status = 0;
  return ::waitpid(child, &status, 0) > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : kExitFailed;
}

// Who is gone needs no byte.
void send_byte(int descriptor) {
  [[maybe_unused]] const ssize_t written = ::write(descriptor, "1", 1);
}

// Through the descriptor of the worker, because a later mount may get the directory or the number.
int open_abort_file(pid_t worker, const char* sign) {
  int descriptor = -1;
  std::memcpy(&descriptor, sign, sizeof descriptor);
  const std::string name = "/proc/" + std::to_string(worker) + "/fd/" + std::to_string(descriptor);
  return ::open(name.c_str(), O_WRONLY | O_CLOEXEC);
}

// It counts its own waits and not the clock, so a machine that slept kills no worker.
int watch_worker(const Forked& worker, Duration silence_max, int starter) {
  const sigset_t ending = ending_signals(starter < 0);
  sigprocmask(SIG_BLOCK, &ending, nullptr);
  std::array<pollfd, 2> polled = {
      {{worker.pipe, POLLIN, 0}, {::signalfd(-1, &ending, 0), POLLIN, 0}}};
  std::array<char, sizeof(signalfd_siginfo)> bytes{};
  int abort_file = -1;
  bool mounted = false;
  for (Duration silence{}; !mounted || silence < silence_max;) {
    if (::poll(polled.data(), polled.size(), 1000) <= 0) {
      silence += std::chrono::seconds(1);
      if (mount::state_of_program(worker.pid) == mount::ProgramState::exiting) break;
    } else if (polled[1].revents != 0) {
      if (::read(polled[1].fd, bytes.data(), bytes.size()) > 0) ::kill(worker.pid, SIGTERM);
    } else if (::read(worker.pipe, bytes.data(), bytes.size()) <= 0) {
      return exit_status_of(worker.pid);
    } else {
      silence = {};
      if (std::exchange(mounted, true)) continue;
      abort_file = open_abort_file(worker.pid, bytes.data());
      if (starter >= 0) leave_terminal();
      send_byte(starter);
    }
  }
  ::kill(worker.pid, SIGKILL);
  send_byte(abort_file);
  return exit_status_of(worker.pid);
}

}  // namespace

sigset_t ending_signals(bool foreground) {
  sigset_t ending;
  sigemptyset(&ending);
  for (const int number : {SIGINT, SIGTERM}) sigaddset(&ending, number);
  if (foreground) sigaddset(&ending, SIGHUP);
  return ending;
}

void leave_terminal() {
  const int null = ::open("/dev/null", O_RDWR);
  for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::dup2(null, descriptor);
  if (null > STDERR_FILENO) ::close(null);
  ::setsid();
  [[maybe_unused]] const int moved = ::chdir("/");
}

int run_watched(Duration silence_max, bool foreground,
                const std::function<int(const SignOfLife&)>& worker) {
  std::signal(SIGPIPE, SIG_IGN);
  if (!foreground) std::signal(SIGHUP, SIG_IGN);
  ::closefrom(STDERR_FILENO + 1);
  const Forked watchdog = foreground ? Forked{0, -1} : fork_with_pipe(0);
  if (watchdog.pid != 0) {
    char byte = 0;
    return ::read(watchdog.pipe, &byte, 1) == 1 ? kExitOk : exit_status_of(watchdog.pid);
  }
  const Forked child = fork_with_pipe(O_NONBLOCK);
  if (child.pid != 0) return watch_worker(child, silence_max, watchdog.pipe);
  ::close(watchdog.pipe);
  return worker([pipe = child.pipe](int abort_file) {
    [[maybe_unused]] const ssize_t written = ::write(pipe, &abort_file, sizeof abort_file);
  });
}

}  // namespace dfs::cli
