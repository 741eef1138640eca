// One call of the webhook of the health.
#pragma once

#include <string>

#include "actors/monitor/leader/leadership.h"

namespace dfs {

inline constexpr const char* kHealthOk = "ok";
inline constexpr const char* kHealthUnavailable = "unavailable";

// The body of the call. Slack and Mattermost show `text`, and ignore the other fields.
struct HealthNews {
  std::string text;
  std::string cluster = {};
  std::string health = {};
  std::string previous = {};
  std::string reason = {};
  MemberId head = 0;  // that calls
  int64_t time_ms = 0;
  bool test = false;
  DFS_FIELDS(text, cluster, health, previous, reason, head, time_ms, test)
};

HealthNews health_news(const Leadership& head, const std::string& health,
                       const std::string& previous, const std::string& reason);
// One attempt, on the pool. Error: `not_found`, the head has no webhook.
Task<Result<void>> post_news(const Leadership& head, HealthNews news);

}  // namespace dfs
