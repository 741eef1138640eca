// Linearizable reads that any head answers, so that the leader has less to do.
//
//   client → "monitor-local":  a local read → its reply | Error
//
// The broker passes the request to the head in its own process, or to any head if it has none. A
// follower asks the leader for a read index first (raft.h). If it answers with a retryable error,
// send the request to "monitor".
#pragma once

#include "messages/types.h"

namespace dfs {

inline constexpr const char* kLocalMonitor = "monitor-local";
// A client sends this many reads to one head before the next head has its turn. Requests that
// arrive together share a wake-up and a read index.
inline constexpr uint64_t kReadsInARow = 32;

// The answers to these requests come from the table alone, and not from the leader's memory.
constexpr bool is_local_read(Type type) {
  switch (type) {
    case Type::Stat:
    case Type::List:
    case Type::OpenFile:
    case Type::ResolvePath:
    case Type::GetXattrs:
    case Type::LookUp:
    case Type::ReadDirectory:
    case Type::ReadXattrs:
    case Type::ReadSlices:
    case Type::ReadSmallFiles:
    case Type::GetBucket:
    case Type::OpenKey:
    case Type::ListKeys:
      return true;
    default:
      return false;
  }
}

}  // namespace dfs
