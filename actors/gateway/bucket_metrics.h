// The metrics of each bucket. They tell the names of the buckets, so only administrators get them.
#pragma once

#include "actors/gateway/bucket_census.h"
#include "actors/gateway/metrics.h"

namespace dfs::gateway {

Task<void> add_bucket_metrics(MetricText& text, Client& client, const Traffic& traffic,
                              BucketCensus& census);

}  // namespace dfs::gateway
