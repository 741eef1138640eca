// The conversation "probe": a server sends a few bytes through its own doors to a disk, and back.
//
//   gateway → the node of the same server:  ProbeDisk → ProbedBytes
#pragma once

#include <string>

#include "messages/message.h"

namespace dfs {

inline constexpr size_t kProbeBytesMax = 64;

// What the disk gave back.
struct ProbedBytes {
  Blob bytes;
  DFS_NUMBERED_MESSAGE(ProbedBytes, 545, bytes)
};
// Makes a node write, sync, read and remove these bytes. Errors: `denied`, `busy`, and those of the
// disk.
struct ProbeDisk {
  Blob secret;
  Blob bytes = {};
  using Reply = ProbedBytes;
  const char* invalid() const {
    const bool is_long =
        secret.bytes.size() > kProbeBytesMax || bytes.bytes.size() > kProbeBytesMax;
    return is_long ? "secret or bytes is long" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(ProbeDisk, 544, secret, bytes)
};

// A node tells this only to the gateway of its own process.
struct ProbeTarget {
  std::string endpoint = {};  // empty: the node has not joined yet
  std::string address = {};
  Blob secret = {};
};

}  // namespace dfs
