// What went through the gateway, counted for /metrics.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>

#include "actors/gateway/http/bucket_traffic.h"
#include "actors/gateway/http/guarded.h"
#include "broker/bus.h"
#include "messages/counts.h"

namespace dfs::gateway {

struct Traffic {
  struct Requests {
    Durations answers;
    std::map<int, uint64_t> by_status = {};
  };

  struct Webhook {
    uint64_t events = 0;    // that it has taken
    uint64_t failures = 0;  // of posts
    uint64_t gaps = 0;      // times that the heads had forgotten its events
    int64_t delay_ms = 0;   // the age of the event that is on its way
    bool sends = false;     // this gateway is its sender
  };

  struct Answered {
    std::map<std::string, Requests> requests;   // by operation: "GET /api/v1/files{path}"
    std::map<std::string, uint64_t> s3_errors;  // by code: "NoSuchKey"
    BucketTraffic buckets;
  };

  // Answered with `status` when its flow had decided on that; the content comes after it.
  void note(const std::string& operation, int status, Duration elapsed) {
    const auto all = answered.lock();
    Requests& known = all->requests[operation];
    known.answers.add(static_cast<uint64_t>(elapsed / std::chrono::microseconds(1)));
    ++known.by_status[status];
  }

  Guarded<Answered> answered;
  ByteCount bytes_received = 0;  // of bodies
  ByteCount bytes_sent = 0;
  std::atomic<size_t> connections = 0;  // open
  std::atomic<size_t> under_way = 0;    // requests

  // Only the main actor uses the rest.
  std::map<std::string, Webhook> webhooks;  // by name
  std::map<std::string, size_t> listeners;  // to buckets, by user
  int64_t certificate_ends_ms = 0;          // of the one that new connections get; 0: no TLS
};

}  // namespace dfs::gateway
