// Names: what is there, and changes that move no content.
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/granting.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/pins.h"
#include "actors/gateway/rest/views.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

Task<Result<MoveOrder>> move_order(Call call) {
  Result<MoveOrder> order = DFS_AWAIT(body_as<MoveOrder>(call));
  if (!order) co_return order;
  for (std::string* const field : {&order->from, &order->to}) {
    Result<std::string> path = path_of_text(*field);
    if (!path) co_return path.error();
    if (const char* why = bad_path(*path)) co_return Error{Code::invalid, why};
    *field = std::move(*path);
  }
  co_return order;
}

// The answer to a change: what is at `path` now.
Task<HttpResponse> changed(Call call, std::string path, Receipt receipt, int status) {
  const Result<InodeInfo> info = DFS_AWAIT(call.client().stat(path));
  if (!info) co_return error_response(info.error());
  co_return json_response(ChangeView{view_of(path, *info), receipt, 0}, status);
}

}  // namespace

Task<HttpResponse> stat_entry(Call call) {
  const Result<Moment> at = moment_of(*call.request);
  if (!at) co_return error_response(at.error());
  const Result<StatReply> reply = DFS_AWAIT(call.client().stat(Stat{call.path, false, *at}));
  if (!reply) co_return error_response(reply.error());
  co_return json_response(view_of(call.path, reply->info));
}

Task<HttpResponse> list_directory(Call call) {
  const Result<Moment> at = moment_of(*call.request);
  if (!at) co_return error_response(at.error());
  const Result<uint64_t> limit =
      number_of(*call.request, "limit", kListEntriesMax, kListEntriesMax);
  if (!limit) co_return error_response(limit.error());
  const Result<std::string> after = path_of_text(call.request->parameter("after"));
  if (!after) co_return error_response(after.error());
  const List request{call.path, *after, static_cast<uint32_t>(*limit), false, *at};
  if (const char* why = request.invalid()) {
    co_return error_response(Error{Code::invalid, why});
  }
  const Result<ListReply> reply = DFS_AWAIT(call.client().list(request));
  if (!reply) co_return error_response(reply.error());
  ListView view;
  for (const ListEntry& entry : reply->entries) {
    view.entries.push_back(view_of(path_in(call.path, entry.name), entry.info));
  }
  if (reply->more && !reply->entries.empty()) view.next = reply->entries.back().name;
  co_return json_response(view);
}

Task<HttpResponse> make_directory(Call call) {
  const Result<GivenByHeaders> given = given_by_headers(*call.request, 0775);
  if (!given) co_return error_response(given.error());
  const MakeDir request{call.path, call.request->flag("parents"), given->mode, given->attributes};
  const Result<MakeDirReply> reply = DFS_AWAIT(call.client().make_dir(request));
  if (!reply) co_return error_response(reply.error());
  co_return DFS_AWAIT(changed(call, call.path, reply->receipt, 201));
}

Task<HttpResponse> move_entry(Call call) {
  const Result<MoveOrder> order = DFS_AWAIT(move_order(call));
  if (!order) co_return error_response(order.error());
  const Rename request{order->from, order->to, order->replace};
  const Result<RenameReply> reply = DFS_AWAIT(move_and_reshare(call.client(), request, call.lock));
  if (!reply) co_return error_response(reply.error());
  co_return DFS_AWAIT(changed(call, order->to, reply->receipt, 200));
}

Task<HttpResponse> copy_entry(Call call) {
  const Result<Moment> at = moment_of(*call.request);
  if (!at) co_return error_response(at.error());
  const Result<MoveOrder> order = DFS_AWAIT(move_order(call));
  if (!order) co_return error_response(order.error());
  const uint64_t version = order->replace ? UINT64_MAX : 0;
  const Result<CopyFileReply> reply =
      DFS_AWAIT(call.client().copy(CopyFile{order->from, order->to, *at, version}, call.lock));
  if (!reply) co_return error_response(reply.error());
  co_return DFS_AWAIT(changed(call, order->to, reply->receipt, reply->created ? 201 : 200));
}

Task<HttpResponse> remove_entry(Call call) {
  const Result<Pin> pin = DFS_AWAIT(pin_target(call));
  if (!pin) co_return refusal(pin.error());
  Remove request{call.path, call.request->flag("recursive")};
  request.expected_version = pin->version;
  request.expected_ino = pin->ino;
  const Result<RemoveReply> reply = DFS_AWAIT(call.client().remove(request, call.lock));
  if (reply.code() == Code::not_found) co_return error_response(reply.error());
  if (!reply) co_return refusal(reply.error(), *pin);
  co_return json_response(RemovedView{reply->receipt});
}

}  // namespace dfs::gateway
