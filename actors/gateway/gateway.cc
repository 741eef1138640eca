#include "actors/gateway/gateway.h"

#include "actors/gateway/certificate_watch.h"
#include "actors/gateway/events/senders.h"
#include "actors/gateway/front.h"
#include "actors/gateway/s3/front.h"

namespace dfs {

namespace {

constexpr Duration kPolicyAgain = std::chrono::milliseconds(100);

gateway::s3::Settings with_targets(gateway::s3::Settings s3, const gateway::Webhooks& webhooks) {
  for (const auto& [name, webhook] : webhooks) s3.targets.insert(name);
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
        s3(bus, traffic, front.sessions(), front.uploads(), front.downloads(), front.heads(),
           with_targets(settings.s3, settings.webhooks)),
        first_certificate{settings.http.certificate, settings.http.certificate_key},
        certificates(bus, front.sessions().guest()->client, std::move(settings.read_certificate),
                     [this](const auto& certificate) { use(certificate); }),
        senders(front.sessions().guest()->client, watching, traffic, settings.s3.ticket,
                settings.s3.root),
        webhooks(settings.webhooks),
        policy_of(std::move(settings.policy_of)) {
    self.name = settings.name;
    self.key.bytes = settings.s3.ticket.substr(0, kTicketBytesMax);
    self.serves_s3 = !settings.s3.listen.empty();
    self.settings.own = settings.own;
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
    front.use(s3, {server.address(), s3_server ? s3_server->address() : ""});
    if (secure) certificates.start(server.port());
    DFS_CHECK(senders.open(webhooks));
    front.heads().start(self, std::bind_front(&State::apply, this));
    return {};
  }

  Task<std::string> apply(SettingValues stored) {
    const auto policy = std::make_shared<GatewayPolicy>();
    Bus& bus = front.sessions().guest()->client.bus();
    const std::function<void()> work = [policy, stored, make = policy_of] {
      *policy = make(stored);
    };
    while (policy_of) {
      const Result<void> ran = DFS_AWAIT(run(bus, work));
      if (ran) {
        // Without S3, only the routes of buckets use the settings, and no webhook gets events.
        if (policy->webhooks && self.serves_s3) webhooks = *policy->webhooks;
        if (!self.serves_s3) policy->trouble.clear();
        s3.use(with_targets(policy->s3, policy->webhooks.value_or(webhooks)));
        break;
      }
      DFS_AWAIT(sleep(bus, kPolicyAgain));
    }
    const Result<void> changed = DFS_AWAIT(senders.change(webhooks));
    co_return changed ? policy->trouble : changed.error().text;
  }

  void finish_requests(std::function<void()> finished) {
    if (!s3_server) return server.finish(std::move(finished));
    server.finish([this, finished] { s3_server->finish(finished); });
  }

  Task<void> leave(std::function<void()> left) {
    DFS_AWAIT(front.heads().leave());
    left();
  }

  gateway::Traffic traffic;
  gateway::Front front;
  gateway::HttpServer server;  // its flows use the above
  gateway::s3::Front s3;
  std::optional<gateway::HttpServer> s3_server;
  const gateway::CertificateText first_certificate;
  gateway::CertificateWatch certificates;
  gateway::EventSenders senders;
  gateway::Webhooks webhooks;
  const std::function<GatewayPolicy(const SettingValues&)> policy_of;
  ReportGateway self;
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
  const auto busy = std::make_shared<size_t>(3);
  const auto one_less = [busy, stopped = std::move(stopped)] {
    if (--*busy == 0) stopped();
  };
  state_->stopping.spawn(state_->leave(one_less));  // first: it ends a change of the senders
  state_->senders.stop(one_less);
  state_->finish_requests(one_less);
}

const std::string& Gateway::address() const {
  return state_->server.address();
}

std::string Gateway::s3_address() const {
  return state_->s3_server ? state_->s3_server->address() : "";
}

}  // namespace dfs
