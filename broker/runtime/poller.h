// Waits until some descriptors are readable. Unlike poll(2), a wait costs nothing for the others.
#pragma once

#include <sys/epoll.h>

#include <cstddef>
#include <span>
#include <vector>

namespace dfs {

class Poller {
 public:
  Poller();
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

  // From now on it waits for these. It skips a negative one. A number may have been closed, and
  // opened again, since the last call.
  void set(std::vector<int> descriptors);
  // Call it before you close a descriptor. Else its duplicates still wake the poller, and the next
  // set() uses a number that another thread may have got. Its place then has -1.
  void remove(int descriptor);

  // The places of the readable descriptors in the list of set(). Valid until the next wait.
  std::span<const size_t> wait(int timeout_ms);
  int descriptor_at(size_t place) const { return descriptors_[place]; }

 private:
  const int epoll_;
  std::vector<int> descriptors_;
  std::vector<epoll_event> events_;
  std::vector<size_t> readable_;
};

}  // namespace dfs
