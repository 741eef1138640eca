// All that one leader does for the vault (../vault.md).
#pragma once

#include "actors/monitor/cluster/symptom.h"
#include "actors/monitor/jobs/job_runner.h"
#include "actors/monitor/vault/errands.h"
#include "actors/monitor/vault/fetcher.h"
#include "actors/monitor/vault/writer.h"

namespace dfs {

class VaultJobs {
 public:
  explicit VaultJobs(VaultWorld world)
      : world_(std::move(world)),
        connection_(world_.head, world_.machinery),
        writer_(world_, connection_),
        fetcher_(world_, connection_) {}

  // The runner must stop before these jobs end, and after stop().
  void begin(JobRunner& runner);
  void stop();
  void applied(const Command& command);

  bool is_rehearsal() const;
  bool holds(ObjectId dead) const { return writer_.holds(dead); }
  // Its new blocks are not in its layout yet, and no node may take them for strays.
  bool fetches(ObjectId id) const { return fetcher_.is_under_way(id); }
  Result<void> want(const std::vector<ObjectId>& objects);  // as Fetcher::want()
  Result<VaultCheck> check(const CheckVault& request);
  VaultConnection& connection() { return connection_; }
  Fetcher& fetcher() { return fetcher_; }
  Errands& errands() { return errands_; }

  // Fills in `vault`, and adds to `warnings`. Returns why the health is not "ok".
  Result<SymptomList> add_to(Rows& rows, ClusterStatus& status) const;

 private:
  Result<VaultStatus> status_of(Rows& rows, const std::optional<VaultRow>& row) const;
  Result<void> add_followers(Rows& rows, VaultStatus& status) const;

  const VaultWorld world_;
  VaultConnection connection_;
  VaultWriter writer_;
  Fetcher fetcher_;
  Errands errands_;
  mutable std::pair<std::string, Instant>
      follower_;                 // the key of a mark, and when it was seen first
  JobRunner* runner_ = nullptr;  // null: the jobs do not run
};

}  // namespace dfs
