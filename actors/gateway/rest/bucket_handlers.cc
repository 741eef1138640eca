// Lists the buckets of S3, and tells which are public.
#include "actors/client/list_buckets.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"

namespace dfs::gateway {

Answered show_buckets(Call call) {
  const BucketQuery query{.root = call.buckets_root, .after = call.request->parameter("after")};
  DFS_AWAIT_VALUE(const ListReply page, list_buckets(call.client(), query));
  BucketsView view{query.root, {}, page.more ? page.entries.back().name : ""};
  for (const ListEntry& entry : page.entries) {
    DFS_AWAIT_VALUE(std::string publicity, ask_publicity(call.client(), query.root, entry.name));
    view.buckets.push_back(
        {entry.name, entry.info.uid, entry.info.created_ms, std::move(publicity)});
  }
  OwnerNames names = call.session->owner_names();
  for (const ListedBucket& entry : view.buckets) names.want_user(entry.uid);
  DFS_AWAIT(names.learn());
  for (ListedBucket& entry : view.buckets) entry.owner = names.user(entry.uid);
  co_return json_response(view);
}

}  // namespace dfs::gateway
