#include "actors/gateway/http/mailbox.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include "messages/result.h"

namespace dfs::gateway {

Mailbox::Mailbox() : bell_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  DFS_ASSERT(bell_ >= 0);
}

Mailbox::~Mailbox() {
  ::close(bell_);
}

void Mailbox::post(Step step) {
  {
    const auto queue = queue_.lock();
    if (queue->closed) return;
    queue->steps.push_back(std::move(step));
    if (queue->steps.size() > 1) return;
  }
  (void)eventfd_write(bell_, 1);
}

void Mailbox::open(Watching& watching) {
  watching_ = &watching;
  watching.watch(bell_, [this] { run_steps(); });
}

void Mailbox::close() {
  if (watching_ != nullptr) std::exchange(watching_, nullptr)->unwatch(bell_);
  const Queue dropped = std::exchange(*queue_.lock(), Queue{{}, true});
}

void Mailbox::run_steps() {
  eventfd_t rings = 0;
  (void)eventfd_read(bell_, &rings);
  const std::vector<Step> steps = std::exchange(queue_.lock()->steps, {});
  for (const Step& step : steps) step();
}

}  // namespace dfs::gateway
