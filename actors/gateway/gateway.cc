#include "actors/gateway/gateway.h"

#include "actors/gateway/certificate_watch.h"
#include "actors/gateway/common/door_probe.h"
#include "actors/gateway/events/senders.h"
#include "actors/gateway/front.h"
#include "actors/gateway/http/port.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/servers.h"
#include "actors/gateway/tls/cluster_tls.h"

namespace dfs {

namespace {

constexpr Duration kPolicyAgain = std::chrono::milliseconds(100);
constexpr Duration kSchemeAwaited = std::chrono::seconds(3);

// The files of the console, its first questions, probes and metrics must work without a leader.
bool tells_of_outage(const gateway::HttpRequest& request) {
  if (!gateway::is_among(request.method, "GET HEAD")) return false;
  return gateway::is_among(request.path, "/api/v1/welcome /api/v1/health /api/v1/openapi.json") ||
         !gateway::is_among(request.path, "/api/* /dav /dav/* /s/* /share/*");
}

gateway::s3::Settings with_targets(gateway::s3::Settings s3, const gateway::Webhooks& webhooks) {
  for (const auto& [name, webhook] : webhooks) s3.targets.insert(name);
  return s3;
}

}  // namespace

struct Gateway::State {
  using Member = gateway::Crew::Member;
  using Kind = gateway::Servers::Kind;

  State(Bus& bus, Watching& watching, const GatewaySettings& settings,
        std::shared_ptr<gateway::Crew> its_crew)
      : crew(std::move(its_crew)),
        front(bus, *crew, settings.console, settings.spreads_reads, settings.s3.root),
        s3(bus, crew->traffic, crew->s3, front.sessions(), front.uploads(), front.downloads(),
           &front.heads(), with_targets(settings.s3, settings.webhooks)),
        servers(bus, watching, crew->traffic, settings, answer_web(), answer_s3()),
        web_port(bus, watching, crew->traffic, crew->members.size(), settings.http.connections_max,
                 std::bind_front(&State::hand_over, this, Kind::web)),
        s3_port(bus, watching, crew->traffic, crew->members.size(), settings.http.connections_max,
                std::bind_front(&State::hand_over, this, Kind::s3)),
        redirect_port(bus, watching, crew->traffic, 1, settings.http.connections_max,
                      std::bind_front(&State::hand_over, this, Kind::redirect)),
        redirect_listen(settings.redirect_listen),
        needs_redirect(settings.needs_redirect),
        http(settings.http),
        needs_ports(settings.needs_ports),
        certificates(bus, front.sessions().guest()->client, settings.read_certificate,
                     [this](const auto& certificate) { use(certificate); }),
        tls(settings.tls, !settings.s3.ticket.empty(),
            std::bind_front(&gateway::CertificateWatch::take, &certificates)),
        own_bus(bus),
        senders(front.sessions().guest()->client, watching, crew->traffic, settings.s3.ticket,
                settings.s3.root),
        webhooks(settings.webhooks),
        policy_of(settings.policy_of),
        probe(
            bus, front.sessions().guest()->client.calls(), settings.probe_period,
            [this] { return open_doors(); }, settings.probe_target) {
    self.name = settings.name;
    self.key.bytes = settings.s3.ticket.substr(0, kTicketBytesMax);
    self.serves_s3 = !settings.s3.listen.empty();
    self.settings.own = settings.own;
    front.heads().heard = [this](const GatewayOrders& orders) {
      tls.follow(orders);
      show_scheme();
    };
    front.heads().unsettled = settings.unsettled;
    front.heads().condition = [this, &bus, version = settings.version, started = bus.now()] {
      return condition(version, started, bus.now());
    };
    Member& member = crew->members[gateway::Crew::kMain];
    member.servers = &servers;
    member.s3 = &s3;
    member.mailbox.open(watching);
    crew->web_relay.open(answer_web());
    crew->s3_relay.open(answer_s3());
  }
  ~State() {
    crew->members[gateway::Crew::kMain].mailbox.close();
    crew->web_relay.close();
    crew->s3_relay.close();
  }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  template <class Door>
  gateway::HttpAnswer answer_of(Door* door) {
    return [this, door](std::shared_ptr<gateway::HttpRequest> request) {
      if (probe.has_sent(*request)) return probe.answer(std::move(request));
      return door->answer(std::move(request));
    };
  }
  gateway::HttpAnswer answer_web() {
    return [this, door = answer_of(&front)](std::shared_ptr<gateway::HttpRequest> request) {
      const bool may_begin =
          tls.scheme() != gateway::Scheme::unknown || request->secure || tells_of_outage(*request);
      return may_begin ? door(std::move(request)) : answer_with_settings(std::move(request));
    };
  }
  gateway::HttpAnswer answer_s3() { return answer_of(&s3); }

