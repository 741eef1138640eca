// Moves small objects from the heads into packs, and rewrites half-dead packs (packs.md). A new
// leader needs nothing from the former one: a pack without a commit is an upload that was given up.
#pragma once

#include <string>
#include <vector>

#include "actors/client/pack_store.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/leader/pack_draft.h"
#include "actors/monitor/leader/sweep.h"
#include "actors/monitor/secrets/grants.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "messages/tasks.h"

namespace dfs {

class Packer {
 public:
  Packer(const Leadership& head, PackStore& store, Grants& grants, const PoolKeys& pool_keys)
      : head_(head), store_(store), grants_(grants), pool_keys_(pool_keys), timer_(head.bus) {}

  void begin() { look(); }
  void stop();

  // `busy` while the heads keep too many bytes that wait for a pack.
  Result<void> check_room() const;
  std::vector<TaskView> tasks() const;
  // Copies members of packs into one new pack of another pool. They must fit into it.
  Task<Result<void>> move_members(PoolId pool, std::vector<ObjectId> members);

 private:
  // One of the two kinds of work. It runs in passes.
  struct Work {
    bool running = false;
    Instant pauses_until = {};
    std::string trouble = {};  // of the last pass
    uint64_t bytes_done = 0;
  };

  Packing state() const;
  TaskRow repack_settings() const;
  int64_t due_ms() const;  // what is older has waited long enough
  void look();
  Task<void> run(Work* work, Task<Result<void>> pass);
  Task<Result<void>> pack_waiting();
  Task<Result<void>> pack_waiting_in(PoolId pool);
  Task<Result<void>> rewrite_marked();
  Task<Result<void>> rewrite(std::vector<OldPack> packs, bool changes_pool);
  Task<Result<void>> read_into(std::shared_ptr<PackDraft> draft, OldPack old);
  Task<Result<void>> store(PackDraft draft);
  Task<Result<void>> commit(const PackDraft& draft, WrittenPack pack);

  const Leadership& head_;
  PackStore& store_;
  Grants& grants_;
  const PoolKeys& pool_keys_;
  JobTimer timer_;
  Sweep search_{head_, [this] { look(); }};
  Work packing_;
  Work rewriting_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
