// Shows and changes with which users and groups a file or a tree is shared.
#include "actors/client/list_shared.h"
#include "actors/client/trees/access_lists.h"
#include "actors/client/trees/sharing.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/strict_body.h"
#include "actors/gateway/rest/views.h"
#include "messages/encoding/hex.h"

namespace dfs::gateway {

namespace {

// Null if the list gives the target nothing.
const char* right_in_list(const trees::AccessList& list, trees::ShareTarget target) {
  const uint32_t rights = trees::rights_of_target(list, target).value_or(trees::kShutOut);
  if (rights == trees::kShutOut) return nullptr;
  if ((rights & trees::kMayWrite) != 0) return "write";
  return (rights & trees::kMayRead) != 0 ? "read" : "pass";
}

Task<Result<trees::ShareTarget>> target_of_order(Client& client, AccessOrder order) {
  GetUserNames wanted;
  order.group.empty() ? wanted.users.push_back(order.user) : wanted.groups.push_back(order.group);
  DFS_AWAIT_VALUE(const UserNames known, client.user_names(wanted));
  if (order.group.empty()) {
    if (known.names.empty()) co_return Error{Code::not_found, "there is no user " + order.user};
    co_return trees::ShareTarget{AclTag::user, known.names.front().uid};
  }
  if (known.groups.empty()) co_return Error{Code::not_found, "there is no group " + order.group};
  co_return trees::ShareTarget{AclTag::group, known.groups.front().gid};
}

Task<Result<AccessView>> access_view(Client& client, std::string path) {
  DFS_AWAIT_VALUE(const StatReply about, client.stat(Stat{path}));
  GetUserNames wanted;
  for (const AclEntry& entry : about.acl) {
    if (entry.tag == AclTag::user && entry.id != about.info.uid) wanted.uids.push_back(entry.id);
    if (entry.tag == AclTag::group) wanted.gids.push_back(entry.id);
  }
  DFS_AWAIT_VALUE(const UserNames known, client.user_names(wanted));
  AccessView view;
  for (const UserName& name : known.names) {
    const char* const right = right_in_list(about.acl, {AclTag::user, name.uid});
    if (right != nullptr) view.users.push_back({name.user, right});
  }
  for (const GroupName& name : known.groups) {
    const char* const right = right_in_list(about.acl, {AclTag::group, name.gid});
    if (right != nullptr) view.groups.push_back({name.group, right});
  }
  DFS_AWAIT_VALUE(view.way, trees::private_way(client, path));
  co_return view;
}

}  // namespace

Answered show_access(Call call) {
  co_return answer_of(DFS_AWAIT(access_view(call.client(), call.path)));
}

Answered change_access(Call call) {
  Client& client = call.client();
  DFS_AWAIT_VALUE(const AccessOrder order, strict_body_as<AccessOrder>(call));
  DFS_AWAIT_VALUE(const trees::ShareTarget target, target_of_order(client, order));
  std::optional<uint32_t> rights;
  if (order.right != "none")
    rights = order.right == "read" ? trees::kMayRead : trees::kMayRead | trees::kMayWrite;
  DFS_AWAIT_VALUE(const std::string root, client.resolve(ResolvePath{call.path}));
  DFS_AWAIT_VALUE(const uint64_t skipped, trees::share_tree(client, root, target, rights));
  DFS_AWAIT_VALUE(AccessView view, access_view(client, root));
  view.skipped = skipped;
  co_return json_response(view);
}

Answered list_shared_with_me(Call call) {
  const std::string after = call.request->parameter("after");
  DFS_CO_VALUE(const uint64_t limit,
               number_of(*call.request, "limit", kSharedEntriesMax, kSharedEntriesMax));
  const ListShared request{Blob{from_hex(after).value_or("?")}, static_cast<uint32_t>(limit)};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(SharedPage page, list_shared(call.client(), request));
  SharedView view{{}, to_hex(page.list.next.bytes), page.list.indexing};
  for (const SharedEntry& entry : page.list.entries) {
    const InodeInfo& info = entry.info;
    view.entries.push_back({entry.path, type_word(info.type), info.size, info.modified_ms, info.uid,
                            page.owners[info.uid], right_of(entry)});
  }
  co_return json_response(view);
}

}  // namespace dfs::gateway
