// Finds what a lost table has changed since its fork. It blocks, so it runs on the pool.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/monitor/rescue/rows.h"
#include "messages/cluster/lost_sessions.h"

namespace dfs::rescue {

struct ChangedFile {
  LostFile file;
  InodeRow inode = {};
  bool is_broken = false;  // its row cannot be read, so only the path is known
};

// The files and links of the tree, then the versions in buckets, and then those in snapshots.
class LostWalk {
 public:
  explicit LostWalk(LogIndex fork) : fork_(fork) {}

  bool has_ended() const { return has_ended_; }
  // At most kRescueBatchMax, and maybe none. After an error, this object is of no use.
  Result<std::vector<ChangedFile>> next(Table& table);

 private:
  struct Directory {
    Ino ino = 0;
    size_t path_bytes = 0;
    std::string after = {};
  };

  Result<void> walk_tree(Rows& rows, std::vector<ChangedFile>& found);
  Result<void> walk_versions(Rows& rows, std::vector<ChangedFile>& found);
  Result<void> walk_snapshots(Rows& rows, std::vector<ChangedFile>& found);
  Result<void> load_snapshots(Rows& rows);
  Result<void> consider(Rows& rows, std::string path, Ino ino, InodeRow inode,
                        std::vector<ChangedFile>& found) const;

  LogIndex fork_;
  std::vector<Directory> way_ = {{kRootIno}};
  std::string path_;  // of the last directory on the way; empty for the root
  std::string version_after_;
  bool has_all_versions_ = false;
  std::map<LogIndex, std::string> snapshots_;  // the paths of those since the fork
  std::string former_after_;
  bool has_ended_ = false;
};

// Some sessions from the number `first` on that may have got a ticket since `since_ms`, and have
// not expired at `now_ms`. None: there are no more.
Result<std::vector<LostSession>> sessions_since(Table& table, uint64_t first, int64_t since_ms,
                                                int64_t now_ms);

struct LostObject {
  ObjectMark mark;
  std::vector<GroupId> groups;
};
struct LostObjects {
  std::vector<LostObject> found;
  ObjectId next = 0;  // 0: there are no more
};
// Some objects with blocks from the number `first` on, as far as they are not older than
// `since_ms`.
Result<LostObjects> objects_since(Table& table, ObjectId first, int64_t since_ms);

}  // namespace dfs::rescue
