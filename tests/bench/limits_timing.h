// The modes of dfs_limits share these helpers. They take times and print them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <thread>
#include <vector>

namespace limits {

inline void require(bool good, const char* what) {
  if (good) return;
  std::perror(what);
  std::_Exit(1);
}

// Seconds that `measured` takes.
template <class F>
double seconds_of(F&& measured) {
  const auto started = std::chrono::steady_clock::now();
  measured();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - started).count();
}

struct Timing {
  uint64_t amount = 0;  // bytes, or calls
  double seconds = 0;
  std::string more = {};  // further fields of the JSON line

  void add(const std::string& name, double value) {
    more += ",\"" + name + "\":" + std::to_string(value);
  }
};

// The clients share `count` calls of call(client, number). Each client has its own thread.
template <class F>
Timing time_calls(uint64_t count, uint64_t clients, F&& call) {
  std::vector<double> times(count);
  const auto work = [&](uint64_t client) {
    for (uint64_t i = client; i < count; i += clients) {
      times[i] = seconds_of([&] { call(client, i); });
    }
  };
  Timing timing{count};
  timing.seconds = seconds_of([&] {
    std::vector<std::jthread> threads;
    for (uint64_t client = 0; client < clients; ++client) threads.emplace_back(work, client);
  });
  std::sort(times.begin(), times.end());
  timing.add("p50_us", times.empty() ? 0 : times[count / 2] * 1e6);
  return timing;
}

}  // namespace limits
