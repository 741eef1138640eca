// The job "vault" (../vault.md). One lane makes the points, and one checks and prunes the bucket.
#pragma once

#include <functional>

#include "actors/monitor/vault/checks.h"
#include "actors/monitor/vault/chunk_window.h"
#include "actors/monitor/vault/point_maker.h"

namespace dfs {

class PoolKeys;
class UploadKeeper;

// What the jobs of the vault need. All of it outlives them.
struct VaultWorld {
  const Leadership& head;
  Disk& disk;
  PackStore& nodes;
  Grants& grants;
  const PoolKeys& pool_keys;
  UploadKeeper& uploads;
  std::function<bool()> is_short_of_space;
  std::function<bool()> may_be_outdated;  // the heads may run on an old copy of their data
  archive::Machinery machinery;           // for the tables of points
  // As retrieval::PointHealer::heal().
  std::function<Task<Result<bool>>(ObjectId lost, ChunkWindow::Gate gate)> heal_from_points;
};

class VaultWriter final : public LeaderJob {
 public:
  static constexpr JobLane kPoints = 0;
  static constexpr JobLane kChecks = 1;

  VaultWriter(const VaultWorld& world, VaultConnection& connection)
      : LeaderJob(job::kVault),
        world_(world),
        connection_(connection),
        lag_(world.head),
        table_(world.head, world.disk, connection),
        objects_(world.head, world.nodes, world.grants, connection),
        points_({world.head, connection, lag_, table_, objects_}),
        checks_(world.head, world.disk, connection) {}

  JobPace pace() const override;
  std::vector<JobLane> lanes() const override { return {kPoints, kChecks}; }
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;
  JobState state() const override;

  LagWatch& lag() { return lag_; }
  const LagWatch& lag() const { return lag_; }
  VaultChecks& checks() { return checks_; }
  // Whether the nodes must keep this dead object. Their space comes first.
  bool holds(ObjectId id) const { return points_.holds(id) && !world_.is_short_of_space(); }
  const std::string& trouble() const;
  // As VaultStatus::age_ms. It also counts the time for which the bucket has not answered.
  uint64_t age_ms(const VaultRow& vault) const;

 private:
  Result<std::optional<VaultRow>> row() const;

  const VaultWorld& world_;
  VaultConnection& connection_;
  LagWatch lag_;
  TableSender table_;
  ObjectSender objects_;
  PointMaker points_;
  VaultChecks checks_;
  std::string unopened_;  // why the vault does not open
};

}  // namespace dfs
