// Names: what is there, and changes that move no content.
#include "actors/client/trees/copy.h"
#include "actors/client/trees/move.h"
#include "actors/client/trees/remove.h"
#include "actors/client/trees/steady_moment.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/pins.h"
#include "actors/gateway/rest/views.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

Task<Result<MoveOrder>> move_order(Call call) {
  DFS_AWAIT_VALUE(MoveOrder order, body_as<MoveOrder>(call));
  for (std::string* const field : {&order.from, &order.to}) {
    DFS_CO_VALUE(*field, path_of_text(*field));
    if (const char* why = bad_path(*field)) co_return Error{Code::invalid, why};
  }
  co_return order;
}

// That of ?at=. No writer changes it between this request and the next.
Task<Result<Moment>> steady_moment_of(Call call) {
  DFS_CO_VALUE(const Moment at, moment_of(*call.request));
  if (at.is_now()) co_return at;
  co_return DFS_AWAIT(steady_moment_if_possible(call.client(), at));
}

// The answer to a change: what is at `path` now.
Answered changed(Call call, std::string path, Receipt receipt, int status) {
  DFS_AWAIT_VALUE(const InodeInfo info, call.client().stat(path));
  const EntryView entry = DFS_AWAIT(named_view_of(path, info, call.session->owner_names()));
  co_return json_response(ChangeView{entry, receipt, 0}, status);
}

// The heads have refused to copy a file, because the source or the target is a directory.
Answered copy_directory(Call call, MoveOrder order, Moment at, Error refused) {
  Client& client = call.client();
  DFS_AWAIT_VALUE(order.from, client.resolve(ResolvePath{order.from, false, at}));
  DFS_AWAIT_VALUE(const StatReply source, client.stat(Stat{order.from, false, at}));
  if (source.info.type != FileType::directory) co_return refused;
  const Result<InodeInfo> there = DFS_AWAIT(client.stat(order.to));
  const bool merges = order.replace && there;
  trees::Copy copy{order.from, order.to, at};
  copy.existing = merges ? trees::Existing::replace : trees::Existing::refuse;
  copy.lock = call.lock;
  trees::Tracker tracker;
  DFS_AWAIT_OK(trees::copy(client, copy, tracker));
  co_return DFS_AWAIT(changed(call, order.to, tracker.receipt, merges ? 200 : 201));
}

}  // namespace

Answered stat_entry(Call call) {
  DFS_AWAIT_VALUE(const Moment at, steady_moment_of(call));
  DFS_AWAIT_VALUE(const StatReply reply, call.client().stat(Stat{call.path, false, at}));
  const EntryView entry =
      DFS_AWAIT(named_view_of(call.path, reply.info, call.session->owner_names()));
  co_return json_response(entry);
}

Answered list_directory(Call call) {
  DFS_AWAIT_VALUE(const Moment at, steady_moment_of(call));
  DFS_CO_VALUE(const uint64_t limit,
               number_of(*call.request, "limit", kListEntriesMax, kListEntriesMax));
  DFS_CO_VALUE(const std::string after, path_of_text(call.request->parameter("after")));
  const List request{call.path, after, static_cast<uint32_t>(limit), false, at};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(const ListReply reply, call.client().list(request));
  OwnerNames names = call.session->owner_names();
  for (const ListEntry& entry : reply.entries) names.want(entry.info);
  DFS_AWAIT(names.learn());
  ListView view;
  for (const ListEntry& entry : reply.entries) {
    view.entries.push_back(view_of(join_path(call.path, entry.name), entry.info, names));
  }
  if (reply.more && !reply.entries.empty()) view.next = reply.entries.back().name;
  co_return json_response(view);
}

Answered make_directory(Call call) {
  DFS_CO_VALUE(const GivenByHeaders given, given_by_headers(*call.request, 0775));
  const MakeDir request{call.path, call.request->flag("parents"), given.mode, given.attributes};
  DFS_AWAIT_VALUE(const MakeDirReply reply, call.client().make_dir(request));
  co_return DFS_AWAIT(changed(call, call.path, reply.receipt, 201));
}

Answered move_entry(Call call) {
  DFS_AWAIT_VALUE(const MoveOrder order, move_order(call));
  const Rename request{order.from, order.to, order.replace};
  DFS_AWAIT_VALUE(const RenameReply reply, trees::move(call.client(), request, call.lock));
  co_return DFS_AWAIT(changed(call, order.to, reply.receipt, 200));
}

Answered copy_entry(Call call) {
  DFS_AWAIT_VALUE(const Moment at, steady_moment_of(call));
  DFS_AWAIT_VALUE(const MoveOrder order, move_order(call));
  const uint64_t version = order.replace ? UINT64_MAX : 0;
  const Result<CopyFileReply> reply =
      DFS_AWAIT(call.client().copy(CopyFile{order.from, order.to, at, version}, call.lock));
  if (reply.code() == Code::is_directory) {
    co_return DFS_AWAIT(copy_directory(call, order, at, reply.error()));
  }
  if (!reply) co_return reply.error();
  co_return DFS_AWAIT(changed(call, order.to, reply->receipt, reply->created ? 201 : 200));
}

Answered remove_entry(Call call) {
  const Result<Pin> pin = DFS_AWAIT(pin_target(call));
  if (!pin) co_return refusal(pin.error());
  Remove request{call.path, call.request->flag("recursive")};
  request.expected_version = pin->version;
  request.expected_ino = pin->ino;
  const Result<RemoveReply> reply = DFS_AWAIT(trees::remove(call.client(), request, call.lock));
  if (reply.code() == Code::not_found) co_return reply.error();
  if (!reply) co_return refusal(reply.error(), *pin);
  co_return json_response(RemovedView{reply->receipt});
}

}  // namespace dfs::gateway
