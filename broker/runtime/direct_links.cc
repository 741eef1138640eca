#include "broker/runtime/direct_links.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <deque>
#include <mutex>
#include <utility>

#include "broker/runtime/frames.h"

namespace dfs {

// One direction of a link.
struct DirectLinks::Channel {
  const std::shared_ptr<Inbox> inbox;  // of the receiver
  const Link link;                     // as the receiver names it
  const size_t messages_max;
  const std::shared_ptr<Channel> back;  // towards the side that made the link; else null
  size_t waiting = 0;                   // under the mutex of the inbox
};

struct DirectLinks::Inbox {
  struct Letter {
    std::shared_ptr<Channel> channel;
    Envelope envelope;
  };
  Inbox() { DFS_ASSERT(bell >= 0); }
  ~Inbox() { close(bell); }

  // Several letters are worth a thread of their own.
  bool has_one_letter() {
    const std::lock_guard lock(mutex);
    return letters.size() == 1;
  }
  bool serve_here() {
    const std::unique_lock lock(turn, std::try_to_lock);
    return lock && serve && has_one_letter() && serve();
  }

  const int bell = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  std::atomic<bool> open = true;  // changes under the mutex
  std::mutex mutex;
  std::deque<Letter> letters;
  bool sleeping = false;
  std::mutex turn;  // guards `serve`, and all that it uses
  std::function<bool()> serve;
};

struct DirectLinks::Listeners {
  std::mutex mutex;
  std::map<std::pair<const void*, std::string>, std::shared_ptr<Inbox>> inboxes;
  uint64_t links_made = 0;
};

DirectLinks::Listeners& DirectLinks::listeners() {
  static Listeners of_process;
  return of_process;
}

DirectLinks::DirectLinks(const void* context, size_t messages_max)
    : context_(context), messages_max_(messages_max), inbox_(std::make_shared<Inbox>()) {}

DirectLinks::~DirectLinks() {
  wake_receivers();
  {
    const std::lock_guard lock(listeners().mutex);
    std::erase_if(listeners().inboxes, [this](const auto& each) { return each.second == inbox_; });
  }
  const std::lock_guard lock(inbox_->mutex);
  inbox_->open = false;
  inbox_->letters.clear();  // their channels own the inbox
}

void DirectLinks::listen(const std::string& endpoint) {
  const std::lock_guard lock(listeners().mutex);
  listeners().inboxes[{context_, endpoint}] = inbox_;
}

bool DirectLinks::has_listener(const void* context, const Link& link) {
  const std::lock_guard lock(listeners().mutex);
  return listeners().inboxes.contains({context, link});
}

bool DirectLinks::reach(const Link& link) {
  if (const auto known = outgoing_.find(link); known != outgoing_.end()) {
    if (known->second->inbox->open) return true;
    outgoing_.erase(known);
  }
  if (is_peer_link(link)) return false;
  Listeners& all = listeners();
  const std::lock_guard lock(all.mutex);
  const auto listener = all.inboxes.find({context_, link});
  if (listener == all.inboxes.end()) return false;
  // The "d-" keeps the name apart from those of sockets, which are hexadecimal.
  Link own_name = "peer/d-" + std::to_string(++all.links_made);
  auto back = std::make_shared<Channel>(Channel{inbox_, link, messages_max_, nullptr});
  outgoing_[link] = std::make_shared<Channel>(
      Channel{listener->second, std::move(own_name), messages_max_, std::move(back)});
  return true;
}

Result<void> DirectLinks::send(const Link& link, Envelope envelope) {
  DFS_CHECK(check_limits(0, envelope.body.size(), envelope.payload.size()));
  const std::shared_ptr<Channel>& channel = outgoing_.at(link);
  // The receiver gets only what a socket would carry.
  Envelope sent{std::move(envelope.header), std::move(envelope.body), std::move(envelope.payload),
                channel->link};
  if (channel->back != nullptr) sent.header.source.clear();
  Inbox& inbox = *channel->inbox;
  const std::lock_guard lock(inbox.mutex);
  if (!inbox.open) return send_refusal(EHOSTUNREACH);
  if (channel->waiting >= channel->messages_max) return send_refusal(EAGAIN);
  ++channel->waiting;
  inbox.letters.push_back({channel, std::move(sent)});
  if (std::exchange(inbox.sleeping, false)) to_wake_.push_back(channel->inbox);
  return {};
}

void DirectLinks::wake_receivers() {
  for (const std::shared_ptr<Inbox>& inbox : to_wake_) {
    if (!inbox->serve_here()) (void)eventfd_write(inbox->bell, 1);
  }
  to_wake_.clear();
}

int DirectLinks::descriptor() const {
  return inbox_->bell;
}

bool DirectLinks::prepare_to_sleep() {
  const std::lock_guard lock(inbox_->mutex);
  inbox_->sleeping = inbox_->letters.empty();
  return inbox_->sleeping;
}

void DirectLinks::offer_turn(std::function<bool()> serve) {
  const std::lock_guard lock(inbox_->turn);
  inbox_->serve = std::move(serve);
}

std::vector<Envelope> DirectLinks::take(size_t batch, bool signalled) {
  eventfd_t signals = 0;
  if (signalled) (void)eventfd_read(inbox_->bell, &signals);
  std::vector<Envelope> taken;
  const std::lock_guard lock(inbox_->mutex);
  inbox_->sleeping = false;
  std::deque<Inbox::Letter>& letters = inbox_->letters;
  taken.reserve(std::min(batch, letters.size()));
  for (; taken.size() < batch && !letters.empty(); letters.pop_front()) {
    Channel& channel = *letters.front().channel;
    --channel.waiting;
    if (channel.back != nullptr && !outgoing_.contains(channel.link)) accept(channel);
    taken.push_back(std::move(letters.front().envelope));
  }
  return taken;
}

// Each new peer removes those that have ended, so their number stays bounded.
void DirectLinks::accept(const Channel& from_peer) {
  std::erase_if(outgoing_, [](const auto& each) { return !each.second->inbox->open; });
  outgoing_.emplace(from_peer.link, from_peer.back);
}

}  // namespace dfs
