#include "actors/monitor/health/machine_list.h"

#include <algorithm>
#include <map>

#include "actors/monitor/cluster/tolerance.h"

namespace dfs {

namespace {

using MachinesByLabel = std::map<std::string, MachineStatus>;

constexpr Duration kGatewayHeardWithin = std::chrono::seconds(3);

std::string bare_host(std::string host) {
  if (host.starts_with("tcp://")) host.erase(0, sizeof "tcp://" - 1);
  return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

// Of "tcp://HOST:PORT#KEY".
std::string host_in_link(const std::string& link) {
  return bare_host(link.substr(0, link.rfind(':', link.find('#'))));
}

// In a command, a number would mean a node or a head.
std::string short_machine_name(const std::string& label) {
  const std::string name = bare_host(label.substr(0, label.find('@')));
  return name.find_first_not_of("0123456789") == std::string::npos ? label : name;
}

// The first role that tells a fact counts.
void note_role(MachineStatus& machine, const std::string& address, bool answers,
               const std::string& version, uint64_t uptime_ms) {
  if (machine.address.empty()) machine.address = address;
  if (machine.version.empty()) machine.version = version.substr(0, kNameBytesMax);
  if (answers && machine.uptime_ms == 0) machine.uptime_ms = uptime_ms;
  machine.answers = machine.answers || answers;
}

void place_nodes_on(MachinesByLabel& machines, const Leadership& head,
                    const ClusterStatus& status) {
  size_t disks = 0;
  for (const NodeStatus& node : status.nodes) {
    MachineStatus& machine = machines[machine_of(node.view)];
    machine.nodes.push_back(node.view.node);
    const Heartbeat* const beat = head.members.last(node.view.node);
    const bool is_heard =
        beat != nullptr && std::chrono::milliseconds(node.silent_ms) < head.settings.down_after;
    // Without a leader, the states in the map grow old.
    const bool answers = status.heads.leader != 0 ? node.view.state == NodeState::up : is_heard;
    note_role(machine, host_in_link(node.view.endpoint), answers, node.heartbeat.version,
              node.heartbeat.uptime_ms);
    if (beat == nullptr || disks + beat->disks.size() > kListedDisksMax) continue;
    disks += beat->disks.size();
    machine.disks.insert(machine.disks.end(), beat->disks.begin(), beat->disks.end());
  }
}

void place_heads_on(MachinesByLabel& machines, const Leadership& own, const ClusterStatus& status) {
  for (const HeadStatus& head : status.heads.heads) {
    MachineStatus& machine = machines[machine_of(own.cluster, head)];
    machine.heads.push_back(head.head);
    const std::string address = host_in_link(head.broker);
    if (head.head == status.heads.from) {
      note_role(machine, address, true, own.settings.vault.release, status.uptime_ms);
    } else {
      note_role(machine, address, is_heard_within(head, own.settings.down_after), "", 0);
    }
  }
}

std::string label_of_gateway(const MachinesByLabel& machines, const ClusterView& cluster,
                             const GatewayStatus& gateway) {
  if (const NodeView* const node = cluster.node(gateway.node)) return machine_of(*node);
  if (machines.contains(gateway.host)) return gateway.host;
  std::vector<std::string> there;
  for (const auto& [label, machine] : machines) {
    if (!gateway.source.empty() && machine.address == gateway.source) there.push_back(label);
  }
  if (there.size() == 1) return there.front();
  return gateway.host.empty() ? gateway.name : gateway.host;
}

}  // namespace

std::vector<MachineStatus> list_machines(const Leadership& head, const ClusterStatus& status) {
  MachinesByLabel machines;
  place_nodes_on(machines, head, status);
  place_heads_on(machines, head, status);
  for (const GatewayStatus& gateway : status.gateways) {
    MachineStatus& machine = machines[label_of_gateway(machines, head.cluster, gateway)];
    machine.gateways.push_back(gateway.name);
    const bool answers = std::chrono::milliseconds(gateway.silent_ms) <
                         std::max(head.settings.down_after, kGatewayHeardWithin);
    note_role(machine, gateway.source, answers, gateway.version, gateway.uptime_ms);
  }
  std::map<std::string, size_t> bearers;
  for (const auto& [label, machine] : machines) ++bearers[short_machine_name(label)];
  std::vector<MachineStatus> list;
  for (auto& [label, machine] : machines) {
    const std::string name = short_machine_name(label);
    machine.name = bearers[name] == 1 ? name : label;
    list.push_back(std::move(machine));
  }
  std::ranges::sort(list, {}, &MachineStatus::name);
  return list;
}

}  // namespace dfs
