#include "actors/storage/whole_writes.h"

#include <algorithm>

#include "actors/storage/known_bands.h"
#include "messages/encoding/crc32c.h"
#include "messages/erasure/cells.h"

namespace dfs::storage {

namespace {

Error is_shutting_down() {
  return {Code::stopping, "this node is shutting down; write the block elsewhere"};
}

// The length of the block decides how its last row is cut. So `capacity` must be that length.
Result<void> check_whole_part(const WriteBlock& part, const Payload& bytes, uint64_t length,
                              uint64_t next_offset) {
  if (part.offset != next_offset || part.capacity != length ||
      bytes.size() != std::min<uint64_t>(kPartBytes, length - next_offset) ||
      part.last != (next_offset + bytes.size() == length)) {
    return {Code::invalid,
            "the parts of a coded block must come in order, and fill its capacity; start it again"};
  }
  if (crc32c(bytes.view()) == part.crc32c) return {};
  return {Code::corrupt, "the part does not match its checksum; start the block again"};
}

}  // namespace

void WholeWrites::on(const Envelope& request, const WriteBlock& part, std::optional<uint32_t> uid) {
  const Result<void> taken = take(request, part, uid);
  if (!taken) (void)bus_.reply(reply_to(request, taken.error()));
}

Result<void> WholeWrites::take(const Envelope& request, const WriteBlock& part,
                               std::optional<uint32_t> uid) {
  const auto found = std::ranges::find_if(running_, [&](const WritePointer& each) {
    return each->is(part.object, part.index) && each->first.upload == part.upload;
  });
  DFS_VALUE(const WritePointer block,
            found != running_.end() ? Result<WritePointer>(*found) : begin(request, part, uid));
  if (block->error) return *block->error;
  Result<void> good =
      check_whole_part(part, request.payload, block->first.capacity, block->next_offset);
  if (good) good = check_room(uid, request.payload.size(), 0);
  if (!good) {
    fail(block, good.error());
    return good;
  }
  block->next_offset += request.payload.size();
  block->parts.push_back({origin_of(request), part.offset, {request.payload, part.crc32c}});
  block->changed.notify();
  return {};
}

Result<WholeWrites::WritePointer> WholeWrites::begin(const Envelope& request,
                                                     const WriteBlock& part,
                                                     std::optional<uint32_t> uid) {
  if (stopping_) return is_shutting_down();
  if (part.offset != 0) {
    const auto failed =
        std::ranges::find(failures_, part.upload, &std::pair<uint64_t, Error>::first);
    if (failed != failures_.end()) return failed->second;
    return Error{Code::invalid, "nothing is known of this block's earlier parts; start it again"};
  }
  fail_if(
      [&](const WholeWrite& old) {
        return old.is(part.object, part.index) && old.sender.header.from == request.header.from;
      },
      {Code::cancelled, "the sender has started this block again"});
  DFS_VALUE(CodedRoute band, band_to_write(membership_, part));
  const auto block = std::make_shared<WholeWrite>();
  block->sender = origin_of(request);
  block->first = part;
  block->uid = uid;
  block->reserved = uint64_t{Cells(band.code, part.capacity).cell_bytes(0)} * band.code.slots() *
                    (BandStore::kRowsUnderWay + 1);
  DFS_CHECK(check_room(uid, block->reserved + request.payload.size(), 1));
  running_.push_back(block);
  scope_.spawn(write(block, std::move(band)));
  return block;
}

Result<void> WholeWrites::check_room(std::optional<uint32_t> uid, uint64_t bytes,
                                     size_t blocks) const {
  uint64_t own_bytes = bytes;
  size_t own_blocks = blocks;
  for (const WritePointer& block : running_) {
    const uint64_t its = block->reserved + block->parts.size() * kPartBytes;
    bytes += its;
    if (!uid || block->uid != uid) continue;
    own_bytes += its;
    ++own_blocks;
  }
  if (bytes <= kMemoryMax && running_.size() + blocks <= kBlocksMax &&
      own_bytes <= kMemoryMax / 4 * 3 && own_blocks <= kBlocksMax / 4 * 3) {
    return {};
  }
  return Error{Code::busy, "this node computes the shards of as many blocks as it may", {}, 1000};
}

Task<void> WholeWrites::write(WritePointer block, CodedRoute band) {
  const BandStore::NextPart next = [this, block] { return next_part(block); };
  Result<WriteBlockReply> receipt =
      DFS_AWAIT(bands_.write(std::move(band), block->first, next, block->sender.header.trace));
  running_.remove(block);
  if (!receipt) fail(block, receipt.error());
  if (block->error) co_return;
  std::vector<NodeId> holders;
  for (uint32_t slot = 0; slot < receipt->nodes.size(); ++slot) {
    const NodeId node = receipt->nodes[slot];
    if (node != 0) holders.push_back(NodeInSlot{slot, node}.number());
  }
  receipt->nodes = std::move(holders);
  receipt->offset = (block->first.capacity - 1) / kPartBytes * kPartBytes;
  (void)bus_.reply(reply_to(*block->last, *receipt));
}

// A part is answered when the writer takes it. So the sender's window follows the slowest node.
Task<Result<BandStore::Bytes>> WholeWrites::next_part(WritePointer block) {
  struct IdleTimer {
    Bus& bus;
    Bus::TimerId id;
    ~IdleTimer() { bus.cancel(id); }
  };
  const IdleTimer timer{
      bus_, bus_.after(idle_max_, [this, block] {
        fail(WritePointer(block), {Code::cancelled, "the block was idle too long"});
      })};
  while (block->parts.empty() && !block->error) DFS_AWAIT(block->changed.wait());
  if (block->error) co_return *block->error;
  ArrivedPart part = std::move(block->parts.front());
  block->parts.pop_front();
  if (part.offset + part.bytes.payload.size() == block->first.capacity) {
    block->last = std::move(part.request);
  } else {
    WriteBlockReply taken;
    taken.object = block->first.object;
    taken.index = block->first.index;
    taken.offset = part.offset;
    (void)bus_.reply(reply_to(part.request, taken));
  }
  co_return std::move(part.bytes);
}

// The block stays in `running_` until its writer has called the other nodes off.
void WholeWrites::fail(const WritePointer& block, const Error& error) {
  if (block->error) return;
  block->error = error;
  if (failures_.size() >= kBlocksMax) failures_.pop_front();
  failures_.emplace_back(block->first.upload, error);
  for (const ArrivedPart& part : std::exchange(block->parts, {})) {
    (void)bus_.reply(reply_to(part.request, error));
  }
  if (block->last) (void)bus_.reply(reply_to(*block->last, error));
  block->changed.notify();
}

void WholeWrites::fail_if(const std::function<bool(const WholeWrite&)>& chosen,
                          const Error& error) {
  const std::list<WritePointer> all = running_;
  for (const WritePointer& block : all) {
    if (chosen(*block)) fail(block, error);
  }
}

void WholeWrites::on(const Envelope& request, const AbortBlock& abort) {
  fail_if(
      [&](const WholeWrite& block) {
        return block.is(abort.object, abort.index) && block.first.upload == abort.upload;
      },
      {Code::cancelled, "the block was given up"});
  if (request.header.request != 0) (void)bus_.reply(reply_to(request, AbortBlockReply{}));
}

void WholeWrites::link_down(const Link& link) {
  fail_if([&](const WholeWrite& block) { return block.sender.link == link; },
          {Code::cancelled, "the sender is gone"});
}

void WholeWrites::stop() {
  stopping_ = true;
  fail_if([](const WholeWrite&) { return true; }, is_shutting_down());
  scope_.clear();
  running_.clear();
}

}  // namespace dfs::storage
