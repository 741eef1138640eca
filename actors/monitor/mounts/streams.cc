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

Result<StreamsLeft> forget_old_streams(VersionedRows& rows) {
  DFS_VALUE(const auto all, rows.first_keys(std::string(1, keys::kStream), kStreamsMax));
  StreamsLeft left;
  for (const std::string& key : all) {
    DFS_VALUE(const StreamRow row, rows.require<StreamRow>(key));
    if (rows.time_ms() - row.used_ms >= kStreamKeptMs) {
      DFS_VALUE(const auto session, rows.get<MountRow>(mount_key(row.mount)));
      if (!session) {
        rows.erase<StreamRow>(key);
        continue;
      }
    }
    ++left.all;
    if (row.user == rows.requester().user) ++left.of_requester;
  }
  return left;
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
  if (streams.all < kStreamsMax && (who.admin || streams.of_requester < kUserStreamsMax)) {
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
