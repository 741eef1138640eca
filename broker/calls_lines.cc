// What calls see of the lines they go over: payloads that are on their way, and deadlines
// meanwhile.
#include <algorithm>
#include <vector>

#include "broker/calls.h"

namespace dfs {

namespace {

constexpr Duration kLookAgain = std::chrono::milliseconds(250);

uint64_t take(uint64_t& from, uint64_t& wanted) {
  const uint64_t taken = std::min(from, wanted);
  from -= taken;
  wanted -= taken;
  return taken;
}

// Of a counter that begins anew with each connection.
uint64_t growth(uint64_t before, uint64_t now) {
  return now > before ? now - before : 0;
}

}  // namespace

void Calls::time_out(uint64_t id) {
  const auto found = pending_.find(id);
  if (found == pending_.end()) return;
  Pending& pending = found->second;
  if (const Duration left = time_left(pending); left > Duration::zero()) {
    pending.timer = bus_.after(left, [this, id] { time_out(id); });
    return;
  }
  finish(id, Error{Code::timeout, "no answer in time from " + pending.link});
}

// After its deadline; nothing when the call is over.
Duration Calls::time_left(Pending& pending) {
  if (pending.moved) {
    const Duration silence = bus_.now() - *pending.moved;
    if (silence < pending.deadline) return pending.deadline - silence;
  }
  const Line line = bus_.line(pending.link);
  const uint64_t moved = line.sent + line.received;
  if (!line.is_busy() || moved == pending.line) return Duration::zero();
  if (++pending.renewals > kRenewalsMax) return Duration::zero();
  pending.line = moved;
  return std::max(pending.deadline / 4, kLookAgain);
}

void Calls::follow(uint64_t id, CallOptions options) {
  Pending& pending = pending_.at(id);
  pending.on_way = {.leaving = pending.payload,
                    .arriving = options.reply_bytes,
                    .tell = std::move(options.moving),
                    .tell_beyond = std::move(options.moving_on)};
  if (!followed_.contains(pending.link)) followed_[pending.link] = bus_.line(pending.link);
  if (following_++ == 0) look_timer_ = bus_.after(kLook, [this] { look(); });
}

// The peer has the payload, and it moves behind the peer, where nobody here can look.
void Calls::under_way(uint64_t id) {
  Pending& pending = pending_.at(id);
  pending.moved = bus_.now();
  const auto tell = pending.on_way.tell_beyond;  // it may end the call
  if (tell) tell(pending.on_way.moved);
}

void Calls::stop_looking() {
  bus_.cancel(look_timer_);
  followed_.clear();
  answered_.clear();
}

void Calls::answered(const Pending& pending) {
  const OnWay& on_way = pending.on_way;
  if (on_way.tell && on_way.arriving + on_way.arrived > 0) {
    answered_[pending.link] += on_way.arriving;
  }
}

// An answer overtook others, to which its bytes had been counted: theirs are still to come.
void Calls::give_back(const Link& link, uint64_t bytes) {
  for (auto& [id, pending] : pending_) {
    if (pending.link != link) continue;
    OnWay& on_way = pending.on_way;
    const uint64_t back = take(bytes, on_way.arrived);
    on_way.arriving += back;
    on_way.moved -= back;
  }
}

// Peers take, and answer, what they are asked in about the order they are asked in: what moved on a
// link belongs to the oldest call that lacks it. One that was passed over has got all it could by
// then, and is silent. Where answers came since the last look the line is not slow, and what moved
// is no sign that others will.
void Calls::look() {
  look_timer_ = bus_.after(kLook, [this] { look(); });
  struct Moved {
    uint64_t out = 0;
    uint64_t in = 0;
    bool any = false;
  };
  std::map<Link, Moved> links;
  std::vector<uint64_t> moving;
  std::map<Link, Line> before = std::exchange(followed_, {});
  for (auto& [id, pending] : pending_) {
    OnWay& on_way = pending.on_way;
    if (!on_way.tell) continue;
    const auto [link, fresh] = links.try_emplace(pending.link);
    Moved& moved = link->second;
    if (fresh) {
      const Line line = followed_[pending.link] = bus_.line(pending.link);
      const Line& earlier = before[pending.link];
      moved = {growth(earlier.sent, line.sent), growth(earlier.received, line.received)};
      if (moved.out < kBesides) moved.out = 0;
      if (moved.in < kBesides) moved.in = 0;
      if (const auto answers = answered_.find(pending.link); answers != answered_.end()) {
        give_back(pending.link, growth(moved.in, answers->second));
        moved.in = 0;
      }
    }
    const uint64_t arrived = take(moved.in, on_way.arriving);
    const uint64_t own = take(moved.out, on_way.leaving) + arrived;
    on_way.arrived += arrived;
    on_way.moved += own;
    moved.any = moved.any || own > 0;
    if (!moved.any) continue;
    pending.moved = bus_.now();
    moving.push_back(id);
  }
  answered_.clear();
  // They may begin and end calls.
  for (const uint64_t id : moving) {
    const auto found = pending_.find(id);
    if (found == pending_.end()) continue;
    const auto tell = found->second.on_way.tell;
    tell(found->second.on_way.moved);
  }
}

}  // namespace dfs
