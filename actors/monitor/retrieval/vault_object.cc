#include "actors/monitor/retrieval/vault_object.h"

#include "actors/archive/pool.h"
#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/jobs/proposal.h"
#include "messages/crypto/cipher.h"
#include "messages/crypto/customer_key.h"
#include "messages/encoding/crc32c.h"

namespace dfs::retrieval {

namespace {

Error other_bytes() {
  return {Code::corrupt, "the vault has other bytes for it"};
}

// The work on one part, for the pool.
struct Resealing {
  std::shared_ptr<const PartCipher> former;  // null: the object was plain
  std::shared_ptr<const PartCipher> next;

  Result<std::string> run(PartPlace place, const std::string& stored) const {
    const size_t size = former ? content_bytes(stored.size(), former->unit()) : stored.size();
    std::string part = stored;
    part.resize(sealed_bytes(size, next->unit()));
    auto* const out = reinterpret_cast<uint8_t*>(part.data());
    const auto* const in = reinterpret_cast<const uint8_t*>(stored.data());
    if (former && !former->open(place, in, stored.size(), out)) return other_bytes();
    next->seal(place, out, size);
    return part;
  }
};

// Encryption binds the number of an object. So the new one gets a new key, and its parts are
// encrypted anew. Only content with a customer's key stays as it is. Frames and compression stay.
class ObjectFetch {
 public:
  ObjectFetch(const RetrievalContext& context, const PointObject& object, RetrievedObject wanted)
      : context_(context),
        object_(object),
        wanted_(std::move(wanted)),
        pool_(context.head.cluster.pool_or_default(wanted_.pool)),
        source_(context, object.id_of_row(), object.saved.value_or(SavedRow())) {}

  Task<Result<void>> run() {
    DFS_CO_CHECK(check_pool_room(context_.head, pool_.name, object_.row.size));
    const FileRange first{0, 1};  // the lease of the upload must not wait for the bucket
    DFS_AWAIT_OK(source_.read(first));
    DFS_CO_VALUE(const ObjectId id, context_.uploads.begin_own_upload());
    ObjectArrival order{
        id, {}, pool_.name, context_.grants.make(id, BlockRight::write, superuser())};
    DFS_CO_CHECK(choose_seal(id));
    order.label = label(id);
    order.read = std::bind_front(&ObjectFetch::read, this);
    order.commit = std::bind_front(&ObjectFetch::commit, this);
    Result<void> stored = DFS_AWAIT(context_.nodes.store(std::move(order)));
    stored ? context_.uploads.end_own_upload(id) : context_.uploads.give_up(id, pool_.id);
    if (damage_) co_return *damage_;
    if (stored.code() == Code::corrupt) stored.error().code = Code::io_error;  // of a node
    co_return stored;
  }

 private:
  uint64_t content_size() const { return object_.row.seal.content_size(object_.row.size); }

  Result<void> choose_seal(ObjectId id) {
    const Seal& former = object_.row.seal;
    if (has_customer_key(former)) {
      seal_ = former;
      seal_.made_for = former.bound_to(object_.id);
      return {};
    }
    seal_.compression = former.compression;
    if (!object_.is_encrypted() && !pool_.encrypted) return {};
    seal_.framed = object_.is_encrypted() ? former.framed : pool_.frames;
    if (object_.is_encrypted()) {
      DFS_VALUE(const std::string key,
                context_.pools->open(object_key_purpose(object_.id_of_row()), former.key.bytes));
      ciphers_.former = std::make_shared<PartCipher>(
          former.cipher, key, former.bound_to(object_.id_of_row()), former.framed);
    }
    PlanFile plan;
    plan.encrypts = true;
    plan.key.bytes = context_.head.settings.random_bytes(kKeyBytes);
    seal_.cipher = PartCipher::choice();
    DFS_VALUE(seal_.key, context_.pool_keys.wrap_key(plan, pool_, id));
    ciphers_.next = std::make_shared<PartCipher>(seal_.cipher, plan.key.bytes, id, seal_.framed);
    return {};
  }

  ObjectLabel label(ObjectId id) const {
    const PackEntry& file = wanted_.entry;
    FileHint hint{.size = seal_.stored_size(content_size()),
                  .block_bytes = object_.row.block_bytes,
                  .mode = file.mode,
                  .written_ms = file.written_ms,
                  .seal = seal_,
                  .ino = file.ino,
                  .file_offset = file.file_offset};
    if (!pool_.encrypted) return {file.path, std::move(hint)};
    if (ciphers_.next) {
      hint.sealed_path.bytes = wrap(key_of_paths(ciphers_.next->key()), path_purpose(id), file.path,
                                    context_.head.settings.random_bytes);
    }
    return {{}, std::move(hint)};
  }

