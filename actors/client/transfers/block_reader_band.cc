// Reads a range of a coded block. Each piece of it lies in one cell, on one node. If that node
// fails or is slow, the same range of `data` other shards gives the piece.
#include <algorithm>

#include "actors/client/transfers/block_reader.h"
#include "messages/encoding/crc32c.h"
#include "messages/erasure/cells.h"
#include "messages/erasure/parity.h"

namespace dfs {

namespace {
constexpr uint64_t kRestoringBytesMax = 48 << 20;  // of other shards, for one reader
constexpr uint64_t kJoinedHereBytes = 128 << 10;   // a job of the pool would cost more
}  // namespace

struct BlockReader::Piece {
  CellRange range;
  std::deque<GroupMember> own;     // holders of its slot that were not asked yet, the best first
  std::deque<GroupMember> others;  // likewise, of the other slots
  std::map<uint32_t, Payload> shards = {};  // good answers, by slot

  bool is_known(ErasureCode code) const {
    return shards.contains(range.slot) || shards.size() >= code.data;
  }

  void write_to(ErasureCode code, uint8_t* out) const {
    if (const auto direct = shards.find(range.slot); direct != shards.end()) {
      std::copy_n(direct->second.data(), range.length, out);
      return;
    }
    std::vector<ShardBytes> known;
    for (const auto& [slot, bytes] : shards) known.push_back({slot, bytes.data()});
    restore_shard(code, std::span(known).first(code.data), range.slot, out, range.length);
  }
};

// Counts the memory of one round that reads other shards.
class BlockReader::Restoring {
 public:
  Restoring(BlockReader& reader, uint64_t bytes) : reader_(reader), bytes_(bytes) {
    reader_.restoring_bytes_ += bytes_;
  }
  Restoring(const Restoring&) = delete;
  Restoring& operator=(const Restoring&) = delete;
  ~Restoring() {
    reader_.restoring_bytes_ -= bytes_;
    reader_.restored_.notify();
  }

