#include "actors/monitor/leader/examining.h"

#include <algorithm>
#include <cstdlib>

namespace dfs {

namespace {

constexpr Duration kExaminedWithin = std::chrono::seconds(8);
constexpr Duration kExaminingTakes = std::chrono::seconds(4);  // if a firewall drops packets
constexpr size_t kClosedKeptMax = 16;  // of one machine, so that the reply fits into a message

std::string plain_endpoint(const std::string& link) {
  return link.substr(0, link.find('#'));
}

// The ports for news follow that for requests.
std::string port_after(const std::string& endpoint, long offset) {
  const size_t port = endpoint.rfind(':') + 1;
  return endpoint.substr(0, port) +
         std::to_string(std::strtol(endpoint.c_str() + port, nullptr, 10) + offset);
}

Task<Result<MachineFacts>> ask_machine(Bus& bus, Calls& calls, Examiner own,
                                       ExaminedMachine machine, ExamineMachine request) {
  if (machine.name == bus.address()) {
    const auto facts = std::make_shared<MachineFacts>();
    if (own) DFS_AWAIT_OK(run(bus, [facts, own, request] { *facts = own(request); }));
    facts->asked_ms = facts->answered_ms = bus.wall_ms();
    co_return *facts;
  }
  CallOptions options;
  options.deadline = kExaminedWithin;
  options.held = kExaminingTakes;
  // A node wants a pass, and a pass travels only on a direct link.
  const bool is_head = machine.name.starts_with("monitor/");
  DFS_AWAIT_VALUE(Answer<ExamineMachine> answer,
                  is_head ? calls.ask(machine.name, request, options)
                          : calls.call(machine.endpoint, machine.name, request, options));
  co_return std::move(answer.message);
}

Task<void> examine_machine(Bus& bus, Calls& calls, Examiner own, ExaminedMachine& machine,
                           ExamineMachine request, std::function<void()> done) {
  if (request.endpoints.size() > kExaminedPortsMax) request.endpoints.resize(kExaminedPortsMax);
  const int64_t sent_ms = bus.wall_ms();
  Result<MachineFacts> answer = DFS_AWAIT(ask_machine(bus, calls, own, machine, request));
  machine.endpoint = plain_endpoint(machine.endpoint);
  if (answer) {
    MachineFacts& facts = machine.facts = std::move(*answer);
    if (facts.closed.size() > kClosedKeptMax) facts.closed.resize(kClosedKeptMax);
    // The time on the way is unknown. So the true difference lies between these two.
    const int64_t least = facts.answered_ms - bus.wall_ms();
    const int64_t most = facts.asked_ms - sent_ms;
    machine.clock_off_ms = least > 0 ? least : std::min<int64_t>(most, 0);
  } else {
    machine.failure = answer.error().text;
    machine.too_old = answer.code() == Code::unsupported;
  }
  done();
}

}  // namespace

Task<Examination> examine_machines(Bus& bus, Calls& calls, Examiner own, std::vector<Member> heads,
                                   std::vector<NodeView> nodes) {
  Examination all;
  ExamineMachine of_nodes;
  ExamineMachine of_heads;
  for (const Member& head : heads) {
    all.machines.push_back({"monitor/" + std::to_string(head.id), head.broker, ""});
    all.for_clients.push_back(head.broker);
    for (const long offset : {0, 1, 2})
      of_nodes.endpoints.push_back(port_after(head.broker, offset));
    of_heads.endpoints.push_back(plain_endpoint(head.endpoint));
  }
  for (const NodeView& node : nodes) {
    all.machines.push_back({"storage/" + std::to_string(node.node), node.endpoint, ""});
    all.for_clients.push_back(plain_endpoint(node.endpoint));
    of_nodes.endpoints.push_back(plain_endpoint(node.endpoint));
  }
  of_heads.endpoints.insert(of_heads.endpoints.end(), of_nodes.endpoints.begin(),
                            of_nodes.endpoints.end());
  size_t waiting = all.machines.size();
  Completion<bool> finished;
  TaskScope flows;
  for (size_t i = 0; i < all.machines.size(); ++i) {
    flows.spawn(examine_machine(bus, calls, own, all.machines[i],
                                i < heads.size() ? of_heads : of_nodes,
                                [&waiting, fire = finished.fire()] {
                                  if (--waiting == 0) fire(true);
                                }));
  }
  co_await finished;
  DFS_AWAIT(sleep(bus, Duration::zero()));  // off the stack of the last flow
  co_return all;
}

}  // namespace dfs
