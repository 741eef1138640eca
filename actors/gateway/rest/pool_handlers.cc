// Pools, and which folders use them. The heads judge who may ask.
#include "actors/client/ask.h"
#include "actors/client/maintenance.h"
#include "actors/client/usage.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

Result<PoolSwitch> pool_switch_in(const std::string& name, const std::string& word) {
  if (word.empty()) return PoolSwitch::as_it_is;
  if (word == "on") return PoolSwitch::on;
  if (word == "off") return PoolSwitch::off;
  return Error{Code::invalid, name + R"( must be "on" or "off")"};
}

}  // namespace

Answered list_pool_choices(Call call) {
  DFS_AWAIT_VALUE(const ClusterStatus status, call.client().status());
  const std::string disk_class = call.request->parameter("disk_class");
  co_return json_response(pool_choices(status, disk_class == kAnyClass ? "" : disk_class));
}

Answered show_pool_usage(Call call) {
  co_return answer_of(DFS_AWAIT(usage_of_pools(call.client())));
}

Answered create_pool(Call call) {
  DFS_AWAIT_VALUE(const NewPoolOrder order, body_as<NewPoolOrder>(call));
  SetPool request{call.name, true, order.replicas};
  request.encrypted = order.encrypted;
  request.disk_class = order.disk_class;
  DFS_CO_VALUE(request.compress, pool_switch_in("compress", order.compress));
  DFS_CO_VALUE(request.frames, pool_switch_in("frames", order.frames));
  if (!order.code.empty()) {
    DFS_CO_VALUE(request.code, parse_code(order.code));
  }
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  Result<SetPoolReply> made = DFS_AWAIT(call.client().set_pool(request));
  // The same request would fail again, so it must not get the status 503.
  if (made.code() == Code::too_few_nodes) made.error().code = Code::conflict;
  if (!made) co_return made.error();
  co_return json_response(*made, 201);
}

Answered change_pool(Call call) {
  DFS_AWAIT_VALUE(const PoolOrder order, body_as<PoolOrder>(call));
  SetPool request{call.name, false, order.replicas, order.min_copies};
  request.disk_class = order.disk_class;
  DFS_CO_VALUE(request.compress, pool_switch_in("compress", order.compress));
  DFS_CO_VALUE(request.frames, pool_switch_in("frames", order.frames));
  co_return answer_of(DFS_AWAIT(call.client().set_pool(request)));
}

Answered retire_pool(Call call) {
  DFS_AWAIT_OK(retire_empty_pool(call.client(), call.name));
  co_return json_response(PoolRetired{true});
}

Answered show_placement(Call call) {
  const Stat stat{call.path};
  DFS_AWAIT_VALUE(const StatReply found, call.client().stat(stat));
  if (found.info.type != FileType::directory) {
    co_return Error{Code::not_directory, path_text(call.path) + " is no folder"};
  }
  PlacementView view{found.info.pool, "inherit", "", 0};
  const ListMoves own{call.path};
  DFS_AWAIT_VALUE(const MoveList list, ask_monitor(call.client(), own));
  for (const MoveRule& rule : list.rules) {
    view = {found.info.pool, rule.pool.empty() ? "never" : "move", rule.pool, rule.after_ms};
  }
  co_return json_response(view);
}

Answered change_placement(Call call) {
  DFS_AWAIT_VALUE(const PlacementOrder order, body_as<PlacementOrder>(call));
  const SetMoveRule rule{call.path, order.move_to, order.move_after_ms, order.rule == "inherit"};
  if (const char* why = rule.invalid()) co_return Error{Code::invalid, why};
  if (order.set_pool) {
    const SetAttributes request{call.path, true, order.pool};
    if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
    DFS_AWAIT_OK(call.client().set_attributes(request));
  }
  if (!order.rule.empty()) DFS_AWAIT_OK(ask_monitor(call.client(), rule));
  const MovePath move{call.path};
  if (order.move_now) DFS_AWAIT_OK(ask_monitor(call.client(), move));
  co_return DFS_AWAIT(show_placement(call));
}

Answered list_moves(Call call) {
  const ListMoves all;
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), all)));
}

}  // namespace dfs::gateway
