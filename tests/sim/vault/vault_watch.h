// Checks the first two invariants of the vault (actors/vault/README.md) at each change of the
// bucket.
#pragma once

#include <map>
#include <set>

#include "actors/table/mem_table.h"
#include "tests/sim/findings.h"
#include "tests/sim/vault/point_needs.h"
#include "tests/sim/vault/sim_bucket.h"

namespace dfs::sim {

class VaultWatch {
 public:
  // `kit` has all sealing keys at any time.
  VaultWatch(SimBucket& bucket, const std::string& cluster, const SealingKeys& kit, int64_t keep_ms,
             Findings& findings);
  ~VaultWatch() { bucket_.changed = nullptr; }
  VaultWatch(const VaultWatch&) = delete;
  VaultWatch& operator=(const VaultWatch&) = delete;

  // Those in the bucket, the oldest first.
  std::vector<VaultPoint> points() const;

  std::set<std::string> harmed;  // keys that the simulation itself has damaged or removed

 private:
  void changed(const std::string& name, const std::optional<std::string>& before);
  vault::Store store_with(const SealingKeys& keys) const;
  bool is_sealed_anew(const std::string& name, const std::string& before) const;
  Result<void> check_secrecy(const std::string& name, const vault::Point& point);
  void point_came(const std::string& name);
  void key_went(const std::string& name);
  bool has_old_point_after(const std::string& name) const;
  Result<void> build_table(const vault::Point& point);
  Result<std::set<std::string>> keys_for(const std::string& name);

  SimBucket& bucket_;
  const int64_t keep_ms_;
  Findings& findings_;
  const std::string cluster_;
  const SealingKeys& kit_;
  std::map<std::string, std::set<std::string>> needs_;  // by the names of the points
  vault::Chain built_;                                  // the table is at its end
  std::unique_ptr<Replay> replay_;
};

}  // namespace dfs::sim
