#include "broker/runtime/poller.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "messages/result.h"

namespace dfs {

Poller::Poller() : epoll_(epoll_create1(EPOLL_CLOEXEC)) {
  DFS_ASSERT(epoll_ >= 0);
}

Poller::~Poller() {
  ::close(epoll_);
}

void Poller::set(std::vector<int> descriptors) {
  std::vector<int> sorted = descriptors;
  std::ranges::sort(sorted);
  for (const int old : descriptors_) {
    if (!std::ranges::binary_search(sorted, old)) remove(old);
  }
  descriptors_ = std::move(descriptors);
  events_.resize(descriptors_.size());
  for (size_t place = 0; place < descriptors_.size(); ++place) {
    const int descriptor = descriptors_[place];
    epoll_event wanted{EPOLLIN, {.u64 = place}};
    if (descriptor < 0 || epoll_ctl(epoll_, EPOLL_CTL_MOD, descriptor, &wanted) == 0) continue;
    DFS_ASSERT(epoll_ctl(epoll_, EPOLL_CTL_ADD, descriptor, &wanted) == 0);
  }
}

void Poller::remove(int descriptor) {
  if (descriptor < 0) return;
  (void)epoll_ctl(epoll_, EPOLL_CTL_DEL, descriptor, nullptr);
  std::ranges::replace(descriptors_, descriptor, -1);
}

std::span<const size_t> Poller::wait(int timeout_ms) {
  const auto room = static_cast<int>(events_.size());
  int count = epoll_wait(epoll_, events_.data(), room, timeout_ms);
  // SIGCONT ends a wait too. The caller must hear what came meanwhile before its deadlines pass.
  if (count < 0 && errno == EINTR) count = epoll_wait(epoll_, events_.data(), room, 0);
  readable_.clear();
  for (int i = 0; i < count; ++i) {
    const size_t place = events_[static_cast<size_t>(i)].data.u64;
    if (place < descriptors_.size()) readable_.push_back(place);
  }
  return readable_;
}

}  // namespace dfs
