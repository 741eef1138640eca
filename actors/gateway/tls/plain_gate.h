// Decides what a request gets that comes without TLS.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/gateway/http/http.h"
#include "broker/bus.h"

namespace dfs::gateway {

enum class Scheme { unknown, http, https };  // unknown: the heads have not answered yet
enum class PortKind { web, s3, redirect };

struct PlainRules {
  Scheme scheme = Scheme::unknown;
  uint16_t web_port = 0;
  std::vector<std::string> challenges = {};  // see TlsOrders
  bool operator==(const PlainRules&) const = default;
};

// Nothing: the door answers.
std::optional<HttpResponse> plain_answer(const PlainRules& rules, PortKind kind,
                                         const HttpRequest& request);

class PlainGate {
 public:
  // The authority may ask before the heads have told of a challenge.
  static constexpr Duration kChallengeAwaited = std::chrono::seconds(7);

  explicit PlainGate(Bus& bus) : bus_(bus) {}
  ~PlainGate() { bus_.cancel(timer_); }
  PlainGate(const PlainGate&) = delete;
  PlainGate& operator=(const PlainGate&) = delete;

  const PlainRules& rules() const { return rules_; }
  // A request that has begun under an unknown scheme ends here if the new rules refuse it.
  void use(PlainRules rules);
  // Both return `door` with the gate before it. With TLS, the gate only answers challenges.
  HttpAnswer before_plain(PortKind kind, HttpAnswer door);
  HttpAnswer before_secure(HttpAnswer door);

 private:
  Task<HttpResponse> answer_challenge(std::string path);
  Task<HttpResponse> answer_on_trial(PortKind kind, HttpAnswer door,
                                     std::shared_ptr<HttpRequest> request);
  Task<void> keep(Task<HttpResponse> flow, std::optional<HttpResponse>* response);

  Bus& bus_;
  PlainRules rules_;
  Signal changed_;
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::gateway
