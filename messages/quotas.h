// The conversation "quotas": how much there may be below a directory, or of a user.
//
//   anyone → monitor:  SetQuota → SetQuotaReply;  ListQuotas → QuotaList
//
// Bytes are those of the files as they are now, whatever they share with copies and however many
// copies nodes keep; former versions are not counted. Directories count as files. A change that
// would outgrow a quota is `over_quota`.
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"
#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kQuotasMax = 100'000;      // of a cluster
inline constexpr size_t kFormerQuotasMax = 1000;   // below feature level 11
inline constexpr size_t kMovedQuotasMax = 10'000;  // by one rename

struct SetQuotaReply {
  Receipt receipt;
  DFS_MESSAGE(SetQuotaReply, receipt)
};
// For administrators; with a ticket for one directory, only strictly below it. What is there
// already is counted in the background; until that is done the quota holds for what was counted.
struct SetQuota {
  std::string path;  // a directory; empty: of the user `uid`
  uint32_t uid = 0;  // without `path`
  bool remove = false;
  bool set_bytes = false;
  uint64_t bytes = 0;  // 0: as many as there may be
  bool set_files = false;
  uint64_t files = 0;
  using Reply = SetQuotaReply;
  const char* invalid() const {
    if (!remove && !set_bytes && !set_files) return "neither bytes nor files are limited";
    if (bytes > INT64_MAX || files > INT64_MAX) return "a limit is above 2^63";
    return path.empty() ? nullptr : bad_path(path);
  }
  DFS_MESSAGE(SetQuota, path, uid, remove, set_bytes, bytes, set_files, files)
};

struct QuotaView {
  std::string path;  // empty: of a user
  uint32_t uid = 0;
  uint64_t bytes = 0;  // the limits; 0: none
  uint64_t files = 0;
  uint64_t bytes_used = 0;
  uint64_t files_used = 0;
  bool counting = false;  // what was there before the quota is still being counted
  bool by_owner = false;  // the owner of the bucket has set it, and may change it
  DFS_FIELDS(path, uid, bytes, files, bytes_used, files_used, counting, by_owner)
};
struct QuotaList {
  std::vector<QuotaView> quotas;
  Blob next;  // ask again with `after` = this; empty: these were all
  DFS_MESSAGE(QuotaList, quotas, next)
};
// With `path`: those that hold for it, the nearest directory's first. Without: all, or for whoever
// is no administrator their own.
struct ListQuotas {
  std::string path;
  Blob after;
  // Without `path`: only those at this directory and below it. Heads of release 0.3.0 ignore it.
  std::string below = {};
  using Reply = QuotaList;
  const char* invalid() const {
    const char* why = path.empty() ? nullptr : bad_path(path);
    return why != nullptr || below.empty() ? why : bad_path(below);
  }
  DFS_MESSAGE(ListQuotas, path, after, below)
};

}  // namespace dfs
