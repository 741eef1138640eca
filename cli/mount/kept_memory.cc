#include "cli/mount/kept_memory.h"

#include <pthread.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "actors/mount/kept/notes.h"

namespace dfs::cli {

namespace {

// Enough for the largest number of waiting calls, each with the largest write.
constexpr uint64_t kSpareBytes = uint64_t{32} << 30;
constexpr time_t kDyingSecondsMax = 5;
constexpr size_t kPreambleBytes = 64 * 1024;

struct Preamble {
  uint64_t format;  // 0: no worker has had the memory yet
  // A killed process lives on while one of its threads waits in the kernel for the mount. This lock
  // is free as soon as the thread that used the memory has ended.
  pthread_mutex_t user;
};

uint64_t limit_of(int resource) {
  rlimit limit{};
  return ::getrlimit(resource, &limit) == 0 ? limit.rlim_cur : RLIM_INFINITY;
}

void begin_memory(Preamble& preamble) {
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&preamble.user, &kind);
  pthread_mutexattr_destroy(&kind);
  preamble.format = mount::kKeptFormat;
}

// A process that dumps its core keeps the lock until all its threads have left the kernel. It runs
// no more code, so the wait has a limit.
void become_user(Preamble& preamble) {
  timespec end{};
  ::clock_gettime(CLOCK_REALTIME, &end);
  end.tv_sec += kDyingSecondsMax;
  const int outcome = pthread_mutex_timedlock(&preamble.user, &end);
  if (outcome == EOWNERDEAD) pthread_mutex_consistent(&preamble.user);
  if (outcome == 0 || outcome == EOWNERDEAD) return;
  begin_memory(preamble);
  pthread_mutex_lock(&preamble.user);
}

}  // namespace

Result<Descriptor> make_kept_memory(uint64_t write_bytes) {
  constexpr uint64_t kLeastSpareBytes = 512 << 20;
  const uint64_t size =
      std::min({write_bytes + kSpareBytes, limit_of(RLIMIT_AS) / 2, limit_of(RLIMIT_FSIZE)});
  if (size < write_bytes + kLeastSpareBytes) {
    return Error{Code::local_io,
                 "the limits of this process leave too little room for the memory of a mount; "
                 "raise ulimit -f and ulimit -v"};
  }
  Descriptor memory(::memfd_create("zdfs-mount", MFD_CLOEXEC));
  if (!memory.is_open() || ::ftruncate(memory.get(), static_cast<off_t>(size)) != 0) {
    return local_error("cannot make", "the memory of the mount", errno);
  }
  return memory;
}

Result<std::span<char>> take_kept_memory(const Descriptor& memory) {
  struct stat file {};
  ::fstat(memory.get(), &file);
  const auto size = static_cast<size_t>(file.st_size);
  void* const start = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, memory.get(), 0);
  if (start == MAP_FAILED) return local_error("cannot map", "the memory of the mount", errno);
  ::madvise(start, size, MADV_DONTDUMP);
  ::madvise(start, size, MADV_DONTFORK);
  Preamble& preamble = *static_cast<Preamble*>(start);
  if (preamble.format == 0) begin_memory(preamble);
  if (preamble.format != mount::kKeptFormat) {
    return Error{Code::unsupported, "this version cannot continue the mount; mount it again"};
  }
  become_user(preamble);
  return std::span(static_cast<char*>(start), size).subspan(kPreambleBytes);
}

}  // namespace dfs::cli
