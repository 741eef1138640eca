// Groups of users. The heads judge who may see and change them.
#include "actors/client/ask.h"
#include "actors/client/groups.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/strict_body.h"
#include "actors/gateway/rest/views.h"

namespace dfs::gateway {

namespace {

Answered send_group_change(Call call, ChangeGroup request, int status = 200) {
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(const GroupReply reply, ask_monitor(call.client(), request));
  co_return json_response(reply, status);
}

}  // namespace

Answered list_groups(Call call) {
  const ListGroups request{call.request->parameter("after"), call.request->parameter("group")};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

Answered add_group(Call call) {
  DFS_AWAIT_VALUE(const NewGroupOrder order, body_as<NewGroupOrder>(call));
  const ChangeGroup request{GroupAction::add, call.name, order.users, {}, order.gid};
  co_return DFS_AWAIT(send_group_change(call, request, 201));
}

Answered change_group(Call call) {
  DFS_AWAIT_VALUE(const GroupOrder order, strict_body_as<GroupOrder>(call));
  ChangeGroup request{GroupAction::rename, call.name, {}, order.name};
  if (!order.add.empty()) request = {GroupAction::add_members, call.name, order.add};
  if (!order.remove.empty()) request = {GroupAction::remove_members, call.name, order.remove};
  co_return DFS_AWAIT(send_group_change(call, request));
}

Answered remove_group(Call call) {
  const ChangeGroup request{GroupAction::remove, call.name};
  co_return DFS_AWAIT(send_group_change(call, request));
}

}  // namespace dfs::gateway
