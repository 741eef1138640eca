#include "actors/client/list_buckets.h"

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

}  // namespace dfs
