// What the head itself does for mounts and sliced files: questions, keys, grants and leases.
#include <algorithm>

#include "actors/monitor/callers.h"
#include "actors/monitor/inode_paths.h"
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/reads.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

template <Request R, class Read>
void Monitor::State::read_as_caller(const Envelope& envelope, const R& request, Read answer) {
  read(envelope, request,
       [answer, holder = asker](Rows& rows, const R& asked) -> Result<typename R::Reply> {
         DFS_VALUE(const Requester who, admit(rows, holder, asked.as));
         return answer(rows, asked, who);
       });
}

void Monitor::State::on(const Envelope& envelope, const LookUp& request) {
  read_as_caller(envelope, request, look_up);
}

void Monitor::State::on(const Envelope& envelope, const ReadDirectory& request) {
  read_as_caller(envelope, request, read_directory);
}

void Monitor::State::on(const Envelope& envelope, const ReadXattrs& request) {
  read_as_caller(envelope, request, read_xattrs);
}

void Monitor::State::on(const Envelope& envelope, const TestFileLock& request) {
  read_as_caller(envelope, request, test_file_lock);
}

void Monitor::State::on(const Envelope& envelope, const GetRoom& request) {
  RoomReply raw;
  for (const NodeView& node : cluster().map().nodes) {
    if (node.state != NodeState::up) continue;
    const Heartbeat* const heartbeat = members.last(node.node);
    raw.bytes += heartbeat != nullptr ? heartbeat->total_bytes : 0;
    raw.bytes_free += members.free_bytes(node.node).value_or(0);
  }
  read_as_caller(envelope, request,
                 [this, raw](Rows& rows, const GetRoom& asked, const Requester& who) {
                   return get_room(rows, asked, who, raw, replica.status());
                 });
}

void Monitor::State::on(const Envelope& envelope, const ListMounts& request) {
  read(envelope, request, [who = asker](Rows& rows, const ListMounts& asked) {
    return list_mounts(rows, asked, who);
  });
}

// Linearizable like any read: a leader that was deposed without its knowledge renews nothing.
void Monitor::State::on(const Envelope& envelope, const RenewMount& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const RenewMount& asked) {
    Result<RenewMountReply> reply = news_for(rows, asked, who);
    if (!reply) return reply;
    reign.mounts.renew(asked.mount);
    reply->lease_ms = static_cast<uint32_t>(settings.mount_lease / std::chrono::milliseconds(1));
    return reply;
  });
}

void Monitor::State::tick_mounts() {
  reign.mount_timer = bus.after(settings.mount_lease / kLeaseTicks, [this] { tick_mounts(); });
  reign.mounts.tick();
  sweep_for_mounts();
  if (!reign.mounts.complete()) return;
  const auto sessions = Rows(table).first_keys(std::string(1, keys::kMount), kMountsMax);
  if (!sessions) return;
  for (const std::string& key : *sessions) {
    const MountId mount = read_u64(key, 1);
    if (reign.mounts.holds(mount)) continue;
    propose(ExpireMount{mount}, [this](const Result<Outcome>& outcome) {
      if (!outcome) command_failed("ExpireMount", outcome.error());
    });
  }
}

Unwrap Monitor::State::unwrapper(Rows& rows) const {
  return [this, &rows](const auto& purpose, const auto& wrapped) -> Result<std::string> {
    DFS_VALUE(const WrappingKey key, pool_key(rows, wrapped_with(wrapped)));
    return unwrap(key, purpose, wrapped);
  };
}

void Monitor::State::grant_reading(SliceList& list, const Requester& who) {
  for (ObjectView& object : list.objects) {
    object.grant = grant_for(object.layout.object, BlockRight::read, who);
  }
}

Result<SliceList> Monitor::State::slices_for(Rows& rows, const ReadSlices& request,
                                             const Requester& who) {
  const Unwrap open = unwrapper(rows);
  if (request.file.in != kRootIno && !request.at.is_now()) {
    // A permit does not tell since when its holder may read. So the rights of then decide.
    Requester reader = who;
    reader.open_ino = 0;
    PastRows then(rows.table(), request.at, replica.applied());
    DFS_VALUE(SliceList list, read_slices(then, cluster(), request, reader, open));
    DFS_CHECK(then.check_known(list.path));
    return list;
  }
  return answer_at(rows, request.at, request.file.path, replica.applied(),
                   [&](Rows& then) { return read_slices(then, cluster(), request, who, open); });
}

void Monitor::State::on(const Envelope& envelope, const ReadSlices& request) {
  const auto answer = [this](Rows& rows, const ReadSlices& asked, const Requester& who) {
    Result<SliceList> list = slices_for(rows, asked, who);
    if (list) grant_reading(*list, who);
    return list;
  };
  read_as_caller(envelope, request, answer);
}

// A small file whose bytes are all on the heads comes with the answer, so every client can read it.
Result<void> Monitor::State::open_sliced(Rows& rows, const OpenFile& request, const Requester& who,
                                         OpenFileReply& reply) {
  InodeInfo& info = reply.info;
  if (info.size <= kSmallWriteBytesMax) {
    const ReadSlices all{
        {kRootIno, request.path}, {}, {0, info.size}, 0, request.stale, request.at};
    DFS_VALUE(const SliceList list, slices_for(rows, all, who));
    if (list.objects.empty() && list.until >= info.size) {
      std::string& content = reply.content.bytes;
      content.resize(info.size);
      for (const SliceView& slice : list.slices) {
        content.replace(slice.range.offset, slice.range.length, slice.bytes.bytes);
      }
      info.sliced = false;
      return {};
    }
  }
  if (request.slices) return {};
  return error_at(Code::unsupported,
                  "the file was written in parts, and this client reads whole objects only; use a "
                  "newer client",
                  request.path);
}

// The request as the log is to have it; empty when that is just as it came.
Result<std::string> Monitor::State::prepare_writes(const CommitWrites& request) {
  if (request.content_wrapped) return Error{Code::invalid, "the head sets content_wrapped"};
  for (const StoredObject& object : request.objects) {
    DFS_CHECK(check_upload_of(asker, object.layout.object, object.grant));
    DFS_CHECK(check_seal(upload_in(request, request.file.path)));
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
      name ? pool_or_default(*name) : *std::find_if(pools.begin(), pools.end(), encrypts);
  if (!pool.encrypted) return std::string();
  DFS_VALUE(const WrappingKey key, key_of(rows, pool));
  wrapped.content.bytes = wrap(key, kContentPurpose, request.content.bytes, settings.random_bytes);
  wrapped.content_wrapped = true;
  return encode(wrapped);
}

void Monitor::State::on(const Envelope& envelope, const CommitWrites& request) {
  // Like a head of an earlier version. The client then writes the whole file.
  if (replica.level() < machine.level_of(CommitWrites::kType)) {
    return refuse(envelope, Error{Code::unsupported, "some heads run an earlier version"});
  }
  Result<std::string> prepared = prepare_writes(request);
  if (!prepared) return refuse(envelope, prepared.error());
  if (prepared->empty()) return change(envelope);
  propose_for(
      envelope, CommitWrites::kType, std::move(*prepared),
      [this](const Envelope& origin, const Result<Outcome>& outcome) { answer(origin, outcome); });
}

}  // namespace dfs
