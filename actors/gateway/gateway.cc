#include "actors/gateway/gateway.h"

#include <list>

#include "actors/gateway/certificate_watch.h"
#include "actors/gateway/events/sender.h"
#include "actors/gateway/front.h"
#include "actors/gateway/s3/front.h"

namespace dfs {

namespace {

gateway::s3::Settings s3_settings(const GatewaySettings& settings) {
  gateway::s3::Settings s3 = settings.s3;
  for (const auto& [name, webhook] : settings.webhooks) s3.targets.insert(name);
  return s3;
}

}  // namespace

struct Gateway::State {
  State(Bus& bus, Watching& watching, GatewaySettings settings)
      : front(bus, traffic, std::move(settings.console), settings.spreads_reads, settings.s3.root,
              settings.hot_bytes),
        server(bus, watching, traffic, settings.http,
               [this](std::shared_ptr<gateway::HttpRequest> request) {
                 return front.answer(std::move(request));
               }),
        s3(bus, traffic, front.sessions(), front.uploads(), front.downloads(),
           s3_settings(settings)),
        first_certificate{settings.http.certificate, settings.http.certificate_key},
        certificates(bus, front.sessions().guest()->client, std::move(settings.read_certificate),
                     [this](const auto& certificate) { use(certificate); }) {
    for (const auto& [name, webhook] : settings.webhooks) {
      senders.emplace_back(front.sessions().guest()->client, watching, settings.s3.ticket,
                           TargetName{settings.s3.root, name}, webhook, traffic.webhooks[name]);
    }
    if (settings.s3.listen.empty()) return;
    settings.http.listen = settings.s3.listen;
    settings.http.verbatim = true;
    s3_server.emplace(bus, watching, traffic, std::move(settings.http),
                      std::bind_front(&gateway::s3::Front::answer, &s3));
  }

  void use(const std::shared_ptr<const gateway::Certificate>& certificate) {
    traffic.certificate_ends_ms = certificate->ends_ms();
    server.use(certificate);
    if (s3_server) s3_server->use(certificate);
  }

  Result<void> start() {
    const bool secure = !first_certificate.chain.empty();
    if (secure) DFS_CHECK(certificates.take(first_certificate));
    DFS_CHECK(server.start());
    if (s3_server) DFS_CHECK(s3_server->start());
    if (secure) certificates.start(server.port());
    for (gateway::EventSender& sender : senders) DFS_CHECK(sender.start());
    return {};
  }

  void finish_requests(std::function<void()> finished) {
    if (!s3_server) return server.finish(std::move(finished));
    server.finish([this, finished] { s3_server->finish(finished); });
  }

  static Task<void> stop_sender(gateway::EventSender& sender, std::function<void()> stopped) {
    DFS_AWAIT(sender.stop());
    stopped();
  }

  gateway::Traffic traffic;
  gateway::Front front;
  gateway::HttpServer server;  // its flows use the above
  gateway::s3::Front s3;
  std::optional<gateway::HttpServer> s3_server;
  const gateway::CertificateText first_certificate;
  gateway::CertificateWatch certificates;
  std::list<gateway::EventSender> senders;
  TaskScope stopping;
};

Gateway::Gateway(Bus& bus, Watching& watching, GatewaySettings settings)
    : state_(std::make_unique<State>(bus, watching, std::move(settings))) {}

Gateway::~Gateway() = default;

void Gateway::start(std::function<void(Result<void>)> ready) {
  ready(state_->start());
}

void Gateway::look_at_certificate() {
  state_->certificates.look();
}

void Gateway::receive(Envelope envelope) {
  state_->front.sessions().receive(std::move(envelope));
}

void Gateway::observe(const std::string& topic, Envelope envelope) {
  state_->front.sessions().observe(topic, envelope);
}

void Gateway::link_down(const Link& link) {
  state_->front.sessions().link_down(link);
}

void Gateway::stop(std::function<void()> stopped) {
  state_->front.close();
  state_->s3.close();
  const auto busy = std::make_shared<size_t>(state_->senders.size() + 1);
  const auto one_less = [busy, stopped = std::move(stopped)] {
    if (--*busy == 0) stopped();
  };
  for (gateway::EventSender& sender : state_->senders) {
    state_->stopping.spawn(State::stop_sender(sender, one_less));
  }
  state_->finish_requests(one_less);
}

const std::string& Gateway::address() const {
  return state_->server.address();
}

std::string Gateway::s3_address() const {
  return state_->s3_server ? state_->s3_server->address() : "";
}

}  // namespace dfs
