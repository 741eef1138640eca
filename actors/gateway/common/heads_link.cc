#include "actors/gateway/common/heads_link.h"

#include "actors/client/ask.h"

namespace dfs::gateway {

namespace {

constexpr Duration kReportPeriod = std::chrono::seconds(1);
constexpr Duration kFirstReportAgain = std::chrono::milliseconds(100);
constexpr Duration kReportAnswerMax = std::chrono::seconds(10);
constexpr Duration kReadyAnswerMax = std::chrono::seconds(2);
constexpr Duration kLeaveAnswerMax = std::chrono::milliseconds(500);

Error not_ready(const std::string& why) {
  return {Code::unavailable, "the gateway cannot serve: " + why};
}

}  // namespace

void HeadsLink::start(ReportGateway self, Apply apply) {
  self_ = std::move(self);
  self_.boot = client_.bus().random() | 1;
  apply_ = std::move(apply);
  scope_.spawn(keep_reporting());
}

Task<Result<GatewayOrders>> HeadsLink::report(ReportGateway self, Duration deadline) {
  if (condition) self.condition = condition();
  Result<GatewayOrders> orders = DFS_AWAIT(ask_within(client_, self, deadline));
  // A leader of an earlier version has answered. The settings stay as they are.
  if (orders.code() == Code::unsupported) orders = GatewayOrders{"", "", {}, self.settings.version};
  co_return orders;
}

Task<void> HeadsLink::keep_reporting() {
  while (true) {
    const uint64_t version = self_.settings.version;
    const Result<GatewayOrders> orders = DFS_AWAIT(report(self_, kReportAnswerMax));
    if (orders) {
      failure_.reset();
      DFS_AWAIT(follow(*orders));
    } else {
      failure_ = orders.error();
    }
    reported_.notify();
    // dfsctl settings set waits for the report with the new version.
    if (self_.settings.version != version) continue;
    const Duration pause = has_settings_ ? kReportPeriod : kFirstReportAgain;
    DFS_AWAIT(sleep(client_.bus(), pause));
  }
}

Task<void> HeadsLink::follow(GatewayOrders orders) {
  Bus& bus = client_.bus();
  if (heard) heard(orders);
  if (!orders.pass.bytes.empty()) self_.pass = orders.pass;
  const bool is_news = std::exchange(refusal_, orders.refusal) != orders.refusal;
  if (is_news && self_.serves_s3 && !refusal_.empty()) {
    bus.log(Level::error, "this gateway cannot serve S3", {{"why", refusal_}});
  }
  if (has_settings_ && orders.version == self_.settings.version) co_return;
  const std::string trouble = DFS_AWAIT(apply_(orders.values));
  if (!trouble.empty()) {
    bus.log(Level::error, "this gateway cannot apply a stored setting", {{"why", trouble}});
  }
  self_.settings.trouble = trouble.substr(0, kTroubleBytesMax);
  self_.settings.version = orders.version;
  has_settings_ = true;
}

Task<Result<void>> HeadsLink::await_settings() {
  if (!has_settings_) DFS_AWAIT(reported_.wait());
  if (has_settings_) co_return Result<void>();
  co_return failure_.value_or(Error{Code::stopping, "the gateway stops"});
}

Task<Result<void>> HeadsLink::check_ready() {
  const Result<GatewayOrders> orders = DFS_AWAIT(report(self_, kReadyAnswerMax));
  if (!orders) co_return not_ready("it reaches no head that leads");
  if (!orders->standstill.empty()) co_return not_ready(orders->standstill);
  if (orders->tls.is_on && orders->refusal.empty() && condition &&
      condition().certificate_ends_ms == 0) {
    co_return not_ready("it has no certificate yet");
  }
  if (self_.serves_s3 && !orders->refusal.empty()) co_return not_ready(orders->refusal);
  co_return Result<void>();
}

Task<Result<void>> HeadsLink::check_settled() {
  DFS_AWAIT_OK(check_ready());
  const std::string lack = unsettled ? unsettled() : "";
  if (lack.empty()) co_return Result<void>();
  co_return Error{Code::unavailable, "this server has not settled: " + lack};
}

Task<void> HeadsLink::leave() {
  scope_.clear();
  self_.leaves = true;
  reported_.notify();
  if (!failure_) (void)DFS_AWAIT(report(self_, kLeaveAnswerMax));
}

}  // namespace dfs::gateway
