#include "actors/client/list_buckets.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "messages/doors/buckets.h"

namespace dfs {

namespace {

// No name of a bucket lies between the result and the prefix.
std::string just_before_prefix(std::string prefix) {
  if (prefix.empty() || prefix.size() >= kNameBytesMax) return {};
  if (prefix.back() < '-' || prefix.back() > 'z') return prefix;
  --prefix.back();
  return prefix + '~';
}

}  // namespace

// It reads one entry beyond the limit, and more only after entries that did not count.
Task<Result<ListReply>> list_buckets(Client& client, BucketQuery query) {
  ListReply buckets;
  query.after = std::max(query.after, just_before_prefix(query.prefix));
  for (size_t seen = 0;;) {
    const size_t found = buckets.entries.size();
    const size_t missing = std::min<size_t>(query.limit - found, kListEntriesMax);
    const auto wanted =
        static_cast<uint32_t>(std::min<size_t>(missing + 1 + seen - found, kListEntriesMax));
    Result<ListReply> page = DFS_AWAIT(client.list(query.root, query.after, wanted));
    if (page.code() == Code::not_found) co_return buckets;
    if (!page) co_return page;
    for (ListEntry& entry : page->entries) {
      ++seen;
      query.after = entry.name;
      if (entry.name > query.prefix && !entry.name.starts_with(query.prefix)) co_return buckets;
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

Task<Result<std::vector<BucketFacts>>> facts_of_buckets(Client& client, std::string root,
                                                        const std::vector<ListEntry>& buckets) {
  std::vector<BucketFacts> facts;
  DescribeBuckets request{std::move(root)};
  for (const ListEntry& bucket : buckets) {
    request.names.push_back(bucket.name);
    if (request.names.size() < kDescribedBucketsMax && &bucket != &buckets.back()) continue;
    DFS_AWAIT_VALUE(const BucketFactsList told, ask_monitor(client, request));
    facts.insert(facts.end(), told.buckets.begin(), told.buckets.end());
    request.names.clear();
  }
  facts.resize(buckets.size());
  co_return facts;
}

Task<Result<std::vector<BucketFacts>>> facts_for_listing(Client& client, std::string root,
                                                         const std::vector<ListEntry>& buckets) {
  Result<std::vector<BucketFacts>> told = DFS_AWAIT(facts_of_buckets(client, root, buckets));
  if (told.code() != Code::unsupported) co_return told;
  std::vector<BucketFacts> facts(buckets.size());
  for (size_t i = 0; i < buckets.size(); ++i) {
    DFS_AWAIT_VALUE(facts[i].publicity, ask_publicity(client, root, buckets[i].name));
  }
  co_return facts;
}

}  // namespace dfs
