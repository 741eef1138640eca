#include "broker/runtime/line_gauge.h"

#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>

namespace dfs {

bool Congestion::judge(const Sample& sample, Instant now) {
  remote_ = sample.fastest_trip >= kRemote;
  // A download sends almost nothing. It sees the losses only as gaps in what arrives.
  if (sample.out_of_order != out_of_order_) lossy_until_ = now + Line::kStallMax;
  out_of_order_ = sample.out_of_order;
  // The kernel of a frozen process acknowledges what it gets, so it causes no retransmissions.
  return remote_ && (sample.long_trip >= kQueued || sample.retransmits || now < lossy_until_);
}

void LineGauge::connected(int descriptor, Instant now) {
  *this = LineGauge();
  descriptor_ = descriptor;
  judged_ = now;
}

const Line& LineGauge::look(Instant now) {
  if (descriptor_ < 0 || (looked_ != Instant() && now - looked_ < kPeriod)) return line_;
  tcp_info info{};
  socklen_t size = sizeof info;
  int leaving = 0;
  if (getsockopt(descriptor_, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
      ioctl(descriptor_, SIOCOUTQ, &leaving) != 0) {
    return line_;
  }
  if (info.tcpi_bytes_received < line_.received) {  // it is another connection's by now
    *this = LineGauge();
    return line_;
  }
  const Duration since = looked_ == Instant() ? Duration::zero() : now - looked_;
  looked_ = now;
  line_.sent = info.tcpi_bytes_acked;
  line_.received = info.tcpi_bytes_received;
  line_.leaving = static_cast<uint64_t>(std::max(leaving, 0));
  line_.round_trip = std::chrono::microseconds(info.tcpi_rtt);
  Congestion::Sample sample;
  // Before the first sample, the kernel reports the largest number as the fastest round trip.
  sample.fastest_trip = std::chrono::microseconds(std::min(info.tcpi_min_rtt, info.tcpi_rtt));
  sample.long_trip = line_.round_trip + std::chrono::microseconds(info.tcpi_rttvar);
  sample.retransmits = info.tcpi_retransmits > 0;
  sample.out_of_order = info.tcpi_rcv_ooopack;
  line_.congested = congestion_.judge(sample, now);
  const auto milliseconds = static_cast<uint64_t>(since / std::chrono::milliseconds(1));
  complete_ = std::min(line_.received, complete_ + kBesidesPerSecond * milliseconds / 1000);
  if (completed_) complete_ = line_.received;
  completed_ = false;
  line_.arriving = line_.received - complete_;
  return line_;
}

bool LineGauge::is_silent(Instant now) {
  if (descriptor_ < 0) return false;
  const Line& line = look(now);
  const Duration passed = std::min<Duration>(now - judged_, kSilenceMax / 4);
  judged_ = now;
  // The kernel of a frozen process takes small things for ever, and large ones until its memory for
  // them is full.
  const bool moved =
      line.received != heard_ || (line.sent != taken_ && line.leaving >= Line::kLarge);
  heard_ = line.received;
  taken_ = line.sent;
  silence_ = moved ? Duration::zero() : silence_ + passed;
  return silence_ >= kSilenceMax + line.delay() + line.stall();
}

}  // namespace dfs
