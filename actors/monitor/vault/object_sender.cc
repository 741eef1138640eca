#include "actors/monitor/vault/object_sender.h"

#include "actors/monitor/jobs/carrier.h"
#include "actors/monitor/jobs/proposal.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr size_t kQueuePageRows = 512;
constexpr size_t kChunksAtOnce = 8;
constexpr uint64_t kChunkBytesAtOnce = 5 * vault::kChunkBytes;  // each is in memory about twice
// A new leader repeats at most so much.
constexpr Duration kRoundTime = std::chrono::seconds(10);
constexpr uint64_t kRoundBytes = 1 << 30;
constexpr Duration kWrongBytesRest = std::chrono::hours(6);

}  // namespace

Result<std::vector<std::string>> ObjectSender::next_page(Pass& pass) {
  const std::string end = keys::queued_for_vault(pass.point + 1, 0);
  const bool begins = pass.next.empty();
  if (begins) pass.next = floor_;
  std::vector<std::string> page;
  DFS_CHECK(head_.table.scan(pass.next, end, [&](std::string_view key, auto) {
    page.emplace_back(key);
    return page.size() < kQueuePageRows;
  }));
  if (begins) floor_ = page.empty() ? end : page.front();
  return page;
}

Task<Result<uint64_t>> ObjectSender::send_some(const OpenVault* open, Pass* pass, JobGate* gate) {
  std::erase_if(wrong_until_, [this](const auto& each) { return each.second <= head_.bus.now(); });
  DFS_CO_VALUE(const std::vector<std::string> page, next_page(*pass));
  pass->has_ended = page.empty();
  Round round{*open, *gate, head_.bus.now() + kRoundTime};
  round.note = {open->settings.token, pass->point};
  vault::Parallel flows(head_.bus, kChunksAtOnce, kChunkBytesAtOnce);
  for (const std::string& key : page) {
    const ObjectId id = read_u64(key, key.size() - sizeof(ObjectId));
    DFS_CO_VALUE(const auto row, Rows(head_.table).get<SavedRow>(keys::saved(id)));
    if (row && row->is_due_at(pass->point)) {
      Sending& object = round.objects.emplace_back();
      object.id = id;
      object.row = *row;
      object.is_passed = DFS_AWAIT(start_chunks(&round, &object, &flows));
      if (!object.is_passed) break;
    } else {
      round.note.needless.push_back(id);
    }
    pass->next = key + '\0';
  }
  Result<void> outcome = DFS_AWAIT(flows.join());
  for (Sending& object : round.objects) {
    const Result<void> summed = sum_up(object, *pass, round.note);
    if (outcome) outcome = summed;
  }
  if (!round.note.sent.empty() || !round.note.needless.empty()) {
    DFS_AWAIT_OK(apply_command(head_, round.note));
  }
  DFS_CO_CHECK(outcome);
  co_return round.bytes;
}

// False if the round ends before the object does.
Task<bool> ObjectSender::start_chunks(Round* round, Sending* object, vault::Parallel* flows) {
  if (wrong_until_.contains(object->id)) {
    object->unreadable = Error{Code::corrupt, "its bytes have another checksum than its row"};
  }
  const SavedRow& row = object->row;
  for (uint64_t offset = row.sent; offset < row.send_until(); offset += vault::kChunkBytes) {
    const FileRange range{offset, std::min(vault::kChunkBytes, row.size - offset)};
    DFS_AWAIT(flows->await_room(range.length));
    if (object->unreadable) break;
    const bool is_enough = round->bytes >= kRoundBytes || head_.bus.now() >= round->until;
    if (flows->has_failed() || (is_enough && round->bytes > 0)) co_return false;
    (void)DFS_AWAIT(round->gate.pass(range.length));
    round->bytes += range.length;
    flows->start(send_chunk(&round->open, object, range), range.length);
  }
  co_return true;
}

// Only a failure of the bucket is an error here.
Task<Result<void>> ObjectSender::send_chunk(const OpenVault* open, Sending* object,
                                            FileRange range) {
  std::string label;
  const Result<std::vector<Payload>> bytes = DFS_AWAIT(read_chunk(object->id, range, &label));
  if (!bytes) {
    object->unreadable = bytes.error();
    co_return Result<void>();
  }
  const vault::ChunkName name{object->id, range.offset / vault::kChunkBytes, object->row.stamp};
  const bool mends = object->row.mend_until != 0;
  const auto put = [name, label, pieces = *bytes, mends](vault::Store& store) -> Result<SentChunk> {
    SentChunk chunk;
    DFS_VALUE(chunk.stored_bytes, store.put_chunk(name, label, pieces, mends));
    for (const Payload& piece : pieces) chunk.crc32c = crc32c(piece.view(), chunk.crc32c);
    return chunk;
  };
  DFS_AWAIT_VALUE(const SentChunk sent, open->call(put));
  object->sent[range.offset] = sent;
  connection_.count(range.length);
  co_return Result<void>();
}

// The row of a dead object still has its layout. That of a forwarder has none.
Task<Result<std::vector<Payload>>> ObjectSender::read_chunk(ObjectId id, FileRange range,
                                                            std::string* label) {
  DFS_CO_VALUE(const auto row, Rows(head_.table).get<ObjectRow>(keys::object(id)));
  if (!row || row->groups.empty()) co_return Error{Code::not_found, "it has died"};
  const SliceList object = stored_bytes_of(head_.cluster, grants_, id, *row);
  DFS_AWAIT_VALUE(std::vector<Payload> bytes, nodes_.read(object, range));
  if (range.offset != 0) co_return bytes;
  DFS_AWAIT_VALUE(ObjectLabel found, label_of_object(&head_.calls, object));
  // A node wraps the key of a pack anew for each answer. The table has that key too.
  if (found.hint.file_offset == FileHint::kPack) found.hint.sealed_path = {};
  // The header of a stream gets these with a move, and the chunk must stay the same.
  found.hint.size = row->size;
  found.hint.block_bytes = row->block_bytes;
  *label = encode(found);
  co_return bytes;
}

Result<void> ObjectSender::sum_up(Sending& object, Pass& pass, NoteSent& note) {
  const SavedRow& row = object.row;
  SentRange range{object.id, row.sent, row.sent, row.crc32c};
  for (const auto& [offset, chunk] : object.sent) {
    if (offset != range.until) break;
    const uint64_t length = std::min(vault::kChunkBytes, row.size - offset);
    range.crc32c = crc32c_combine(range.crc32c, chunk.crc32c, length);
    range.stored_bytes += chunk.stored_bytes;
    range.until += length;
  }
  DFS_VALUE(const auto now, Rows(head_.table).get<ObjectRow>(keys::object(object.id)));
  if (now && range.until == row.size && row.mend_until == 0 && range.crc32c != now->crc32c) {
    object.unreadable = Error{Code::corrupt, "its bytes have another checksum than its row"};
    wrong_until_[object.id] = head_.bus.now() + kWrongBytesRest;
    range.until = range.crc32c = 0;
  }
  if (range.until != range.from) note.sent.push_back(range);
  if (!object.unreadable) return {};
  const std::string name = "object " + std::to_string(object.id);
  if (!now || !now->has_own_bytes()) return Error{Code::expired, name + " has died"};
  pass.unreadable += object.is_passed ? 1 : 0;
  pass.trouble =
      name + " cannot be read: " + object.unreadable->text + "; dfsctl fsck names its files";
  return {};
}

}  // namespace dfs
