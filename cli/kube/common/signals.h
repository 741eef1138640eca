// The programs take their signals by waiting for them. Process 1 of a container gets no others.
#pragma once

#include <csignal>
#include <functional>

#include "broker/log.h"

namespace dfs::kube {

inline sigset_t awaited_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int each : {SIGCHLD, SIGINT, SIGTERM}) sigaddset(&signals, each);
  return signals;
}

// Call it before any thread exists.
inline void hold_signals() {
  const sigset_t signals = awaited_signals();
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
}

// True if the process shall end. It returns earlier when a child has ended.
inline bool await_stop(std::chrono::seconds longest) {
  const sigset_t signals = awaited_signals();
  const timespec time{longest.count(), 0};
  const int signal = sigtimedwait(&signals, nullptr, &time);
  return signal == SIGINT || signal == SIGTERM;
}

// The driver may be killed at any step. So it ends at once, and waits for no call.
[[noreturn]] inline void end_at_signal(const std::function<void()>& last_step = [] {}) {
  while (!await_stop(std::chrono::hours(1))) {
  }
  last_step();
  flush_log();
  std::_Exit(0);
}

}  // namespace dfs::kube
