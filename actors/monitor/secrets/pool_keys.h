// The keys of encrypted pools in a leader's hands: none of them goes into the log bare but where
// the heads have no key of keys, and no object's key goes there bare at all.
#pragma once

#include <string>

#include "actors/monitor/rows/cluster_view.h"
#include "messages/key_wrap.h"
#include "messages/pool_keys.h"

namespace dfs {

class PoolKeys {
 public:
  // All of it outlives the PoolKeys. `master`: the key of keys; empty: keys are kept bare.
  PoolKeys(Table& table, const ClusterView& cluster, const SealingKeys& master,
           const RandomBytes& random_bytes)
      : table_(table), cluster_(cluster), master_(master), random_bytes_(random_bytes) {}

  KeptKey make_pool_key() const;
  Result<WrappingKey> pool_key(Rows& rows, KeyId id) const;

  bool has_server_key() const { return !master_.empty(); }
  // The plan's key, for a file that is to be encrypted; empty for another.
  Result<Blob> wrap_key(const PlanFile& request, const PoolView& pool, ObjectId object) const;
  // Bytes of a file of an encrypted pool, as the log may have them.
  Result<std::string> wrap_bytes(const PoolView& pool, const std::string& bytes) const;
  // The request as the log is to have it; empty when that is just as it came.
  Result<std::string> wrap_content(const CommitFile& request) const;
  Result<void> check_seal(const CommitFile& request) const;
  Result<void> unwrap_content(Rows& rows, const std::string& path, OpenFileReply& reply) const;

  // The caller fills in the cluster.
  Unwrap unwrapper(Rows& rows) const;  // opens what any pool key has wrapped
  Result<PoolKeyList> export_keys(Rows& rows, const ExportPoolKeys& request) const;
  // The request as the log is to have it. Bare keys come in, and go no further.
  Result<ImportPoolKeys> keep_imported(const ImportPoolKeys& request) const;

 private:
  KeptKey keep(const WrappingKey& key) const;
  Result<WrappingKey> key_of(Rows& rows, const PoolView& pool) const;

  Table& table_;
  const ClusterView& cluster_;
  const SealingKeys& master_;
  const RandomBytes& random_bytes_;
};

}  // namespace dfs
