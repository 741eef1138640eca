#include "actors/monitor/mounts/streams.h"

#include <algorithm>

#include "actors/monitor/mounts/mount_sessions.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

std::string stream_key(StreamId stream) {
  return keys::with_u64(keys::kStream, stream);
}

struct StreamsLeft {
  size_t all = 0;
  size_t of_requester = 0;
};

// As much of a StreamRow as tells whose it is, and whether it is old.
struct StreamUse {
  std::string user;
  MountId mount = 0;
  int64_t used_ms = 0;
  DFS_FIELDS(user, mount, used_ms)
};

Result<StreamsLeft> forget_old_streams(VersionedRows& rows) {
  StreamsLeft left;
  const auto count = [&](const StreamUse& stream) {
    ++left.all;
    if (stream.user == rows.requester().user) ++left.of_requester;
  };
  std::vector<std::pair<std::string, StreamUse>> old;
  Result<void> read;
  const std::string prefix(1, keys::kStream);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    Result<StreamUse> stream = decode<StreamUse>(value);
    if (!stream) {
      read = stream.error();
    } else if (rows.time_ms() - stream->used_ms < kStreamKeptMs) {
      count(*stream);
    } else {
      old.emplace_back(key, std::move(*stream));
    }
    return read.ok();
  }));
  DFS_CHECK(read);
  for (const auto& [key, stream] : old) {
    DFS_VALUE(const auto session, rows.get<MountRow>(mount_key(stream.mount)));
    session ? count(stream) : rows.erase<StreamRow>(key);
  }
  return left;
}

// One token for others may serve all machines.
bool has_room_for_stream(const VersionedRows& rows, const StreamsLeft& streams) {
  const Requester& who = rows.requester();
  const bool has_large_limits = rows.level() >= kServersLevel;
  const bool is_free = who.admin || (has_large_limits && who.others != ForOthers::none);
  return streams.all < (has_large_limits ? kStreamsMax : kFormerStreamsMax) &&
         (is_free || streams.of_requester < kUserStreamsMax);
}

}  // namespace

bool StreamRow::take(Ino ino) {
  std::erase_if(numbers, [&](const InodeRange& range) { return range.end <= ino; });
  if (numbers.empty() || ino < numbers.front().first) return false;
  numbers.front().first = ino + 1;
  return true;
}

Result<StreamRow> begin_stream(VersionedRows& rows, MountId mount) {
  const Requester& who = rows.requester();
  DFS_VALUE(const MountRow session, session_of(rows, mount, who));
  if (who.read_only) {
    return Error{Code::denied, "the ticket is for reading alone", {{"reason", reason::kTicket}}};
  }
  DFS_VALUE(const StreamsLeft streams, forget_old_streams(rows));
  if (has_room_for_stream(rows, streams)) {
    StreamRow stream{who.user, who.below, mount};
    if (rows.level() >= kServersLevel) stream.path = session.path;
    return stream;
  }
  return Error{Code::too_large,
               "too many write-back mounts have run within a day; try again later"};
}

Result<StreamRow> stream_of(Rows& rows, StreamId stream, const Requester& who) {
  DFS_VALUE(auto row, rows.get<StreamRow>(stream_key(stream)));
  if (!row) return Error{Code::expired, "the heads no longer know the batches of this mount"};
  DFS_VALUE(const bool reaches, reaches_as_far(rows, who, row->below, row->path));
  if (row->user == who.user && reaches) return std::move(*row);
  return Error{Code::denied, "the batches belong to another ticket", {{"reason", reason::kTicket}}};
}

Result<void> store_stream(VersionedRows& rows, StreamId stream, StreamRow& row) {
  uint64_t left = 0;
  for (const InodeRange& range : row.numbers) left += range.end - range.first;
  if (left < kInodeRangeSize / 2) {
    DFS_VALUE(TreeRow tree, rows.require<TreeRow>(keys::tree()));
    row.numbers.push_back({tree.last_ino + 1, tree.last_ino + 1 + kInodeRangeSize});
    tree.last_ino += kInodeRangeSize;
    rows.put(keys::tree(), tree);
  }
  row.used_ms = rows.time_ms();
  rows.put(stream_key(stream), row);
  return {};
}

Result<void> end_stream(VersionedRows& rows, StreamId stream) {
  const Result<StreamRow> row = stream_of(rows, stream, rows.requester());
  if (row) rows.erase<StreamRow>(stream_key(stream));
  return row || row.code() == Code::expired ? Result<void>() : row.error();
}

}  // namespace dfs
