// The second part of a check: it deletes old points, and the bases and pieces that only they need.
#pragma once

#include "actors/monitor/vault/table_check.h"

namespace dfs {

class TablePrune {
 public:
  TablePrune(Inspection& inspection, const std::vector<JudgedPoint>& points)
      : inspection_(inspection), head_(inspection.head), points_(points) {}

  Task<Result<void>> run();
  // After run(): the oldest point, if the older ones are deleted.
  const VaultPoint& floor() const { return floor_.name; }

 private:
  JudgedPoint newest_old_point(const VaultPoint& kept);
  bool is_restore_young(int64_t keep_ms) const;
  Task<Result<void>> forget_points_before(VaultPoint floor);
  Task<Result<void>> remove_points_before(VaultPoint floor);
  Task<Result<void>> remove_heads();

  Inspection& inspection_;
  const Leadership& head_;
  const std::vector<JudgedPoint>& points_;
  JudgedPoint floor_;
};

}  // namespace dfs
