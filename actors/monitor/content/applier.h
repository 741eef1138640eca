// Applies the steps of a request that makes many changes, with the pack that may come along
// (packs.md). CommitFiles, CommitPack, CommitChanges and the pack of JoinChanges all pass here.
#pragma once

#include <functional>
#include <optional>

#include "actors/monitor/content/packs.h"

namespace dfs {

class Applier {
 public:
  // `pack` is null if the steps bring their bytes themselves. It must outlive the applier.
  explicit Applier(VersionedRows& rows, const StoredPack* pack = nullptr);

  // Accepts the pack, calls `step` with each number below `steps`, and stores the members that the
  // steps have made. A pack without members dies. The first error ends the run, and the operation
  // that returns it changes no row.
  Result<void> run(size_t steps, const std::function<Result<void>(size_t)>& step);

  bool has_pack() const { return pack_.has_value(); }

  // The rest needs a pack that run() has accepted.
  bool is_encrypted() const { return pack_->is_encrypted(); }
  PoolId pool() const { return pack_->pool(); }
  // Makes a small object of these bytes of the pack. The places must rise.
  Result<ObjectId> make_member(Reasons& reasons, const FileRange& place);
  // The same, for a member that is the whole content of a file.
  Result<void> make_content(Reasons& reasons, const FileRange& place, FileContent& content);

 private:
  std::optional<NewPack> pack_;
};

}  // namespace dfs
