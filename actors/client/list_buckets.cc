#include "actors/client/list_buckets.h"

#include "actors/client/ask.h"
#include "messages/doors/buckets.h"

namespace dfs {

Task<Result<ListReply>> list_buckets(Client& client, BucketQuery query) {
  ListReply buckets;
  while (true) {
    Result<ListReply> page = DFS_AWAIT(client.list(query.root, query.after, kListEntriesMax));
    if (page.code() == Code::not_found) co_return buckets;
    if (!page) co_return page;
    for (ListEntry& entry : page->entries) {
      query.after = entry.name;
      if (entry.info.type != FileType::directory || bad_bucket(entry.name) != nullptr) continue;
      if (query.owner && entry.info.uid != *query.owner) continue;
      if (!entry.name.starts_with(query.prefix)) continue;
      buckets.more = buckets.entries.size() == query.limit;
      if (buckets.more) co_return buckets;
      buckets.entries.push_back(std::move(entry));
    }
    if (!page->more) co_return buckets;
  }
}

Task<Result<std::string>> ask_publicity(Client& client, std::string root, std::string bucket) {
  const GetBucket request{(root == "/" ? "" : root) + "/" + bucket};
  const Result<BucketView> view = DFS_AWAIT(ask_monitor(client, request));
  if (!view && is_retryable(view.code())) co_return view.error();
  if (!view) co_return std::string("unknown");
  co_return view->publicity.empty() ? std::string("no") : view->publicity;
}

}  // namespace dfs
