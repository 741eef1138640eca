#include "actors/monitor/retrieval/point_healer.h"

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/member_secret.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/retrieval/point_reader.h"
#include "actors/monitor/retrieval/resealer.h"
#include "actors/monitor/rows/predecessor_rows.h"
#include "actors/monitor/vault/commands.h"
#include "actors/monitor/vault/predecessor_fetch.h"
#include "messages/encoding/crc32c.h"
#include "messages/packs/descent_proof.h"

namespace dfs::retrieval {

namespace {

// Where a point has one SourceContent.
struct FoundContent {
  SourceContent wanted;
  uint64_t size = 0;
  std::vector<Slice> slices = {};  // their `file_offset` counts in this content
  PackEntry entry = {};            // for a rebuild
};

struct FoundContents {
  std::shared_ptr<const PointPools> pools = {};
  std::vector<FoundContent> all = {};
  std::map<ObjectId, PointObject> objects = {};
};

// The last point that this cluster has written before that entry. Its index is 0 if there is none.
Result<VaultPoint> point_of_source(Table& table, const SourcePoint& source) {
  VaultPoint last = source.newest;
  const auto take = [&](std::string_view key, std::string_view value) {
    const VaultPoint point = keys::own_point_in(key);
    if (point.index >= source.before) return false;
    const Result<PointRow> row = decode<PointRow>(value);
    if (row && row->stored_bytes != 0) last = point;
    return true;
  };
  DFS_CHECK(table.scan(keys::own_point(source.newest), after_prefix(keys::kOwnPoints), take));
  return last;
}

Result<void> find_member(Rows& point, FoundContent& found) {
  const ObjectId id = found.wanted.member;
  DFS_VALUE(const auto row, point.get<ObjectRow>(keys::object(id)));
  if (!row) return {};
  DFS_VALUE(const auto bytes, point.get<SmallBytesRow>(keys::small_bytes(id)));
  DFS_VALUE(const auto waiting, point.get<WaitingRow>(keys::queued(id, *row)));
  found.size = bytes ? bytes->size() : row->size;
  found.slices.push_back({0, found.size, id, 0});
  if (waiting) found.entry = waiting->entry;
  return {};
}

// `inside` gets the bytes of a file that has them in its inode.
Result<void> find_ranges(Rows& point, FoundContent& found, std::optional<PointObject>& inside) {
  const FileRangesRow& wanted = found.wanted.file;
  DFS_VALUE(const auto file, point.get<InodeRow>(keys::inode(wanted.ino)));
  if (!file || file->version != wanted.version || file->size < wanted.ranges.back().end())
    return {};
  if (!file->content.bytes.empty()) {
    inside = {.id = found.wanted.member, .bytes = {file->content, file->encrypted}};
    found.slices.push_back({0, found.size = file->size, inside->id, 0});
  }
  const auto add = [&found](const Slice& slice) {
    found.slices.push_back({found.size, slice.length, slice.object, slice.object_offset});
    found.size += slice.length;
    return true;
  };
  for (const FileRange& range : wanted.ranges)
    DFS_CHECK(visit_slices(point, file->slices, range.offset, range.end(), add));
  found.entry = {.ino = wanted.ino,
                 .mode = file->mode,
                 .written_ms = file->content_ms(),
                 .file_offset = hinted_offset(wanted.ranges, file->size)};
  return {};
}

// It blocks. It leaves out what the point lacks.
Result<FoundContents> find_contents(Table& point, const PointPools& pools,
                                    const std::vector<SourceContent>& contents) {
  FoundContents found;
  Rows rows(point);
  std::set<ObjectId> ids;
  for (const SourceContent& wanted : contents) {
    FoundContent one{wanted};
    std::optional<PointObject> inside;
    if (wanted.member != 0) DFS_CHECK(find_member(rows, one));
    if (one.size == 0 && wanted.file.ino != 0) DFS_CHECK(find_ranges(rows, one, inside));
    if (one.size == 0) continue;
    if (inside) {
      found.objects[inside->id] = std::move(*inside);
    } else {
      ids.merge(objects_in(one.slices));
    }
    found.all.push_back(std::move(one));
  }
  DFS_VALUE(std::vector<PointObject> objects, pools.describe(point, ids));
  for (PointObject& object : objects) found.objects[object.id] = std::move(object);
  found.pools = std::make_shared<PointPools>(pools);
  return found;
}

Task<Result<FoundContents>> look_into_point(const RetrievalWorld* world, PointCache* points,
                                            SourcePoint source) {
  DFS_CO_VALUE(const VaultPoint name, point_of_source(world->head.table, source));
  if (name.index == 0) co_return FoundContents();
  DFS_CO_VALUE(const OpenVault open, world->connection.open());
  DFS_AWAIT_VALUE(const std::shared_ptr<LoadedPoint> point, points->load(open, name));
  const auto find = [contents = std::move(source.contents), lacks = point->lacks_objects(),
                     master = world->head.settings.key_of_keys](Table& table) {
    const Result<PointPools> pools = PointPools::load(table, master, lacks);
    return pools ? find_contents(table, *pools, contents) : Result<FoundContents>(pools.error());
  };
  co_return DFS_AWAIT(point->read(find));
}

struct PointLookup {
  std::optional<Result<FoundContents>> found;
  Signal ended;
};

Task<void> run_lookup(Task<Result<FoundContents>> flow, std::shared_ptr<PointLookup> lookup) {
  Result<FoundContents> found = co_await flow;
  lookup->found.emplace(std::move(found));
  lookup->ended.notify();
}

// One lost object. In all its steps, `corrupt` means that the vault cannot give some content.
class PointHealing {
 public:
  PointHealing(const RetrievalWorld& world, PointCache& points, TaskScope& lookups, ObjectId lost,
               ChunkWindow::Gate gate)
      : world_(world),
        head_(world.head),
        points_(points),
        lookups_(lookups),
        lost_{lost},
        gate_(std::move(gate)) {}

