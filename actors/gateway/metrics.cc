#include "actors/gateway/metrics.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <functional>

#include "actors/gateway/bucket_metrics.h"
#include "messages/encoding/names.h"

namespace dfs::gateway {

namespace {

using Kind = MetricText::Kind;

constexpr Duration kMetricsWaitMax = std::chrono::seconds(2);  // for each answer of a head

const char* name_of(Kind kind) {
  return kind == Kind::counter ? "counter" : kind == Kind::gauge ? "gauge" : "histogram";
}

std::string number(double value) {
  char text[32];
  const bool whole = std::floor(value) == value && std::fabs(value) < 1e15;
  std::snprintf(text, sizeof text, whole ? "%.0f" : "%.9g", value);
  return text;
}

double seconds_of(uint64_t us) {
  return static_cast<double>(us) / 1e6;
}

std::string quoted(const std::string& value) {
  std::string out = "\"";
  for (const char c : value) {
    if (c == '\n') {
      out += "\\n";
      continue;
    }
    if (c == '"' || c == '\\') out.push_back('\\');
    out.push_back(c);
  }
  return out + "\"";
}

// One value for each node, or for each head.
template <class Row>
struct Column {
  const char* name;
  Kind kind;
  const char* help;
  std::function<double(const Row&)> value;
};

const std::vector<Column<NodeStatus>>& node_columns() {
  static const std::vector<Column<NodeStatus>> columns = {
      {"zdfs_node_up", Kind::gauge, "1 while the storage node is heard",
       [](const auto& n) { return n.view.state == NodeState::up ? 1 : 0; }},
      {"zdfs_node_in", Kind::gauge, "1 while it is to hold data: neither drained nor given up",
       [](const auto& n) { return n.view.standing == NodeStanding::in ? 1 : 0; }},
      {"zdfs_node_total_bytes", Kind::gauge, "Space for blocks",
       [](const auto& n) { return n.heartbeat.total_bytes; }},
      {"zdfs_node_used_bytes", Kind::gauge, "Of that: used",
       [](const auto& n) { return n.heartbeat.used_bytes; }},
      {"zdfs_node_blocks", Kind::gauge, "Blocks on the node",
       [](const auto& n) { return n.heartbeat.blocks; }},
      {"zdfs_node_blocks_bad", Kind::gauge, "Damaged blocks that have not been replaced yet",
       [](const auto& n) { return n.heartbeat.blocks_bad; }},
      {"zdfs_node_disk_queue", Kind::gauge, "Disk jobs that wait",
       [](const auto& n) { return n.heartbeat.jobs_queued; }},
      {"zdfs_node_written_bytes_total", Kind::counter, "Bytes of blocks written",
       [](const auto& n) { return n.heartbeat.bytes_written; }},
      {"zdfs_node_read_bytes_total", Kind::counter, "Bytes of blocks read",
       [](const auto& n) { return n.heartbeat.bytes_read; }},
      {"zdfs_node_accepts_writes", Kind::gauge, "0 when the disks are full or cannot be written",
       [](const auto& n) { return n.heartbeat.accepts_writes ? 1 : 0; }},
      {"zdfs_node_directories_failed", Kind::gauge, "Data directories that do not work",
       [](const auto& n) { return n.heartbeat.directories_failed; }},
      {"zdfs_node_denied_total", Kind::counter, "Requests refused for want of a right",
       [](const auto& n) { return n.heartbeat.denied; }},
      {"zdfs_node_silent_seconds", Kind::gauge, "Since the last heartbeat",
       [](const auto& n) { return n.silent_ms / 1000.0; }},
      {"zdfs_node_groups", Kind::gauge, "Placement groups that it is a member of",
       [](const auto& n) { return n.groups; }},
  };
  return columns;
}

const std::vector<Column<HeadStatus>>& head_columns() {
  static const std::vector<Column<HeadStatus>> columns = {
      {"zdfs_head_leads", Kind::gauge, "1 for the head that leads",
       [](const auto& h) { return h.role == HeadRole::leader ? 1 : 0; }},
      {"zdfs_head_lag_entries", Kind::gauge, "Log entries of the leader that the head lacks",
       [](const auto& h) { return h.lag; }},
      {"zdfs_head_commit_index", Kind::gauge, "Log entry up to which it knows all as decided",
       [](const auto& h) { return h.commit; }},
      {"zdfs_head_silent_seconds", Kind::gauge, "Since the head was heard",
       [](const auto& h) { return h.silent_ms / 1000.0; }},
      {"zdfs_head_disk_bytes", Kind::gauge, "Size of the file system that the head's data is on",
       [](const auto& h) { return h.disk_bytes; }},
      {"zdfs_head_disk_free_bytes", Kind::gauge, "Of that: free",
       [](const auto& h) { return h.disk_free_bytes; }},
      {"zdfs_head_accepts_changes", Kind::gauge, "0 when it takes no changes for want of space",
       [](const auto& h) { return h.full.empty() ? 1 : 0; }},
      {"zdfs_head_table_bytes", Kind::gauge, "That its table takes: names, history and small files",
       [](const auto& h) { return h.table_bytes; }},
      {"zdfs_head_table_damaged", Kind::gauge, "1 while its table is damaged",
       [](const auto& h) { return h.damaged.empty() ? 0 : 1; }},
      {"zdfs_head_clock_off_seconds", Kind::gauge, "Its clock minus that of most heads",
       [](const auto& h) { return h.clock_off_ms / 1000.0; }},
  };
  return columns;
}

template <class Row>
void add_rows(MetricText& text, const std::vector<Column<Row>>& columns,
              const std::vector<Row>& rows, const std::function<Labels(const Row&)>& labels_of) {
  for (const Column<Row>& column : columns) {
    text.begin(column.name, column.kind, column.help);
    for (const Row& row : rows) text.add(labels_of(row), column.value(row));
  }
}

// As far as the heads tell it in time.
Task<std::vector<ActorCounts>> counts_of_all(Client& client) {
  std::vector<ActorCounts> all;
  GetCounts request{"", true};
  do {
    Result<CountsList> page = DFS_AWAIT(client.counts(request, kMetricsWaitMax));
    if (!page) break;
    request.after = page->next;
    std::move(page->actors.begin(), page->actors.end(), std::back_inserter(all));
  } while (!request.after.empty());
  co_return all;
}

void add_events(MetricText& text, const Traffic& traffic) {
  size_t listeners = 0;
  for (const auto& [user, count] : traffic.listeners) listeners += count;
  text.add("zdfs_gateway_s3_listeners", Kind::gauge,
           "Clients that listen to the events of a bucket", static_cast<double>(listeners));
  const auto each = [&](const char* name, Kind kind, const char* help, auto value) {
    text.begin(name, kind, help);
    for (const auto& [target, webhook] : traffic.webhooks) {
      text.add({{"target", target}}, static_cast<double>(std::invoke(value, webhook)));
    }
  };
  using Webhook = Traffic::Webhook;
  each("zdfs_gateway_webhook_sender", Kind::gauge, "1 while this gateway sends to the webhook",
       &Webhook::sends);
  each("zdfs_gateway_webhook_events_total", Kind::counter, "Events that the webhook has taken",
       &Webhook::events);
  each("zdfs_gateway_webhook_failures_total", Kind::counter, "Failed attempts to send an event",
       &Webhook::failures);
  each("zdfs_gateway_webhook_gaps_total", Kind::counter,
       "Times that the heads had forgotten events before the webhook got them", &Webhook::gaps);
  each("zdfs_gateway_webhook_delay_seconds", Kind::gauge, "Age of the event that is on its way",
       [](const Webhook& webhook) { return static_cast<double>(webhook.delay_ms) / 1000; });
}

}  // namespace

void MetricText::begin(std::string name, Kind kind, std::string_view help) {
  name_ = std::move(name);
  text_ += "# HELP " + name_ + " " + std::string(help) + "\n# TYPE " + name_ + " " +
           gateway::name_of(kind) + "\n";
}

void MetricText::add(const Labels& labels, double value, std::string_view suffix) {
  text_ += name_ + std::string(suffix);
  for (size_t i = 0; i < labels.size(); ++i) {
    text_ += (i == 0 ? "{" : ",") + std::string(labels[i].first) + "=" + quoted(labels[i].second);
  }
  text_ += (labels.empty() ? " " : "} ") + number(value) + "\n";
}

void MetricText::add(const Labels& labels, const Durations& durations) {
  uint64_t count = 0;
  for (size_t i = 0; i < durations.classes.size(); ++i) {
    count += durations.classes[i];
    const bool last = i == Durations::kEndsUs.size();
    Labels all = labels;
    all.emplace_back("le", last ? "+Inf" : number(seconds_of(Durations::kEndsUs[i])));
    add(all, static_cast<double>(count), "_bucket");
  }
  add(labels, seconds_of(durations.total_us), "_sum");
  add(labels, static_cast<double>(count), "_count");
}

void MetricText::add(std::string name, Kind kind, std::string_view help, double value) {
  begin(std::move(name), kind, help);
  add({}, value);
}

void add_traffic(MetricText& text, const Traffic& traffic) {
  text.add("zdfs_gateway_connections", Kind::gauge, "Open HTTP connections",
           static_cast<double>(traffic.connections));
  text.add("zdfs_gateway_requests_under_way", Kind::gauge, "HTTP requests that are being answered",
           static_cast<double>(traffic.under_way));
  text.add("zdfs_gateway_received_bytes_total", Kind::counter, "Bytes of request bodies",
           static_cast<double>(traffic.bytes_received));
  text.add("zdfs_gateway_sent_bytes_total", Kind::counter, "Bytes of answers",
           static_cast<double>(traffic.bytes_sent));
  text.add("zdfs_gateway_certificate_end_seconds", Kind::gauge,
           "When the TLS certificate of this gateway ends, as Unix time; 0: it has none",
           static_cast<double>(traffic.certificate_ends_ms) / 1000);
  const auto answered = traffic.answered.lock();
  text.begin("zdfs_gateway_requests_total", Kind::counter, "HTTP requests by operation and status");
  for (const auto& [operation, known] : answered->requests) {
    for (const auto& [status, count] : known.by_status) {
      text.add({{"operation", operation}, {"status", std::to_string(status)}},
               static_cast<double>(count));
    }
  }
  text.begin("zdfs_gateway_s3_errors_total", Kind::counter, "Failed S3 requests by error code");
  for (const auto& [code, count] : answered->s3_errors) {
    text.add({{"code", code}}, static_cast<double>(count));
  }
  add_events(text, traffic);
  text.begin("zdfs_gateway_request_seconds", Kind::histogram,
             "Time from the headers of a request to those of its answer");
  for (const auto& [operation, known] : answered->requests) {
    text.add({{"operation", operation}}, known.answers);
  }
}

void add_counts(MetricText& text, const std::vector<ActorCounts>& actors) {
  const auto each = [&](auto add) {
    for (const ActorCounts& actor : actors) {
      for (const RequestCounts& request : actor.requests) {
        add(Labels{{"actor", actor.actor}, {"type", name_of(request.type)}}, request);
      }
    }
  };
  text.begin("zdfs_request_seconds", Kind::histogram,
             "Time from when an actor of the cluster was handed a request to its answer");
  each([&](const Labels& labels, const auto& request) { text.add(labels, request.answers); });
  text.begin("zdfs_request_errors_total", Kind::counter,
             "Requests that were answered with an error");
  each([&](const Labels& labels, const auto& request) {
    text.add(labels, static_cast<double>(request.failed));
  });
  text.begin("zdfs_jobs_waiting", Kind::gauge,
             "Work on disks that waits for a thread of its actor");
  for (const ActorCounts& actor : actors) text.add({{"actor", actor.actor}}, actor.jobs_waiting);
}

void add_findings(MetricText& text, const ClusterStatus& status) {
  text.begin("zdfs_finding_since_timestamp_seconds", Kind::gauge, "When each finding began");
  for (const HealthFinding& each : status.findings) {
    text.add({{"id", each.id},
              {"code", each.code},
              {"level", each.severity},
              {"muted", each.muted_until_ms == 0 ? "no" : "yes"}},
             static_cast<double>(each.since_ms) / 1000);
  }
  text.add("zdfs_files_unreadable", Kind::gauge, "Files whose copies are all out of reach",
           static_cast<double>(status.troubled_files.unreadable));
  text.add("zdfs_files_lost", Kind::gauge, "Files that have lost all copies of a block",
           static_cast<double>(status.troubled_files.lost));
}

void add_cluster(MetricText& text, const ClusterStatus& status) {
  const auto gauge = [&](const char* name, const char* help, double value) {
    text.add(name, Kind::gauge, help, value);
  };
  const auto counter = [&](const char* name, const char* help, uint64_t value) {
    text.add(name, Kind::counter, help, static_cast<double>(value));
  };
  text.begin("zdfs_cluster_health", Kind::gauge, "1 for the state that the cluster is in");
  for (const char* const health : {"ok", "degraded", "unavailable"}) {
    text.add({{"health", health}}, status.health == health ? 1 : 0);
  }
  add_findings(text, status);
  if (!status.may_fail.text.empty()) {
    gauge("zdfs_machines_may_fail", "Machines that may fail now, by heads, copies and codes",
          status.may_fail.machines);
    text.begin("zdfs_machines_may_fail_limit", Kind::gauge, "1 for what limits that number");
    if (status.may_fail.by_heads) text.add({{"by", "heads"}}, 1);
    for (const std::string& pool : status.may_fail.by_pools) {
      text.add({{"by", "pool"}, {"pool", pool}}, 1);
    }
  }
  gauge("zdfs_maintenance_nodes", "Storage nodes whose machine is in maintenance",
        static_cast<double>(status.maintenance.nodes.size()));
  gauge("zdfs_files", "Files in the namespace", static_cast<double>(status.files));
  gauge("zdfs_directories", "Directories in the namespace",
        static_cast<double>(status.directories));
  gauge("zdfs_objects_bytes", "Bytes of content that is kept, one copy of each",
        static_cast<double>(status.content.live_bytes));
  gauge("zdfs_objects_dead_bytes", "Bytes of content that is to be removed",
        static_cast<double>(status.content.dead_bytes));
  gauge("zdfs_mount_leases", "Leases that mounts hold", static_cast<double>(status.mounts.leases));
  counter("zdfs_mount_recalls_total", "Leases that this leader has asked back",
          status.mounts.recalls);
  counter("zdfs_mount_breaks_total", "Of those: a mount did not return them in time",
          status.mounts.breaks);
  counter("zdfs_mount_batches_total", "Batches of write-back mounts", status.mounts.batches);
  text.begin("zdfs_groups", Kind::gauge, "Placement groups by state");
  text.add({{"state", "healthy"}}, status.groups_healthy);
  text.add({{"state", "degraded"}}, status.groups_degraded);
  text.add({{"state", "down"}}, status.groups_down);
  text.begin("zdfs_pool_nodes", Kind::gauge,
             "Nodes of one block: that store it, and that a read and a write need");
  for (const PoolView& pool : status.pools) {
    const Redundancy redundancy = pool.redundancy();
    text.add({{"pool", pool.name}, {"to", "store"}}, redundancy.nodes());
    text.add({{"pool", pool.name}, {"to", "read"}}, redundancy.nodes_to_read());
    text.add({{"pool", pool.name}, {"to", "write"}}, redundancy.nodes_for(pool.min_copies));
  }
  text.begin("zdfs_pool_compressed_bytes", Kind::gauge,
             "Bytes that the compressed content takes, one copy of each");
  for (const PoolView& pool : status.pools) {
    text.add({{"pool", pool.name}}, static_cast<double>(status.savings_of(pool.name).stored_bytes));
  }
  text.begin("zdfs_pool_saved_bytes", Kind::gauge, "Bytes that compression saves, of one copy");
  for (const PoolView& pool : status.pools) {
    text.add({{"pool", pool.name}}, static_cast<double>(status.savings_of(pool.name).saved_bytes));
  }
  counter("zdfs_denied_total", "Requests that the answering head refused for want of a right",
          status.denied);
  counter("zdfs_refused_connections_total", "Connections of unknown keys",
          status.refused.connections + status.refused.early_connections);
  counter("zdfs_refused_floods_total", "Connections ended that sent without end",
          status.refused.floods);
  counter("zdfs_publications_lost_total", "News that a subscriber of the head was too slow for",
          status.refused.lost);
  if (const VaultStatus& vault = status.vault; !vault.role.empty() || !vault.doubt.empty()) {
    const auto number = [](auto value) { return static_cast<double>(value); };
    gauge("zdfs_vault_age_seconds",
          "The loss of the whole cluster would lose the changes of so long",
          number(vault.age_ms) / 1000);
    gauge("zdfs_vault_patience_seconds", "An older vault spoils the health",
          number(vault.patience_ms) / 1000);
    gauge("zdfs_vault_point_timestamp_seconds", "The time of the newest point; 0: there is none",
          number(vault.point_ms) / 1000);
    gauge("zdfs_vault_replaced", "1 if another cluster has taken the vault over",
          vault.role == kVaultReplaced ? 1 : 0);
    gauge("zdfs_vault_in_doubt", "1 if a restore may not give the newest point",
          !vault.doubt.empty() || vault.unreadable_objects > 0 ? 1 : 0);
    gauge("zdfs_vault_lost_points", "Points that cannot be restored", number(vault.lost_points));
    gauge("zdfs_vault_rehearsal_timestamp_seconds",
          "When the cluster last tried to load a point; 0: never",
          number(vault.rehearsed_ms) / 1000);
    gauge("zdfs_vault_bytes", "Content in the vault, before compression", number(vault.bytes));
    gauge("zdfs_vault_backlog_bytes", "Content that waits for the vault",
          number(vault.backlog_bytes));
    gauge("zdfs_vault_away_bytes", "Content that a restore has not brought home yet",
          number(vault.away_bytes));
    gauge("zdfs_vault_lost_objects", "Objects that a restore could not bring back",
          number(vault.lost_objects));
  }
  if (const ArchiveStatus& archive = status.archive; archive.kept) {
    gauge("zdfs_archive_age_seconds", "The loss of all heads would lose the changes of so long",
          static_cast<double>(archive.age_ms) / 1000);
    gauge("zdfs_archive_copies", "Storage nodes that keep the archive of the heads up to date",
          static_cast<double>(archive.nodes.size()));
    gauge("zdfs_archive_bytes", "Size of all its copies", static_cast<double>(archive.bytes));
  }
  gauge("zdfs_map_epoch", "Version of the cluster map", static_cast<double>(status.epoch));
  gauge("zdfs_raft_term", "Term of the consensus", static_cast<double>(status.heads.term));
  gauge("zdfs_raft_log_bytes", "Size of the log of the answering head",
        static_cast<double>(status.heads.log_bytes));
  counter("zdfs_raft_log_syncs_total", "Times that log was synced", status.heads.log_syncs);
  counter("zdfs_raft_log_entries_total", "Entries written with those", status.heads.log_entries);
  text.add("zdfs_raft_log_write_seconds_total", Kind::counter,
           "How long it took to write and sync those", seconds_of(status.heads.log_write_us));
  counter("zdfs_metadata_cache_hits_total",
          "Rows of the namespace that the answering head found in its cache",
          status.heads.rows_cached);
  counter("zdfs_metadata_cache_misses_total", "Rows that it had to read from its table",
          status.heads.rows_read);
  const auto is_token = [](const Ending& ending) { return ending.session != 0; };
  gauge("zdfs_tokens_ending", "Tokens and access keys that end within seven days, up to 32",
        static_cast<double>(std::ranges::count_if(status.endings, is_token)));
  add_rows<NodeStatus>(text, node_columns(), status.nodes, [](const NodeStatus& node) {
    return Labels{{"node", std::to_string(node.view.node)}, {"host", node.view.host}};
  });
  add_rows<HeadStatus>(text, head_columns(), status.heads.heads, [](const HeadStatus& head) {
    return Labels{{"head", std::to_string(head.head)}};
  });
}

void add_tasks(MetricText& text, const TaskList& tasks) {
  const auto each = [&](const char* name, Kind kind, const char* help, auto value) {
    text.begin(name, kind, help);
    for (const TaskView& task : tasks.tasks) {
      if (!task.idle) text.add({{"task", task.id}}, static_cast<double>(value(task)));
    }
  };
  each("zdfs_task_done_bytes", Kind::gauge, "Bytes that the task has done",
       [](const TaskView& task) { return task.bytes_done; });
  each("zdfs_task_wanted_bytes", Kind::gauge, "Bytes that it has to do; 0: not known",
       [](const TaskView& task) { return task.bytes_total; });
  each("zdfs_task_groups_left", Kind::gauge, "Groups that it still has to look after",
       [](const TaskView& task) { return task.groups_left; });
}

// The label is not "job", because Prometheus sets that one itself.
void add_jobs(MetricText& text, const TaskList& tasks) {
  const auto each = [&](const char* name, Kind kind, const char* help, auto value) {
    text.begin(name, kind, help);
    for (const TaskView& task : tasks.tasks) {
      if (job::named(task.id) == nullptr) continue;
      text.add({{"task", task.id}}, static_cast<double>(value(task)));
    }
  };
  each("zdfs_job_last_pass_timestamp_seconds", Kind::gauge,
       "When the last pass of the job ended; 0: none has under this leader",
       [](const TaskView& task) { return task.last_pass_ms / 1000; });
  each("zdfs_job_paused", Kind::gauge, "1 while an administrator has paused it",
       [](const TaskView& task) { return task.state == TaskState::paused; });
  each("zdfs_job_failing", Kind::gauge, "1 while it leaves work out; dfsctl tasks says why",
       [](const TaskView& task) { return !task.trouble.empty(); });
  each("zdfs_job_failures_total", Kind::counter, "Passes that left work out",
       [](const TaskView& task) { return task.failures; });
  each("zdfs_job_deleted_total", Kind::counter, "Versions, packs, objects or rows that it deleted",
       [](const TaskView& task) { return task.deleted; });
  each("zdfs_job_deleted_bytes_total", Kind::counter, "Bytes that it deleted, as far as it knows",
       [](const TaskView& task) { return task.deleted_bytes; });
}

void add_downloads(MetricText& text, const AllDownloads& downloads) {
  text.add("zdfs_gateway_downloads", Kind::gauge, "Files that are being sent",
           static_cast<double>(downloads.under_way));
  const auto hot = downloads.hot.lock();
  text.add("zdfs_gateway_hot_bytes", Kind::gauge, "Memory with files that are read often",
           static_cast<double>(hot->bytes()));
  text.add("zdfs_gateway_hot_hits_total", Kind::counter, "Downloads from that memory",
           static_cast<double>(hot->hits()));
  text.add("zdfs_gateway_hot_misses_total", Kind::counter,
           "Downloads that were small enough for it, and came from the nodes",
           static_cast<double>(hot->misses()));
}

Task<std::string> collect_metrics(Client& client, const Traffic& traffic, size_t sessions,
                                  const AllDownloads& downloads, BucketCensus& census) {
  MetricText text;
  add_traffic(text, traffic);
  text.add("zdfs_gateway_sessions", Kind::gauge, "People and programs that are logged in",
           static_cast<double>(sessions));
  add_downloads(text, downloads);
  const Result<ClusterStatus> status = DFS_AWAIT(client.status(true, kMetricsWaitMax));
  text.add("zdfs_cluster_visible", Kind::gauge,
           "1 when a head answered and the request showed that it may see this", status ? 1 : 0);
  if (status) {
    add_cluster(text, *status);
    const Result<TaskList> tasks = DFS_AWAIT(client.tasks_and_idle_jobs());
    if (tasks) add_tasks(text, *tasks);
    if (tasks) add_jobs(text, *tasks);
    const std::vector<ActorCounts> counts = DFS_AWAIT(counts_of_all(client));
    add_counts(text, counts);
    DFS_AWAIT(add_bucket_metrics(text, client, traffic, census));
  }
  co_return text.take();
}

}  // namespace dfs::gateway
