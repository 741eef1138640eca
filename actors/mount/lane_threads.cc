#include "actors/mount/lane_threads.h"

#include <pthread.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <vector>

namespace dfs::mount {

// What the threads share with their owner.
struct LaneThreads::Exchange : std::enable_shared_from_this<Exchange> {
  static constexpr size_t kStackBytes = 256 << 10;
  static constexpr Duration kIdleMax = std::chrono::seconds(10);

  Exchange() { DFS_ASSERT(bell >= 0); }
  ~Exchange() { ::close(bell); }

  // False if the system has no further thread. The work then stays with the caller.
  bool give(LaneId lane, std::function<void()>& work) {
    {
      const std::lock_guard lock(mutex);
      if (idle == given.size() && !add_thread()) return false;
      given.emplace_back(lane, std::exchange(work, {}));
    }
    changed.notify_one();
    return true;
  }

  bool add_thread() {
    using Share = std::shared_ptr<Exchange>;
    const auto begin = [](void* share) -> void* {
      const std::unique_ptr<Share> own(static_cast<Share*>(share));
      (*own)->serve();
      return nullptr;
    };
    pthread_attr_t kind;
    pthread_attr_init(&kind);
    pthread_attr_setdetachstate(&kind, PTHREAD_CREATE_DETACHED);
    pthread_attr_setstacksize(&kind, kStackBytes);
    pthread_t thread{};
    auto* const share = new Share(shared_from_this());
    const bool started = pthread_create(&thread, &kind, begin, share) == 0;
    pthread_attr_destroy(&kind);
    if (started) {
      ++idle;
    } else {
      delete share;
    }
    return started;
  }

  void serve() {
    std::unique_lock lock(mutex);
    const auto has_news = [this] { return is_closed || !given.empty(); };
    while (changed.wait_for(lock, kIdleMax, has_news) && !is_closed) {
      auto [lane, work] = std::move(given.front());
      given.pop_front();
      --idle;
      lock.unlock();
      std::exchange(work, {})();
      lock.lock();
      ++idle;
      finished.push_back(lane);
      lock.unlock();
      ::eventfd_write(bell, 1);
      lock.lock();
    }
    --idle;
  }

  std::vector<LaneId> take_finished() {
    eventfd_t rings = 0;
    ::eventfd_read(bell, &rings);
    const std::lock_guard lock(mutex);
    return std::exchange(finished, {});
  }

  void close() {
    const std::lock_guard lock(mutex);
    is_closed = true;
    changed.notify_all();
  }

  const int bell = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::pair<LaneId, std::function<void()>>> given;
  std::vector<LaneId> finished;
  size_t idle = 0;  // threads; never fewer than `given` has works
  bool is_closed = false;
};

LaneThreads::LaneThreads(Bus& bus, Watching& watching)
    : bus_(bus), watching_(watching), exchange_(std::make_shared<Exchange>()) {
  watching_.watch(exchange_->bell, [this] { collect(); });
}

LaneThreads::~LaneThreads() {
  bus_.cancel(timer_);
  watching_.unwatch(exchange_->bell);
  exchange_->close();
}

void LaneThreads::start(LaneId lane, std::function<void()> work, std::function<void()> done) {
  std::deque<Work>& works = lanes_[lane];
  if (works.empty()) ready_.push_back(lane);
  works.push_back({std::move(work), std::move(done)});
  hand_out();
}

size_t LaneThreads::works_in(LaneId lane) const {
  const auto found = lanes_.find(lane);
  return found == lanes_.end() ? 0 : found->second.size();
}

void LaneThreads::hand_out() {
  while (!ready_.empty() && running_.size() < running_max_) {
    const LaneId lane = ready_.front();
    if (!exchange_->give(lane, lanes_.at(lane).front().run)) break;
    running_[lane] = bus_.now();
    ready_.pop_front();
  }
  if (ready_.empty() || timer_ != 0) return;
  timer_ = bus_.after(kWaitsAfter, [this] { look_for_waits(); });
}

// Where some works wait, the next ones may wait too. So the number of threads doubles.
void LaneThreads::look_for_waits() {
  timer_ = 0;
  const Instant begun = bus_.now() - kWaitsAfter;
  const auto waiting = static_cast<size_t>(
      std::ranges::count_if(running_, [&](const auto& each) { return each.second <= begun; }));
  running_max_ = std::min(kThreadsMax, kBusyMax + 2 * waiting);
  hand_out();
}

void LaneThreads::collect() {
  for (const LaneId& lane : exchange_->take_finished()) {
    std::deque<Work>& works = lanes_.at(lane);
    const std::function<void()> done = std::move(works.front().done);
    works.pop_front();
    running_.erase(lane);
    if (works.empty()) {
      lanes_.erase(lane);
    } else {
      ready_.push_back(lane);
    }
    if (lanes_.empty()) running_max_ = kBusyMax;
    hand_out();
    done();
  }
}

}  // namespace dfs::mount
