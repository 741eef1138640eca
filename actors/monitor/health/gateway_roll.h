// The gateways that report to this leader, and whether they can serve. It lives in memory.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "actors/monitor/cluster/symptom.h"
#include "actors/monitor/settings/live_settings.h"
#include "actors/monitor/tls/stored_tls.h"
#include "messages/cluster/health.h"

namespace dfs {

class GatewayRoll {
 public:
  static constexpr size_t kGatewaysMax = 128;  // more serve too, but the status leaves them out
  static constexpr size_t kStrangersMax = 8;

  // All of it outlives the roll.
  struct World {
    const LiveSettings& live;
    std::function<Result<void>(const std::string& key)> check_key;
    std::function<bool()> is_recovering;
  };
  GatewayRoll(const Leadership& head, World world) : head_(head), world_(std::move(world)) {}

  void on(const Envelope& envelope, const ReportGateway& request);
  void tick(Duration step);
  // Adds the gateways to a status that has its nodes. Returns what is wrong with the doors.
  SymptomList add_to(ClusterStatus& status) const;
  std::vector<DaemonSettings> settings() const;
  // False while this leader is so new that a running gateway may not have reported yet.
  bool is_complete() const;
  std::vector<TlsOfGateway> certificates() const;

  std::function<void()> wants_tls;  // a server has --tls, and the cluster has not decided

 private:
  struct Known {
    NodeId node = 0;  // of its server; 0: it runs apart
    uint64_t boot = 0;
    std::string source = {};
    std::string refusal = {};  // why it cannot serve S3
    Duration silent = {};
    Duration refused = {};
    bool has_left = false;  // it stays for a while, so that a late report brings nothing back
    DaemonSettings settings = {};
    std::string host = {};
    GatewayCondition condition = {};
  };

  GatewayOrders orders_for(const ReportGateway& report, const std::string& source);
  void note(const std::string& name, Known heard, const ReportGateway& report);
  tls::Applicant as_applicant(const Known& gateway) const;
  TlsOrders tls_for(const Known& gateway, bool is_admitted);
  SymptomList plain_http() const;
  SymptomList troubles_of(const Known& gateway) const;
  bool is_explained_by_node(const Known& gateway) const;
  std::string standstill() const;
  bool is_of_removed_server(const Known& gateway) const;

  const Leadership& head_;
  const World world_;
  std::map<std::string, Known> gateways_;              // by name
  std::map<std::string, Duration> strangers_;          // by IP address: how long each is silent
  std::map<std::string, Duration> exposed_strangers_;  // likewise; they serve plain HTTP
  Duration led_ = {};
};

}  // namespace dfs
