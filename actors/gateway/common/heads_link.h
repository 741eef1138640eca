// Reports to the leading head each second. The answers bring the stored settings, and say whether
// this gateway can serve.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "actors/client/client.h"
#include "messages/cluster/health.h"

namespace dfs::gateway {

class HeadsLink {
 public:
  // Takes the stored settings into use. Returns why it has left some out.
  using Apply = std::function<Task<std::string>(SettingValues)>;

  explicit HeadsLink(Client& client) : client_(client) {}

  // `self` has the name, the key and the own settings. `apply` runs after the first answer too.
  void start(ReportGateway self, Apply apply);
  // Tells the heads that this gateway stops on purpose. It waits for them for 0.5 s.
  Task<void> leave();

  // The stored settings may forbid what the gateway's own allow. So S3 waits for the first answer.
  Task<Result<void>> await_settings();
  // Asks the leader now. Error: `unavailable`, with the reason.
  Task<Result<void>> check_ready();
  // The same, and this server lacks nothing. So another one may stop.
  Task<Result<void>> check_settled();

  std::function<std::string()> unsettled;           // see GatewaySettings; empty: it is no server
  std::function<GatewayCondition()> condition;      // for each report
  std::function<void(const GatewayOrders&)> heard;  // each answer, before its settings count

 private:
  Task<Result<GatewayOrders>> report(ReportGateway self, Duration deadline);
  Task<void> keep_reporting();
  Task<void> follow(GatewayOrders orders);

  Client& client_;
  ReportGateway self_;
  Apply apply_;
  bool has_settings_ = false;
  std::optional<Error> failure_;  // of the latest report
  std::string refusal_;           // that the log has told of
  Signal reported_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs::gateway
