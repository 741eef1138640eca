#include "actors/client/transfers/block_writer.h"

#include <algorithm>
#include <charconv>

#include "messages/cluster.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

// The node an error names, or 0. "7" and "storage/7" mean the same.
NodeId node_in(const Error& error) {
  const auto found = error.cause.find("node");
  if (found == error.cause.end()) return 0;
  std::string_view digits = found->second;
  if (digits.starts_with("storage/")) digits.remove_prefix(8);
  NodeId node = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), node);
  return node;
}

std::optional<Error> what_is_wrong(const WriteBlockReply& receipt, uint64_t length, uint32_t crc) {
  if (receipt.length == length && receipt.crc32c == crc && !receipt.nodes.empty()) return {};
  return Error{Code::corrupt, "the storage nodes acknowledged block " +
                                  std::to_string(receipt.index) +
                                  " with another length or checksum than was sent"};
}

}  // namespace

BlockWriter::AttemptPointer BlockWriter::Attempts::begin(const std::shared_ptr<Block>& block,
                                                         BlockTarget target,
                                                         const ObjectToWrite& object,
                                                         const FileName& name) {
  auto attempt = std::make_shared<Attempt>();
  attempt->block = block;
  attempt->window = block->window;
  attempt->target = std::move(target);
  WriteBlock& head = attempt->head;
  head.object = object.object;
  head.grant = object.grant;
  head.frees = object.frees;
  head.index = block->index;
  head.group = attempt->target.group;
  head.epoch = attempt->target.epoch;
  while (head.upload == 0) head.upload = writer_.transfer_.bench.bus.random();
  head.capacity = block->length;
  if (block->index == 0) {
    head.path_hint = name.path;
    head.file_hint = name.hint;
  }
  for (size_t i = 1; i < attempt->target.chain.size(); ++i) {
    head.chain.push_back({attempt->target.chain[i].node, attempt->target.chain[i].endpoint});
  }
  writer_.running_.push_back(attempt);
  all.push_back(attempt);
  return attempt;
}

BlockWriter::Attempts::~Attempts() {
  for (const AttemptPointer& attempt : all) std::erase(writer_.running_, attempt);
  for (const AttemptPointer& attempt : all) {
    writer_.leave_window(*attempt, attempt->in_window);
    writer_.transfer_.give_slots(std::exchange(attempt->slots, 0));
  }
}

Task<Result<WriteBlockReply>> BlockWriter::write(std::shared_ptr<Block> block, BlockTarget target,
                                                 ObjectToWrite object, FileName name) {
  const auto way = target.code.is_set() ? &BlockWriter::write_band : &BlockWriter::write_chain;
  return (this->*way)(std::move(block), std::move(target), std::move(object), std::move(name));
}

Task<Result<WriteBlockReply>> BlockWriter::write_chain(std::shared_ptr<Block> block,
                                                       BlockTarget target, ObjectToWrite object,
                                                       FileName name) {
  Attempts attempts(*this);
  const AttemptPointer attempt = attempts.begin(block, std::move(target), object, name);
  uint32_t crc = 0;
  for (uint64_t offset = 0; offset < block->length; offset += kPartBytes) {
    const bool last = offset + kPartBytes >= block->length;
    const bool open = DFS_AWAIT(enter_window(attempt, last));
    if (!open) break;
    Result<Part> part = DFS_AWAIT(read_part_(block, offset));
    if (!part) fail(*attempt, std::move(part).error());
    if (attempt->error) break;
    crc = crc32c_combine(crc, part->crc, part->payload.size());
    send(attempt, offset, std::move(*part));
  }
  if (!attempt->error && block->on_all_sent) std::exchange(block->on_all_sent, nullptr)();
  DFS_AWAIT(until_closed(attempt, crc));
  if (!attempt->error) co_return std::move(*attempt->receipt);
  blame(*attempt, *attempt->error);
  call_off(*attempt);
  co_return *attempt->error;
}

void BlockWriter::send(const AttemptPointer& attempt, uint64_t offset, Part part, ShardHint shard) {
  WriteBlock message = attempt->head;
  message.offset = offset;
  message.last = offset + kPartBytes >= message.capacity;
  message.crc32c = part.crc;
  message.shard = std::move(shard);
  transfer_.scope.spawn(send_part(attempt, std::move(message), std::move(part.payload)));
}

// A receipt for other bytes than were sent is a failure.
Task<void> BlockWriter::until_closed(AttemptPointer attempt, uint32_t crc) {
  while (!attempt->closed()) DFS_AWAIT(attempt->changed.wait());
  if (attempt->error) co_return;
  std::optional<Error> wrong = what_is_wrong(*attempt->receipt, attempt->head.capacity, crc);
  if (!wrong) co_return;
  attempt->receipt.reset();
  fail(*attempt, std::move(*wrong));
}

