#include "actors/client/recovery/pack_import.h"

namespace dfs {

Task<Result<void>> import_packs(Calls* calls, const Assembled* assembled, Duration deadline) {
  CallOptions options;
  options.deadline = deadline;
  for (const ImportPack& pack : assembled->packs) {
    DFS_AWAIT_OK(calls->ask("monitor", pack, options));
  }
  co_return Result<void>();
}

Task<Result<void>> release_packs(Calls* calls, const Assembled* assembled, Duration deadline) {
  CallOptions options;
  options.deadline = deadline;
  for (const ImportPack& pack : assembled->packs) {
    const ReleasePack request{pack.pack.object.layout.object};
    DFS_AWAIT_OK(calls->ask("monitor", request, options));
  }
  co_return Result<void>();
}

}  // namespace dfs
