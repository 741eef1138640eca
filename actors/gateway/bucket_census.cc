#include "actors/gateway/bucket_census.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/list_buckets.h"
#include "actors/client/paths.h"
#include "actors/client/trees/tree_walk.h"
#include "messages/doors/buckets.h"
#include "messages/doors/tree_sizes.h"

namespace dfs::gateway {

namespace {

constexpr Duration kCensusLookPeriod = std::chrono::milliseconds(10);
constexpr int kCensusLooksMax = 100;

}  // namespace

Task<void> BucketCensus::refresh(Client& client) {
  if (!pass_.expired() || (due_ && client.bus().now() < *due_)) co_return;
  client.scope().spawn(run_pass(client));
  for (int look = 0; look < kCensusLooksMax && !pass_.expired(); ++look) {
    DFS_AWAIT(sleep(client.bus(), kCensusLookPeriod));
  }
}

Task<void> BucketCensus::run_pass(Client& client) {
  const auto running = std::make_shared<bool>();
  pass_ = running;
  Bus& bus = client.bus();
  const Instant begun = bus.now();
  due_ = begun + kRestMin;
  const Result<void> counted = DFS_AWAIT(count_all(client));
  if (!counted) {
    bus.log(Level::warn, "the buckets were not counted", {{"why", counted.error().describe()}});
    co_return;
  }
  due_ = bus.now() + std::max(kRestMin, (bus.now() - begun) * kRestFactor);
}

Task<Result<void>> BucketCensus::count_all(Client& client) {
  const BucketQuery query{.root = root_, .limit = kBucketsMax};
  DFS_AWAIT_VALUE(const ListReply buckets, list_buckets(client, query));
  std::erase_if(sizes_, [&](const auto& known) {
    return !std::ranges::binary_search(buckets.entries, known.first, {}, &ListEntry::name);
  });
  std::vector<std::string> names;
  for (const ListEntry& bucket : buckets.entries) {
    names.push_back(bucket.name);
    if (2 * names.size() == kSizedTreesMax || &bucket == &buckets.entries.back()) {
      DFS_AWAIT_OK(count_some(client, std::exchange(names, {})));
    }
  }
  co_return Result<void>();
}

// The parts of unfinished uploads are no objects.
Task<Result<void>> BucketCensus::count_some(Client& client, std::vector<std::string> names) {
  GetTreeSizes request{{}, true, true};
  for (const std::string& name : names) {
    request.paths.push_back(join_path(root_, name));
    request.paths.push_back(join_path(request.paths.back(), kUploadsDirectory));
  }
  Result<TreeSizes> told = DFS_AWAIT(ask_monitor(client, request));
  if (!told && told.code() != Code::unsupported) co_return told.error();
  std::vector<TreeSize> trees = told ? std::move(told->sizes) : std::vector<TreeSize>();
  trees.resize(request.paths.size());
  for (size_t i = 0; i < names.size(); ++i) {
    const TreeSize all = trees[2 * i];
    const TreeSize parts = trees[2 * i + 1];
    Size size{all.files - parts.files, all.bytes - parts.bytes, client.bus().wall_ms()};
    if (!all.known) {
      DFS_AWAIT_VALUE(size, walk(client, request.paths[2 * i]));
    }
    sizes_[names[i]] = size;
  }
  co_return Result<void>();
}

// Each head may answer a stale list, and no mount has to return its lease for one.
Task<Result<BucketCensus::Size>> BucketCensus::walk(Client& client, std::string bucket) const {
  WalkRules rules;
  rules.keep = [](const WalkedEntry& entry) {
    return entry.depth != 1 || entry.name() != kUploadsDirectory;
  };
  WalkedEntry top{std::move(bucket), {}};
  top.info.type = FileType::directory;
  const List model{{}, {}, kListEntriesMax, true};
  TreeWalk entries(client.scope(), lister_of(client, model), {top}, rules);
  Size size;
  while (true) {
    const Result<std::optional<WalkedEntry>> next = DFS_AWAIT(entries.next());
    if (!next && (is_retryable(next.code()) || next.code() == Code::login_needed)) {
      co_return next.error();
    }
    if (!next) continue;
    if (!*next) break;
    if ((*next)->info.type != FileType::file) continue;
    ++size.objects;
    size.bytes += (*next)->info.size;
  }
  size.counted_ms = client.bus().wall_ms();
  co_return size;
}

}  // namespace dfs::gateway
