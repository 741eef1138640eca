#include "actors/monitor/vault/predecessor_fetch.h"

#include "actors/archive/pool.h"
#include "actors/monitor/content/member_secret.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/leader/uploads.h"
#include "actors/monitor/rows/predecessor_rows.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "messages/packs/descent_proof.h"

namespace dfs {

namespace {

class PredecessorFetch {
 public:
  PredecessorFetch(const VaultWorld& world, VaultConnection& connection, ObjectId lost,
                   ChunkWindow::Gate gate)
      : world_(world),
        head_(world.head),
        connection_(connection),
        lost_(lost),
        gate_(std::move(gate)) {}

  Task<Result<bool>> run() {
    Rows rows(head_.table);
    DFS_CO_VALUE(const std::vector<Predecessor> all, predecessors_of(rows, lost_));
    if (all.empty()) co_return false;
    DFS_CO_VALUE(const ObjectRow row, rows.require<ObjectRow>(keys::object(lost_)));
    if (!row.has_own_bytes()) co_return false;
    DFS_CO_VALUE(const PoolId pool, meant_pool(rows, row.groups.front()));
    pool_ = head_.cluster.pool(pool);
    DFS_CO_VALUE(secret_, member_secret(rows, head_.settings.archive.secret.first()));
    if (row.stands_for == 0) co_return DFS_AWAIT(bring_members(&all));
    co_return DFS_AWAIT(bring_object(&all.front(), row.stands_for));
  }

 private:
  bool give_up(ObjectId id, const Error& why) const {
    head_.bus.log(Level::error, "the vault lacks an object", {{"object", id}, {"why", why.text}});
    return false;
  }

  // No dead number comes back. The stored bytes stay as they are, so the seal names the former one.
  Task<Result<bool>> bring_object(const Predecessor* former, ObjectId named) {
    Rows rows(head_.table);
    DFS_CO_VALUE(const auto saved, sent_object(rows, former->object));
    if (!saved) co_return false;
    ChunkWindow window(head_.bus, connection_, former->object, *saved, gate_);
    Result<vault::Chunk> first = DFS_AWAIT(window.chunk(0));
    if (window.damage()) co_return give_up(former->object, *window.damage());
    DFS_CO_CHECK(first);
    first->bytes = {};  // the window decides how long they stay
    ObjectArrival order{.pool = pool_.name};
    DFS_CO_VALUE(order.label, decode<ObjectLabel>(first->label));
    DFS_CO_VALUE(const ObjectId id, world_.uploads.begin_own_upload());
    DFS_CO_CHECK(describe(id, named, *former, order.label.hint));
    order.object = id;
    order.grant = world_.grants.make(id, BlockRight::write, superuser());
    order.read = std::bind_front(&ChunkWindow::read, &window);
    bool has_other_bytes = false;
    order.commit = [this, former, &has_other_bytes, seal = order.label.hint.seal](CommitFile copy) {
      has_other_bytes = copy.crc32c != former->row.crc32c;
      StoredObject stored{std::move(copy.layout), std::move(copy.writes), copy.copies, {}, seal};
      return apply_command(head_, HealSuccessor{lost_, std::move(stored), copy.crc32c});
    };
    const Result<void> stored = DFS_AWAIT(world_.nodes.store(std::move(order)));
    stored ? world_.uploads.end_own_upload(id) : world_.uploads.give_up(id, pool_.id);
    if (stored) co_return true;
    if (!window.damage() && !has_other_bytes) co_return stored.error();
    co_return give_up(former->object, window.damage().value_or(stored.error()));
  }

  // To a rebuild, the new object is one more successor.
  Result<void> describe(ObjectId id, ObjectId named, const Predecessor& former,
                        FileHint& hint) const {
    hint.size = former.row.size;
    hint.block_bytes = former.row.block_bytes;
    if (hint.written_ms == 0) hint.written_ms = former.row.created_ms;
    hint.descent.named = named;
    hint.descent.proof = proof_of_descent(proof_of_member(secret_, named), id);
    if (hint.descent.first == 0) hint.descent.first = named;
    Seal& seal = hint.seal = former.row.seal;
    if (seal.cipher == Cipher::none) return {};
    Rows rows(head_.table);
    const RandomBytes& random = head_.settings.random_bytes;
    DFS_VALUE(const WrappingKey pool_key,
              world_.pool_keys.pool_key(rows, wrapped_with(seal.key.bytes)));
    DFS_VALUE(const std::string key,
              unwrap(pool_key, object_key_purpose(former.object), seal.key.bytes));
    seal.key.bytes = wrap(pool_key, object_key_purpose(id), key, random);
    seal.made_for = seal.bound_to(former.object);
    const Result<std::string> path =
        unwrap(key_of_paths(key), path_purpose(former.object), hint.sealed_path.bytes);
    hint.sealed_path.bytes = path ? wrap(key_of_paths(key), path_purpose(id), *path, random) : "";
    return {};
  }

