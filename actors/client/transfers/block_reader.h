// Reads ranges of blocks from whichever replica gives good bytes first, or from shards.
#pragma once

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <memory>
#include <set>

#include "actors/client/transfers/block_writer.h"
#include "actors/client/transfers/cache_fill.h"
#include "actors/client/transfers/transfer.h"
#include "messages/blocks.h"
#include "messages/crypto/cipher.h"

namespace dfs {

struct BlockRange {
  uint32_t block = 0;
  uint64_t offset = 0;       // in the block
  uint32_t length = 0;       // at most kPartBytes
  uint64_t file_offset = 0;  // of its content in the file's
};

class BlockReader {
 public:
  BlockReader(Transfer& transfer, std::string path) : transfer_(transfer), path_(std::move(path)) {}

  // Takes the file's layout, routes and key, as OpenFile answered them.
  void begin(const OpenFileReply& opened);
  // From now on takes parts from `cached` where it has them, and gives others to `fill`. Either may
  // be null.
  void use_cache(std::shared_ptr<CachedObject> cached, CacheFill* fill);

  // Returns the bytes, checked against their checksum and, when `sink` is given, written there. Of
  // an encrypted file a range is a part or some frames, and what is returned its content, after its
  // tag was found right; tags are checked instead of the nodes' checksums. A silent replica is
  // hedged, a failed or corrupt one replaced. When all replicas fail it tries again, with fresh
  // routes the first time; fails with the last errors of each after the transfer's deadline, or at
  // once when every replica answered and none has good bytes.
  Task<Result<Part>> fetch(BlockRange range, std::shared_ptr<Sink> sink);

  // The same with one attempt at each replica, and without a question to the heads.
  Task<Result<Part>> fetch_once(BlockRange range);

  // A move has put the same content into another object. fetch() then fails with `conflict`.
  bool is_rewritten() const { return is_rewritten_ || (moved_ && moved_->is_rewritten()); }
  uint64_t bytes_cached() const { return bytes_cached_ + (moved_ ? moved_->bytes_cached() : 0); }
  uint32_t hedged() const { return hedged_ + (moved_ ? moved_->hedged() : 0); }
  uint32_t failed_over() const { return failed_over_ + (moved_ ? moved_->failed_over() : 0); }

 private:
  struct Race;
  struct Acceptance;
  struct Piece;
  class Restoring;
  using RacePointer = std::shared_ptr<Race>;
  struct Arrival {
    NodeId node = 0;
    uint32_t crc = 0;
    Payload payload;
    size_t entry = 0;  // of the race
  };
  // The replicas asked for one range. Requests that were given up stay in the race: a late answer
  // is as good as another.
  struct Race {
    struct Entry {
      NodeId node = 0;
      Link link;
      Instant sent{};    // or when bytes of the answer moved last
      size_t piece = 0;  // of a coded block
      uint32_t slot = 0;
      bool open = true;       // no answer yet
      bool given_up = false;  // silent for too long; not waited for
    };
    struct Over {
      RacePointer race;
      ~Over() {
        race->over = true;
        race->arrivals.clear();
      }
    };
    std::vector<Entry> entries;
    std::deque<Arrival> arrivals;
    std::map<NodeId, Error> failures;
    std::map<NodeId, std::string> missing;  // what nodes said that should have the block
    bool over = false;
    Signal changed;

    bool open_at(NodeId node) const {
      return std::any_of(entries.begin(), entries.end(),
                         [&](const Entry& entry) { return entry.node == node && entry.open; });
    }
    bool waiting() const {
      return std::any_of(entries.begin(), entries.end(),
                         [](const Entry& entry) { return entry.open && !entry.given_up; });
    }
  };

  uint32_t part_of(const BlockRange& range) const;
  Task<Result<Part>> from_cache(BlockRange range, std::shared_ptr<Sink> sink);
  std::vector<GroupMember> order_of(const BlockRange& range) const;
  std::vector<GroupMember> one_copy(std::vector<GroupMember> members) const;
  std::vector<GroupMember> without_failed(std::vector<GroupMember> members) const;
  Task<Result<Part>> round(BlockRange range, RacePointer race, std::shared_ptr<Sink> sink);
  Task<Result<Part>> round_of_copies(BlockRange range, RacePointer race,
                                     std::shared_ptr<Sink> sink);
  Task<void> ask(BlockRange range, RacePointer race, size_t entry, GroupMember member);
  Task<Result<Part>> accept(BlockRange range, Arrival arrival, std::shared_ptr<Sink> sink);
  Task<void> wait_a_little(RacePointer race);
  void judge_silence(Race& race);
  Task<void> confirm_silence(NodeId node, Link link);
  bool hedge_due(const Race& race) const;
  bool is_overdue(const Race::Entry& entry) const;
  void report_corrupt(const BlockRange& range, NodeId node, const std::string& why);
  Task<Result<void>> judge_missing(BlockRange range, RacePointer race);
  Task<Result<void>> reopen();
  void follow(const OpenFileReply& opened);
  Task<Result<bool>> renew_grant(RacePointer race, uint32_t opens, uint32_t* renewals);
  Error no_good_replica(const BlockRange& range, const Race& race) const;

  // block_reader_band.cc
  Task<Result<Part>> round_of_band(BlockRange range, RacePointer race, std::shared_ptr<Sink> sink);
  std::vector<Piece> pieces_of(const BlockRange& range) const;
  void keep_one_way(Piece& piece) const;
  bool is_doubtful(uint32_t block, const GroupMember& member) const;
  std::optional<GroupMember> next_for(uint32_t block, Piece& piece, size_t number,
                                      const Race& race) const;
  void take_shard(const BlockRange& range, Race& race, Piece& piece, Arrival arrival);
  Task<Result<Part>> join(BlockRange range, std::vector<Piece> pieces, std::shared_ptr<Sink> sink);

  Transfer& transfer_;
  std::string path_;
  std::shared_ptr<CachedObject> cached_;
  CacheFill* fill_ = nullptr;
  uint64_t bytes_cached_ = 0;
  Layout layout_;
  uint64_t stored_bytes_ = 0;  // of the object
  uint64_t restoring_bytes_ = 0;
  Signal restored_;
  std::shared_ptr<const PartCipher> cipher_;  // of an encrypted file
  Blob grant_;
  std::map<GroupId, GroupRoute> routes_;
  std::map<NodeId, uint32_t> asked_;           // requests without an answer yet
  std::set<std::pair<uint32_t, NodeId>> bad_;  // block and a node without a good copy of it
  uint32_t opens_ = 1;                         // how often the file was opened
  bool reopening_ = false;                     // one flow asks, the others wait
  Signal reopened_;
  bool may_be_dead_ = false;  // then a missing block is no sign of damage
  // It reads the object after a move to another pool. Rounds under way keep their layout.
  std::unique_ptr<BlockReader> moved_;
  std::array<uint64_t, 4> content_ = {};  // it tells one content of the path from another
  bool is_rewritten_ = false;
  uint32_t hedged_ = 0;
  uint32_t failed_over_ = 0;
};

}  // namespace dfs
