// What the storage nodes really hold of a file, against what the monitor's record of it promises.
// Nothing is read but the nodes' lists of blocks, and the headers of some shards.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster.h"
#include "messages/doors/buckets.h"

namespace dfs {

enum class CopyState : uint8_t {
  good,     // as long as it must be, its checksum that of the others
  bad,      // found damaged by the node itself
  wrong,    // of another length or checksum than it must be
  missing,  // the node should have it, and has not
  filling,  // the same, of a node that is known to lack blocks
  silent,   // the node is down, or did not answer
};
const char* name_of(CopyState state);

struct CopyView {
  NodeId node = 0;
  CopyState state = CopyState::good;
  int64_t verified_ms = 0;  // of a good one: when all its bytes were last seen to be right
  uint32_t slot = 0;        // of a shard
};

struct BlockSurvey {
  uint32_t index = 0;
  GroupId group = 0;
  uint64_t length = 0;
  uint32_t crc32c = 0;           // of the good copies
  uint32_t wanted = 0;           // copies, by the pool
  std::vector<CopyView> copies;  // one for each holder of the group: members, then leaving ones
  ObjectId object = 0;           // a sliced file has several
  bool packed = false;           // the object is a pack, so other files share the block
  ErasureCode code = {};         // with it, `group` is a band, and `copies` are shards

  uint32_t good() const;  // copies, or what the good shards are worth
  uint32_t good_shards() const;
  uint64_t stored_length() const;  // on each node
  std::vector<NodeId> nodes_with(CopyState state) const;
  int64_t verified_ms() const;  // the oldest of the good copies; 0: unknown
};

struct FileSurvey {
  InodeInfo info;
  std::vector<BlockSurvey> blocks;  // none when the content is inline
  // The blocks' checksums together are the file's. Not known while a block has no good copy.
  bool checksum_right = true;
  Freshness freshness;
  bool confirmed = false;  // a second look has seen all its faults already (PackSurveys)

  bool complete() const;        // every block has as many good copies as wanted
  bool is_faultless() const;    // complete, no copy is bad or wrong, and the checksum is right
  uint32_t copies_min() const;  // good ones, of any block
  int64_t verified_ms() const;  // the oldest of all good copies; 0: unknown, or inline
};

// Remembers the surveys of packs, so that their files need not ask the nodes again. A pack with a
// fault gets one more survey, when a file asks for it after `pause`.
class PackSurveys {
 public:
  explicit PackSurveys(Duration pause) : pause_(pause) {}

  Task<Result<FileSurvey>> of(Bus* bus, Calls* calls, const ClusterMap* map, OpenFileReply pack);

 private:
  struct Known {
    std::optional<FileSurvey> survey;
    Instant surveyed;
    bool running = false;
  };

  const Duration pause_;
  std::map<ObjectId, Known> packs_;
  Signal ended_;
};

// Asks every holder of the file's groups that is up. `map` tells the pools. All that is pointed to
// must outlive the flow. `malformed` when the layout makes no sense.
Task<Result<FileSurvey>> survey(Bus* bus, Calls* calls, const ClusterMap* map,
                                OpenFileReply opened);
// The same for a file that may be sliced: the blocks of all its objects.
Task<Result<FileSurvey>> survey(Bus* bus, Calls* calls, const ClusterMap* map, OpenFileReply opened,
                                OpenFile request, PackSurveys* packs = nullptr);
// The same for a version in a bucket.
Task<Result<FileSurvey>> survey(Bus* bus, Calls* calls, const ClusterMap* map, KeyName version,
                                PackSurveys* packs = nullptr);

}  // namespace dfs