  Task<Result<std::string>> read(FileRange range) {
    Task<Result<std::string>> flow = ciphers_.next ? read_resealed(range) : source_.read(range);
    Result<std::string> bytes = co_await flow;
    if (bytes.code() == Code::corrupt) damage_ = bytes.error();
    co_return bytes;
  }

  Task<Result<std::string>> read_resealed(FileRange range) {
    std::string bytes;
    while (bytes.size() < range.length) {
      const uint64_t offset = range.offset + bytes.size();
      DFS_AWAIT_VALUE(const std::string part, reseal(offset / kPartBytes));
      bytes.append(part, offset % kPartBytes, range.length - bytes.size());
    }
    co_return bytes;
  }

  FileRange source_of(uint64_t part) const {
    const uint64_t step = ciphers_.former ? kPartBytes : seal_.decrypted_size(kPartBytes);
    return {part * step, std::min(step, object_.row.size - part * step)};
  }

  Task<Result<std::string>> reseal(uint64_t part) {
    DFS_AWAIT_VALUE(std::string stored, source_.read(source_of(part)));
    if (part >= sums_.size()) sums_.resize(part + 1);
    sums_[part] = crc32c(stored);
    const uint64_t parts = object_.row.block_bytes / kPartBytes;
    const PartPlace place{static_cast<uint32_t>(part / parts), static_cast<uint32_t>(part % parts)};
    auto work = [ciphers = ciphers_, place, stored = std::move(stored)] {
      return ciphers.run(place, stored);
    };
    co_return DFS_AWAIT(archive::on_pool(context_.head.bus, std::move(work)));
  }

  Task<Result<void>> commit(CommitFile upload) {
    uint32_t sum = ciphers_.next ? 0 : upload.crc32c;
    for (size_t i = 0; i < sums_.size(); ++i)
      sum = crc32c_combine(sum, sums_[i], source_of(i).length);
    if (sum != object_.row.crc32c) co_return damage_.emplace(other_bytes());
    upload.path = "/";
    upload.grant = {};
    upload.size = content_size();
    upload.seal = seal_;
    if (seal_.changes_bytes()) upload.seal.crc32c = upload.crc32c;
    KeepRetrieved command{context_.number};
    command.objects.emplace_back(wanted_).uploads.push_back(std::move(upload));
    co_return DFS_AWAIT(apply_command(context_.head, std::move(command)));
  }

  const RetrievalContext& context_;
  const PointObject& object_;
  const RetrievedObject wanted_;
  const PoolView pool_;
  Seal seal_;
  Resealing ciphers_;
  std::vector<uint32_t> sums_;  // of the source of each part
  std::optional<Error> damage_;
  VaultObject source_;
};

}  // namespace

VaultObject::VaultObject(const RetrievalContext& context, ObjectId id, const SavedRow& saved)
    : context_(context),
      window_(context.head.bus, context.connection, id, saved,
              std::bind_front(&RetrievalContext::pass_gate, &context)) {}

Task<Result<std::string>> VaultObject::read(FileRange range) {
  DFS_CO_CHECK(context_.order());
  Result<std::string> bytes = DFS_AWAIT(window_.read(range));
  if (!bytes &&
      (vault::is_bad_key(bytes.code()) || bytes.error().has_reason(vault::kArchivedKey))) {
    bytes.error().code = Code::corrupt;
  }
  co_return bytes;
}

Result<void> check_pool_room(const Leadership& head, const std::string& pool, uint64_t bytes) {
  const PoolRoom room(head.cluster, head.members, head.cluster.pool_or_default(pool), false);
  const Result<void> fits = room.check_fits(bytes);
  return fits.code() == Code::no_space ? fits : Result<void>();
}

Task<Result<void>> fetch_object(const RetrievalContext* context, PointObject object,
                                RetrievedObject wanted) {
  ObjectFetch fetch(*context, object, std::move(wanted));
  const Result<void> fetched = DFS_AWAIT(fetch.run());
  DFS_AWAIT(sleep(context->head.bus, Duration::zero()));  // not on the stack of one of its flows
  co_return fetched;
}

}  // namespace dfs::retrieval
