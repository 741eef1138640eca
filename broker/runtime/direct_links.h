// Links between two actors of one process. An envelope moves as it is: nothing encodes it, and only
// an actor that sleeps costs a system call. Each bus has one DirectLinks, for its own thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "messages/envelope.h"

namespace dfs {

class DirectLinks {
 public:
  // Only actors with the same `context` reach each other. Each direction of a link that this side
  // makes holds up to `messages_max` envelopes.
  DirectLinks(const void* context, size_t messages_max);
  ~DirectLinks();
  DirectLinks(const DirectLinks&) = delete;
  DirectLinks& operator=(const DirectLinks&) = delete;

  // Accepts links to `endpoint`. The caller has bound a socket to it, so no other actor has it.
  void listen(const std::string& endpoint);
  static bool has_listener(const void* context, const Link& link);
  // True if send() can use `link`: a peer that sent something, or an endpoint where an actor
  // listens.
  bool reach(const Link& link);
  // `link` must be reached. Fails like Bus::send(). The receiver may sleep on until
  // wake_receivers().
  Result<void> send(const Link& link, Envelope envelope);
  void wake_receivers();

  // Becomes readable when an envelope arrives after prepare_to_sleep().
  int descriptor() const;
  // False if envelopes wait already.
  bool prepare_to_sleep();
  // The sender of a single envelope calls `serve` on its own thread, in place of a wake-up. It
  // returns whether this side may sleep on. An empty one ends the offer, and waits for such a call.
  void offer_turn(std::function<bool()> serve);
  // The oldest envelopes. `signalled`: the descriptor was readable.
  std::vector<Envelope> take(size_t batch, bool signalled);

 private:
  struct Inbox;
  struct Channel;
  struct Listeners;
  static Listeners& listeners();
  void accept(const Channel& from_peer);

  const void* const context_;
  const size_t messages_max_;
  const std::shared_ptr<Inbox> inbox_;
  std::map<Link, std::shared_ptr<Channel>> outgoing_;
  std::vector<std::shared_ptr<Inbox>> to_wake_;
};

}  // namespace dfs
