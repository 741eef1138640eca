// Finds machines in the list of a status, and names their roles.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "messages/findings.h"

namespace dfs {

using MachineList = std::vector<MachineStatus>;

// Each of these returns null if there is no such machine.
inline const MachineStatus* machine_with_node(const MachineList& machines, NodeId node) {
  for (const MachineStatus& machine : machines) {
    if (std::ranges::contains(machine.nodes, node)) return &machine;
  }
  return nullptr;
}

inline const MachineStatus* machine_with_head(const MachineList& machines, MemberId head) {
  for (const MachineStatus& machine : machines) {
    if (std::ranges::contains(machine.heads, head)) return &machine;
  }
  return nullptr;
}

// By its name. Its address will do too, or NAME@ADDRESS, if that fits only one machine.
inline const MachineStatus* machine_called(const MachineList& machines, const std::string& name) {
  std::vector<const MachineStatus*> fitting;
  for (const MachineStatus& machine : machines) {
    if (name == machine.name) return &machine;
    if (name == machine.address || name == machine.name + "@" + machine.address)
      fitting.push_back(&machine);
  }
  return fitting.size() == 1 ? fitting.front() : nullptr;
}

// "node 3, head 2, gateway"
inline std::string roles_text(const MachineStatus& machine) {
  std::string text;
  const auto add = [&text](const std::string& role) { text += (text.empty() ? "" : ", ") + role; };
  for (const NodeId node : machine.nodes) add("node " + std::to_string(node));
  for (const MemberId head : machine.heads) add("head " + std::to_string(head));
  const size_t gateways = machine.gateways.size();
  if (gateways != 0) add(gateways == 1 ? "gateway" : std::to_string(gateways) + " gateways");
  return text;
}

// Adds " (b has node 3, head 2)" to a text that names actors such as storage/3 or monitor/1.
inline std::string with_its_machines(const std::string& text, const MachineList& machines) {
  const auto names = [&text](const char* kind, uint32_t number) {
    const std::string actor = kind + std::to_string(number);
    for (size_t at = text.find(actor); at != text.npos; at = text.find(actor, at + 1)) {
      const char next = text[at + actor.size()];
      if (next < '0' || next > '9') return true;
    }
    return false;
  };
  std::string places;
  for (const MachineStatus& machine : machines) {
    if (std::ranges::any_of(machine.nodes, [&](NodeId node) { return names("storage/", node); }) ||
        std::ranges::any_of(machine.heads, [&](MemberId id) { return names("monitor/", id); })) {
      places += (places.empty() ? "" : "; ") + machine.name + " has " + roles_text(machine);
    }
  }
  return places.empty() ? text : text + " (" + places + ")";
}

}  // namespace dfs
