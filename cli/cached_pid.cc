// libzmq calls getpid() before each signal between its threads, to notice a fork. That is a third
// of all system calls of a head. So our programs replace the function with one that remembers. The
// client library leaves the programs of others alone.
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>

namespace {

std::atomic<pid_t> cached_pid = 0;

// It is false until the program has started. A child of vfork() or clone() must not call getpid().
const bool hears_of_forks = pthread_atfork(nullptr, nullptr, [] { cached_pid = 0; }) == 0;

}  // namespace

extern "C" pid_t getpid() noexcept {
  if (const pid_t known = cached_pid; known != 0) return known;
  const auto asked = static_cast<pid_t>(syscall(SYS_getpid));
  if (hears_of_forks) cached_pid = asked;
  return asked;
}
