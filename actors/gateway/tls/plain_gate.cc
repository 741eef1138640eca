#include "actors/gateway/tls/plain_gate.h"

#include "actors/gateway/http/text.h"

namespace dfs::gateway {

namespace {

constexpr std::string_view kChallengePath = "/.well-known/acme-challenge/";
constexpr Duration kChallengeLookAgain = std::chrono::milliseconds(250);

HttpResponse gate_text(int status, std::string text, const char* type = "text/plain") {
  return {status,
          {{"Content-Type", type},
           {"Cache-Control", "no-store"},
           {"X-Content-Type-Options", "nosniff"}},
          std::move(text)};
}

// The client may know this port by another number, so only the port that redirects changes it.
std::string proper_origin(const PlainRules& rules, PortKind kind, const HttpRequest& request) {
  const bool is_secure = rules.scheme == Scheme::https;
  std::string host = request.header("host");
  const bool has_port = !host.ends_with(']') && host.contains(':');
  if (kind == PortKind::redirect) {
    if (has_port) host.erase(host.rfind(':'));
    if (!is_secure || rules.web_port != 443) host += ":" + std::to_string(rules.web_port);
  } else if (!has_port && kind == PortKind::web && rules.web_port == 80) {
    host += ":80";
  }
  return (is_secure ? "https://" : "http://") + host;
}

std::string target_again(const HttpRequest& request) {
  std::string query;
  const auto add = [&query](const auto& parameter) {
    query +=
        (query.empty() ? "?" : "&") + encoded(parameter.first) + "=" + encoded(parameter.second);
  };
  for (const auto& parameter : request.repeated) add(parameter);
  for (const auto& parameter : request.query) add(parameter);
  return encoded_path(request.prefix + request.path) + query;
}

Task<HttpResponse> finished_answer(HttpResponse response) {
  co_return response;
}

}  // namespace

Task<HttpResponse> PlainGate::answer_challenge(std::string path) {
  const std::string token = path.substr(kChallengePath.size()) + ".";
  for (Duration waited = {}; waited < kChallengeAwaited; waited += kChallengeLookAgain) {
    for (auto each = rules_.challenges.rbegin(); each != rules_.challenges.rend(); ++each) {
      if (each->starts_with(token)) co_return gate_text(200, *each);
    }
    DFS_AWAIT(sleep(bus_, kChallengeLookAgain));
  }
  co_return gate_text(404, "the cluster has no such challenge; see dfsctl tls challenge --help\n");
}

std::optional<HttpResponse> plain_answer(const PlainRules& rules, PortKind kind,
                                         const HttpRequest& request) {
  if (rules.scheme == Scheme::unknown) {
    if (kind != PortKind::redirect) return std::nullopt;
    return gate_text(503, "the gateway has not reached the heads yet; try again\n");
  }
  // `secure`: a trusted proxy has ended TLS.
  if (kind != PortKind::redirect && (rules.scheme == Scheme::http || request.secure))
    return std::nullopt;
  if (kind == PortKind::web && is_among(request.path, "/health/live /health/ready /health/settled"))
    return std::nullopt;
  const std::string origin = proper_origin(rules, kind, request);
  const std::string advice = "this port serves nothing over plain HTTP; use " + origin;
  if (kind == PortKind::s3) {
    return gate_text(
        400,
        "<Error><Code>InvalidRequest</Code><Message>" + xml_text(advice) + "</Message></Error>",
        "application/xml");
  }
  // A program that followed a redirect would go on sending its secret in the clear, unnoticed.
  const bool only_looks = is_among(request.method, "GET HEAD") &&
                          !request.headers.contains("authorization") &&
                          !request.header("host").empty();
  HttpResponse response = gate_text(only_looks ? 308 : 400, advice + "\n");
  if (only_looks) response.headers.emplace_back("Location", origin + target_again(request));
  return response;
}

void PlainGate::use(PlainRules rules) {
  rules_ = std::move(rules);
  changed_.notify();
}

HttpAnswer PlainGate::before_plain(PortKind kind, HttpAnswer door) {
  return [this, kind, door = std::move(door)](std::shared_ptr<HttpRequest> request) {
    if (kind != PortKind::s3 && request->path.starts_with(kChallengePath))
      return answer_challenge(request->path);
    if (auto own = plain_answer(rules_, kind, *request)) return finished_answer(std::move(*own));
    if (rules_.scheme == Scheme::unknown) return answer_on_trial(kind, door, std::move(request));
    return door(std::move(request));
  };
}

HttpAnswer PlainGate::before_secure(HttpAnswer door) {
  return [this, door = std::move(door)](std::shared_ptr<HttpRequest> request) {
    if (request->path.starts_with(kChallengePath)) return answer_challenge(request->path);
    return door(std::move(request));
  };
}

// The door keeps a user's request waiting for the stored settings. The rules come before those.
Task<HttpResponse> PlainGate::answer_on_trial(PortKind kind, HttpAnswer door,
                                              std::shared_ptr<HttpRequest> request) {
  std::optional<HttpResponse> response;
  TaskScope trial;
  trial.spawn(keep(door(request), &response));
  while (!response) {
    DFS_AWAIT(changed_.wait());
    if (!response) response = plain_answer(rules_, kind, *request);
  }
  co_return std::move(*response);
}

// The waiter destroys this flow, so a timer wakes it.
Task<void> PlainGate::keep(Task<HttpResponse> flow, std::optional<HttpResponse>* response) {
  HttpResponse made = co_await flow;
  *response = std::move(made);
  bus_.cancel(timer_);
  timer_ = bus_.after(Duration::zero(), [this] { changed_.notify(); });
}

}  // namespace dfs::gateway
