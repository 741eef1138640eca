// How the first changes of the queue become a batch, and their bytes a pack.
#include <set>

#include "actors/client/transfers/pack_writer.h"
#include "actors/mount/heads/change_queue.h"
#include "messages/encoding/sparse.h"

namespace dfs::mount {

namespace {

// A batch that does not need its pack waits only so long for the storage nodes. Then the batches go
// without packs for a while.
constexpr Duration kNeedlessPackWaits = std::chrono::seconds(2);
constexpr Duration kPacksPause = std::chrono::seconds(30);
constexpr Duration kPackAgain = std::chrono::seconds(1);
constexpr uint32_t kPackRefusalsMax = 3;

size_t content_bytes_of(const PendingChange& change) {
  return change.writes ? change.writes->content.bytes.size() : 0;
}

}  // namespace

// History keeps what a file had before the entry that removes it. An open that has found the file
// reads that. So a batch does not both change a file and remove it.
ChangeQueue::Batch ChangeQueue::next_batch(bool with_pack, size_t changes_max) const {
  Batch batch{.with_pack = with_pack};
  size_t bytes = 0;
  size_t event_bytes = 0;
  size_t pack_bytes = 0;
  std::set<Ino> changed;
  for (const Waiting& next : queued_) {
    if (next.ends_victim && changed.contains(next.change.victim)) break;
    changed.insert(next.touched.front());
    const size_t content = content_bytes_of(next);
    const bool is_large = content > kSmallWriteBytesMax;
    const bool is_packed =
        (with_pack || is_large) && content > kTinyBytesMax &&
        (batch.packed.empty() || queued_[batch.packed[0]].pool_directory == next.pool_directory);
    bytes += next.bytes - (is_packed ? content : 0);
    event_bytes += next.event_bytes;
    const bool fits = bytes <= kBatchBytesMax && event_bytes <= kBatchPathBytesMax &&
                      batch.changes < changes_max && pack_bytes < kPackBytes &&
                      (is_packed || !is_large);
    if (!fits && batch.changes > 0) break;
    if (is_packed) {
      batch.packed.push_back(batch.changes);
      pack_bytes += content;
    }
    batch.needs_pack = batch.needs_pack || is_large;
    ++batch.changes;
  }
  const bool is_too_small = !batch.packed.empty() && pack_bytes <= kSmallWriteBytesMax;
  return is_too_small ? next_batch(false, changes_max) : batch;
}

CommitChanges ChangeQueue::request_for(const Batch& batch, const WrittenPack* pack) const {
  CommitChanges request{{}, stream_, batches_ + 1};
  if (pack != nullptr) request.packs = {pack->stored};
  size_t members = 0;
  for (size_t i = 0; i < batch.changes; ++i) {
    QueuedChange& change = request.changes.emplace_back(queued_[i].change);
    if (!queued_[i].writes) continue;
    CommitWrites writes = *queued_[i].writes;
    if (members < batch.packed.size() && batch.packed[members] == i) {
      writes.content = {};
      writes.pack_offset = pack->offsets[members++];
    }
    change.request.bytes = sparse_bytes_of(writes);
  }
  return request;
}

PackOrder ChangeQueue::order_for(const Batch& batch) const {
  PackOrder order{.items = {}, .directory = queued_[batch.packed.front()].pool_directory};
  for (const size_t i : batch.packed) {
    const Waiting& change = queued_[i];
    const CommitWrites& writes = *change.writes;
    order.items.push_back(
        {{0, change.path, writes.file.in, change.mode, writes.written_ms, change.file_offset},
         writes.content.bytes});
  }
  return order;
}

Task<Result<void>> ChangeQueue::commit_with_pack(const Batch& batch, WrittenPack pack,
                                                 std::optional<Result<ChangesCommitted>>& reply) {
  if (reply) begin_sending(batch);  // the heads remember their refusal by its number
  Result<ChangesCommitted> answer = DFS_AWAIT(commit(request_for(batch, &pack)));
  reply.emplace(std::move(answer));
  if (!*reply) co_return reply->error();
  co_return Result<void>();
}

void ChangeQueue::begin_sending(const Batch& batch) {
  sent_ = batch.changes;
  sent_with_pack_ = batch.with_pack;
  sent_as_ = session_.fresh_request();
  note_stream();
}

// Once a commit was sent, the heads may have applied it. From then on the batch keeps its changes.
// So does the batch of a predecessor.
Task<Result<ChangesCommitted>> ChangeQueue::send_batch() {
  const bool is_inherited = sent_ != 0;
  Batch batch = is_inherited ? next_batch(sent_with_pack_, sent_) : next_batch(makes_packs());
  if (!is_inherited) begin_sending(batch);
  std::optional<Result<ChangesCommitted>> reply;
  const auto may_go_without_pack = [&] { return !batch.needs_pack && !reply && !is_inherited; };
  for (uint32_t refusals = 0; !batch.packed.empty();) {
    PackOrder order = order_for(batch);
    order.commit = [&](WrittenPack pack) {
      return commit_with_pack(batch, std::move(pack), reply);
    };
    TransferOptions options;
    if (may_go_without_pack()) options.deadline = kNeedlessPackWaits;
    const Result<TransferReport> written =
        DFS_AWAIT(write_pack(session_.client().workbench(), std::move(order), std::move(options)));
    if (reply && (*reply || reply->error().cause.contains("change"))) co_return std::move(*reply);
    packs_after_ = bus_.now() + kPacksPause;
    if (may_go_without_pack()) {
      batch = next_batch(false);
      begin_sending(batch);
      continue;
    }
    const Code code = written.code();
    const bool may_pass =
        is_retryable(code) || code == Code::too_few_nodes || code == Code::login_needed;
    if (!may_pass && ++refusals == kPackRefusalsMax) co_return written.error();
    DFS_AWAIT(sleep(bus_, kPackAgain));
  }
  co_return DFS_AWAIT(commit(request_for(batch, nullptr)));
}

}  // namespace dfs::mount
