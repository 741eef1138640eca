#include "actors/gateway/bucket_metrics.h"

#include "actors/client/ask.h"
#include "actors/client/paths.h"
#include "messages/doors/buckets.h"
#include "messages/quotas.h"

namespace dfs::gateway {

namespace {

constexpr Duration kQuotasWaitMax = std::chrono::seconds(2);  // for each page

using QuotasByBucket = std::map<std::string, QuotaView>;

// As far as the heads tell it in time.
Task<QuotasByBucket> quotas_of_buckets(Client& client, std::string root) {
  QuotasByBucket quotas;
  ListQuotas request{"", {}, root};
  do {
    const Result<QuotaList> page = DFS_AWAIT(ask_within(client, request, kQuotasWaitMax));
    if (!page) break;
    for (const QuotaView& quota : page->quotas) {
      const std::string name = quota.path.substr(quota.path.rfind('/') + 1);
      if (bad_bucket(name) == nullptr && quota.path == join_path(root, name)) quotas[name] = quota;
    }
    request.after = page->next;
  } while (!request.after.bytes.empty());
  co_return quotas;
}

template <class Row, class Value>
void add_by_bucket(MetricText& text, const std::map<std::string, Row>& rows, const char* name,
                   MetricText::Kind kind, const char* help, Value value) {
  text.begin(name, kind, help);
  for (const auto& [bucket, row] : rows) {
    text.add({{"bucket", bucket}}, static_cast<double>(std::invoke(value, row)));
  }
}

void add_bucket_sizes(MetricText& text, const BucketCensus& census) {
  using Size = BucketCensus::Size;
  const auto gauge = [&](const char* name, const char* help, auto value) {
    add_by_bucket(text, census.sizes(), name, MetricText::Kind::gauge, help, value);
  };
  gauge("zdfs_bucket_size_bytes", "Bytes of the latest versions in the bucket", &Size::bytes);
  gauge("zdfs_bucket_objects", "Objects in the bucket, without former versions", &Size::objects);
  gauge("zdfs_bucket_counted_timestamp_seconds", "When this gateway counted them",
        [](const Size& size) { return size.counted_ms / 1000; });
}

void add_bucket_quotas(MetricText& text, const QuotasByBucket& quotas) {
  const auto gauge = [&](const char* name, const char* help, auto value) {
    add_by_bucket(text, quotas, name, MetricText::Kind::gauge, help, value);
  };
  gauge("zdfs_bucket_quota_bytes", "Bytes that the quota of the bucket allows; 0: no limit",
        &QuotaView::bytes);
  gauge("zdfs_bucket_quota_used_bytes", "Bytes that the quota counts, with former versions",
        &QuotaView::bytes_used);
  gauge("zdfs_bucket_quota_files", "Files and directories that it allows; 0: no limit",
        &QuotaView::files);
  gauge("zdfs_bucket_quota_used_files", "Files and directories that it counts",
        &QuotaView::files_used);
}

void add_bucket_traffic(MetricText& text, const BucketTraffic& traffic) {
  using Counts = BucketTraffic::Counts;
  constexpr auto kCounter = MetricText::Kind::counter;
  text.begin("zdfs_bucket_requests_total", kCounter, "S3 requests at this gateway by status");
  for (const auto& [bucket, counts] : traffic.all()) {
    for (const auto& [digit, count] : counts.requests) {
      text.add({{"bucket", bucket}, {"status", std::to_string(digit) + "xx"}},
               static_cast<double>(count));
    }
  }
  add_by_bucket(text, traffic.all(), "zdfs_bucket_received_bytes_total", kCounter,
                "Bytes of their bodies", &Counts::received_bytes);
  add_by_bucket(text, traffic.all(), "zdfs_bucket_sent_bytes_total", kCounter,
                "Bytes of their answers",
                [](const Counts& counts) { return counts.sent_bytes->load(); });
}

}  // namespace

Task<void> add_bucket_metrics(MetricText& text, Client& client, const Traffic& traffic,
                              BucketCensus& census) {
  DFS_AWAIT(census.refresh(client));
  const QuotasByBucket quotas = DFS_AWAIT(quotas_of_buckets(client, census.root()));
  add_bucket_sizes(text, census);
  add_bucket_quotas(text, quotas);
  add_bucket_traffic(text, traffic.answered.lock()->buckets);
}

}  // namespace dfs::gateway
