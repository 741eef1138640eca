// How the first changes of the queue become a batch, and their bytes a pack. If the storage nodes
// take no pack, the bytes travel in the batch, and the heads keep them. So no pool stops the queue.
#include <charconv>
#include <set>

#include "actors/client/transfers/transfer.h"
#include "actors/mount/heads/change_queue.h"
#include "messages/encoding/crc32c.h"
#include "messages/encoding/sparse.h"
#include "messages/reasons.h"

namespace dfs::mount {

namespace {

constexpr Duration kStallPause = std::chrono::milliseconds(250);

bool is_large(const PendingChange& change) {
  return change.content_bytes() > kSmallWriteBytesMax;
}

// Of a change whose bytes are in no pack.
size_t parts_of(const PendingChange& change) {
  return is_large(change) ? (change.content_bytes() - 1) / kSmallWriteBytesMax + 1 : 1;
}

// Large writes are the first content of a file, in one range.
void add_in_parts(const PendingChange& change, std::vector<QueuedChange>& changes) {
  CommitWrites part = *change.writes;
  const std::string content = std::move(part.content.bytes);
  std::vector<ChangeInode> attributes = std::exchange(part.then, {});
  for (size_t offset = 0; offset < content.size(); offset += kSmallWriteBytesMax) {
    QueuedChange& next = changes.emplace_back(change.change);
    next.is_part = offset + kSmallWriteBytesMax < content.size();
    part.content.bytes = content.substr(offset, kSmallWriteBytesMax);
    part.ranges = {{offset, part.content.bytes.size()}};
    part.crc32c = crc32c(part.content.bytes);
    if (!next.is_part) part.then.swap(attributes);
    next.request.bytes = sparse_bytes_of(part);
  }
}

// The heads may take the same batch later.
bool needs_a_person(const Error& error) {
  return error.code == Code::login_needed ||
         (error.code == Code::no_space && !error.cause.contains("change"));
}

}  // namespace

bool ChangeQueue::may_pack(const Waiting& change) const {
  return has_packs_ && PackSender::may_be_member(change.content_bytes()) &&
         !packs_.is_paused(change.pool, bus_.now());
}

// History keeps what a file had before the entry that removes it. An open that has found the file
// reads that. So a batch does not both change a file and remove it.
ChangeQueue::Batch ChangeQueue::next_batch(bool with_pack, size_t changes_max) const {
  Batch batch;
  size_t parts = 0;
  size_t bytes = 0;
  size_t event_bytes = 0;
  PackSender::Fill pack;
  std::set<Ino> changed;
  for (const Waiting& next : queued_) {
    if (next.ends_victim && changed.contains(next.change.victim)) break;
    changed.insert(next.subject());
    const bool wants_pack = with_pack && may_pack(next);
    const PackCandidate member{.bytes = next.content_bytes(), .top = next.top};
    const bool is_packed = wants_pack && pack.is_same_pool(member);
    parts += is_packed ? 1 : parts_of(next);
    bytes += next.bytes - (is_packed ? next.content_bytes() : 0);
    event_bytes += next.event_bytes;
    const bool needs_next_pack = wants_pack && !is_packed && is_large(next);
    const bool fits = bytes <= kBatchBytesMax && event_bytes <= kBatchPathBytesMax &&
                      batch.changes < changes_max && parts <= kBatchChangesMax && !pack.is_full() &&
                      !needs_next_pack;
    if (!fits && batch.changes > 0) break;
    if (is_packed) {
      batch.packed.push_back(batch.changes);
      pack.add(member);
    }
    ++batch.changes;
  }
  const bool is_too_small = !batch.packed.empty() && !packs_.pays(pack);
  return is_too_small ? next_batch(false, batch.changes) : batch;
}

CommitChanges ChangeQueue::request_for(const Batch& batch, const WrittenPack* pack) const {
  CommitChanges request{{}, stream_, batches_ + 1};
  request.last = queued_[batch.changes - 1].number;
  if (pack != nullptr) request.packs = {pack->stored};
  size_t members = 0;
  for (size_t i = 0; i < batch.changes; ++i) {
    const bool is_packed = members < batch.packed.size() && batch.packed[members] == i;
    if (!is_packed && is_large(queued_[i])) {
      add_in_parts(queued_[i], request.changes);
      continue;
    }
    QueuedChange& change = request.changes.emplace_back(queued_[i].change);
    if (!queued_[i].writes) continue;
    CommitWrites writes = *queued_[i].writes;
    if (is_packed) {
      writes.content = {};
      writes.pack_offset = pack->offsets[members++];
    }
    change.request.bytes = sparse_bytes_of(writes);
  }
  return request;
}

// Of a batch without a pack.
std::optional<size_t> ChangeQueue::culprit_in(const Batch& batch, const Error& error) const {
  const auto cause = error.cause.find("change");
  if (cause == error.cause.end()) return std::nullopt;
  size_t position = 0;
  std::from_chars(cause->second.data(), cause->second.data() + cause->second.size(), position);
  for (size_t i = 0, parts = 0; i < batch.changes; ++i) {
    parts += parts_of(queued_[i]);
    if (position < parts) return i;
  }
  return std::nullopt;
}

PackOrder ChangeQueue::order_for(const Batch& batch) const {
  PackOrder order{.items = {}, .directory = queued_[batch.packed.front()].top};
  for (const size_t i : batch.packed) {
    const Waiting& change = queued_[i];
    const CommitWrites& writes = *change.writes;
    order.items.push_back(
        {{0, change.path, writes.file.in, change.mode, writes.written_ms, change.file_offset},
         writes.content.bytes});
  }
  return order;
}

Task<void> ChangeQueue::stall(Error why) {
  stall_ = std::move(why);
  ++stalls_;
  changed_.notify();
  DFS_AWAIT(sleep(bus_, kStallPause));
}

// Only the word of the heads on the batch itself ends this. A new ticket may come at any time.
Task<Result<ChangesCommitted>> ChangeQueue::commit(CommitChanges request) {
  for (uint64_t number = session_.fresh_request();;) {
    request.holder = holder();
    Result<ChangesCommitted> reply = DFS_AWAIT(session_.ask(request, {}, number));
    if (!reply && reply.error().has_reason(reason::kSession)) {
      const Result<void> replaced = DFS_AWAIT(session_.replace(request.holder.mount));
      number = session_.fresh_request();
      if (replaced) continue;
      reply = replaced.error();
    }
    if (!reply && needs_a_person(reply.error())) {
      DFS_AWAIT(stall(reply.error()));
      continue;
    }
    stall_ = {};
    const bool needs_new_blocks = reply.code() == Code::stale_map && !request.packs.empty();
    if (!is_retryable(reply.code()) || needs_new_blocks) co_return reply;
  }
}

Task<Result<void>> ChangeQueue::commit_pack(CommitChanges request,
                                            std::optional<ChangesCommitted>& reply,
                                            bool& was_sent) {
  was_sent = true;
  DFS_AWAIT_VALUE(reply, commit(std::move(request)));
  co_return Result<void>();
}

// Nothing if the pack or the batch has failed. The same changes without a pack tell which.
Task<std::optional<ChangesCommitted>> ChangeQueue::send_with_pack(Batch batch) {
  const std::string pool = queued_[batch.packed.front()].pool;
  while (true) {
    std::optional<ChangesCommitted> reply;
    bool was_sent = false;
    PackOrder order = order_for(batch);
    order.commit = [&](const WrittenPack& pack) {
      return commit_pack(request_for(batch, &pack), reply, was_sent);
    };
    TransferOptions options;
    const Result<TransferReport> written =
        DFS_AWAIT(packs_.send(session_.client().workbench(), std::move(order), std::move(options)));
    if (reply) note_upload(pool);
    if (reply) co_return reply;
    // Heads of an earlier version take no parts, and do not tell which form of a batch they have.
    if (written.code() == Code::login_needed || (!session_.has_allowances() && !was_sent)) {
      DFS_AWAIT(stall(written.error()));
      continue;
    }
    const bool is_about_pool = !was_sent && !is_stale(written.error());
    if (is_about_pool) packs_.note_failure(pool, written.error(), bus_.now());
    co_return reply;
  }
}

Task<void> ChangeQueue::send_batch() {
  const auto is_sent = [this](const Waiting& each) { return each.number <= sent_; };
  const auto in_doubt = static_cast<size_t>(std::ranges::count_if(queued_, is_sent));
  const size_t most = in_doubt > 0 ? std::min(in_doubt, batch_changes_) : batch_changes_;
  Batch batch = next_batch(true, most);
  sent_ = std::max(sent_, queued_[batch.changes - 1].number);
  note_stream();
  if (!batch.packed.empty()) {
    const std::optional<ChangesCommitted> reply = DFS_AWAIT(send_with_pack(batch));
    if (reply) co_return confirm(*reply, queued_[batch.changes - 1].number);
    batch = next_batch(false, batch.changes);
  }
  const Result<ChangesCommitted> reply = DFS_AWAIT(commit(request_for(batch, nullptr)));
  if (reply) co_return confirm(*reply, queued_[batch.changes - 1].number);
  take_refusal(batch, culprit_in(batch, reply.error()), reply.error());
}

}  // namespace dfs::mount
