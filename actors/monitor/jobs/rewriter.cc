#include "actors/monitor/jobs/rewriter.h"

#include "actors/archive/pool.h"
#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/member_secret.h"
#include "actors/monitor/jobs/carrier.h"
#include "actors/monitor/jobs/proposal.h"
#include "messages/encoding/crc32c.h"
#include "messages/frames/frames.h"
#include "messages/packs/descent_proof.h"

namespace dfs {

namespace {

constexpr uint64_t kTrialFramesMax = 32;
constexpr uint64_t kTrialSavesPart = 16;  // less is not worth new blocks and new keys in the vault
constexpr uint64_t kCheckedBytesAtOnce = 4 * kPartBytes;

class ObjectRewrite {
 public:
  ObjectRewrite(const Rewriter& tools, ObjectMove move, Rewriter::Gate gate)
      : tools_(tools),
        head_(tools.head),
        pool_(tools.head.cluster.pool(move.pool)),
        gate_(std::move(gate)),
        former_{move.object} {}

  Task<Result<bool>> run(bool frees) {
    DFS_CO_CHECK(open_former());
    const Seal& seal = former_.row.seal;
    format_.frees = frees;
    format_.framed = is_encrypted() && pool_.frames;
    format_.compress = pool_.compress;
    if (pool_.compress && !seal.compression.is_set()) {
      DFS_AWAIT_VALUE(format_.compress, shrinks());
      if (!format_.compress && format_.framed == seal.framed) co_return false;
    }
    // No tag proves these bytes, and the log knows no checksum of their content.
    if (seal.compression.is_set() && !is_encrypted()) {
      NumberedObject stored = former_;
      stored.row.seal = {};
      DFS_AWAIT_OK(check_sum(&stored, stored.row.crc32c));
    }
    DFS_AWAIT_OK(upload());
    co_return true;
  }

 private:
  bool is_encrypted() const { return former_.row.seal.cipher != Cipher::none; }

  // The successor keeps the key of the pool, because a backup may know no later one.
  Result<void> open_former() {
    Rows rows(head_.table);
    DFS_VALUE(former_.row, rows.require<ObjectRow>(keys::object(former_.id)));
    if (!is_encrypted()) return {};
    std::string& key = former_.row.seal.key.bytes;
    pool_key_ = wrapped_with(key);
    DFS_VALUE(key, tools_.pool_keys.unwrapper(rows)(object_key_purpose(former_.id), key));
    return {};
  }

  // The key in the row is bare.
  SliceList content_of(const NumberedObject& object) const {
    SliceList list = stored_bytes_of(head_.cluster, tools_.grants, object.id, object.row);
    list.info.size = list.slices.front().range.length = content_size_of(object.row);
    list.objects.front().seal = object.row.seal;
    return list;
  }

  Task<Result<std::string>> read_former(FileRange range) {
    DFS_AWAIT_OK(gate_(range.length));
    DFS_AWAIT_VALUE(const auto pieces, tools_.store.read(content_of(former_), range));
    std::string bytes;
    bytes.reserve(range.length);
    for (const Payload& piece : pieces) bytes += piece.view();
    co_return bytes;
  }

  // It tries frames from all over the object. Their distance varies, because content has periods.
  Task<Result<bool>> shrinks() {
    const uint64_t size = content_size_of(former_.row);
    const uint64_t frames = (size + kFrameBytes - 1) / kFrameBytes;
    const uint64_t trials = std::min(frames, kTrialFramesMax);
    const uint64_t enough = std::min(size, trials * kFrameBytes) / kTrialSavesPart;
    uint64_t saved = 0;
    for (uint64_t trial = 0; trial < trials && saved <= enough; ++trial) {
      const uint64_t shift = crc32c(std::to_string(trial)) % (frames / trials);
      const uint64_t offset = (trial * frames / trials + shift) * kFrameBytes;
      const FileRange range{offset, std::min(kFrameBytes, size - offset)};
      DFS_AWAIT_VALUE(std::string content, read_former(range));
      auto work = [content = std::move(content)]() -> Result<size_t> {
        const std::optional<std::string> frame = compress_frame(content);
        return frame ? content.size() - frame->size() : size_t{0};
      };
      DFS_AWAIT_VALUE(const size_t more, archive::on_pool(head_.bus, std::move(work)));
      saved += more;
    }
    co_return saved > enough;
  }

