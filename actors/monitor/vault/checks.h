// Runs one check of the vault after the other: the daily one, and those that administrators order.
#pragma once

#include <list>
#include <optional>

#include "actors/monitor/jobs/job.h"
#include "actors/monitor/vault/connection.h"

namespace dfs {

class VaultChecks {
 public:
  VaultChecks(const Leadership& head, VaultConnection& connection)
      : head_(head), connection_(connection) {}

  // Takes the order, or tells how far it is.
  Result<VaultCheck> ask(const CheckVault& request);
  bool has_order() const;  // that has not ended
  // One whole check, if one is due.
  Task<Result<JobStep>> step(OpenVault open, JobGate* gate);

  bool is_busy() const { return is_busy_; }
  const std::string& trouble() const { return trouble_; }

 private:
  struct Order {
    CheckVault request;
    VaultCheck found = {};
    std::optional<Error> failure = {};
  };

  bool is_due(const VaultRow& row) const;
  Task<Result<void>> run(OpenVault open, Order* order, JobGate* gate);

  const Leadership& head_;
  VaultConnection& connection_;
  std::list<Order> orders_;  // the oldest first
  bool is_busy_ = false;
  Instant rests_until_ = {};  // after a failure
  std::string trouble_;
};

}  // namespace dfs
