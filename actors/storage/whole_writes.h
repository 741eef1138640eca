// Takes whole blocks from clients that know no codes (kWholeBand), and writes their shards as a
// client would, with the grant of the sender. The last part is answered when all shards are
// durable.
#pragma once

#include <deque>
#include <list>
#include <memory>
#include <optional>

#include "actors/client/band_store.h"
#include "actors/storage/membership.h"

namespace dfs::storage {

class WholeWrites {
 public:
  // Above these limits a block is `busy`. A block reserves the memory for its rows under way. One
  // user gets three quarters of each limit.
  static constexpr size_t kBlocksMax = 256;
  static constexpr uint64_t kMemoryMax = 512 << 20;

  WholeWrites(Bus& bus, Membership& membership, BandStore& bands, Duration idle_max)
      : bus_(bus), membership_(membership), bands_(bands), idle_max_(idle_max) {}

  // The grant has been checked. It was made for `uid`, where grants are needed.
  void on(const Envelope& request, const WriteBlock& part, std::optional<uint32_t> uid);
  void on(const Envelope& request, const AbortBlock& abort);
  void link_down(const Link& link);
  void stop();

 private:
  struct ArrivedPart {
    Envelope request;
    uint64_t offset = 0;
    BandStore::Bytes bytes;
  };
  struct WholeWrite {
    Envelope sender;
    WriteBlock first;
    std::optional<uint32_t> uid;
    uint64_t reserved = 0;
    uint64_t next_offset = 0;
    std::deque<ArrivedPart> parts;  // that the writer has not taken yet
    std::optional<Envelope> last;   // waits for the receipt
    std::optional<Error> error;
    Signal changed;

    bool is(ObjectId object, uint32_t index) const {
      return first.object == object && first.index == index;
    }
  };
  using WritePointer = std::shared_ptr<WholeWrite>;

  Result<void> take(const Envelope& request, const WriteBlock& part, std::optional<uint32_t> uid);
  Result<WritePointer> begin(const Envelope& request, const WriteBlock& part,
                             std::optional<uint32_t> uid);
  Result<void> check_room(std::optional<uint32_t> uid, uint64_t bytes, size_t blocks) const;
  Task<void> write(WritePointer block, CodedRoute band);
  Task<Result<BandStore::Bytes>> next_part(WritePointer block);
  void fail(const WritePointer& block, const Error& error);
  void fail_if(const std::function<bool(const WholeWrite&)>& chosen, const Error& error);

  Bus& bus_;
  Membership& membership_;
  BandStore& bands_;
  const Duration idle_max_;
  bool stopping_ = false;
  std::list<WritePointer> running_;
  // By upload. The parts that were on their way must name the node that has failed, too.
  std::deque<std::pair<uint64_t, Error>> failures_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::storage