// Waits for room for one more part; false when the attempt failed meanwhile.
Task<bool> BlockWriter::enter_window(AttemptPointer attempt, bool last) {
  const std::shared_ptr<SendWindow> window = attempt->window;
  while (!last && !attempt->error && window->used >= transfer_.options.window_parts) {
    DFS_AWAIT(window->changed.wait());
  }
  if (attempt->error) co_return false;
  attempt->in_window += last ? 0 : 1;
  window->used += last ? 0 : 1;
  DFS_AWAIT(transfer_.take_slot(attempt->block->index));
  if (attempt->error) {
    transfer_.give_slots(1);
    co_return false;
  }
  ++attempt->slots;
  co_return true;
}

void BlockWriter::leave_window(Attempt& attempt, uint32_t parts) {
  if (parts == 0) return;
  attempt.in_window -= parts;
  attempt.window->used -= parts;
  attempt.window->changed.notify();
}

Task<void> BlockWriter::send_part(AttemptPointer attempt, WriteBlock part, Payload payload) {
  const uint64_t length = payload.size();
  if (attempt->unacknowledged++ == 0) {
    attempt->last_activity = transfer_.bench.bus.now();
    attempt->probed = false;
  }
  CallOptions call;
  // Silence is judged by watch(), which tells a slow node from a dead one.
  call.deadline = transfer_.options.deadline;
  call.payload = std::move(payload);
  call.trace = transfer_.options.trace;
  const GroupMember& first = attempt->target.chain.front();
  Transfer::OnWay on_way(transfer_);
  call.moving = [this, &on_way, &sent = *attempt](uint64_t bytes) { moved(sent, on_way, bytes); };
  // The line between two of the nodes may be the slow one.
  part.wants_under_way = true;
  call.moving_on = [this, &on_way, &sent = *attempt](uint64_t bytes) {
    for (const GroupMember& member : sent.target.chain) transfer_.health.heard(member.node);
    moved(sent, on_way, bytes);
  };
  Result<Answer<WriteBlock>> answer = DFS_AWAIT(transfer_.bench.calls.call<WriteBlock>(
      first.endpoint, storage_address(first.node), part, std::move(call)));
  if (attempt->closed()) co_return;
  if (answer) {
    on_way.arrived();
    acknowledged(*attempt, part, length, answer->message);
  } else {
    fail(*attempt, std::move(answer).error());
  }
}

// Of a part that is on its way so many bytes have left; they, or those that the nodes hand on,
// move.
void BlockWriter::moved(Attempt& attempt, Transfer::OnWay& part, uint64_t bytes) {
  if (attempt.closed()) return part.end();
  part.moved(bytes);
  transfer_.health.heard(attempt.target.chain.front().node);
  attempt.last_activity = transfer_.bench.bus.now();
  attempt.probed = false;
}

void BlockWriter::acknowledged(Attempt& attempt, const WriteBlock& part, uint64_t length,
                               const WriteBlockReply& reply) {
  // An acknowledgement speaks for the whole chain.
  for (const GroupMember& member : attempt.target.chain) transfer_.health.heard(member.node);
  attempt.last_activity = transfer_.bench.bus.now();
  attempt.probed = false;
  --attempt.unacknowledged;
  attempt.acknowledged_bytes += length;
  // A block sent again counts from where it got before.
  Block& block = *attempt.block;
  const uint64_t reached = std::min(attempt.acknowledged_bytes * attempt.weight, block.length);
  const uint64_t fresh = std::max(reached, block.counted) - block.counted;
  block.counted += fresh;
  transfer_.progressed(fresh);
  if (part.last && !reply.durable) {
    fail(attempt, {Code::malformed, "the last part was acknowledged without a receipt"});
    return;
  }
  if (part.last) attempt.receipt = reply;
  --attempt.slots;
  transfer_.give_slots(1);
  leave_window(attempt, part.last ? 0 : 1);
  attempt.changed.notify();
}

void BlockWriter::fail(Attempt& attempt, Error error) {
  if (attempt.closed()) return;
  attempt.error = std::move(error);
  // All shards fail before any flow wakes, because the woken flow ends their attempts.
  std::vector<AttemptPointer> others;
  if (attempt.band != nullptr) {
    attempt.band->failed = &attempt;
    for (const auto& shard : attempt.band->shards) {
      const AttemptPointer other = shard.lock();
      if (other == nullptr || other->closed()) continue;
      other->error = attempt.error;
      others.push_back(other);
    }
  }
  release(attempt);
  for (const AttemptPointer& other : others) release(*other);
}

void BlockWriter::release(Attempt& attempt) {
  transfer_.give_slots(std::exchange(attempt.slots, 0));
  leave_window(attempt, attempt.in_window);
  attempt.window->changed.notify();
  attempt.changed.notify();
}

