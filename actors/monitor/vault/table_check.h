// The first part of a check: it finds out which points have a table that can be loaded.
#pragma once

#include <map>

#include "actors/monitor/vault/commands.h"
#include "actors/monitor/vault/inspection.h"

namespace dfs {

struct JudgedPoint {
  VaultPoint name = {};
  bool is_listed = false;
  bool is_promised = false;  // the log says that the bucket has taken it
  bool is_suspect = false;   // the list lacks it, or shows another size
  bool is_lost = false;
  LogIndex base = 0;                       // of its chain; 0: it is lost or was pruned
  std::optional<int64_t> written_ms = {};  // by the clock of the bucket
};

class TableCheck {
 public:
  TableCheck(Inspection& inspection, bool reads_all)
      : inspection_(inspection), head_(inspection.head), reads_all_(reads_all) {}

  // It has the writer replace what is bad.
  Task<Result<void>> run();
  const std::vector<JudgedPoint>& points() const { return points_; }  // the oldest first
  LostPoints lost_from(const VaultPoint& floor) const;

 private:
  Task<Result<void>> list_points();
  Task<Result<void>> add_unlisted_points();
  Result<void> add_late_points(LogIndex broken_at, LogIndex next_base);
  Task<Result<void>> judge(JudgedPoint* point);
  bool is_on_chain(const VaultPoint& point) const;
  Task<Result<void>> check_chain(vault::Chain chain);
  Task<Result<std::map<std::string, vault::KeyFacts>>> list_chain(std::string last);
  Task<Result<void>> read_of_chain(std::string name, bool is_sample);
  bool was_bad(const std::string& name) const;
  void note_bad(const std::string& name, const Error& error);

  Inspection& inspection_;
  const Leadership& head_;
  const bool reads_all_;
  std::vector<JudgedPoint> points_;
  vault::Chain chain_;      // that it has checked last
  LogIndex broken_at_ = 0;  // that chain gives no table from this entry on
  std::vector<std::string> bad_keys_;
};

}  // namespace dfs