  Task<Result<void>> check_sum(const NumberedObject* object, uint32_t wanted) {
    const uint64_t size = content_size_of(object->row);
    uint32_t sum = 0;
    for (uint64_t offset = 0; offset < size; offset += kCheckedBytesAtOnce) {
      const FileRange range{offset, std::min(kCheckedBytesAtOnce, size - offset)};
      DFS_AWAIT_OK(gate_(range.length));
      DFS_AWAIT_VALUE(const auto pieces, tools_.store.read(content_of(*object), range));
      for (const Payload& piece : pieces) sum = crc32c(piece.view(), sum);
    }
    if (sum == wanted) co_return Result<void>();
    co_return Error{
        Code::corrupt,
        "object " + std::to_string(former_.id) +
            " does not move: its content has another checksum; dfsctl fsck names the file"};
  }

  Task<Result<void>> upload() {
    ObjectArrival order;
    DFS_AWAIT_VALUE(order.label, label_of_object(&head_.calls, content_of(former_)));
    DFS_CO_VALUE(const ObjectId id, tools_.uploads.begin_own_upload());
    DFS_CO_CHECK(describe_successor(id, order.label.hint));
    if (is_encrypted()) DFS_CO_CHECK(make_key(id, order.label.hint.sealed_path.bytes));
    order.object = id;
    order.pool = pool_.name;
    order.grant = tools_.grants.make(id, BlockRight::write, superuser());
    order.read = std::bind_front(&ObjectRewrite::read_former, this);
    order.commit = std::bind_front(&ObjectRewrite::commit, this);
    order.format = format_;
    const Result<void> stored = DFS_AWAIT(tools_.store.store(std::move(order)));
    stored ? tools_.uploads.end_own_upload(id) : tools_.uploads.give_up(id, pool_.id);
    co_return stored;
  }

  Result<void> describe_successor(ObjectId id, FileHint& hint) const {
    const ObjectRow& row = former_.row;
    hint.size = content_size_of(row);
    hint.block_bytes =
        std::min(row.block_bytes, format_.compress ? kCompressedBlockBytesMax : row.block_bytes);
    if (hint.written_ms == 0) hint.written_ms = row.created_ms;
    Rows rows(head_.table);
    DFS_VALUE(const std::string secret, member_secret(rows, head_.settings.archive.secret.first()));
    Descent& descent = hint.descent;
    descent.named = row.stands_for != 0 ? row.stands_for : former_.id;
    descent.proof = proof_of_descent(proof_of_member(secret, descent.named), id);
    if (descent.first == 0) descent.first = descent.named;
    return {};
  }

  Result<void> make_key(ObjectId id, std::string& sealed_path) {
    const RandomBytes& random = head_.settings.random_bytes;
    Rows rows(head_.table);
    DFS_VALUE(const WrappingKey pool_key, tools_.pool_keys.pool_key(rows, pool_key_));
    format_.key = random(kKeyBytes);
    format_.wrapped_key.bytes = wrap(pool_key, object_key_purpose(id), format_.key, random);
    const Result<std::string> path =
        unwrap(key_of_paths(former_.row.seal.key.bytes), path_purpose(former_.id), sealed_path);
    sealed_path = path ? wrap(key_of_paths(format_.key), path_purpose(id), *path, random) : "";
    return {};
  }

  NumberedObject successor_of(const CommitFile& upload) const {
    ObjectRow row;
    row.size = upload.seal.stored_size(upload.size);
    row.block_bytes = upload.layout.block_bytes;
    row.groups = upload.layout.groups;
    row.overrides = upload.layout.overrides;
    row.code = upload.layout.code;
    row.seal = upload.seal;
    row.seal.key.bytes = format_.key;
    return {upload.layout.object, std::move(row)};
  }

  // The commit ends the old blocks. So a reader must have got the content out of the new ones.
  Task<Result<void>> commit(CommitFile upload) {
    const NumberedObject successor = successor_of(upload);
    DFS_AWAIT_OK(check_sum(&successor, upload.crc32c));
    FinishRewrite command{former_.id, {}, upload.size, upload.crc32c};
    command.stored = {upload.layout, upload.writes, upload.copies, {}, upload.seal};
    command.incompressible = pool_.compress && !upload.seal.compression.is_set();
    co_return DFS_AWAIT(apply_command(head_, std::move(command)));
  }

  const Rewriter& tools_;
  const Leadership& head_;
  const PoolView pool_;
  const Rewriter::Gate gate_;
  NumberedObject former_;
  KeyId pool_key_ = 0;
  NewFormat format_;
};

}  // namespace

Task<Result<bool>> Rewriter::rewrite(ObjectMove move, bool frees, Gate gate) const {
  ObjectRewrite one(*this, move, std::move(gate));
  const Result<bool> done = DFS_AWAIT(one.run(frees));
  DFS_AWAIT(sleep(head.bus, Duration::zero()));  // not on the stack of one of its flows
  co_return done;
}

}  // namespace dfs
