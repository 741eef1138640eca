#include "actors/monitor/health/health_news.h"

namespace dfs {

namespace {

constexpr size_t kNewsReasonBytesMax = 3000;  // chats take 4000 characters
constexpr size_t kShortClusterBytes = 8;

}  // namespace

HealthNews health_news(const Leadership& head, const std::string& health,
                       const std::string& previous, const std::string& reason) {
  HealthNews news{"", head.cluster.map().cluster, health, previous, reason};
  if (reason.size() > kNewsReasonBytesMax) {
    const size_t end = std::min(reason.rfind(' ', kNewsReasonBytesMax), kNewsReasonBytesMax);
    news.reason = reason.substr(0, end) + " …";
  }
  news.text = "ZDFS cluster " + news.cluster.substr(0, kShortClusterBytes) + " is " + health +
              (reason.empty() ? "" : ": " + news.reason);
  news.head = head.replica.id();
  news.time_ms = head.bus.wall_ms();
  return news;
}

Task<Result<void>> post_news(const Leadership& head, HealthNews news) {
  if (!head.settings.post_health) {
    co_return Error{Code::not_found,
                    "the leading head has no webhook; run: dfsctl settings set health-webhook=URL"};
  }
  const auto posted = std::make_shared<Result<void>>();
  const std::function<void()> work = [posted, post = head.settings.post_health,
                                      json = to_json(news)] { *posted = post(json); };
  DFS_AWAIT_OK(run(head.bus, work));
  co_return *posted;
}

}  // namespace dfs