// Decides which node, if any, a failed attempt speaks against.
void BlockWriter::blame(const Attempt& attempt, const Error& error) {
  const NodeId named = node_in(error);
  const NodeId node = named != 0 ? named : attempt.target.chain.front().node;
  switch (error.code) {
    case Code::unavailable:
      if (named == 0 &&
          transfer_.excuses_break(attempt.target.chain.front(), attempt.last_activity)) {
        break;
      }
      [[fallthrough]];
    case Code::stopping:
      node_silent(node, error);
      break;
    case Code::no_space:
    case Code::io_error:
      transfer_.health.fail(node, error.describe());
      break;
    case Code::timeout:
      if (named != 0) node_silent(node, error);
      break;
    default:
      break;
  }
}

// Everything under way at a node that does not answer fails over at once.
void BlockWriter::node_silent(NodeId node, const Error& error) {
  transfer_.health.fail(node, error.describe());
  Error failure = error;
  failure.cause["node"] = std::to_string(node);
  const std::vector<AttemptPointer> attempts = running_;
  for (const AttemptPointer& attempt : attempts) {
    const auto& chain = attempt->target.chain;
    const bool involved = std::any_of(chain.begin(), chain.end(),
                                      [&](const GroupMember& m) { return m.node == node; });
    if (involved) fail(*attempt, failure);
  }
}

// Best effort: a node that misses it gives the block up by itself after a while.
void BlockWriter::call_off(Attempt& attempt) {
  if (std::exchange(attempt.called_off, true)) return;
  const AbortBlock abort{attempt.head.object, attempt.head.index, attempt.head.group,
                         attempt.head.upload, attempt.head.grant};
  for (const GroupMember& member : attempt.target.chain) {
    if (transfer_.health.failed(member.node)) continue;
    Envelope envelope = envelope_of(abort, storage_address(member.node));
    envelope.header.trace = transfer_.options.trace;
    (void)transfer_.bench.bus.send(member.endpoint, std::move(envelope));
  }
}

void BlockWriter::abort_all(const Error& error) {
  const std::vector<AttemptPointer> attempts = running_;
  for (const AttemptPointer& attempt : attempts) {
    fail(*attempt, error);
    call_off(*attempt);  // now: its flow may wait for the source, and end with the transfer
  }
}

Task<void> BlockWriter::watch() {
  const Duration deadline = transfer_.options.part_deadline;
  while (true) {
    DFS_AWAIT(sleep(transfer_.bench.bus, deadline / 15));
    const std::vector<AttemptPointer> attempts = running_;
    for (const AttemptPointer& attempt : attempts) {
      if (attempt->closed() || attempt->unacknowledged == 0) continue;
      const Link link = attempt->target.chain.front().endpoint;
      const Duration silence =
          transfer_.bench.bus.now() - attempt->last_activity - transfer_.patience(link);
      if (silence >= deadline / 3 && !attempt->probed) {
        attempt->probed = true;
        for (const GroupMember& member : attempt->target.chain) {
          transfer_.scope.spawn(probe(member, attempt->last_activity));
        }
      }
      if (transfer_.line_may_stall(link, attempt->last_activity)) continue;
      // All its nodes live, yet the block does not move. That is no hurry while others do.
      const bool stuck = silence >= 4 * deadline && transfer_.since_progress() >= 4 * deadline;
      if (stuck || silence >= 20 * deadline) {
        const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(silence).count();
        fail(*attempt, {Code::timeout, "group " + std::to_string(attempt->target.group) +
                                           " did not acknowledge anything for " +
                                           std::to_string(ms) + " ms"});
      }
    }
  }
}

// A node that is slow answers this between two parts; a frozen one does not.
Task<void> BlockWriter::probe(GroupMember member, Instant silent_since) {
  if (!probing_.insert(member.node).second) co_return;
  const Instant asked = transfer_.bench.bus.now();
  CallOptions call;
  call.deadline = transfer_.options.part_deadline * 2 / 3 + transfer_.patience(member.endpoint);
  call.trace = transfer_.options.trace;
  call.request = transfer_.bench.calls.fresh_request();  // a late answer to any of the pings counts
  const auto ping = [&] {
    return transfer_.bench.calls.call<Ping>(member.endpoint, storage_address(member.node),
                                            Ping{call.request}, call);
  };
  Result<Answer<Ping>> answer = DFS_AWAIT(ping());
  while (answer.code() == Code::timeout && transfer_.health.last_heard(member.node) <= asked &&
         transfer_.line_may_stall(member.endpoint, silent_since)) {
    call.deadline = transfer_.options.part_deadline;
    answer = DFS_AWAIT(ping());
  }
  probing_.erase(member.node);
  if (answer.code() == Code::unavailable && transfer_.excuses_break(member, silent_since)) {
    co_return;
  }
  const bool silent = answer.code() == Code::timeout || answer.code() == Code::unavailable;
  if (!silent) {
    transfer_.health.heard(member.node);
  } else if (transfer_.health.last_heard(member.node) <= asked) {
    node_silent(member.node, answer.error());
  }
}

}  // namespace dfs
