#include "broker/whole_file.h"

#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

namespace dfs {

TEST_SUITE_BEGIN("broker");

TEST_CASE("a read that fails is an error, not an exception") {
  const auto directory = read_whole_file("/");
  REQUIRE(directory.code() == Code::local_io);
  CHECK(directory.error().text == "/: cannot read it: Is a directory");

  // The process ends between the open and the read.
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) ::_exit(::pause());
  const int file = ::open(("/proc/" + std::to_string(child) + "/stat").c_str(), O_RDONLY);
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  REQUIRE(file >= 0);
  const auto ended = read_to_end(file, "stat");
  ::close(file);
  REQUIRE(ended.code() == Code::local_io);
  CHECK(ended.error().text == "stat: cannot read it: No such process");
}

TEST_CASE("a whole file has a limit") {
  const auto whole = read_whole_file("/proc/version");
  REQUIRE(whole.ok());
  CHECK(read_whole_file("/proc/version", whole->size()).ok());
  CHECK(read_whole_file("/proc/version", whole->size() - 1).code() == Code::local_io);
  CHECK(read_whole_file("/dev/zero").error().text.starts_with("/dev/zero: it has more than 1 MiB"));
}

TEST_SUITE_END();

}  // namespace dfs
