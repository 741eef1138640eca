// The first part of a check: it prunes and checks the points, the bases and the pieces.
#pragma once

#include <map>
#include <set>

#include "actors/monitor/vault/commands.h"
#include "actors/monitor/vault/inspection.h"

namespace dfs {

class TableCheck {
 public:
  TableCheck(Inspection& inspection, bool reads_all)
      : inspection_(inspection), reads_all_(reads_all) {}

  Task<Result<void>> run();
  // After run(): the entry of the oldest point, if all points are of this writer and the older ones
  // are deleted. Else 0, and no object may go.
  LogIndex floor() const { return floor_.writer == inspection_.open.row.writer ? floor_.index : 0; }

 private:
  Task<Result<void>> prune_points();
  Task<Result<void>> check_points();
  Task<Result<void>> read_point(std::string name);
  Task<Result<void>> check_heads(vault::Chain present);
  Task<Result<void>> read_head(std::string name);
  bool is_needless(const vault::TableName& name) const;

  Inspection& inspection_;
  const bool reads_all_;
  VaultPoint floor_;
  LogIndex floor_base_ = 0;                  // of the point at floor(); 0: not known
  std::map<uint64_t, vault::Chain> chains_;  // of the points that it has read, by their serials
  std::set<std::string> present_;            // the keys of the chain that the writer continues
  NoteChecked note_;
};

}  // namespace dfs
