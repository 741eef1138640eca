// The conversation "archive": storage nodes keep the data of the heads (actors/archive/README.md).
//
//   leader ⇒ topic "heartbeat/heads":  HeadsMark, twice a second
//   storage → monitor:                 NodeReport (one way)
//   head → storage/N:                  ListArchive → ArchiveFiles;  ReadArchive → ArchiveBytes
//                                      WriteArchive, DropArchive → ArchiveChanged
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

inline constexpr const char* kHeadsMarkTopic = "heartbeat/heads";
inline constexpr size_t kArchiveNameBytesMax = 80;
inline constexpr size_t kOtherProofsBytesMax = 1024;
inline constexpr size_t kArchiveSecretBytesMax = 32;
// Each restore begins a new incarnation of the cluster, with a range of numbers of its own.
inline constexpr uint64_t kIncarnationsMax = 4096;

inline const char* bad_archive_name(std::string_view name) {
  const size_t dot = name.find('.');
  const bool good =
      name.size() <= kArchiveNameBytesMax && dot != 0 && dot != name.npos &&
      name.find_first_not_of("0123456789abcdef-") == dot &&
      (name.substr(dot) == ".base" || name.substr(dot) == ".log" || name.substr(dot) == ".part");
  return good ? nullptr : "this is no name of a file of the archive";
}

// How far the log of the heads has come. Nodes remember it, and so recognize an old copy.
struct HeadsMark {
  std::string cluster;
  uint64_t incarnation = 0;
  uint64_t reign = 0;  // random; each leader takes a new one
  LogIndex since = 0;  // the first entry of that leader
  LogIndex index = 0;
  bool restored = false;   // a restore began this incarnation, and no rebuild
  Blob proof = {};         // only heads can make it
  bool asks = false;       // the leader waits for a report; the proof leaves this out
  Blob other_proofs = {};  // by the other sealing keys, for a head that has missed a change
  // The proof leaves these out too (actors/monitor/rescue.md).
  MemberId last_voter = 0;     // the highest number among the voters
  MemberId only_voter = 0;     // the leader, if no other head votes
  MemberId next_voter = 0;     // then: the lowest number that a further voter can have
  bool lost = false;           // no leader sends it: that only voter rescues its files
  ObjectId foreign_below = 0;  // a node notes this for itself; see LeaveTimeline
  // The other mark is of an only voter, and this leader comes from a later time of the cluster.
  // If that head still leads, it is a copy from the past.
  bool has_outgrown(const HeadsMark& known) const {
    if (known.only_voter == 0 || reign == known.reign) return false;
    if (incarnation != known.incarnation) return incarnation > known.incarnation;
    return last_voter >= known.next_voter;
  }
  // A leader has all entries of the leaders before it, so it begins behind them.
  bool may_follow(const HeadsMark& known) const {
    if (incarnation != known.incarnation) return incarnation > known.incarnation;
    return reign == known.reign || since > known.index;
  }
  const char* invalid() const {
    if (cluster.size() > 32 || proof.bytes.size() > kArchiveSecretBytesMax ||
        other_proofs.bytes.size() > kOtherProofsBytesMax)
      return "a field is long";
    return incarnation >= kIncarnationsMax ? "the incarnation is above 4095" : nullptr;
  }
  static constexpr size_t kFieldsWrittenAlways = 9;
  DFS_MESSAGE(HeadsMark, cluster, incarnation, reign, since, index, restored, proof, asks,
              other_proofs, last_voter, only_voter, next_voter, lost, foreign_below)
};

// A node tells what it remembers: to a new leader, to one that is behind, and while it hears none.
// It needs no ticket, because a head that restores its cluster knows no node yet.
struct NodeReport {
  std::string cluster;
  std::string uuid;
  NodeId node = 0;
  std::string endpoint;
  std::string key = {};  // of the connection, as in Join
  HeadsMark mark = {};
  bool has_archive = false;
  Blob secret = {};  // whoever shows it may read the archive of this node
  const char* invalid() const {
    if (cluster.size() > 32 || uuid.size() > 32 || key.size() > 64) return "an id is long";
    if (endpoint.size() > kAddressBytesMax) return "endpoint is long";
    return secret.bytes.size() > kArchiveSecretBytesMax ? "secret is long" : mark.invalid();
  }
  DFS_MESSAGE(NodeReport, cluster, uuid, node, endpoint, key, mark, has_archive, secret)
};

struct ArchiveFile {
  std::string name;
  uint64_t bytes = 0;
  DFS_FIELDS(name, bytes)
};
// By name.
struct ArchiveFiles {
  std::vector<ArchiveFile> files;
  bool more = false;
  DFS_MESSAGE(ArchiveFiles, files, more)
};
// Lists up to 1000 files. It needs a pass, or the secret of a NodeReport.
struct ListArchive {
  std::string after = {};
  Blob secret = {};
  using Reply = ArchiveFiles;
  DFS_MESSAGE(ListArchive, after, secret)
};

// The payload has up to 1 MiB. It is empty at the end of the file.
struct ArchiveBytes {
  DFS_MESSAGE(ArchiveBytes)
};
// Reads a file of the archive. The node makes the file durable before it gives its first byte.
struct ReadArchive {
  std::string name;
  uint64_t offset = 0;
  Blob secret = {};
  using Reply = ArchiveBytes;
  const char* invalid() const { return bad_archive_name(name); }
  DFS_MESSAGE(ReadArchive, name, offset, secret)
};

// The node has changed its archive.
struct ArchiveChanged {
  DFS_MESSAGE(ArchiveChanged)
};
// Appends the payload to a file. Errors: `conflict` unless the file ends at `offset`, `no_space`,
// and `fenced` if the node knows a later leader.
struct WriteArchive {
  HeadsMark writer;
  std::string name;
  uint64_t offset = 0;
  bool sync = false;
  std::string new_name = {};  // not empty: the file is complete, and gets this name
  using Reply = ArchiveChanged;
  const char* invalid() const {
    if (const char* why = writer.invalid()) return why;
    if (const char* why = bad_archive_name(name)) return why;
    return new_name.empty() ? nullptr : bad_archive_name(new_name);
  }
  DFS_MESSAGE(WriteArchive, writer, name, offset, sync, new_name)
};
// Removes files of the archive, in this order. Error: `fenced`.
struct DropArchive {
  HeadsMark writer;
  std::vector<std::string> names;
  using Reply = ArchiveChanged;
  const char* invalid() const {
    if (names.size() > kListEntriesMax) return "more than 1000 names";
    const auto bad = std::find_if(names.begin(), names.end(), bad_archive_name);
    return bad == names.end() ? writer.invalid() : bad_archive_name(*bad);
  }
  DFS_MESSAGE(DropArchive, writer, names)
};

}  // namespace dfs
