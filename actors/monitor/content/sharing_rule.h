// The rule for each copy: it shares the content of its source only if a put would have stored that
// content in the same way (safety.md#copies).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/tree/pool_safety.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// It serves the copies of one command. It refuses nothing below kSafeDefaultsLevel.
class SharingRule {
 public:
  explicit SharingRule(VersionedRows& rows) : rows_(rows) {}

  // Whether a file at `path` may take these slices of `source`, or the bytes inside of `source`.
  // `pool` is for new content of that file. `conflict` with the reason "pool": the asker must read
  // and write the bytes. With the cause `server_key`, that key must encrypt them again.
  Result<void> check(const InodeRow& source, const std::vector<Slice>& slices,
                     const std::string& pool, const std::string& path);
  // The last check has met plain content in a pool that compresses. No row tells whether that is
  // older than the setting, or does not shrink.
  bool doubts_format() const { return doubts_format_; }
  // The file has got the content of the last check. The leader then settles a doubt.
  Result<void> note_copy(Ino ino);

  static Error refusal(const std::string& path);

 private:
  // So many objects take about 50 ms. Content with more of them is not shared.
  static constexpr size_t kLooksMax = 12'000;

  Result<bool> has_key_of(const SafePool& pool, KeyId key, bool is_in_pool);
  Result<bool> has_pool(const SafePool& pool, ObjectId id, const ObjectRow& row);
  Result<bool> has_format(const PoolRow& pool, const ObjectRow& row);

  VersionedRows& rows_;
  std::optional<SafePools> pools_;
  size_t looks_ = kLooksMax;
  bool doubts_format_ = false;
  bool has_server_key_ = false;  // some content of the last check
};

}  // namespace dfs
