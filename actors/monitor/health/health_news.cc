#include "actors/monitor/health/health_news.h"

#include "messages/cluster/finding_words.h"

namespace dfs {

namespace {

constexpr size_t kNewsReasonBytesMax = 3000;  // chats take 4000 characters
constexpr size_t kShortClusterBytes = 8;

std::string fit_for_chat(const std::string& text) {
  if (text.size() <= kNewsReasonBytesMax) return text;
  return text.substr(0, std::min(text.rfind(' ', kNewsReasonBytesMax), kNewsReasonBytesMax)) + " …";
}

}  // namespace

bool is_loud(const HealthFinding& finding) {
  return finding.muted_until_ms == 0 && is_at_least(finding, severity::kWarning);
}

bool has_loud_problem(const ClusterStatus& status) {
  return std::ranges::any_of(status.findings, [](const HealthFinding& each) {
    return is_loud(each) && is_at_least(each, severity::kProblem);
  });
}

HealthNews health_news(const Leadership& head, const ClusterStatus& status,
                       const std::string& previous) {
  HealthNews news{"", head.cluster.map().cluster, status.health, previous,
                  fit_for_chat(status.reason)};
  std::string lines;
  for (const HealthFinding& each : status.findings) {
    if (is_loud(each)) lines += (lines.empty() ? ": " : "\n") + each.text();
  }
  news.text = "ZDFS cluster " + news.cluster.substr(0, kShortClusterBytes) + " is " +
              status.health + fit_for_chat(lines);
  news.findings = status.findings;
  news.head = head.replica.id();
  news.time_ms = head.bus.wall_ms();
  return news;
}

Task<Result<void>> post_news(const Leadership& head, HealthNews news) {
  if (!head.settings.post_health) {
    co_return Error{Code::not_found,
                    "the leading head has no webhook; run: dfsctl settings set health-webhook=URL"};
  }
  co_return DFS_AWAIT(call_outside(head.bus, head.settings.post_health, to_json(news)));
}

Task<Result<void>> call_outside(Bus& bus, PostHealth post, std::string body) {
  const auto posted = std::make_shared<Result<void>>();
  const std::function<void()> work = [posted, post, body] { *posted = post(body); };
  DFS_AWAIT_OK(run(bus, work));
  co_return *posted;
}

}  // namespace dfs
