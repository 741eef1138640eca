#include "cli/terminal/programs.h"

#include <spawn.h>
#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstring>
#include <string_view>
#include <thread>
#include <utility>

#include "broker/backoff.h"

extern char** environ;

namespace dfs::cli {

namespace {

// Between two checks whether a program has ended.
constexpr Backoff kProgramPauses(std::chrono::milliseconds(1), std::chrono::milliseconds(20));

std::vector<std::string> environment_with(const std::map<std::string, std::string>& variables) {
  std::vector<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view setting = *entry;
    const std::string name(setting.substr(0, setting.find('=')));
    if (!variables.contains(name)) all.emplace_back(setting);
  }
  for (const auto& [name, value] : variables) all.push_back(name + "=" + value);
  return all;
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

Result<pid_t> start_program(const std::vector<std::string>& command,
                            const std::map<std::string, std::string>& variables) {
  std::vector<std::string> words = command;
  std::vector<std::string> settings = environment_with(variables);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t none;
  sigset_t ignored;
  sigemptyset(&none);
  sigemptyset(&ignored);
  sigaddset(&ignored, SIGPIPE);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setsigdefault(&attributes, &ignored);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  pid_t child = 0;
  const int failed = posix_spawnp(&child, words[0].c_str(), nullptr, &attributes,
                                  pointers_to(words).data(), pointers_to(settings).data());
  posix_spawnattr_destroy(&attributes);
  if (failed == 0) return child;
  return Error{Code::local_io, command[0] + " cannot be run: " + std::strerror(failed)};
}

int wait_for_program(pid_t child, const std::function<bool()>& interrupted) {
  int status = 0;
  bool told = false;
  Backoff backoff = kProgramPauses;
  while (waitpid(child, &status, WNOHANG) == 0) {
    if (interrupted() && !std::exchange(told, true)) (void)::kill(child, SIGTERM);
    std::this_thread::sleep_for(backoff.next());
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

}  // namespace dfs::cli
