// A library to be preloaded (LD_PRELOAD). The file DFS_CLOCK_FILE has two numbers of 8 bytes, in
// milliseconds, and may be changed at any time: how far the wall clock of the process is ahead, and
// for how long its machine was suspended. CLOCK_MONOTONIC stands still meanwhile, CLOCK_BOOTTIME
// does not.
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

namespace {

constexpr int64_t kNanosecond = 1;
constexpr int64_t kMillisecond = 1'000'000 * kNanosecond;
constexpr int64_t kSecond = 1000 * kMillisecond;

struct Clocks {
  int64_t ahead_ms;
  int64_t suspended_ms;
};

const volatile Clocks* clocks() {
  static const volatile Clocks* const mapped = []() -> const volatile Clocks* {
    static const Clocks kRight = {};
    const char* const path = getenv("DFS_CLOCK_FILE");
    const int file = path == nullptr ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return &kRight;
    void* const memory = mmap(nullptr, sizeof(Clocks), PROT_READ, MAP_SHARED, file, 0);
    close(file);
    return memory == MAP_FAILED ? &kRight : static_cast<const volatile Clocks*>(memory);
  }
  ();
  return mapped;
}

using ClockGettime = int (*)(clockid_t, timespec*);

int64_t shown_ns(clockid_t clock, int64_t ahead_ms) {
  static const auto real = reinterpret_cast<ClockGettime>(dlsym(RTLD_NEXT, "clock_gettime"));
  timespec now{};
  real(clock, &now);
  return now.tv_sec * kSecond + now.tv_nsec + ahead_ms * kMillisecond;
}

int64_t wall_ns() {
  return shown_ns(CLOCK_REALTIME, clocks()->ahead_ms);
}

}  // namespace

extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept {
  static const auto real = reinterpret_cast<ClockGettime>(dlsym(RTLD_NEXT, "clock_gettime"));
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC) return real(clock, time);
  const int64_t now =
      clock == CLOCK_REALTIME ? wall_ns() : shown_ns(clock, -clocks()->suspended_ms);
  time->tv_sec = now / kSecond;
  time->tv_nsec = now % kSecond;
  return 0;
}

// The kernel compares a deadline with the real clock. With a clock that is behind, each wait would
// end at once, and the timer thread of RocksDB would spin.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* end) {
  using Wait = int (*)(pthread_cond_t*, pthread_mutex_t*, const timespec*);
  static const auto real = reinterpret_cast<Wait>(dlsym(RTLD_NEXT, "pthread_cond_timedwait"));
  constexpr time_t kLongerThanAnyUptime = 1'000'000'000;
  const int64_t ahead_ms =
      end->tv_sec > kLongerThanAnyUptime ? clocks()->ahead_ms : -clocks()->suspended_ms;
  const int64_t end_ns = end->tv_sec * kSecond + end->tv_nsec - ahead_ms * kMillisecond;
  const timespec real_end{end_ns / kSecond, end_ns % kSecond};
  return real(condition, mutex, &real_end);
}

int gettimeofday(timeval* time, void*) noexcept {
  const int64_t now = wall_ns();
  time->tv_sec = now / kSecond;
  time->tv_usec = now % kSecond / 1000;
  return 0;
}

time_t time(time_t* out) noexcept {
  const time_t now = wall_ns() / kSecond;
  if (out != nullptr) *out = now;
  return now;
}

}  // extern "C"
