// What a process refuses at its sockets, before any actor sees it: counts for whoever reports how
// it is doing. Of all sockets of the process together, since its start; from any thread.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace dfs {

class KnownKeys;

// Each of these is logged at most once in this time, with a count.
constexpr std::chrono::minutes kComplaintPeriod{1};

class Refusals {
 public:
  std::atomic<uint64_t> connections = 0;   // by their key (zap.h)
  std::atomic<uint64_t> floods = 0;        // connections that were ended (intake.h)
  std::atomic<uint64_t> requests = 0;      // in a name that is not their sender's (router.h)
  std::atomic<uint64_t> publications = 0;  // likewise (events.h)
  std::atomic<uint64_t> lost = 0;          // publications that some slow subscriber did not get
  std::atomic<uint64_t> early_connections = 0;  // that excuse() took out of `connections`

  // A head learns the key of a node from its log: a moment after the node has joined, and a moment
  // after its own start. These two count a refusal of a key that is not known, and remember it.
  void unknown_connection(const std::string& key);
  void unknown_request(const std::string& key, const std::string& name);
  // Takes back those whose senders are known by now.
  void excuse(const KnownKeys& known);

 private:
  static constexpr size_t kUnknownMax = 4096;  // further ones are never excused
  void remember(const std::string& key, const std::string& name);

  std::mutex mutex_;
  // Refusals by key and claimed name. A connection claims none.
  std::map<std::pair<std::string, std::string>, uint64_t> unknown_;
};

inline Refusals& process_refusals() {
  static Refusals refusals;
  return refusals;
}

}  // namespace dfs
