#include "tests/sim/servers/site.h"

#include "messages/cluster/health.h"
#include "tests/sim/network.h"

namespace dfs::sim::servers {

using namespace std::chrono_literals;

namespace {

constexpr uint64_t kAddresses = 12;

std::string address_with(uint64_t number) {
  return "10.0.0." + std::to_string(number + 1);
}

}  // namespace

Site::Site(const Scenario& drawn)
    : scenario(drawn),
      world(drawn.seed),
      bucket([this] { return operator_.right_wall_ms(); }, drawn.seed) {
  NetworkOptions& network = world.network().options();
  network.slow_probability = random.chance(0.5) ? 0.002 : 0;
  network.break_probability = random.chance(0.3) ? 0.0002 : 0;
  network.news_loss = random.chance(0.3) ? 0.01 : 0;
}

// Their actors use the machines.
Site::~Site() {
  for (const auto& process : world.processes()) process->kill(Crash::process);
}

Process& Site::add_client(const std::string& name, const Machine* machine) {
  ProcessSettings settings{
      name, name, name,
      "",   {},   [this](Bus& bus, Process&) { return make_client(bus, world, "client", 10s); }};
  for (uint64_t i = 0; i < kAddresses; ++i) settings.brokers.push_back(broker_at(address_with(i)));
  if (machine != nullptr) {
    settings.machine = machine->name;
    settings.brokers = {broker_at(machine->roles.address)};
  }
  Process& process = world.add(std::move(settings));
  process.start();
  return process;
}

Process& Site::start_local_client(const Machine& machine) {
  return add_client("local-" + std::to_string(world.processes().size()), &machine);
}

std::string Site::free_address() {
  while (true) {
    std::string address = address_with(random.below(kAddresses));
    const auto has_it = [&](const Machine& machine) {
      return machine.roles.address == address &&
             (machine.is_on() || std::ranges::count(members, &machine) > 0);
    };
    if (std::ranges::none_of(machines_, has_it)) return address;
  }
}

Machine& Site::buy_machine() {
  const std::string name(1, static_cast<char>('a' + machines_.size()));
  Machine& machine = machines_.emplace_back(world, scenario, bucket, name);
  machine.roles.address = free_address();
  return machine;
}

Result<void> Site::invite(Machine& machine) {
  if (std::ranges::count(members, &machine) == 0) members.push_back(&machine);
  return within(1min, "an invitation", [&]() -> Result<void> {
    DFS_VALUE(const MadeInvitation made, await(invite_machines(client(), {})));
    machine.flags = {.join = made.invitation, .replaces = random.chance(0.7)};
    return {};
  });
}

Machine& Site::victim() {
  const auto leader =
      std::ranges::find_if(members, [](Machine* each) { return each->roles.leads(); });
  Machine& machine = leader != members.end() && random.chance(0.5) ? **leader : any_member();
  world.trace("victim", machine.name, machine.disks().node_id());
  return machine;
}

Machine& Site::other_than(const Machine& machine) {
  while (true) {
    if (Machine& other = any_member(); &other != &machine) return other;
  }
}

void Site::take_snapshots() {
  for (Machine* machine : members) machine->snapshots.push_back(machine->disks().image());
}

Result<void> Site::log_in(const std::string& its_password) {
  password = its_password;
  return within(1min, "the log-in", [&]() -> Result<void> {
    DFS_VALUE(const TicketReply reply, await(client().log_in({kAdminName, {password}})));
    client().set_ticket(reply.ticket.bytes);
    users_client().set_ticket(reply.ticket.bytes);
    return {};
  });
}

Result<void> Site::within(Duration limit, const std::string& what,
                          const std::function<Result<void>()>& attempt) {
  for (const Duration end = world.now() + limit;; world.run_for(1s)) {
    const Result<void> done = attempt();
    if (done) return {};
    if (world.now() < end) continue;
    return {Code::timeout,
            what + " takes more than " + std::to_string(limit / 1s) + " s: " + done.error().text};
  }
}

Result<void> Site::check_settled() {
  const auto lack = [](const std::string& text) { return Error{Code::busy, text}; };
  for (const Machine* machine : members) {
    if (machine->ended) return lack(machine->name + " has ended: " + machine->ended->text);
    if (!machine->roles.is_ready()) return lack(machine->name + " is not ready");
  }
  DFS_VALUE(const ClusterStatus status, await(client().status()));
  if (status.health != "ok") return lack(status.reason);
  const std::vector<HeadStatus>& heads = status.heads.heads;
  size_t voters = 0;
  for (Machine* machine : members) {
    const auto serves = [id = machine->disks().node_id()](const NodeStatus& node) {
      return node.view.node == id && node.view.standing == NodeStanding::in &&
             node.silent_ms < 1000;
    };
    if (std::ranges::none_of(status.nodes, serves)) return lack(machine->name + " has no node");
    const server::HeadFiles files = machine->disks().head_files();
    const auto head = std::ranges::find(heads, files.identity.member, &HeadStatus::head);
    if (head == heads.end() && files.has_keys) return lack(machine->name + " keeps secret keys");
    if (head != heads.end() && head->standing == Standing::voter && head->silent_ms < 1000)
      ++voters;
  }
  if (status.nodes.size() != members.size()) return lack("the cluster has a node too many");
  if (voters == kGrownHeads && heads.size() == voters) return {};
  return lack("the heads are " + to_json(status.heads));
}

Result<void> Site::settle() {
  return within(4min, "settling", [this] { return check_settled(); });
}

Result<void> Site::mute(const std::string& finding) {
  Result<void> outcome;
  DFS_CHECK(within(1min, "muting", [&]() -> Result<void> {
    const Result<FindingMuted> muted = ask(MuteFinding{finding, 86'400'000});
    outcome = muted ? Result<void>() : muted.error();
    return outcome.code() == Code::not_found ? Result<void>() : outcome;
  }));
  return outcome;
}

void Site::tell(const std::string& what) {
  world.trace("episode", "site", 0, what);
  last_event = what;
  ++findings.tally[what];
}

}  // namespace dfs::sim::servers
