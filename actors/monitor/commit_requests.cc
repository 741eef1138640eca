#include "actors/monitor/commit_requests.h"

#include <algorithm>
#include <map>
#include <set>

#include "actors/monitor/content/packs.h"
#include "actors/monitor/content/whole_blocks.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"
#include "messages/encoding/crc32c.h"
#include "messages/packs/pack_format.h"

namespace dfs {

namespace {

Result<void> check_content(const CommitWrites& request) {
  if (request.content_wrapped) return Error{Code::invalid, "the head sets content_wrapped"};
  if (request.content.bytes.empty() || crc32c(request.content.bytes) == request.crc32c) return {};
  return Error{Code::corrupt, "the content does not match its checksum; nothing was written"};
}

// An older head would drop these fields, and then take the stored bytes for the content.
Result<void> check_heads_know(const Leadership& head, const Seal& seal) {
  if (!seal.has_frames() || head.replica.level() >= kFencingLevel) return {};
  return Error{Code::unsupported, "compression and frames need a newer version on all heads"};
}

const PoolView* any_encrypted_pool(const ClusterView& cluster) {
  const std::vector<PoolView>& pools = cluster.map().pools;
  const auto found = std::ranges::find_if(pools, &PoolView::encrypted);
  return found == pools.end() ? nullptr : &*found;
}

// Of a file, or of the new files of a directory.
Result<std::string> name_of_pool_at(Table& table, const At& at, const Requester& asker) {
  Rows rows(table);
  DFS_VALUE(const Located found, locate(rows, at, with_all_rights(asker)));
  return found.inode.pool.empty() ? pool_of_file(rows, found) : found.inode.pool;
}

// The log entry says what is wrong with a missing file. That entry must not have the bytes in clear
// either.
PoolView pool_at(Table& table, const ClusterView& cluster, const At& at, const Requester& asker) {
  const Result<std::string> name = name_of_pool_at(table, at, asker);
  return name ? cluster.pool_or_default(*name) : *any_encrypted_pool(cluster);
}

// False if the content stays as it is.
Result<bool> wrap_writes(const PoolKeys& keys, const PoolView& pool, CommitWrites& request) {
  if (!pool.encrypted) return false;
  DFS_VALUE(request.content.bytes, keys.wrap_bytes(pool, request.content.bytes));
  return request.content_wrapped = true;
}

}  // namespace

void CommitRequests::on(const Envelope& envelope, const CommitFile& request) {
  if (!authority_.has_fence(envelope, request.path, request.fence, request.fence_proof)) return;
  commit(envelope, prepare_file(request));
}

void CommitRequests::on(const Envelope& envelope, const CommitFiles& request) {
  for (const SmallFile& file : request.files) {
    if (!authority_.has_fence(envelope, file.path, request.fence, request.fence_proof)) return;
    if (file.content.bytes.size() <= kTinyBytesMax) continue;
    if (const Result<void> room = check_room_for(file.path); !room) {
      return head_.service.refuse(envelope, room.error());
    }
  }
  head_.service.change(envelope);
}

void CommitRequests::on(const Envelope& envelope, const CommitWrites& request) {
  // Like a head of an earlier version. The client then writes the whole file.
  if (head_.replica.level() < machine_.level_of(CommitWrites::kType)) {
    return head_.service.refuse(envelope,
                                Error{Code::unsupported, "some heads run an earlier version"});
  }
  commit(envelope, prepare_writes(request));
}

void CommitRequests::on(const Envelope& envelope, const PutKey& request) {
  commit(envelope, prepare_put(request));
}

void CommitRequests::on(const Envelope& envelope, const CommitChanges& request) {
  commit(envelope, prepare_changes(request));
}

void CommitRequests::on(const Envelope& envelope, const CommitPack& request) {
  commit(envelope, prepare_packed_files(request));
}

Result<void> CommitRequests::check_packs_on() {
  Rows rows(head_.table);
  DFS_VALUE(const PackingRow packing, packing_of(rows));
  if (packing.state.on && head_.replica.level() >= kPacksLevel) return {};
  return Error{Code::unsupported, "this cluster does not use packs; see dfsctl packs on"};
}

Result<bool> CommitRequests::prepare_pack(StoredPack& pack) {
  DFS_CHECK(check_packs_on());
  if (const char* const why = pack.invalid()) return Error{Code::malformed, why};
  DFS_CHECK(
      grants_.check_upload_of(authority_.asker(), pack.object.layout.object, pack.object.grant));
  DFS_VALUE(const bool changed, end_transit(head_.settings.transit_keys(), pack));
  if (!pack.is_encrypted()) return changed;
  CommitFile sealed = upload_of(pack);
  sealed.seal.cipher = Cipher::aes_256_gcm;
  sealed.seal.key = pack.key;
  DFS_CHECK(pool_keys_.check_seal(sealed));
  return false;
}

Result<std::string> CommitRequests::prepare_packed_files(CommitPack request) {
  DFS_VALUE(const bool changed, prepare_pack(request.pack));
  return changed ? encode(request) : std::string();
}

// Without packs, the heads would keep a whole file of this size for ever.
Result<void> CommitRequests::check_inline(const CommitFile& request, const std::string& path,
                                          const std::string& pool) {
  const size_t bytes = request.content.bytes.size();
  if (bytes > kInlineBytesMax) DFS_CHECK(check_packs_on());
  return bytes > kTinyBytesMax ? check_room_for(path, pool) : Result<void>();
}

// For content that will wait on the heads. `pool` is that of its storage class.
Result<void> CommitRequests::check_room_for(const std::string& path, const std::string& pool) {
  return reign_->jobs.check_room_on_heads([&] {
    Rows rows(head_.table);
    const auto name = pool.empty() ? pool_for(rows, first_missing(rows, path)) : pool;
    return head_.cluster.pool_or_default(name ? *name : "").id;
  });
}

Result<void> CommitRequests::check_room_for(const At& file) {
  return reign_->jobs.check_room_on_heads([&] {
    const Result<std::string> name = name_of_pool_at(head_.table, file, authority_.asker());
    return head_.cluster.pool_or_default(name ? *name : "").id;
  });
}

bool CommitRequests::has_allowance(MountId mount) {
  Rows rows(head_.table);
  return std::ranges::any_of(machine_.leases().of_mount(mount), &TreeLease::has_allowance) &&
         session_of(rows, mount, authority_.asker()).ok();
}

void CommitRequests::commit(const Envelope& envelope, Result<std::string> prepared) {
  if (!prepared) return head_.service.refuse(envelope, prepared.error());
  if (prepared->empty()) return head_.service.change(envelope);
  head_.service.change_with(envelope, envelope.header.type, std::move(*prepared));
}

Result<std::string> CommitRequests::prepare_file(const CommitFile& request) {
  const ObjectId object = request.layout.object;
  if (object != 0) DFS_CHECK(grants_.check_upload_of(authority_.asker(), object, request.grant));
  if (request.content_wrapped) {
    return Error{Code::invalid, "content_wrapped is filled in by the head"};
  }
  DFS_CHECK(check_inline(request, request.path));
  DFS_CHECK(check_heads_know(head_, request.seal));
  DFS_CHECK(pool_keys_.check_seal(request));
  if (object == 0 || !has_whole_bands(request.layout)) return pool_keys_.wrap_content(request);
  CommitFile coded = request;
  DFS_CHECK(name_shards(head_.cluster, coded.layout, coded.writes, coded.copies));
  return encode(coded);
}

Result<std::string> CommitRequests::prepare_writes(const CommitWrites& request) {
  DFS_CHECK(check_content(request));
  if (request.pack_offset != 0) return Error{Code::invalid, "only a batch has a pack"};
  if (request.content.bytes.size() > kTinyBytesMax) DFS_CHECK(check_room_for(request.file));
  for (const StoredObject& object : request.objects) {
    DFS_CHECK(grants_.check_upload_of(authority_.asker(), object.layout.object, object.grant));
    DFS_CHECK(check_heads_know(head_, object.seal));
    DFS_CHECK(pool_keys_.check_seal(upload_in(request, request.file.path)));
  }
  if (!request.objects.empty() && has_whole_bands(request.objects.front().layout)) {
    CommitWrites coded = request;
    StoredObject& object = coded.objects.front();
    DFS_CHECK(name_shards(head_.cluster, object.layout, object.writes, object.copies));
    return encode(coded);
  }
  if (request.content.bytes.empty() || !any_encrypted_pool(head_.cluster)) return std::string();
  CommitWrites prepared = request;
  DFS_VALUE(
      const bool wrapped,
      wrap_writes(pool_keys_, pool_at(head_.table, head_.cluster, request.file, authority_.asker()),
                  prepared));
  return wrapped ? encode(prepared) : std::string();
}

// A file that the batch makes belongs to the pool of the nearest directory that exists already.
Result<std::string> CommitRequests::prepare_changes(const CommitChanges& request) {
  if (request.packs.size() > 1) return Error{Code::invalid, "a batch has one pack at most"};
  std::optional<CommitChanges> prepared;
  for (StoredPack pack : request.packs) {
    DFS_VALUE(const bool changed, prepare_pack(pack));
    if (changed) prepared.emplace(request).packs = {std::move(pack)};
  }
  const bool has_room = has_allowance(request.holder.mount);
  std::set<Ino> with_room;
  const bool may_wrap = any_encrypted_pool(head_.cluster) != nullptr;
  std::map<Ino, Ino> made_in;
  const auto existing = [&](Ino ino) { return made_in.contains(ino) ? made_in[ino] : ino; };
  for (size_t i = 0; i < request.changes.size(); ++i) {
    const QueuedChange& change = request.changes[i];
    if (change.type == Type::MakeInode && (may_wrap || head_.cluster.map().pools.size() > 1)) {
      DFS_VALUE(const MakeInode made, decode<MakeInode>(change.request.bytes));
      const Ino directory = existing(made.at.in);
      made_in[change.ino] = directory;
    }
    if (change.type != Type::CommitWrites) continue;
    DFS_VALUE(CommitWrites writes, decode<CommitWrites>(change.request.bytes));
    DFS_CHECK(check_content(writes));
    if (writes.pack_offset != 0 && request.packs.empty()) {
      return Error{Code::invalid, "a change names a pack, and the batch has none"};
    }
    const At place{existing(writes.file.in)};
    const bool needs_room = !has_room && writes.content.bytes.size() > kTinyBytesMax;
    if (needs_room && with_room.insert(place.in).second) DFS_CHECK(check_room_for(place));
    if (!may_wrap || writes.content.bytes.empty()) continue;
    const PoolView pool = pool_at(head_.table, head_.cluster, place, authority_.asker());
    DFS_VALUE(const bool wrapped, wrap_writes(pool_keys_, pool, writes));
    if (!wrapped) continue;
    if (!prepared) prepared = request;
    prepared->changes[i].request.bytes = encode_row(writes);
  }
  return prepared ? encode(*prepared) : std::string();
}

Result<std::string> CommitRequests::prepare_put(const PutKey& request) {
  const bool has_check = !request.key_check.bytes.empty();
  if (has_check && head_.replica.level() < kBucketRulesLevel) {
    return Error{Code::unsupported, "SSE-C needs a newer version on all heads"};
  }
  if (request.stored.empty()) return std::string();
  const CommitFile& content = request.stored.front();
  if (content.content_wrapped) return Error{Code::invalid, "the head sets content_wrapped"};
  const ObjectId object = content.layout.object;
  if (object != 0) DFS_CHECK(grants_.check_upload_of(authority_.asker(), object, content.grant));
  DFS_CHECK(check_inline(content, request.name.path(), request.pool));
  DFS_CHECK(check_heads_know(head_, content.seal));
  if (!has_check) DFS_CHECK(pool_keys_.check_seal(content));
  if (object != 0 && has_whole_bands(content.layout)) {
    PutKey coded = request;
    CommitFile& stored = coded.stored.front();
    DFS_CHECK(name_shards(head_.cluster, stored.layout, stored.writes, stored.copies));
    return encode(coded);
  }
  if (has_check) return std::string();
  DFS_VALUE(std::string wrapped, pool_keys_.wrap_content(content));
  if (wrapped.empty()) return wrapped;
  PutKey prepared = request;
  DFS_VALUE(prepared.stored.front(), decode<CommitFile>(wrapped));
  return encode(prepared);
}

}  // namespace dfs
