#include "actors/monitor/retrieval/vault_object.h"

#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/jobs/carrier.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/retrieval/resealer.h"
#include "messages/crypto/customer_key.h"

namespace dfs::retrieval {

namespace {

// Encryption binds the number of an object. So the new one gets a new key, and its parts are
// encrypted anew. Only content with a customer's key stays as it is. Frames and compression stay.
class ObjectFetch {
 public:
  ObjectFetch(const RetrievalContext& context, const PointObject& object, RetrievedObject wanted)
      : context_(context),
        object_(object),
        wanted_(std::move(wanted)),
        pool_(context.head.cluster.pool_or_default(wanted_.pool)) {}

  Task<Result<void>> run(ObjectId living) {
    DFS_CO_CHECK(open_source(living));
    DFS_CO_CHECK(check_pool_room(context_.head, pool_.name, source_.row.size));
    const FileRange first{0, 1};  // the lease of the upload must not wait for the bucket
    if (in_vault_) DFS_AWAIT_OK(in_vault_->read(first));
    DFS_CO_VALUE(const ObjectId id, context_.uploads.begin_own_upload());
    ObjectArrival order{
        id, {}, pool_.name, context_.grants.make(id, BlockRight::write, superuser())};
    DFS_CO_CHECK(choose_seal(id));
    bytes_.emplace(context_.head.bus, std::bind_front(&ObjectFetch::read_source, this),
                   source_.row.size, source_.row.block_bytes, ciphers_);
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
  uint64_t content_size() const { return content_size_of(source_.row); }

  Result<void> open_source(ObjectId living) {
    if (living == 0) {
      source_ = {object_.id_of_row(), object_.row};
      in_vault_.emplace(context_, source_.id, object_.saved.value_or(SavedRow()));
      return {};
    }
    Rows rows(context_.head.table);
    DFS_VALUE(source_, follow_forwarder(rows, living));
    return {};
  }

  Result<std::string> key_of_source() const {
    const std::string purpose = object_key_purpose(source_.id);
    if (in_vault_) return context_.pools->open(purpose, source_.row.seal.key.bytes);
    Rows rows(context_.head.table);
    return context_.pool_keys.unwrapper(rows)(purpose, source_.row.seal.key.bytes);
  }

  // The source may be the encrypted copy of an object that was plain in the point.
  Result<void> choose_seal(ObjectId id) {
    const Seal& former = source_.row.seal;
    if (has_customer_key(former)) {
      seal_ = former;
      seal_.made_for = former.bound_to(source_.id);
      return {};
    }
    seal_.compression = former.compression;
    if (former.cipher != Cipher::none) {
      DFS_VALUE(const std::string key, key_of_source());
      ciphers_.former = std::make_shared<PartCipher>(former.cipher, key,
                                                     former.bound_to(source_.id), former.framed);
    }
    if (!object_.is_encrypted() && !pool_.encrypted) return {};
    seal_.framed = ciphers_.former ? former.framed : pool_.frames;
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
                  .block_bytes = source_.row.block_bytes,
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

  Task<Result<std::string>> read_source(FileRange range) {
    return in_vault_ ? in_vault_->read(range) : read_from_nodes(range);
  }

  // After a failure, the next step of the restore looks for a source again.
  Task<Result<std::string>> read_from_nodes(FileRange range) {
    DFS_AWAIT(context_.pass_gate(range.length));
    DFS_CO_CHECK(context_.order());
    const Leadership& head = context_.head;
    DFS_CO_VALUE(const auto row, Rows(head.table).get<ObjectRow>(keys::object(source_.id)));
    if (!row || !row->has_own_bytes()) {
      co_return Error{Code::unavailable, "some content has left the cluster meanwhile"};
    }
    const SliceList object = stored_bytes_of(head.cluster, context_.grants, source_.id, *row);
    const Result<std::vector<Payload>> pieces = DFS_AWAIT(context_.nodes.read(object, range));
    if (!pieces) co_return Error{Code::unavailable, pieces.error().text};
    std::string bytes;
    for (const Payload& piece : *pieces) bytes += piece.view();
    co_return bytes;
  }

  Task<Result<std::string>> read(FileRange range) {
    Result<std::string> bytes = DFS_AWAIT(bytes_->read(range));
    if (bytes.code() == Code::corrupt) damage_ = bytes.error();
    co_return bytes;
  }

  Task<Result<void>> commit(CommitFile upload) {
    if (bytes_->crc32c_of_source(upload.crc32c) != source_.row.crc32c) {
      co_return damage_.emplace(other_bytes());
    }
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
  NumberedObject source_;
  std::optional<VaultObject> in_vault_;  // nothing: the nodes have the source
  Resealer::Ciphers ciphers_;
  std::optional<Resealer> bytes_;
  std::optional<Error> damage_;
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
                                RetrievedObject wanted, ObjectId living) {
  ObjectFetch fetch(*context, object, std::move(wanted));
  const Result<void> fetched = DFS_AWAIT(fetch.run(living));
  DFS_AWAIT(sleep(context->head.bus, Duration::zero()));  // not on the stack of one of its flows
  co_return fetched;
}

}  // namespace dfs::retrieval
