// Before content goes into the log, the head checks the grant of its upload, and wraps the bytes
// of encrypted pools.
#include <algorithm>

#include "actors/monitor/monitor_state.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/operations.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

void Monitor::State::on(const Envelope& envelope, const CommitFile& request) {
  if (!has_fence(envelope, request.path, request.fence, request.fence_proof)) return;
  commit(envelope, prepare_file(request));
}

void Monitor::State::on(const Envelope& envelope, const CommitWrites& request) {
  // Like a head of an earlier version. The client then writes the whole file.
  if (replica.level() < machine.level_of(CommitWrites::kType)) {
    return refuse(envelope, Error{Code::unsupported, "some heads run an earlier version"});
  }
  commit(envelope, prepare_writes(request));
}

void Monitor::State::on(const Envelope& envelope, const PutKey& request) {
  commit(envelope, prepare_put(request));
}

void Monitor::State::commit(const Envelope& envelope, Result<std::string> prepared) {
  if (!prepared) return refuse(envelope, prepared.error());
  if (prepared->empty()) return change(envelope);
  change_with(envelope, envelope.header.type, std::move(*prepared));
}

Result<std::string> Monitor::State::prepare_file(const CommitFile& request) {
  const ObjectId object = request.layout.object;
  if (object != 0) DFS_CHECK(grants.check_upload_of(asker, object, request.grant));
  if (request.content_wrapped) {
    return Error{Code::invalid, "content_wrapped is filled in by the head"};
  }
  DFS_CHECK(pool_keys.check_seal(request));
  return pool_keys.wrap_content(request);
}

Result<std::string> Monitor::State::prepare_writes(const CommitWrites& request) {
  if (request.content_wrapped) return Error{Code::invalid, "the head sets content_wrapped"};
  for (const StoredObject& object : request.objects) {
    DFS_CHECK(grants.check_upload_of(asker, object.layout.object, object.grant));
    DFS_CHECK(pool_keys.check_seal(upload_in(request, request.file.path)));
  }
  if (request.content.bytes.empty()) return std::string();
  if (crc32c(request.content.bytes) != request.crc32c) {
    return Error{Code::corrupt, "the content does not match its checksum; nothing was written"};
  }
  const std::vector<PoolView>& pools = cluster().map().pools;
  const auto encrypts = [](const PoolView& pool) { return pool.encrypted; };
  if (std::none_of(pools.begin(), pools.end(), encrypts)) return std::string();
  Rows rows(table);
  CommitWrites wrapped = request;
  const Result<Located> file = locate(rows, request.file, with_all_rights(asker));
  const Result<std::string> name = file ? pool_of_file(rows, *file) : file.error();
  // The log entry says what is wrong with the file. It must not have the bytes in clear either.
  const PoolView pool =
      name ? cluster().pool_or_default(*name) : *std::find_if(pools.begin(), pools.end(), encrypts);
  if (!pool.encrypted) return std::string();
  DFS_VALUE(wrapped.content.bytes, pool_keys.wrap_bytes(pool, request.content.bytes));
  wrapped.content_wrapped = true;
  return encode(wrapped);
}

Result<std::string> Monitor::State::prepare_put(const PutKey& request) {
  if (request.stored.empty()) return std::string();
  const CommitFile& content = request.stored.front();
  if (content.content_wrapped) return Error{Code::invalid, "the head sets content_wrapped"};
  const ObjectId object = content.layout.object;
  if (object != 0) DFS_CHECK(grants.check_upload_of(asker, object, content.grant));
  DFS_CHECK(pool_keys.check_seal(content));
  DFS_VALUE(std::string wrapped, pool_keys.wrap_content(content));
  if (wrapped.empty()) return wrapped;
  PutKey prepared = request;
  DFS_VALUE(prepared.stored.front(), decode<CommitFile>(wrapped));
  return encode(prepared);
}

}  // namespace dfs
