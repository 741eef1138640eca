// A head that was started with --restore, until it has a table again. It collects the reports of
// the nodes, loads the newest state when it is asked to, and begins a new incarnation from there.
#pragma once

#include <map>
#include <optional>

#include "actors/archive/checker.h"
#include "actors/archive/recoverer.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/monitor/rows/cluster_view.h"
#include "broker/announcer.h"

namespace dfs {

// A restore that was interrupted leaves a table that no longer belongs to the log. It blocks.
Result<void> check_no_restore_began(Disk& disk, const std::string& directory);

class Restorer {
 public:
  // `uuid`: for the new identity of the directory.
  Restorer(Bus& bus, Disk& disk, Table& table, Calls& calls, const MonitorSettings& settings,
           archive::Machinery machinery, std::string uuid);

  // Checks the directory and the backup, and returns the id of the cluster.
  Task<Result<std::string>> prepare();
  // Ends when the directory is that of the only head of the new incarnation.
  Task<Identity> serve();
  void receive(const Envelope& envelope);
  const RestoreState& state() const { return state_; }

  void on(const Envelope& envelope, const NodeReport& report);
  void on(const Envelope& envelope, const RestoreHeads& request);
  void on(const Envelope& envelope, const GetStatus& request);

 private:
  Task<Result<std::optional<Identity>>> attempt(RestoreHeads request);
  Result<void> compare_nodes(const ClusterView& cluster, bool confirmed);
  Result<uint64_t> next_incarnation(const ClusterView& cluster) const;
  Result<void> check_keys_are_new() const;
  bool is_known(const ClusterView& cluster, const NodeReport& report) const;
  std::vector<NodeId> reported_nodes() const;
  std::string what_to_do() const;
  void reply(const Envelope& envelope, const Result<RestoreState>& state);

  Bus& bus_;
  Table& table_;
  Calls& calls_;
  const MonitorSettings& settings_;
  const archive::Machinery machinery_;
  const std::string uuid_;
  archive::Tools tools_;
  std::map<std::string, NodeReport> reports_;  // by uuid and key
  std::optional<RestoreHeads> wanted_;         // the attempt under way, or the last one
  std::optional<Error> failure_;               // of that attempt
  RestoreState state_;
  Signal asked_;
};

}  // namespace dfs
