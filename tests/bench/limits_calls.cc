#include "tests/bench/limits_calls.h"

#include <dirent.h>
#include <fcntl.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <functional>
#include <map>
#include <stdexcept>
#include <zmq.hpp>

namespace limits {
namespace {

void create_file(const std::string& path, const std::string& data) {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL, 0600);
  require(file >= 0, path.c_str());
  if (!data.empty()) {
    require(write(file, data.data(), data.size()) == std::ssize(data), "write");
    require(fsync(file) == 0, "fsync");
  }
  require(close(file) == 0, "close");
}

void read_file(const std::string& path, std::string& data) {
  const int file = open(path.c_str(), O_RDONLY);
  require(file >= 0, path.c_str());
  // The page cache of the client must not answer.
  require(posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED) == 0, "fadvise");
  require(read(file, data.data(), data.size()) == std::ssize(data), "read");
  close(file);
}

void stat_file(const std::string& path, const std::string&) {
  struct stat found {};
  require(stat(path.c_str(), &found) == 0, path.c_str());
}

void list_names(const std::string& path) {
  DIR* const directory = opendir(path.c_str());
  require(directory != nullptr, path.c_str());
  while (readdir(directory) != nullptr) {
  }
  closedir(directory);
}

double seconds_in(timeval time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

}  // namespace

Timing zmq_requests(uint64_t count, uint64_t clients) {
  zmq::context_t context;
  zmq::socket_t router(context, zmq::socket_type::router);
  router.bind("tcp://127.0.0.1:*");
  const std::string endpoint = router.get(zmq::sockopt::last_endpoint);
  const std::jthread server([&] {
    for (uint64_t i = 0; i < clients + count; ++i) {
      zmq::message_t id, frame;
      (void)router.recv(id);
      (void)router.recv(frame);
      (void)router.send(id, zmq::send_flags::sndmore);
      (void)router.send(frame, zmq::send_flags::none);
    }
  });
  std::vector<zmq::context_t> contexts(clients);  // separate programs share no context either
  std::vector<zmq::socket_t> dealers;
  const std::string request(100, 'x');
  const auto ask = [&](uint64_t client, uint64_t) {
    zmq::message_t reply;
    (void)dealers[client].send(zmq::buffer(request), zmq::send_flags::none);
    (void)dealers[client].recv(reply);
  };
  for (uint64_t client = 0; client < clients; ++client) {
    dealers.emplace_back(contexts[client], zmq::socket_type::dealer).connect(endpoint);
    ask(client, 0);  // the client connects before the clock runs
  }
  return time_calls(count, clients, ask);
}

Timing file_calls(const std::string& operation, const std::string& directory, uint64_t count,
                  uint64_t clients, uint64_t bytes) {
  const std::map<std::string, std::function<void(const std::string&, std::string&)>> calls = {
      {"create", create_file},
      {"read", read_file},
      {"stat", stat_file},
      {"names", [&](const std::string&, std::string&) { list_names(directory); }}};
  const auto call = calls.find(operation);
  if (call == calls.end()) throw std::invalid_argument("unknown operation " + operation);
  std::vector<std::string> buffers(clients, std::string(bytes, 'b'));
  return time_calls(count, clients, [&](uint64_t client, uint64_t number) {
    call->second(directory + "/n" + std::to_string(number), buffers[client]);
  });
}

Timing command_runs(uint64_t count, char** command) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  Timing timing = time_calls(count, 1, [&](uint64_t, uint64_t) {
    pid_t child = 0;
    errno = posix_spawnp(&child, command[0], &actions, nullptr, command, environ);
    require(errno == 0, command[0]);
    int status = 0;
    require(waitpid(child, &status, 0) == child, "waitpid");
    if (status != 0) std::_Exit(1);  // the command has printed the reason
  });
  posix_spawn_file_actions_destroy(&actions);
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  timing.add("cpu_seconds", seconds_in(usage.ru_utime) + seconds_in(usage.ru_stime));
  timing.add("peak_kib", static_cast<double>(usage.ru_maxrss));
  return timing;
}

}  // namespace limits