  // If they turn TLS on, the PlainGate ends this flow.
  Task<gateway::HttpResponse> answer_with_settings(std::shared_ptr<gateway::HttpRequest> request) {
    const Result<void> known = DFS_AWAIT(front.heads().await_settings());
    if (!known) co_return gateway::error_response(known.error());
    co_return DFS_AWAIT(front.answer(request));
  }

  void hand_over(Kind kind, size_t actor, std::shared_ptr<gateway::HttpConnection> connection) {
    crew->tell(actor, [kind, connection = std::move(connection)](Member& member) {
      member.servers->add(kind, connection);
    });
  }

  void use(const std::shared_ptr<const gateway::Certificate>& certificate) {
    crew->traffic.certificate_ends_ms = certificate->ends_ms();
    crew->tell_all([certificate](Member& member) { member.servers->use(certificate); });
  }

  bool is_secure() const { return tls.scheme() == gateway::Scheme::https; }

  // Tells all parts how the ports speak now.
  void show_scheme() {
    front.use(s3, {url_of(web_port), url_of(s3_port), tls.authority()});
    const uint16_t port = web_port.number() != 0 ? web_port.number() : s3_port.number();
    if (!is_secure()) {
      crew->traffic.certificate_ends_ms = 0;
      certificates.stop();
    } else if (crew->traffic.certificate_ends_ms != 0 && port != 0) {
      certificates.start(port);
    }
    const gateway::PlainRules rules{tls.scheme(), web_port.number(), tls.challenges()};
    if (std::exchange(plain_rules, rules) == rules) return;
    crew->tell_all([rules](Member& member) { member.servers->follow(rules); });
  }

  // Empty if the port is not open.
  std::string url_of(const gateway::HttpPort& port) const {
    return port.address().empty() ? "" : (is_secure() ? "https://" : "http://") + port.address();
  }

  std::vector<gateway::OwnDoor> open_doors() const {
    std::vector<gateway::OwnDoor> doors = {{web_port.address(), is_secure()},
                                           {s3_port.address(), is_secure()}};
    std::erase_if(doors, [](const gateway::OwnDoor& door) { return door.address.empty(); });
    return doors;
  }

  GatewayCondition condition(const std::string& version, Instant started, Instant now) {
    const std::string of_web = web_port.overload();
    GatewayTls of_tls = tls.own();
    of_tls.is_exposed =
        tls.scheme() == gateway::Scheme::http && (web_port.is_exposed() || s3_port.is_exposed());
    return {
        .version = version,
        .uptime_ms = static_cast<uint64_t>((now - started) / std::chrono::milliseconds(1)),
        .certificate_ends_ms = crew->traffic.certificate_ends_ms,
        .certificate_trouble = (certificates.trouble() + tls.trouble()).substr(0, kTroubleBytesMax),
        .overload = of_web.empty() ? s3_port.overload() : of_web,
        .lacks_memory = front.uploads().is_starved(now),
        .probe_failure = probe.failure().substr(0, kTroubleBytesMax),
        .tls = of_tls};
  }

  Result<void> open_ports() {
    Result<void> of_web;
    Result<void> of_s3;
    if (web_port.address().empty()) of_web = web_port.open(http.listen);
    if (self.serves_s3 && s3_port.address().empty()) of_s3 = s3_port.open(s3.settings().listen);
    show_scheme();
    DFS_CHECK(of_web);
    const Result<void> of_redirect = open_redirect();
    return of_s3 ? of_redirect : of_s3;
  }

