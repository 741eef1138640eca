// Decides when a pack pays and which files may share one, and sends packs
// (actors/monitor/packs.md). All writers of a client use it. Their PackRules hold the differences.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/client/client.h"
#include "actors/client/pack_store.h"
#include "actors/client/transfers/change_joiner.h"

namespace dfs {

struct PackRules {
  // A pack pays from so many members and bytes on. Fewer bytes wait on the heads for others.
  size_t members_min = 2;
  uint64_t bytes_min = 0;
  bool repeats_paths = false;  // the commit grows by each path, so the bytes must pay for that too
  // How long send() waits for storage nodes that make no progress, if not as its options say.
  std::optional<Duration> silence_max = {};
  Duration store_max = {};  // how long store() may take
  Duration pause = {};      // of a pool, after note_failure()
};

// `put -r` and `sync` have many files at hand, and wait for the nodes like any put.
inline constexpr PackRules kPacksOfTrees{.bytes_min = 128 * 1024};
// Each joined put has a client that waits. The heads take fewer bytes with less work.
inline constexpr PackRules kPacksOfJoinedPuts{.bytes_min = ChangeJoiner::kLargeBytes,
                                              .repeats_paths = true,
                                              .store_max = std::chrono::seconds(1),
                                              .pause = std::chrono::seconds(10)};
// A mount packs what one commit cannot carry, even a single file. No pool may stop its queue.
inline constexpr PackRules kPacksOfMounts{.members_min = 1,
                                          .bytes_min = kSmallWriteBytesMax + 1,
                                          .silence_max = std::chrono::seconds(2),
                                          .pause = std::chrono::seconds(30)};

// Content that could become a member.
struct PackCandidate {
  uint64_t bytes = 0;
  std::string_view path = {};
  Ino top = 0;  // for a mount: the directory of its lease, which has one pool
};

class PackSender {
 public:
  // Counts the members of one pack.
  class Fill {
   public:
    // `by_directory`: two directories may belong to two pools, so they share no pack.
    explicit Fill(bool by_directory = false) : by_directory_(by_directory) {}

    // A pack must not mix pools. An empty one takes any.
    bool is_same_pool(const PackCandidate& next) const;
    // With `next`, the pack stays within its size and within the limits of one CommitPack.
    bool has_room_for(const PackCandidate& next) const;
    bool is_full() const { return bytes_ >= kPackBytes; }
    void add(const PackCandidate& next);

   private:
    friend class PackSender;
    bool by_directory_;
    std::string directory_;  // of the first member
    Ino top_ = 0;            // likewise
    size_t members_ = 0;
    uint64_t bytes_ = 0;
    size_t path_bytes_ = 0;
  };
  struct Failure {
    std::string why;
    Instant tries_again;
  };

  explicit PackSender(const PackRules& rules) : rules_(rules) {}

  static bool may_be_member(uint64_t bytes) {
    return bytes > kTinyBytesMax && bytes <= kPackedFileBytesMax;
  }
  // By an answer of the heads: two directories may belong to two pools.
  static bool keeps_directories_apart(const Result<Packing>& packing) {
    return !packing || !packing->on || packing->many_pools;
  }
  // Spreads the candidates over packs, and returns their positions. A directory keeps its order.
  static std::deque<std::vector<size_t>> spread(std::span<const PackCandidate> all,
                                                bool by_directory);
  bool pays(const Fill& fill) const;
  bool pays(std::span<const PackCandidate> all) const;

  // Uploads the pack, and calls the commit of the order.
  Task<Result<TransferReport>> send(Workbench bench, PackOrder order,
                                    TransferOptions options) const;
  // Only uploads the pack, for a commit that comes later. It ignores the commit of the order.
  Task<Result<WrittenPack>> store(Workbench bench, PackOrder order) const;

  // The pools that have taken no upload since a failure. A writer that knows no pools uses "".
  const std::map<std::string, Failure>& failures() const { return failures_; }
  bool is_paused(const std::string& pool, Instant now) const;
  void note_failure(const std::string& pool, const Error& why, Instant now);
  void note_success(const std::string& pool) { failures_.erase(pool); }

 private:
  const PackRules rules_;
  std::map<std::string, Failure> failures_;
};

}  // namespace dfs
