#include "actors/monitor/secrets/pool_keys.h"

#include <algorithm>
#include <cstdio>

#include "actors/monitor/tree/tree.h"
#include "messages/crypto/customer_key.h"

namespace dfs {

namespace {

std::string key_in_hex(KeyId id) {
  char text[17];
  std::snprintf(text, sizeof text, "%016llx", static_cast<unsigned long long>(id));
  return text;
}

// The server key has the same id with each sealing.key.
Result<std::string> unwrap_secret(const WrappingKey& key, std::string_view purpose,
                                  std::string_view wrapped) {
  Result<std::string> bare = unwrap(key, purpose, wrapped);
  if (bare || key.id != kServerKeyId) return bare;
  return Error{Code::io_error,
               "S3 encrypted this (SSE-S3) while the heads had another sealing.key; give every "
               "head that key"};
}

}  // namespace

KeptKey PoolKeys::keep(const WrappingKey& key) const {
  if (master_.empty()) return {key.id, Blob{key.bytes}, false};
  return {key.id,
          Blob{wrap(key_of_keys(master_), pool_key_purpose(key.id), key.bytes, random_bytes_)},
          true};
}

KeptKey PoolKeys::make_pool_key() const {
  return keep({make_key_id(random_bytes_), random_bytes_(kKeyBytes)});
}

Result<WrappingKey> PoolKeys::pool_key(Rows& rows, KeyId id) const {
  if (id == kServerKeyId) {
    if (has_server_key()) return server_key_of(master_);
    return Error{Code::unsupported,
                 "server-side encryption needs a sealing.key on the heads, or an encrypted pool "
                 "(dfsctl setattr --pool)"};
  }
  auto row = rows.get<PoolKeyRow>(keys::pool_key(id));
  if (!row) return row.error();
  const std::string name = "the pool key " + key_in_hex(id);
  if (!*row) {
    return Error{Code::not_found,
                 name +
                     " is not known to this cluster; if it was exported, dfsctl pool "
                     "import-key makes it known again",
                 {{"key", key_in_hex(id)}}};
  }
  if (!(*row)->wrapped) return WrappingKey{id, std::move((*row)->key.bytes)};
  const std::string how = "give every head the same sealing.key in its --keys directory";
  if (master_.empty()) {
    return Error{Code::io_error,
                 name + " is wrapped, and this head has no key for it; " + how,
                 {{"key", key_in_hex(id)}}};
  }
  auto bare = unwrap(key_of_keys(master_), pool_key_purpose(id), (*row)->key.bytes);
  if (bare) return WrappingKey{id, std::move(*bare)};
  return Error{
      Code::io_error, name + " cannot be opened by this head; " + how, {{"key", key_in_hex(id)}}};
}

Result<WrappingKey> PoolKeys::key_of(Rows& rows, const PoolView& pool) const {
  auto row = rows.require<PoolRow>(keys::pool(pool.name));
  if (!row) return row.error();
  return pool_key(rows, row->key);
}

Result<Blob> PoolKeys::wrap_key(const PlanFile& request, const PoolView& pool,
                                ObjectId object) const {
  const bool by_server_key = !pool.encrypted && request.encrypts && !request.pack;
  if (!pool.encrypted && !by_server_key) return Blob{};
  if (request.key.bytes.empty()) {
    return Error{Code::unsupported,
                 "pool " + shown(pool.name) +
                     " is encrypted, which this client knows nothing of; use a newer one",
                 {{"pool", pool.name}}};
  }
  Rows rows(table_);
  // Only heads and administrators may name the pool of a pack.
  const bool names_key = request.pack && !request.pool.empty() && request.pool_key != 0;
  const KeyId named = by_server_key ? kServerKeyId : names_key ? request.pool_key : 0;
  const auto key = named != 0 ? pool_key(rows, named) : key_of(rows, pool);
  if (!key) return key.error();
  return Blob{wrap(*key, object_key_purpose(object), request.key.bytes, random_bytes_)};
}

Result<std::string> PoolKeys::wrap_bytes(const PoolView& pool, const std::string& bytes) const {
  Rows rows(table_);
  DFS_VALUE(const WrappingKey key, key_of(rows, pool));
  return wrap(key, kContentPurpose, bytes, random_bytes_);
}

Result<std::string> PoolKeys::wrap_content(const CommitFile& request) const {
  const std::vector<PoolView>& pools = cluster_.map().pools;
  const bool any = std::any_of(pools.begin(), pools.end(), [](auto& p) { return p.encrypted; });
  if (!any || request.layout.object != 0 || request.content.bytes.empty()) return std::string();
  Rows rows(table_);
  const auto name = pool_for(rows, first_missing(rows, request.path));
  // The commit itself says what is wrong with the path.
  if (!name) return std::string();
  const PoolView& pool = cluster_.pool_or_default(*name);
  if (!pool.encrypted) return std::string();
  CommitFile wrapped = request;
  DFS_VALUE(wrapped.content.bytes, wrap_bytes(pool, request.content.bytes));
  wrapped.content_wrapped = true;
  return encode(wrapped);
}

// A file whose key nobody can open would be lost when its writer ends.
Result<void> PoolKeys::check_seal(const CommitFile& request) const {
  if (request.seal.cipher == Cipher::none) return {};
  Rows rows(table_);
  const std::string& wrapped = request.seal.key.bytes;
  const auto key = pool_key(rows, wrapped_with(wrapped));
  if (!key) return key.error();
  const auto bare = unwrap(*key, object_key_purpose(request.layout.object), wrapped);
  if (bare) return {};
  return Error{Code::invalid,
               "the key of " + shown(request.path) + " is not the one that was planned for it",
               {{"path", request.path}}};
}

Result<void> PoolKeys::unwrap_content(Rows& rows, const std::string& path,
                                      OpenFileReply& reply) const {
  if (!reply.info.encrypted) return {};
  if (has_customer_key(reply.seal)) {
    reply.seal.key.bytes.assign(kKeyBytes, '\0');
    return {};
  }
  const bool is_object = reply.info.object != 0;
  std::string& wrapped = is_object ? reply.seal.key.bytes : reply.content.bytes;
  auto key = pool_key(rows, wrapped_with(wrapped));
  if (!key) return key.error();
  auto bare = unwrap_secret(
      *key, is_object ? object_key_purpose(reply.info.object) : std::string(kContentPurpose),
      wrapped);
  if (!bare) {
    return Error{Code::corrupt,
                 "what the heads keep of " + shown(path) + " does not open: " + bare.error().text,
                 {{"path", path}}};
  }
  wrapped = std::move(*bare);
  return {};
}

Unwrap PoolKeys::unwrapper(Rows& rows) const {
  return [this, &rows](const auto& purpose, const auto& wrapped) -> Result<std::string> {
    DFS_VALUE(const WrappingKey key, pool_key(rows, wrapped_with(wrapped)));
    return unwrap_secret(key, purpose, wrapped);
  };
}

Result<PoolKeyList> PoolKeys::export_keys(Rows& rows, const ExportPoolKeys& request) const {
  PoolKeyList list;
  const PoolView* const wanted = cluster_.pool_named(request.pool);
  if (!request.pool.empty() && wanted == nullptr) {
    return Error{Code::not_found, "pool " + shown(request.pool) + " does not exist"};
  }
  std::vector<KeyId> ids;
  const std::string prefix(1, keys::kPoolKey);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto) {
    ids.push_back(read_u64(key, 1));
    return ids.size() < kBatchMax;
  }));
  for (const KeyId id : ids) {
    auto row = rows.require<PoolKeyRow>(keys::pool_key(id));
    if (!row) return row.error();
    const PoolView& pool = cluster_.pool(row->pool);
    if (wanted != nullptr && pool.id != wanted->id) continue;
    auto key = pool_key(rows, id);
    if (!key) return key.error();
    auto its = rows.require<PoolRow>(keys::pool(pool.name));
    if (!its) return its.error();
    list.keys.push_back({id, pool.name, Blob{key->bytes}, its->key == id, row->created_ms});
  }
  if (wanted != nullptr && list.keys.empty()) {
    return Error{Code::invalid, "pool " + shown(request.pool) + " is not encrypted"};
  }
  return list;
}

Result<ImportPoolKeys> PoolKeys::keep_imported(const ImportPoolKeys& request) const {
  ImportPoolKeys kept;
  Rows rows(table_);
  for (const PoolKeyView& key : request.keys) {
    const auto known = pool_key(rows, key.id);
    if (known && known->bytes != key.key.bytes) {
      return Error{
          Code::conflict,
          "the pool key " + key_in_hex(key.id) + " is another one here; nothing was imported",
          {{"key", key_in_hex(key.id)}}};
    }
    kept.kept.push_back(keep({key.id, key.key.bytes}));
  }
  return kept;
}

}  // namespace dfs
