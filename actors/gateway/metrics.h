// Numbers in the text format of Prometheus, version 0.0.4.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/client/client.h"
#include "actors/gateway/bucket_census.h"
#include "actors/gateway/common/downloads.h"
#include "actors/gateway/http/traffic.h"
#include "messages/cluster.h"
#include "messages/cluster/jobs.h"
#include "messages/counts.h"
#include "messages/tasks.h"

namespace dfs::gateway {

using Labels = std::vector<std::pair<std::string_view, std::string>>;

class MetricText {
 public:
  enum class Kind { counter, gauge, histogram };
  // Before the values of a metric, once.
  void begin(std::string name, Kind kind, std::string_view help);
  void add(const Labels& labels, double value, std::string_view suffix = "");
  void add(const Labels& labels, const Durations& durations);  // of a histogram
  // A metric with one value.
  void add(std::string name, Kind kind, std::string_view help, double value);
  std::string take() { return std::move(text_); }

 private:
  std::string text_;
  std::string name_;
};

void add_traffic(MetricText& text, const Traffic& traffic);
void add_downloads(MetricText& text, const AllDownloads& downloads);
void add_cluster(MetricText& text, const ClusterStatus& status);
void add_counts(MetricText& text, const std::vector<ActorCounts>& actors);
void add_tasks(MetricText& text, const TaskList& tasks);
void add_jobs(MetricText& text, const TaskList& tasks);

// The metrics of the gateway, and those of the cluster if `client` may see them: with the ticket of
// an administrator, or in a cluster without tickets.
Task<std::string> collect_metrics(Client& client, const Traffic& traffic, size_t sessions,
                                  const AllDownloads& downloads, BucketCensus& census);

}  // namespace dfs::gateway