  Task<Result<bool>> run() {
    Rows rows(head_.table);
    DFS_CO_VALUE(const std::vector<SourcePoint> sources, source_points_of(rows, lost_.id));
    if (sources.empty()) co_return false;
    DFS_CO_VALUE(lost_.row, rows.require<ObjectRow>(keys::object(lost_.id)));
    if (!lost_.row.has_own_bytes()) co_return false;
    DFS_CO_VALUE(draft_.pool, meant_pool(rows, lost_.row.groups.front()));
    DFS_CO_VALUE(const auto pack, rows.get<PackRow>(keys::pack(lost_.id)));
    for (const SourcePoint& source : sources) {
      const Result<void> taken = DFS_AWAIT(take_from(source));
      DFS_CO_CHECK(unless_hopeless(taken));
    }
    if (pack && !draft_.moves.empty()) {
      draft_.pool_key = pack->pool_key();
      DFS_AWAIT_OK(store_healed_members(&head_, &world_.nodes, &world_.uploads, std::move(draft_)));
      has_healed_ = true;
    }
    DFS_CO_VALUE(const auto rest, head_.table.get(keys::source_points(lost_.id)));
    const ReleaseSourcePoints release{lost_.id};
    if (rest) DFS_AWAIT_OK(apply_command(head_, release));
    co_return has_healed_;
  }

 private:
  Result<void> unless_hopeless(const Result<void>& outcome) const {
    if (outcome.code() != Code::corrupt) return outcome;
    head_.bus.log(Level::error, "the vault lacks an object",
                  {{"object", lost_.id}, {"why", outcome.error().text}});
    return {};
  }

  Task<Result<void>> take_from(SourcePoint source) {
    const auto lookup = std::make_shared<PointLookup>();
    lookups_.spawn(run_lookup(look_into_point(&world_, &points_, std::move(source)), lookup));
    while (!lookup->found) DFS_AWAIT(lookup->ended.wait());
    DFS_AWAIT(sleep(head_.bus, Duration::zero()));  // not on the stack of the lookup
    DFS_CO_VALUE(found_, std::move(*lookup->found));
    reader_.emplace(head_.bus, world_.connection, found_.pools, gate_);
    for (const FoundContent& each : found_.all) {
      Task<Result<void>> flow = each.wanted.member != 0 ? add_member(&each) : store_object(&each);
      const Result<void> taken = co_await flow;
      DFS_CO_CHECK(unless_hopeless(taken));
    }
    co_return Result<void>();
  }

  Task<Result<std::string>> read(const FoundContent* content, FileRange range) {
    std::string bytes;
    auto slice = std::ranges::upper_bound(content->slices, range.offset, {}, &Slice::end);
    for (; bytes.size() < range.length && slice != content->slices.end(); ++slice) {
      const uint64_t skipped = range.offset + bytes.size() - slice->file_offset;
      const FileRange part{slice->object_offset + skipped,
                           std::min(slice->length - skipped, range.length - bytes.size())};
      const Result<std::string> more =
          DFS_AWAIT(reader_->read(&found_.objects.at(slice->object), part));
      if (more.code() == Code::corrupt) damage_ = more.error();
      if (!more) co_return more;
      bytes += *more;
    }
    co_return bytes;
  }

  Task<Result<void>> add_member(const FoundContent* content) {
    const ObjectId id = content->wanted.member;
    DFS_CO_VALUE(const auto row, Rows(head_.table).get<ObjectRow>(keys::object(id)));
    if (!row || row->pack != lost_.id) co_return Result<void>();
    const FileRange all{0, content->size};
    DFS_AWAIT_VALUE(std::string bytes, read(content, all));
    const FileRangesRow& file = content->wanted.file;
    if (bytes.size() != row->size || (file.ino != 0 && crc32c(bytes) != file.crc32c)) {
      co_return other_bytes();
    }
    draft_.add({id, lost_.id}, {content->entry, std::move(bytes)});
    co_return Result<void>();
  }

