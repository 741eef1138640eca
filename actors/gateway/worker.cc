#include "actors/gateway/worker.h"

#include "actors/gateway/crew.h"
#include "actors/gateway/servers.h"

namespace dfs {

struct GatewayWorker::State {
  using Request = std::shared_ptr<gateway::HttpRequest>;

  State(Bus& bus, Watching& watching, const GatewaySettings& settings,
        std::shared_ptr<gateway::Crew> its_crew, size_t number)
      : crew(std::move(its_crew)),
        member(crew->members[number]),
        sessions(bus, settings.spreads_reads, crew->sessions),
        downloads(crew->downloads),
        s3(bus, crew->traffic, crew->s3, sessions, no_uploads, downloads, nullptr, settings.s3),
        servers(bus, watching, crew->traffic, settings, std::bind_front(&State::answer_web, this),
                std::bind_front(&State::answer_s3, this)) {
    member.servers = &servers;
    member.s3 = &s3;
    member.mailbox.open(watching);
  }
  ~State() { member.mailbox.close(); }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  Task<gateway::HttpResponse> answer_web(Request request) {
    return crew->web_relay.pass(member.mailbox, std::move(request));
  }

  Task<gateway::HttpResponse> answer_s3(Request request) {
    if (s3.answers_alone(*request)) return s3.answer(std::move(request));
    return crew->s3_relay.pass(member.mailbox, std::move(request));
  }

  const std::shared_ptr<gateway::Crew> crew;
  gateway::Crew::Member& member;
  gateway::Sessions sessions;
  gateway::TransferMemory no_uploads{0};  // they run on the main actor
  gateway::Downloads downloads;
  gateway::s3::Front s3;
  gateway::Servers servers;  // last: its flows use the above
};

GatewayWorker::GatewayWorker(Bus& bus, Watching& watching, const GatewaySettings& settings,
                             std::shared_ptr<gateway::Crew> crew, size_t number)
    : state_(std::make_unique<State>(bus, watching, settings, std::move(crew), number)) {}

GatewayWorker::~GatewayWorker() = default;

void GatewayWorker::start(std::function<void(Result<void>)> ready) {
  ready(state_->servers.start());
}

void GatewayWorker::receive(Envelope envelope) {
  state_->sessions.receive(std::move(envelope));
}

void GatewayWorker::link_down(const Link& link) {
  state_->sessions.link_down(link);
}

}  // namespace dfs
