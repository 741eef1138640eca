// The conversation "joined": changes of one user that wait at the same time share a log entry. The
// monitor answers. It needs feature level 9.
#pragma once

#include <string>
#include <vector>

#include "messages/message.h"

namespace dfs {

struct CommitFile;
struct DeleteKey;
struct PutKey;

inline constexpr uint32_t kJoinedLevel = 9;
inline constexpr size_t kJoinedChangesMax = 64;
// Of all requests together, as the sender has encoded them. The leader may wrap their content, and
// the log entry still fits.
inline constexpr size_t kJoinedBytesMax = kBodyBytesMax / 2;

// The path that a request changes. Empty if it must have a log entry of its own: uploads in parts,
// copies, directories, single versions, and changes with a fence.
std::string joinable_path(const CommitFile& request);
std::string joinable_path(const PutKey& request);
std::string joinable_path(const DeleteKey& request);

// Leaves out the fields that have their defaults, also in `stored` (encoding/sparse.h). The leader
// decodes each put three times.
std::string encode_sparse(const CommitFile& put);
std::string encode_sparse(const PutKey& put);

struct JoinedChange {
  Type type = Type::None;  // in the log, None stands for a change that the leader has refused
  Blob request = {};
  uint64_t trace = 0;
  DFS_FIELDS(type, request, trace)
};

struct JoinedReply {
  Type type = Type::None;  // None: the change was not applied
  Blob reply = {};
  DFS_FIELDS(type, reply)
};
struct ChangesJoined {
  std::vector<JoinedReply> replies = {};  // one for each change, in their order
  DFS_MESSAGE(ChangesJoined, replies)
};
// Applies requests that have a joinable_path() in one log entry, each by itself. A change is left
// out if it fails, or if an earlier one has changed the same file. The sender then sends it alone,
// and learns why. `unsupported` below feature level 9.
// One more change, the last, may be a CommitPack. A put without content then gets the member of its
// path. If the heads refuse the pack, they leave out all changes. The pack itself gets no reply.
struct JoinChanges {
  std::vector<JoinedChange> changes = {};
  bool removes = false;  // the leader sets it: all changes are DeleteKey, which a full disk takes
  using Reply = ChangesJoined;
  const char* invalid() const;
  DFS_MESSAGE(JoinChanges, changes, removes)
};

}  // namespace dfs
