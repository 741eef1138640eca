#include "actors/monitor/jobs/pack_copier.h"

#include <algorithm>
#include <map>

#include "actors/monitor/content/member_secret.h"
#include "actors/monitor/jobs/proposal.h"

namespace dfs {

JobPace pace_of_packs(const Leadership& head, Duration rest_max) {
  using std::chrono::milliseconds;
  return {.rest = std::clamp<Duration>(head.settings.pack_after / 4, milliseconds(20), rest_max),
          .pause = milliseconds(1),  // a step waits for the nodes anyway
          .retry = {milliseconds(500), milliseconds(5000)},
          .lanes_at_once = 8};
}

int64_t packs_due_ms(const Leadership& head) {
  return head.replica.time_ms() - head.settings.pack_after / std::chrono::milliseconds(1);
}

PackingRow packing_now(const Leadership& head) {
  Rows rows(head.table);
  Result<PackingRow> row = packing_of(rows);
  return row ? std::move(*row) : PackingRow();
}

SmallLoad small_load(const Leadership& head) {
  return {packing_now(head), head.settings.resident_bytes_max, head.replica.room_bytes()};
}

// A member keeps the key of its first pool, as an object does. A backup may know no later key.
Task<Result<void>> PackCopier::copy(std::vector<OldPack> packs, PackDraft draft, JobGate* gate) {
  std::map<KeyId, std::vector<OldPack>> by_key;
  for (OldPack& old : packs) {
    DFS_CO_VALUE(const auto row, Rows(head_.table).get<PackRow>(keys::pack(old.id)));
    if (!row) continue;
    by_key[row->pool_key()].push_back(std::move(old));
  }
  Result<void> outcome;
  for (auto& of_key : by_key) {
    const auto shared = std::make_shared<PackDraft>(draft);
    shared->pool_key = of_key.first;
    for (OldPack& old : of_key.second) {
      const Result<void> read = DFS_AWAIT(read_into(shared, std::move(old), gate));
      if (!read) outcome = read;
    }
    if (!shared->moves.empty()) DFS_AWAIT_OK(write(std::move(*shared)));
  }
  co_return outcome;
}

Task<Result<void>> PackCopier::read_into(std::shared_ptr<PackDraft> draft, OldPack old,
                                         JobGate* gate) {
  if (gate != nullptr) (void)DFS_AWAIT(gate->pass(old.bytes));
  Rows rows(head_.table);
  const ObjectId id = old.id;
  DFS_CO_VALUE(const auto row, rows.get<PackRow>(keys::pack(id)));
  if (!row) co_return Result<void>();  // its last member has died meanwhile
  DFS_CO_VALUE(std::string key, key_of_pack(rows, id, pool_keys_.unwrapper(rows)));
  DFS_CO_VALUE(SliceList whole, slices_of_pack(rows, head_.cluster, id));
  whole.objects.front().grant = grants_.make(id, BlockRight::read, superuser());
  DFS_AWAIT_VALUE(std::string bytes, store_.read(std::move(whole)));
  const auto opens_all = std::make_shared<bool>();
  std::function<void()> open = [=, old = std::move(old), key = std::move(key),
                                bytes = std::move(bytes)] {
    *opens_all = add_members(*draft, old, key, bytes);
  };
  DFS_AWAIT_OK(dfs::run(head_.bus, std::move(open)));
  if (*opens_all) co_return Result<void>();
  co_return Error{Code::corrupt, "the key of pack " + std::to_string(id) +
                                     " does not open all its members; dfsctl fsck names the files"};
}

Task<Result<void>> PackCopier::write(PackDraft draft) {
  Rows rows(head_.table);
  refresh_paths(rows, draft);
  DFS_CO_VALUE(const std::string secret,
               member_secret(rows, head_.settings.archive.secret.first()));
  name_members(draft, secret);
  PackOrder order{.items = std::move(draft.items), .pool = head_.cluster.pool(draft.pool).name};
  order.replaces = true;
  order.frees = draft.frees;
  order.pool_key = draft.pool_key;
  order.commit = [this, &draft](WrittenPack pack) { return commit(draft, std::move(pack)); };
  order.failed = [this, &draft](ObjectId pack) { uploads_.give_up(pack, draft.pool); };
  co_return DFS_AWAIT(store_.write(std::move(order)));
}

Task<Result<void>> PackCopier::commit(const PackDraft& draft, WrittenPack pack) {
  PackObjects command{std::move(pack.stored), draft.moves, draft.changes_pool};
  for (size_t i = 0; i < command.moves.size(); ++i) command.moves[i].pack_offset = pack.offsets[i];
  command.pack.object.grant = {};
  DFS_CO_CHECK(end_transit(head_.settings.transit_keys(), command.pack));
  co_return DFS_AWAIT(apply_command(head_, std::move(command)));
}

}  // namespace dfs
