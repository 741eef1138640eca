#include "cli/machine_option.h"

#include <charconv>

namespace dfs::cli {

namespace {

// 0: the text is a name.
template <class Number>
Result<Number> typed_number(std::string_view text, WantedRole wanted) {
  const std::string_view prefix = wanted == WantedRole::head ? "monitor/" : "storage/";
  if (text.starts_with(prefix)) text.remove_prefix(prefix.size());
  Number number = 0;
  if (text.find_first_not_of("-0123456789") != std::string_view::npos) return number;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, number).ptr == end && number != 0) return number;
  return Error{Code::usage, std::string(text) + " is not a whole number from 1 on"};
}

template <class Number>
Result<Number> number_of_role(Context& context, const std::string& text, WantedRole wanted) {
  DFS_VALUE(const Number typed, typed_number<Number>(text, wanted));
  if (typed != 0) return typed;
  DFS_VALUE(const ClusterStatus status,
            context.session().run<ClusterStatus>([](Client& client) { return client.status(); }));
  DFS_VALUE(const uint64_t number, number_on_machine(status.machines, text, wanted));
  return static_cast<Number>(number);
}

template <class Number>
Option add_role_argument(Command command, const char* name, Number& number, WantedRole wanted) {
  Context& context = command.context();
  const auto read = [&context, &number, wanted](const std::string& text) -> Result<void> {
    DFS_VALUE(number, typed_number<Number>(text, wanted));
    if (number != 0) return {};
    context.look_up = [&context, &number, text, wanted]() -> Result<void> {
      DFS_VALUE(number, number_of_role<Number>(context, text, wanted));
      return {};
    };
    return {};
  };
  return command.option(name, read, "its number, or the name of its machine");
}

}  // namespace

Option add_node_argument(Command command, NodeId& node, WantedRole wanted) {
  return add_role_argument(command, "NODE", node, wanted);
}

Option add_head_argument(Command command, MemberId& head) {
  return add_role_argument(command, "HEAD", head, WantedRole::head);
}

Result<NodeId> node_called(Context& context, const std::string& text) {
  return number_of_role<NodeId>(context, text, WantedRole::node);
}

Result<std::string> task_with_number(Context& context, const std::string& id) {
  const std::string kind = id.substr(0, id.find('/') + 1);
  if (kind != "drain/" && kind != "scrub/" && kind != "reclaim/" && kind != "disk/") return id;
  DFS_VALUE(const NodeId node, node_called(context, id.substr(kind.size())));
  return kind + std::to_string(node);
}

MachineList machines_if_known(Context& context) {
  auto status = context.session().run<ClusterStatus>(
      [](Client& client) { return client.status(false, std::chrono::seconds(3)); });
  return status ? std::move(status->machines) : MachineList();
}

}  // namespace dfs::cli
