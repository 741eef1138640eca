// Makes the next point: it chooses an entry, sends the table and the objects, and then the point.
#pragma once

#include <optional>

#include "actors/monitor/vault/lag_watch.h"
#include "actors/monitor/vault/object_sender.h"
#include "actors/monitor/vault/table_sender.h"

namespace dfs {

class PointMaker {
 public:
  // All of it outlives the PointMaker.
  struct World {
    const Leadership& head;
    VaultConnection& connection;
    const LagWatch& lag;
    TableSender& table;
    ObjectSender& objects;
  };
  explicit PointMaker(World world) : world_(world), head_(world.head) {}

  // For a cluster that writes its vault.
  Task<Result<JobStep>> step(OpenVault open, JobGate* gate);
  void give_up() { pass_.reset(); }  // between two steps

  bool is_busy() const { return pass_.has_value(); }
  // Whether the nodes must keep a dead object for the point under way.
  bool holds(ObjectId id) const;
  const std::string& trouble() const { return trouble_; }
  // Since when the bucket fails. An idle writer asks it now and then too.
  std::optional<Instant> failing_since() const { return failing_since_; }

 private:
  struct Pass {
    uint64_t token = 0;
    VaultPoint name = {};
    vault::Point point = {};
    ObjectSender::Pass objects = {};
    Instant holds_until = {};
  };

  Task<Result<bool>> advance(const OpenVault* open, JobGate* gate);
  bool is_due(const OpenVault& open) const;
  Result<bool> must_build_tallies() const;
  Result<bool> knows_all_needs() const;
  Task<Result<void>> look_at_bucket(const OpenVault* open);
  Task<Result<void>> confirm_claim(const OpenVault* open);
  Task<Result<bool>> begin_pass(const OpenVault* open, JobGate* gate);
  Task<Result<void>> write_point(const OpenVault* open);

  const World world_;
  const Leadership& head_;
  std::optional<Pass> pass_;
  std::optional<Instant> confirmed_at_;
  std::optional<Instant> failing_since_;
  std::optional<Instant> unreadable_since_;
  std::string trouble_;
};

}  // namespace dfs
