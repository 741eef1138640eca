#include "actors/monitor/health/gateway_roll.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "actors/monitor/health/own_reports.h"
#include "messages/crypto/hashes.h"

namespace dfs {

namespace {

// A gateway reports each second, and the first tick may come at once.
constexpr Duration kAllGatewaysReport = std::chrono::seconds(3);

// The key of the gateway of a server begins with "storage/N:".
NodeId node_in_key(std::string_view key) {
  constexpr std::string_view kPrefix = "storage/";
  NodeId node = 0;
  if (key.starts_with(kPrefix)) {
    std::from_chars(key.data() + kPrefix.size(), key.data() + key.size(), node);
  }
  return node;
}

std::string refusal_text(const Error& error, NodeId node, bool is_removed) {
  if (node == 0 || error.code != Code::denied) return error.text;
  if (!is_removed) return "its key is no longer valid; restart its server";
  return "its node was removed; stop that server, or let it join with a new invitation";
}

}  // namespace

void GatewayRoll::on(const Envelope& envelope, const ReportGateway& request) {
  head_.service.read(envelope, request,
                     [this, source = envelope.header.source](Rows&, const ReportGateway& report) {
                       return Result<GatewayOrders>(orders_for(report, source));
                     });
}

// The gateway tells this to strangers, so it has no details.
std::string GatewayRoll::standstill() const {
  if (world_.is_recovering()) return "the cluster needs a restore or a rebuild, or is in one";
  const std::vector<NodeView>& nodes = head_.cluster.map().nodes;
  return std::ranges::contains(nodes, NodeState::up, &NodeView::state) ? ""
                                                                       : "no storage node is up";
}

bool GatewayRoll::is_of_removed_server(const Known& gateway) const {
  return gateway.node != 0 && head_.cluster.node(gateway.node) == nullptr;
}

GatewayOrders GatewayRoll::orders_for(const ReportGateway& report, const std::string& source) {
  Known heard{node_in_key(report.key.bytes), report.boot, source};
  const std::string name = heard.node != 0 ? "gateway of storage/" + std::to_string(heard.node)
                                           : "gateway " + report.name;
  const std::string pass =
      hmac_sha256(head_.settings.archive.secret.present(), "zdfs pass of a gateway 1 " + name);
  GatewayOrders orders{"", standstill(), {}, report.settings.version};
  const Result<void> admitted = world_.check_key(report.key.bytes);
  if (admitted) {
    orders.pass.bytes = pass;
    orders.version = world_.live.version();
    if (orders.version != report.settings.version) orders.values = world_.live.of_gateways();
  } else {
    orders.refusal = refusal_text(admitted.error(), heard.node, is_of_removed_server(heard));
    if (report.serves_s3) heard.refusal = orders.refusal;
  }
  heard.condition = report.condition;
  orders.tls = tls_for(heard, admitted.ok());
  if (admitted || same_secret(pass, report.pass.bytes)) {
    note(name, std::move(heard), report);
    return orders;
  }
  if (report.condition.tls.is_exposed) {
    exposed_strangers_.erase(source);
    if (!report.leaves && exposed_strangers_.size() < kStrangersMax)
      exposed_strangers_[source] = {};
  }
  if (report.leaves) {
    strangers_.erase(source);
  } else if (report.serves_s3 &&
             (strangers_.size() < kStrangersMax || strangers_.contains(source))) {
    strangers_[source] = {};
  }
  return orders;
}

tls::Applicant GatewayRoll::as_applicant(const Known& gateway) const {
  const std::vector<NodeView>& nodes = head_.cluster.map().nodes;
  const auto node = std::ranges::find(nodes, gateway.node, &NodeView::node);
  return {gateway.condition.tls, gateway.source, node != nodes.end() ? node->endpoint : ""};
}

TlsOrders GatewayRoll::tls_for(const Known& gateway, bool is_admitted) {
  const tls::StoredTls stored(world_.live.values());
  const tls::Applicant applicant = as_applicant(gateway);
  TlsOrders orders = stored.orders_for(is_admitted ? &applicant : nullptr, head_.replica.time_ms());
  if (!is_admitted || !applicant.told.is_wanted || stored.is_decided()) return orders;
  orders.is_on = true;
  if (gateway.node == 0 || head_.replica.level() < kFencingLevel) {
    orders.trouble = "--tls does not count yet; upgrade all heads, and run dfsctl tls on";
  } else if (wants_tls) {
    wants_tls();
  }
  return orders;
}

void GatewayRoll::note(const std::string& name, Known heard, const ReportGateway& report) {
  if (const auto known = gateways_.find(name); known != gateways_.end()) {
    const Known& before = known->second;
    const bool is_late = before.boot == heard.boot ? before.has_left : report.leaves;
    if (is_late) return;
    if (!heard.refusal.empty()) heard.refused = before.refused;
  } else if (gateways_.size() >= kGatewaysMax) {
    return;
  }
  heard.has_left = report.leaves;
  heard.host = report.name.substr(0, report.name.rfind('/'));
  heard.settings = report.settings;
  heard.settings.daemon = name;
  world_.live.blind(heard.settings.own);
  gateways_[name] = std::move(heard);
}

void GatewayRoll::tick(Duration step) {
  led_ += step;
  if (!head_.service.serving()) {
    led_ = {};
    gateways_.clear();
    strangers_.clear();
    exposed_strangers_.clear();
  }
  for (auto& [name, gateway] : gateways_) {
    gateway.silent += step;
    if (!gateway.refusal.empty()) gateway.refused += step;
  }
  const Duration patience = head_.settings.patience();
  for (auto* const some : {&strangers_, &exposed_strangers_}) {
    for (auto& [source, silent] : *some) silent += step;
    std::erase_if(*some, [&](const auto& stranger) { return stranger.second > patience; });
  }
  std::erase_if(gateways_, [&](const auto& entry) {
    const Known& gateway = entry.second;
    if (gateway.has_left || is_of_removed_server(gateway)) return gateway.silent >= patience;
    return gateway.silent >= patience + head_.settings.forget_gateway_after;
  });
}

// Each text goes on after the name of the gateway.
SymptomList GatewayRoll::troubles_of(const Known& gateway) const {
  if (gateway.silent >= head_.settings.patience()) {
    const auto silent_ms = static_cast<uint64_t>(gateway.silent / std::chrono::milliseconds(1));
    return {{.ailment = Ailment::gateway_silent,
             .text = "is silent for " + std::to_string(silent_ms / 1000) +
                     " s: start it, or let it reach the heads",
             .age_ms = silent_ms}};
  }
  if (gateway.refusal.empty()) return symptoms_in(gateway.condition, head_.replica.time_ms());
  // A server may go on as a head without its node, for ever.
  const bool is_accepted =
      is_of_removed_server(gateway) && gateway.refused >= head_.settings.forget_gateway_after;
  return {{Ailment::gateway_refuses, "cannot serve S3: " + gateway.refusal,
           is_accepted ? ToldAs::warning : ToldAs::reason}};
}

// The status names the node of a server that is down, or that cannot start its gateway.
bool GatewayRoll::is_explained_by_node(const Known& gateway) const {
  if (gateway.node == 0 || gateway.silent < head_.settings.patience()) return false;
  const Heartbeat* const beat = head_.members.last(gateway.node);
  return !head_.cluster.is_up(gateway.node) || (beat != nullptr && !beat->closed_door.empty());
}

SymptomList GatewayRoll::plain_http() const {
  constexpr size_t kPlacesNamed = 3;
  std::set<std::string> places;
  for (const auto& [source, silent] : exposed_strangers_) places.insert(source);
  for (const auto& [name, gateway] : gateways_) {
    if (!gateway.has_left && gateway.condition.tls.is_exposed) places.insert(gateway.host);
  }
  if (places.empty()) return {};
  std::string text = "gateways serve plain HTTP to the network on ";
  size_t named = 0;
  for (const std::string& place : places) {
    if (++named <= kPlacesNamed) text += (named == 1 ? "" : ", ") + place;
  }
  if (named > kPlacesNamed) text += " and " + std::to_string(named - kPlacesNamed) + " more";
  const bool is_on = tls::StoredTls(world_.live.values()).is_on();
  text +=
      is_on ? "; give them an s3-ticket, so that they get a certificate" : "; run: dfsctl tls on";
  return {{Ailment::plain_http, text, ToldAs::warning}};
}

std::vector<TlsOfGateway> GatewayRoll::certificates() const {
  const tls::StoredTls stored(world_.live.values());
  std::vector<TlsOfGateway> all;
  for (const auto& [name, gateway] : gateways_) {
    if (gateway.has_left || gateway.silent >= head_.settings.patience()) continue;
    const GatewayTls& told = gateway.condition.tls;
    all.push_back({name, told.has_files ? tls_source::kFiles : tls_source::kNone,
                   gateway.condition.certificate_ends_ms});
    if (told.stamp.empty()) continue;
    all.back().source = stored.source();
    all.back().names = stored.names_for(as_applicant(gateway));
  }
  for (const auto& [source, silent] : exposed_strangers_)
    all.push_back({"gateway at " + source, tls_source::kNone});
  return all;
}

SymptomList GatewayRoll::add_to(ClusterStatus& status) const {
  SymptomList found = plain_http();
  for (const auto& [name, gateway] : gateways_) {
    if (gateway.has_left) continue;
    GatewayStatus told{
        .name = name,
        .source = gateway.source,
        .silent_ms = static_cast<uint64_t>(gateway.silent / std::chrono::milliseconds(1)),
        .node = gateway.node,
        .host = gateway.host,
        .version = gateway.condition.version,
        .uptime_ms = gateway.condition.uptime_ms};
    const std::string who = "the " + name + (gateway.source.empty() ? "" : " at " + gateway.source);
    for (Symptom& symptom : troubles_of(gateway)) {
      const bool stops_it = symptom.told_as == ToldAs::reason || !gateway.refusal.empty();
      if (stops_it && told.trouble.empty()) told.trouble = symptom.text;
      symptom.text.insert(0, who + " ");
      symptom.gateway = name;
      if (!is_explained_by_node(gateway)) found.push_back(std::move(symptom));
    }
    status.gateways.push_back(std::move(told));
  }
  for (const auto& [source, silent] : strangers_) {
    found.push_back(
        {Ailment::gateway_unknown,
         "a gateway at " + source + " has no valid s3-ticket, so it cannot serve S3; see its log",
         ToldAs::warning});
  }
  for (const NodeStatus& node : status.nodes) {
    for (Symptom& symptom : symptoms_in(node)) found.push_back(std::move(symptom));
  }
  return found;
}

bool GatewayRoll::is_complete() const {
  return led_ >= kAllGatewaysReport || head_.settings.unreachable_after == Duration::zero();
}

std::vector<DaemonSettings> GatewayRoll::settings() const {
  std::vector<DaemonSettings> all;
  for (const auto& [name, gateway] : gateways_) {
    const bool is_heard = !gateway.has_left && gateway.silent < head_.settings.patience();
    if (is_heard && gateway.refusal.empty()) all.push_back(gateway.settings);
  }
  return all;
}

}  // namespace dfs
