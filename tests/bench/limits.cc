// What this machine can do at best, measured beside what ZDFS does. Prints one line of JSON.
// kUsage lists the modes.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>
#include <zmq.hpp>

#include "tests/bench/limits_calls.h"

namespace {

using limits::require;
using limits::seconds_of;
using limits::Timing;

constexpr size_t kPiece = 1 << 20;
constexpr const char* kUsage = R"(usage: dfs_limits MODE ...
  direct DIRECTORY BYTES FILES    writes preallocated files with O_DIRECT, 1 MiB a call, and syncs
  rewrite DIRECTORY BYTES FILES   does the same in space that it wrote before
  copy DIRECTORY BYTES FILES      works like direct, but reads each piece from another file
  read DIRECTORY BYTES FILES      reads files with O_DIRECT, 1 MiB a call
  append DIRECTORY COUNT          appends 4 KiB and calls fdatasync
  overwrite DIRECTORY COUNT       does the same in space that it wrote before
  zmq BYTES                       sends frames of 1 MiB from a DEALER to a ROUTER over loopback
  tcp BYTES                       sends pieces of 1 MiB over one loopback connection
  requests COUNT CLIENTS          sends 100 bytes from each DEALER and waits for the ROUTER's echo
  files create|read|stat|names DIRECTORY COUNT CLIENTS BYTES
                                  works like dfs_bench on a mount; it syncs files that have data
  run COUNT COMMAND...            runs a command and tells its time, CPU and peak memory
)";

struct FreeDeleter {
  void operator()(void* p) const { std::free(p); }
};
using Buffer = std::unique_ptr<char, FreeDeleter>;

Buffer aligned_piece() {
  Buffer buffer(static_cast<char*>(std::aligned_alloc(4096, kPiece)));
  std::memset(buffer.get(), 'x', kPiece);
  return buffer;
}

// `from`: not empty, what is written comes from there.
void write_direct(const std::string& path, uint64_t bytes, const std::string& from = {}) {
  const int file = open(path.c_str(), O_RDWR | O_CREAT | O_DIRECT, 0600);
  require(file >= 0, path.c_str());
  require(posix_fallocate(file, 0, static_cast<off_t>(bytes)) == 0, "fallocate");
  const int source = from.empty() ? -1 : open(from.c_str(), O_RDONLY | O_DIRECT);
  require(from.empty() || source >= 0, from.c_str());
  const Buffer buffer = aligned_piece();
  for (uint64_t offset = 0; offset < bytes; offset += kPiece) {
    if (source >= 0) {
      const ssize_t got = pread(source, buffer.get(), kPiece, static_cast<off_t>(offset));
      require(got == static_cast<ssize_t>(kPiece), "pread");
    }
    const ssize_t done = pwrite(file, buffer.get(), kPiece, static_cast<off_t>(offset));
    require(done == static_cast<ssize_t>(kPiece), "pwrite");
  }
  require(fsync(file) == 0, "fsync");
  close(file);
  if (source >= 0) close(source);
}

// Writes all files at once. The mode is direct, rewrite or copy.
double direct(const std::string& directory, uint64_t bytes, int files, const std::string& mode) {
  const bool copied = mode == "copy";
  const uint64_t each = bytes / static_cast<uint64_t>(files) / kPiece * kPiece;
  const auto path_of = [&](int i) { return directory + "/limit." + std::to_string(i); };
  const auto source_of = [&](int i) { return copied ? path_of(files + i) : std::string(); };
  const auto for_all = [&](const std::function<void(int)>& write) {
    std::vector<std::jthread> writers;
    for (int i = 0; i < files; ++i) writers.emplace_back([&, i] { write(i); });
  };
  for (int i = 0; i < files; ++i) unlink(path_of(i).c_str());
  if (mode == "rewrite") for_all([&](int i) { write_direct(path_of(i), each); });
  if (copied) for_all([&](int i) { write_direct(source_of(i), each); });
  const double seconds =
      seconds_of([&] { for_all([&](int i) { write_direct(path_of(i), each, source_of(i)); }); });
  for (int i = 0; i < files * (copied ? 2 : 1); ++i) unlink(path_of(i).c_str());
  return seconds;
}

void read_direct(const std::string& path, uint64_t bytes) {
  const int file = open(path.c_str(), O_RDONLY | O_DIRECT);
  require(file >= 0, path.c_str());
  const Buffer buffer = aligned_piece();
  for (uint64_t offset = 0; offset < bytes; offset += kPiece) {
    const ssize_t got = pread(file, buffer.get(), kPiece, static_cast<off_t>(offset));
    require(got == static_cast<ssize_t>(kPiece), "pread");
  }
  close(file);
}

double read_back(const std::string& directory, uint64_t bytes, int files) {
  const uint64_t each = bytes / static_cast<uint64_t>(files) / kPiece * kPiece;
  const auto path_of = [&](int i) { return directory + "/limit." + std::to_string(i); };
  for (int i = 0; i < files; ++i) write_direct(path_of(i), each);
  const double seconds = seconds_of([&] {
    std::vector<std::jthread> readers;
    for (int i = 0; i < files; ++i) {
      readers.emplace_back([&, i] { read_direct(path_of(i), each); });
    }
  });
  for (int i = 0; i < files; ++i) unlink(path_of(i).c_str());
  return seconds;
}