  Task<Result<void>> store_object(const FoundContent* content) {
    if (content->size != content_size_of(lost_.row)) co_return other_bytes();
    const FileRange first{0, 1};  // the lease of the upload must not wait for the bucket
    DFS_AWAIT_OK(read(content, first));
    DFS_CO_VALUE(const ObjectId id, world_.uploads.begin_own_upload());
    ObjectArrival order{id, {}, head_.cluster.pool(draft_.pool).name};
    order.grant = world_.grants.make(id, BlockRight::write, superuser());
    Resealer::Ciphers ciphers;
    DFS_CO_CHECK(describe(id, *content, order.label));
    DFS_CO_VALUE(ciphers.next, encrypt(id, order.label));
    Resealer bytes(head_.bus, std::bind_front(&PointHealing::read, this, content), content->size,
                   lost_.row.block_bytes, ciphers);
    order.read = std::bind_front(&Resealer::read, &bytes);
    order.commit =
        std::bind_front(&PointHealing::commit, this, content, &bytes, order.label.hint.seal);
    Result<void> stored = DFS_AWAIT(world_.nodes.store(std::move(order)));
    stored ? world_.uploads.end_own_upload(id) : world_.uploads.give_up(id, draft_.pool);
    has_healed_ = stored.ok();
    if (damage_ && !stored) co_return *damage_;
    if (stored.code() == Code::corrupt) stored.error().code = Code::io_error;  // of a node
    co_return stored;
  }

  // To a rebuild, the new object is a successor of the lost one.
  Result<void> describe(ObjectId id, const FoundContent& content, ObjectLabel& label) const {
    Rows rows(head_.table);
    const Result<Located> file = locate(rows, At{content.entry.ino}, superuser());
    if (file && file->inode.links > 0 && file->path.size() <= kPathBytesMax)
      label.path = file->path;
    FileHint& hint = label.hint;
    hint = {content.size, lost_.row.block_bytes, content.entry.mode, lost_.row.created_ms};
    hint.ino = content.entry.ino;
    hint.file_offset = content.entry.file_offset;
    DFS_VALUE(const std::string secret, member_secret(rows, head_.settings.archive.secret.first()));
    Descent& descent = hint.descent;
    descent.first = descent.named = lost_.row.stands_for != 0 ? lost_.row.stands_for : lost_.id;
    descent.proof = proof_of_descent(proof_of_member(secret, descent.named), id);
    return {};
  }

  // The new key has the same pool key as the lost one. Null if that object is plain.
  Result<std::shared_ptr<const PartCipher>> encrypt(ObjectId id, ObjectLabel& label) const {
    const Seal& former = lost_.row.seal;
    if (former.cipher == Cipher::none) return std::shared_ptr<const PartCipher>();
    Rows rows(head_.table);
    DFS_VALUE(const WrappingKey pool_key,
              world_.pool_keys.pool_key(rows, wrapped_with(former.key.bytes)));
    const RandomBytes& random = head_.settings.random_bytes;
    const std::string key = random(kKeyBytes);
    FileHint& hint = label.hint;
    hint.seal = {.cipher = PartCipher::choice(),
                 .key = {wrap(pool_key, object_key_purpose(id), key, random)},
                 .framed = former.framed};
    hint.size = hint.seal.stored_size(hint.size);
    if (pool_key.id != kServerKeyId) {
      hint.sealed_path.bytes =
          wrap(key_of_paths(key), path_purpose(id), std::exchange(label.path, {}), random);
    }
    return std::make_shared<const PartCipher>(hint.seal.cipher, key, id, former.framed);
  }

  Task<Result<void>> commit(const FoundContent* content, const Resealer* bytes, Seal seal,
                            CommitFile upload) {
    const uint32_t sum = bytes->crc32c_of_source(upload.crc32c);
    if (sum != content->wanted.file.crc32c) co_return damage_.emplace(other_bytes());
    if (seal.changes_bytes()) seal.crc32c = upload.crc32c;
    const HealFromPoint command{
        lost_.id, {upload.layout, upload.writes, upload.copies, {}, std::move(seal)}, sum};
    co_return DFS_AWAIT(apply_command(head_, command));
  }

  const RetrievalWorld& world_;
  const Leadership& head_;
  PointCache& points_;
  TaskScope& lookups_;
  NumberedObject lost_;
  const ChunkWindow::Gate gate_;
  PackDraft draft_;  // it has the pool also if the lost object is no pack
  FoundContents found_;
  std::optional<PointReader> reader_;
  std::optional<Error> damage_;
  bool has_healed_ = false;
};

}  // namespace

Task<Result<bool>> PointHealer::heal(ObjectId lost, ChunkWindow::Gate gate) {
  PointHealing healing(world_, points_, lookups_, lost, std::move(gate));
  const Result<bool> healed = DFS_AWAIT(healing.run());
  DFS_AWAIT(sleep(world_.head.bus, Duration::zero()));  // not on the stack of one of its flows
  co_return healed;
}

}  // namespace dfs::retrieval
