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
  std::vector<HealthFinding> findings = {};
  std::vector<std::string> began = {};  // the ids of those that are new or worse
  std::vector<std::string> ended = {};
  DFS_FIELDS(text, cluster, health, previous, reason, head, time_ms, test, findings, began, ended)
};

// Whether it has weight, and nobody has muted it.
bool is_loud(const HealthFinding& finding);
bool has_loud_problem(const ClusterStatus& status);

HealthNews health_news(const Leadership& head, const ClusterStatus& status,
                       const std::string& previous);
Task<Result<void>> call_outside(Bus& bus, PostHealth post, std::string body);  // on the pool
// One attempt, on the pool. Error: `not_found`, the head has no webhook.
Task<Result<void>> post_news(const Leadership& head, HealthNews news);

}  // namespace dfs