 private:
  BlockReader& reader_;
  const uint64_t bytes_;
};

bool BlockReader::is_doubtful(uint32_t block, const GroupMember& member) const {
  return bad_.contains({block, member.node}) || transfer_.health.failed(member.node) ||
         !member.up || transfer_.health.is_slow(member.node);
}

std::vector<BlockReader::Piece> BlockReader::pieces_of(const BlockRange& range) const {
  const uint64_t begin = range.block * layout_.block_bytes;
  const Cells cells(layout_.code, std::min(layout_.block_bytes, stored_bytes_ - begin));
  const std::vector<GroupMember> order = order_of(range);
  std::vector<Piece> pieces;
  for (const CellRange& cell : cells.of_range(range.offset, range.length)) {
    Piece& piece = pieces.emplace_back(Piece{cell, {}, {}});
    for (const GroupMember& member : order) {
      if (member.slot >= layout_.code.slots()) continue;
      (member.slot == cell.slot ? piece.own : piece.others).push_back(member);
    }
    if (transfer_.options.copy != 0) keep_one_way(piece);
  }
  return pieces;
}

// The heads may not know yet that the put has left out a dead node.
std::vector<GroupMember> BlockReader::without_failed(std::vector<GroupMember> members) const {
  std::vector<GroupMember> left = members;
  std::erase_if(left, [&](const auto& member) { return transfer_.health.failed(member.node); });
  const uint32_t needed = Redundancy(0, layout_.code).nodes_for(transfer_.options.copy);
  return left.size() >= needed ? left : members;
}

// "Copy" 1 is the data shards. Each further copy uses one parity shard in place of the wanted one.
void BlockReader::keep_one_way(Piece& piece) const {
  const uint32_t copy = transfer_.options.copy;
  const size_t data = layout_.code.data;
  if (!piece.own.empty() && (copy == 1 || piece.others.size() < data)) return piece.others.clear();
  piece.own.clear();
  std::ranges::sort(piece.others, {}, &GroupMember::slot);
  if (piece.others.size() <= data) return;
  const size_t spare = piece.others.size() - data + 1;
  std::swap(piece.others[data - 1], piece.others[data - 1 + copy % spare]);
  piece.others.resize(data);
}

// The next holder to ask for a piece, if the answers under way do not suffice.
std::optional<GroupMember> BlockReader::next_for(uint32_t block, Piece& piece, size_t number,
                                                 const Race& race) const {
  std::set<uint32_t> expected;
  for (const auto& [slot, bytes] : piece.shards) expected.insert(slot);
  for (const Race::Entry& entry : race.entries) {
    if (entry.piece == number && entry.open && !is_overdue(entry)) expected.insert(entry.slot);
  }
  if (expected.contains(piece.range.slot) || expected.size() >= layout_.code.data) return {};
  const auto other = std::ranges::find_if(
      piece.others, [&](const GroupMember& member) { return !expected.contains(member.slot); });
  const bool other_is_good = other != piece.others.end() && !is_doubtful(block, *other);
  std::optional<GroupMember> next;
  if (!piece.own.empty() && (!is_doubtful(block, piece.own.front()) || !other_is_good)) {
    next = std::move(piece.own.front());
    piece.own.pop_front();
  } else if (other != piece.others.end()) {
    next = std::move(*other);
    piece.others.erase(other);
  }
  return next;
}

void BlockReader::take_shard(const BlockRange& range, Race& race, Piece& piece, Arrival arrival) {
  if (arrival.payload.size() == piece.range.length &&
      crc32c(arrival.payload.view()) == arrival.crc) {
    piece.shards[race.entries[arrival.entry].slot] = std::move(arrival.payload);
    return;
  }
  const Error error{Code::corrupt, "sent bytes that do not match their length or checksum"};
  race.failures[arrival.node] = error;
  report_corrupt(range, arrival.node, error.text);
}

// Like round(). A range of one piece goes from its node to the sink without a copy.
Task<Result<Part>> BlockReader::round_of_band(BlockRange range, RacePointer race,
                                              std::shared_ptr<Sink> sink) {
  std::vector<Piece> pieces = pieces_of(range);
  const ErasureCode code = layout_.code;
  std::optional<Restoring> restoring;
  while (true) {
    while (!race->arrivals.empty()) {
      Arrival arrival = std::move(race->arrivals.front());
      race->arrivals.pop_front();
      const Race::Entry entry = race->entries[arrival.entry];
      if (pieces.size() > 1 || entry.slot != pieces.front().range.slot) {
        take_shard(range, *race, pieces[entry.piece], std::move(arrival));
        continue;
      }
      Result<Part> part = DFS_AWAIT(accept(range, std::move(arrival), sink));
      if (part || part.code() >= Code::local_io) co_return part;
      race->failures[entry.node] = part.error();
      report_corrupt(range, entry.node, part.error().text);
    }
    if (std::ranges::all_of(pieces, [&](const Piece& piece) { return piece.is_known(code); })) {
      if (restoring) ++failed_over_;
      co_return DFS_AWAIT(join(range, std::move(pieces), sink));
    }
    judge_silence(*race);
    bool asked = false;
    for (size_t number = 0; number < pieces.size(); ++number) {
      Piece& piece = pieces[number];
      const std::optional<GroupMember> member = next_for(range.block, piece, number, *race);
      if (!member) continue;
      if (member->slot != piece.range.slot && !restoring) {
        if (race->waiting() && pieces.size() == 1) ++hedged_;
        while (restoring_bytes_ >= kRestoringBytesMax) DFS_AWAIT(restored_.wait());
        restoring.emplace(*this, uint64_t{range.length} * code.data);
      }
      race->entries.push_back(
          {member->node, member->endpoint, transfer_.bench.bus.now(), number, member->slot});
      const BlockRange in_shard{range.block, piece.range.offset, piece.range.length};
      transfer_.scope.spawn(ask(in_shard, race, race->entries.size() - 1, *member));
      asked = true;
    }
    if (asked) continue;
    if (!race->waiting()) co_return Error{Code::unavailable, "too few shards came"};
    DFS_AWAIT(wait_a_little(race));
  }
}

Task<Result<Part>> BlockReader::join(BlockRange range, std::vector<Piece> pieces,
                                     std::shared_ptr<Sink> sink) {
  struct Job {
    ErasureCode code;
    std::vector<Piece> pieces;
    std::shared_ptr<uint8_t[]> bytes;
    size_t size = 0;
    uint32_t crc = 0;
    void run() {
      for (const Piece& piece : std::exchange(pieces, {})) {
        piece.write_to(code, bytes.get() + size);
        size += piece.range.length;
      }
      crc = crc32c(bytes.get(), size);
    }
  };
  const auto job = std::make_shared<Job>(Job{
      layout_.code, std::move(pieces), std::make_unique_for_overwrite<uint8_t[]>(range.length)});
  if (range.length <= kJoinedHereBytes) {
    job->run();
  } else {
    const Result<void> ran = DFS_AWAIT(transfer_.on_pool([job] { job->run(); }));
    if (!ran) co_return Error{Code::local_io, ran.error().text};
  }
  Arrival whole{0, job->crc, Payload(job->bytes, job->bytes.get(), job->size)};
  co_return DFS_AWAIT(accept(range, std::move(whole), std::move(sink)));
}

}  // namespace dfs
