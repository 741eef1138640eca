// The users and groups of another timeline, whose ids mean somebody else here, or nobody yet.
#pragma once

#include <set>

#include "actors/monitor/retrieval/rows.h"

namespace dfs::retrieval {

struct IdHolder {
  bool is_group = false;
  uint32_t id = 0;
  std::string name = {};
  int64_t created_ms = 0;  // 0: removed
};

Result<IdHolder> holder_of(Rows& rows, bool is_group, uint32_t id);
// Of two holders of one id, in two timelines.
bool is_same_holder(const IdHolder& former, const IdHolder& now);
Result<std::vector<IdHolder>> id_holders(Table& point);

class Strangers {
 public:
  // Compares a holder of the point with the one in `present`.
  Result<void> judge(Rows& present, const IdHolder& former);
  // What they own goes to the administrator, and their rights end.
  Result<void> remove_from(RetrievedItem& item) const;

 private:
  void remove_from(InodeRow& inode) const;
  Result<void> remove_from(BucketDocuments& documents) const;
  void remove_grants(std::string& grants) const;

  std::set<uint32_t> users_;
  std::set<uint32_t> groups_;
};

}  // namespace dfs::retrieval