Timing synced_writes(const std::string& directory, uint64_t count, bool written_before) {
  const std::string path = directory + "/limit.synced";
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  require(file >= 0, path.c_str());
  const std::string entry(4096, 'x');
  const auto write_entry = [&](uint64_t i) {
    require(pwrite(file, entry.data(), 4096, static_cast<off_t>(i * 4096)) == 4096, "pwrite");
  };
  if (written_before) {
    for (uint64_t i = 0; i < count; ++i) write_entry(i);
    require(fsync(file) == 0, "fsync");
  }
  const Timing timing = limits::time_calls(count, 1, [&](uint64_t, uint64_t i) {
    write_entry(i);
    require(fdatasync(file) == 0, "fdatasync");
  });
  close(file);
  unlink(path.c_str());
  return timing;
}

double zmq_stream(uint64_t bytes) {
  zmq::context_t context(2);
  zmq::socket_t router(context, zmq::socket_type::router);
  router.set(zmq::sockopt::rcvhwm, 64);
  router.bind("tcp://127.0.0.1:*");
  const std::string endpoint = router.get(zmq::sockopt::last_endpoint);
  const uint64_t count = bytes / kPiece;
  std::jthread sender([&] {
    zmq::socket_t dealer(context, zmq::socket_type::dealer);
    dealer.set(zmq::sockopt::sndhwm, 64);
    dealer.connect(endpoint);
    const Buffer buffer = aligned_piece();
    for (uint64_t i = 0; i < count; ++i) {
      // Not copied, as the parts of a block are not.
      zmq::message_t frame(buffer.get(), kPiece, nullptr, nullptr);
      (void)dealer.send(frame, zmq::send_flags::none);
    }
    zmq::message_t end;
    (void)dealer.recv(end);
  });
  zmq::message_t id, frame;
  const auto receive = [&] {
    (void)router.recv(id);
    (void)router.recv(frame);
  };
  receive();  // the connection stands
  const double seconds = seconds_of([&] {
    for (uint64_t i = 1; i < count; ++i) receive();
  });
  (void)router.send(id, zmq::send_flags::sndmore);
  (void)router.send(zmq::message_t(), zmq::send_flags::none);
  return seconds * static_cast<double>(count) / static_cast<double>(count - 1);
}

double tcp_stream(uint64_t bytes) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  require(bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0, "bind");
  require(listen(listener, 1) == 0, "listen");
  socklen_t length = sizeof address;
  getsockname(listener, reinterpret_cast<sockaddr*>(&address), &length);
  std::jthread sender([&] {
    const int out = socket(AF_INET, SOCK_STREAM, 0);
    require(connect(out, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0, "connect");
    const Buffer buffer = aligned_piece();
    uint64_t left = bytes;
    while (left > 0) {
      const ssize_t done = write(out, buffer.get(), std::min<uint64_t>(left, kPiece));
      require(done > 0, "write");
      left -= static_cast<uint64_t>(done);
    }
    close(out);
  });
  const int in = accept(listener, nullptr, nullptr);
  require(in >= 0, "accept");
  const Buffer buffer = aligned_piece();
  const double seconds = seconds_of([&] {
    while (read(in, buffer.get(), kPiece) > 0) {
    }
  });
  close(in);
  close(listener);
  return seconds;
}

Timing measure(int argc, char** argv) {
  const std::string what = argc > 1 ? argv[1] : "";
  const auto number = [&](int i) { return std::stoull(argv[i]); };
  if ((what == "direct" || what == "rewrite" || what == "copy") && argc == 5) {
    return {number(3), direct(argv[2], number(3), std::stoi(argv[4]), what)};
  }
  if (what == "read" && argc == 5) {
    return {number(3), read_back(argv[2], number(3), std::stoi(argv[4]))};
  }
  if ((what == "append" || what == "overwrite") && argc == 4) {
    return synced_writes(argv[2], number(3), what == "overwrite");
  }
  if (what == "zmq" && argc == 3) return {number(2), zmq_stream(number(2))};
  if (what == "tcp" && argc == 3) return {number(2), tcp_stream(number(2))};
  if (what == "requests" && argc == 4 && number(3) > 0) {
    return limits::zmq_requests(number(2), number(3));
  }
  if (what == "files" && argc == 7 && number(5) > 0) {
    return limits::file_calls(argv[2], argv[3], number(4), number(5), number(6));
  }
  if (what == "run" && argc > 3) return limits::command_runs(number(2), argv + 3);
  throw std::invalid_argument("no mode takes these arguments");
}

}  // namespace

int main(int argc, char** argv) {
  try {
    const Timing timing = measure(argc, argv);
    std::printf("{\"limit\":\"%s\",\"amount\":%llu,\"seconds\":%.6f,\"per_second\":%.1f%s}\n",
                argv[1], static_cast<unsigned long long>(timing.amount), timing.seconds,
                static_cast<double>(timing.amount) / timing.seconds, timing.more.c_str());
    return 0;
  } catch (const std::logic_error& error) {
    std::fprintf(stderr, "dfs_limits: %s\n%s", error.what(), kUsage);
    return 2;
  }
}