  Result<void> open_redirect() {
    if (redirect_listen.empty() || !redirect_port.address().empty()) return {};
    Result<void> opened = redirect_port.open(redirect_listen);
    if (opened || needs_redirect) return opened;
    redirect_listen.clear();
    own_bus.log(Level::warn, "port 80 does not redirect", {{"why", opened.error().text}});
    return {};
  }

  Result<void> start() {
    if (tls.own().has_files) DFS_CHECK(certificates.take({http.certificate, http.certificate_key}));
    DFS_CHECK(servers.start());
    const Result<void> opened = open_ports();
    if (needs_ports) DFS_CHECK(opened);
    DFS_CHECK(senders.open(webhooks));
    front.heads().start(self, std::bind_front(&State::apply, this));
    return {};
  }

  // Returns when all actors have the settings.
  Task<void> spread(gateway::s3::Settings settings) {
    Completion<bool> all_have;
    crew->ask_all(
        [settings](Member& member, const gateway::Crew::Done& done) {
          member.s3->use(settings);
          done();
        },
        [fire = all_have.fire()] { fire(true); });
    [[maybe_unused]] const bool have = co_await all_have;
  }

  Task<std::string> apply(SettingValues stored) {
    const auto policy = std::make_shared<GatewayPolicy>(GatewayPolicy{s3.settings()});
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
        break;
      }
      DFS_AWAIT(sleep(bus, kPolicyAgain));
    }
    DFS_AWAIT(spread(with_targets(policy->s3, policy->webhooks.value_or(webhooks))));
    const Result<void> changed = DFS_AWAIT(senders.change(webhooks));
    co_return changed ? policy->trouble : changed.error().text;
  }

  void finish_requests(std::function<void()> finished) {
    probe.stop();
    web_port.close();
    s3_port.close();
    redirect_port.close();
    front.close();
    crew->ask_all(
        [](Member& member, gateway::Crew::Done done) {
          member.s3->close();
          member.servers->finish(std::move(done));
        },
        std::move(finished));
  }

  Task<void> leave(std::function<void()> left) {
    DFS_AWAIT(front.heads().leave());
    left();
  }

  const std::shared_ptr<gateway::Crew> crew;
  gateway::Front front;
  gateway::s3::Front s3;
  gateway::Servers servers;  // its flows use the above
  gateway::HttpPort web_port;
  gateway::HttpPort s3_port;
  gateway::HttpPort redirect_port;
  std::string redirect_listen;
  const bool needs_redirect;
  const gateway::HttpSettings http;
  const bool needs_ports;
  gateway::CertificateWatch certificates;
  gateway::ClusterTls tls;
  gateway::PlainRules plain_rules;  // that the actors have
  Bus& own_bus;
  const Instant begun = own_bus.now();
  gateway::EventSenders senders;
  gateway::Webhooks webhooks;
  const std::function<GatewayPolicy(const SettingValues&)> policy_of;
  gateway::DoorProbe probe;
  ReportGateway self;
  TaskScope stopping;
};

std::shared_ptr<gateway::Crew> make_gateway_crew(size_t actors, uint64_t hot_bytes) {
  return std::make_shared<gateway::Crew>(actors, hot_bytes);
}

Gateway::Gateway(Bus& bus, Watching& watching, const GatewaySettings& settings,
                 std::shared_ptr<gateway::Crew> crew)
    : state_(std::make_unique<State>(bus, watching, settings, std::move(crew))) {}

Gateway::~Gateway() = default;

void Gateway::start(std::function<void(Result<void>)> ready) {
  ready(state_->start());
}

Result<void> Gateway::open_ports() {
  return state_->open_ports();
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
  const auto busy = std::make_shared<size_t>(3);
  const auto one_less = [busy, stopped = std::move(stopped)] {
    if (--*busy == 0) stopped();
  };
  state_->stopping.spawn(state_->leave(one_less));  // first: it ends a change of the senders
  state_->senders.stop(one_less);
  state_->finish_requests(one_less);
}

bool Gateway::awaits_scheme() const {
  return !state_->tls.has_heard() && state_->own_bus.now() - state_->begun < kSchemeAwaited;
}

std::string Gateway::address() const {
  return state_->url_of(state_->web_port);
}

std::string Gateway::s3_address() const {
  return state_->url_of(state_->s3_port);
}

}  // namespace dfs
