// What the kernel counts of one connection.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/bus.h"

namespace dfs {

// Decides `Line::congested` for one connection.
class Congestion {
 public:
  // A connection whose fastest round trip takes this long leaves the local network.
  static constexpr Duration kRemote = std::chrono::milliseconds(10);
  // With round trips this long, the queues of such a line are full or its end is very far away.
  static constexpr Duration kQueued = std::chrono::milliseconds(200);

  struct Sample {
    Duration fastest_trip{0};
    Duration long_trip{0};      // the mean round trip plus its deviation
    bool retransmits = false;   // this side repeats a packet now
    uint32_t out_of_order = 0;  // all packets that have arrived behind a gap
  };
  bool judge(const Sample& sample, Instant now);
  bool is_remote() const { return remote_; }

 private:
  bool remote_ = false;
  uint32_t out_of_order_ = 0;
  Instant lossy_until_{};
};

class LineGauge {
 public:
  // Nothing at all for so long means that the other end is frozen or gone: libzmq on that side
  // sends a ping every two seconds (sockets.cc). It must not break the links of a machine that is
  // merely busy; the deadlines of requests are shorter.
  static constexpr Duration kSilenceMax = std::chrono::seconds(5);
  // Pings and the like, which are no part of a message.
  static constexpr uint64_t kBesidesPerSecond = 1024;
  // Between two looks at the same connection; who asks sooner is told the same again.
  static constexpr Duration kPeriod = std::chrono::milliseconds(20);

  // The connection has this descriptor from now on. libzmq owns it: it may be closed, or be another
  // connection's, for a moment before that is known here, so it is only read.
  void connected(int descriptor, Instant now);
  bool is_remote() const { return congestion_.is_remote(); }
  int descriptor() const { return descriptor_; }  // or -1
  // A message came whole; what has come by the next look belongs to it.
  void completed() { completed_ = true; }
  // The same, and looks at once.
  void completed(Instant now) {
    completed_ = true;
    looked_ = std::min(looked_, now - kPeriod);
    look(now);
  }

  const Line& look(Instant now);
  // Called every second or so: true when no byte has moved for too long. Time in which this process
  // stood still does not count.
  bool is_silent(Instant now);

 private:
  int descriptor_ = -1;
  Line line_;
  Congestion congestion_;
  Instant looked_{};
  bool completed_ = false;
  uint64_t complete_ = 0;  // of line_.received: what belongs to whole messages

  Instant judged_{};
  Duration silence_{0};
  uint64_t heard_ = 0;  // of line_.received and line_.sent, when judged
  uint64_t taken_ = 0;
};

}  // namespace dfs
