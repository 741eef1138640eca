// Users and quotas. The heads judge who may see and change them.
#include "actors/client/homes.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

Role role_in(const UserOrder& order) {
  return order.role == "admin" ? Role::admin : Role::user;
}

Task<Result<UserReply>> add_user_with_home(Call call) {
  DFS_AWAIT_VALUE(const UserOrder order, body_as<UserOrder>(call));
  if (!order.state.empty() || order.set_groups) {
    co_return Error{Code::invalid, "a new user has only password and role; PATCH sets the rest"};
  }
  const AddUser request{call.name, Blob{order.password}, role_in(order)};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(const Invited added, invite_user(call.client(), request, false));
  const Result<Home> home = DFS_AWAIT(provide_home(call.client(), added.reply.user));
  if (home) co_return added.reply;
  co_return Error{home.code(), call.name + " was added, but has no home: " + home.error().text};
}

Task<Result<UserReply>> edit_user(Call call) {
  DFS_AWAIT_VALUE(const UserOrder order, body_as<UserOrder>(call));
  const ChangeUser request{.user = call.name,
                           .set_role = !order.role.empty(),
                           .role = role_in(order),
                           .set_locked = !order.state.empty(),
                           .locked = order.state == "locked",
                           .set_groups = order.set_groups,
                           .groups = order.groups,
                           .password = {order.password}};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  co_return DFS_AWAIT(call.client().change_user(request));
}

Task<Result<QuotasView>> all_quotas(Call call) {
  QuotasView view;
  ListQuotas request;
  do {
    DFS_AWAIT_VALUE(const QuotaList page, call.client().quotas(request));
    view.quotas.insert(view.quotas.end(), page.quotas.begin(), page.quotas.end());
    request.after = page.next;
  } while (!request.after.bytes.empty());
  co_return view;
}

Task<Result<SetQuotaReply>> edit_quota(Call call) {
  DFS_AWAIT_VALUE(const QuotaOrder order, body_as<QuotaOrder>(call));
  DFS_CO_VALUE(const std::string path, path_of_text(order.path));
  const bool limits = order.bytes != 0 || order.files != 0;
  const SetQuota request{path, order.uid, !limits, limits, order.bytes, limits, order.files};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  co_return DFS_AWAIT(call.client().set_quota(request));
}

}  // namespace

Task<HttpResponse> list_users(Call call) {
  co_return answer_of(DFS_AWAIT(call.client().users({call.request->parameter("after")})));
}

Task<HttpResponse> name_users(Call call) {
  GetUserNames request;
  const std::string uids = call.request->parameter("uids");
  for (const std::string_view text : s3::items_of(uids, ',')) {
    const Result<uint64_t> uid = number_in(std::string(text), "uids", UINT32_MAX);
    if (!uid) co_return error_response(uid.error());
    request.uids.push_back(static_cast<uint32_t>(*uid));
  }
  co_return answer_of(DFS_AWAIT(call.client().user_names(request)));
}

Task<HttpResponse> add_user(Call call) {
  co_return answer_of(DFS_AWAIT(add_user_with_home(call)), 201);
}

Task<HttpResponse> change_user(Call call) {
  co_return answer_of(DFS_AWAIT(edit_user(call)));
}

Task<HttpResponse> remove_user(Call call) {
  co_return answer_of(DFS_AWAIT(call.client().remove_user(call.name)));
}

Task<HttpResponse> set_sign_up(Call call) {
  const Result<SignUpOrder> order = DFS_AWAIT(body_as<SignUpOrder>(call));
  if (!order) co_return error_response(order.error());
  co_return answer_of(DFS_AWAIT(call.client().set_sign_up(order->open)));
}

Task<HttpResponse> list_quotas(Call call) {
  co_return answer_of(DFS_AWAIT(all_quotas(call)));
}

Task<HttpResponse> set_quota(Call call) {
  co_return answer_of(DFS_AWAIT(edit_quota(call)));
}

}  // namespace dfs::gateway