  Task<Result<bool>> bring_members(const std::vector<Predecessor>* all) {
    Rows rows(head_.table);
    DFS_CO_VALUE(const PackRow pack, rows.require<PackRow>(keys::pack(lost_)));
    const auto draft = std::make_shared<PackDraft>(PackDraft{pool_.id});
    for (const Predecessor& former : *all) DFS_AWAIT_OK(read_members(&former, draft));
    if (draft->moves.empty()) co_return false;
    draft->pool_key = pack.pool_key();
    DFS_AWAIT_OK(store_healed_members(&head_, &world_.nodes, &world_.uploads, std::move(*draft)));
    co_return true;
  }

  // Adds the members that the lost pack still has.
  Task<Result<void>> read_members(const Predecessor* former, std::shared_ptr<PackDraft> draft) {
    Rows rows(head_.table);
    OldPack old{lost_};
    for (const auto& [object, offset, frames] : former->members) {
      DFS_CO_VALUE(const auto row, rows.get<ObjectRow>(keys::object(object)));
      if (row && row->pack == lost_) old.members.push_back({object, {offset, row->size}, frames});
    }
    DFS_CO_VALUE(const auto saved, sent_object(rows, former->object));
    if (!saved || old.members.empty()) co_return Result<void>();
    std::string key = former->pack_key.bytes;
    if (key.size() != kKeyBytes) {
      DFS_CO_VALUE(key, world_.pool_keys.unwrapper(rows)(object_key_purpose(former->object), key));
    }
    ChunkWindow window(head_.bus, connection_, former->object, *saved, gate_);
    const FileRange whole{0, saved->size};
    Result<std::string> bytes = DFS_AWAIT(window.read(whole));
    if (window.damage()) {
      give_up(former->object, *window.damage());
      co_return Result<void>();
    }
    DFS_CO_CHECK(bytes);
    auto open = [draft, old = std::move(old), key, bytes = std::move(*bytes)] {
      return add_members(*draft, old, key, bytes);
    };
    (void)DFS_AWAIT(archive::on_pool(head_.bus, std::move(open)));
    co_return Result<void>();
  }

  const VaultWorld& world_;
  const Leadership& head_;
  VaultConnection& connection_;
  const ObjectId lost_;
  const ChunkWindow::Gate gate_;
  PoolView pool_;
  std::string secret_;  // of the proofs in labels
};

Task<Result<void>> commit_healed_pack(const Leadership* head, UploadKeeper* uploads,
                                      std::vector<PackMove> moves, WrittenPack pack) {
  for (size_t i = 0; i < moves.size(); ++i) moves[i].pack_offset = pack.offsets[i];
  pack.stored.object.grant = {};
  DFS_CO_CHECK(end_transit(head->settings.transit_keys(), pack.stored));
  const HealMembers command{pack.stored, std::move(moves)};
  DFS_AWAIT_OK(apply_command(*head, command));
  uploads->end_own_upload(pack.stored.object.layout.object);
  co_return Result<void>();
}

}  // namespace

Task<Result<void>> store_healed_members(const Leadership* head, PackStore* nodes,
                                        UploadKeeper* uploads, PackDraft draft) {
  Rows rows(head->table);
  DFS_CO_VALUE(const std::string secret,
               member_secret(rows, head->settings.archive.secret.first()));
  refresh_paths(rows, draft);
  name_members(draft, secret);
  PackOrder order{.items = std::move(draft.items), .pool = head->cluster.pool(draft.pool).name};
  order.pool_key = draft.pool_key;
  order.commit = std::bind_front(commit_healed_pack, head, uploads, draft.moves);
  order.failed = [uploads, pool = draft.pool](ObjectId id) { uploads->give_up(id, pool); };
  co_return DFS_AWAIT(nodes->write(std::move(order)));
}

Task<Result<bool>> heal_from_predecessors(const VaultWorld* world, VaultConnection* connection,
                                          ObjectId lost, ChunkWindow::Gate gate) {
  PredecessorFetch fetch(*world, *connection, lost, std::move(gate));
  const Result<bool> healed = DFS_AWAIT(fetch.run());
  DFS_AWAIT(sleep(world->head.bus, Duration::zero()));  // not on the stack of one of its flows
  co_return healed;
}

}  // namespace dfs
