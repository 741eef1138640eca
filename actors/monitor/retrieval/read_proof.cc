#include "actors/monitor/retrieval/read_proof.h"

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/jobs/carrier.h"
#include "actors/monitor/vault/fetcher.h"
#include "messages/encoding/crc32c.h"

namespace dfs::retrieval {

namespace {

constexpr uint64_t kProvenBytesAtOnce = 4 * kPartBytes;
constexpr Duration kOtherReadLooks = std::chrono::milliseconds(10);
constexpr Duration kSilentHoldersRest = std::chrono::milliseconds(500);

Result<std::optional<ObjectRow>> living_object(Table& table, ObjectId id) {
  DFS_VALUE(auto row, Rows(table).get<ObjectRow>(keys::object(id)));
  if (row && row->state != ObjectState::live) row.reset();
  return row;
}

// 0: the heads have its bytes.
ObjectId object_with_blocks(ObjectId named, const ObjectRow& row) {
  if (is_small_object(named)) return row.pack;
  return is_forwarder(named, row) ? row.slices.front().object : named;
}

}  // namespace

void ReadProof::begin_page() {
  under_way_.clear();
  if (verdicts_.size() > kRememberedObjectsMax) verdicts_.clear();
}

Task<Result<bool>> ReadProof::can_read_all(std::vector<Slice> slices) {
  bool reads_all = true;
  for (const ObjectId id : objects_in(slices)) {
    DFS_AWAIT_VALUE(const bool reads, can_read(id));
    reads_all = reads_all && reads;
  }
  co_return reads_all;
}

// A healing, a move or a repack may give the content another object meanwhile.
Task<Result<bool>> ReadProof::can_read(ObjectId named) {
  for (ObjectId failed = 0;;) {
    DFS_CO_VALUE(const auto row, living_object(context_.head.table, named));
    if (!row) co_return false;
    if (is_index(named)) co_return DFS_AWAIT(can_read_all(row->slices));
    const ObjectId stored = object_with_blocks(named, *row);
    if (stored == 0) co_return true;
    if (stored == failed) {
      if (!is_small_object(named)) co_return false;
      const FileRange member{row->pack_offset, bytes_in_pack(row->size, row->frames)};
      uint32_t crc = 0;
      DFS_AWAIT_VALUE(const Reading reading, read_range(stored, member, &crc));
      co_return reading == Reading::good;
    }
    DFS_AWAIT_VALUE(const bool is_good, verdict_of(stored));
    if (is_good) co_return true;
    failed = stored;
  }
}

Task<Result<bool>> ReadProof::verdict_of(ObjectId id) {
  while (under_way_.contains(id)) DFS_AWAIT(sleep(context_.head.bus, kOtherReadLooks));
  if (const auto known = verdicts_.find(id); known != verdicts_.end()) co_return known->second;
  under_way_.insert(id);
  const Result<bool> verdict = DFS_AWAIT(read_or_heal(id));
  under_way_.erase(id);
  if (verdict) verdicts_[id] = *verdict;
  co_return verdict;
}

// Silent holders may come back, so their object keeps its layout. A healing that fails is no error
// either. In both cases the restore takes the content from its point.
Task<Result<bool>> ReadProof::read_or_heal(ObjectId id) {
  DFS_AWAIT_VALUE(Reading reading, read_whole(id));
  if (reading == Reading::silent) {
    DFS_AWAIT(sleep(context_.head.bus, kSilentHoldersRest));
    DFS_AWAIT_VALUE(reading, read_whole(id));
  }
  DFS_CO_VALUE(const auto row, living_object(context_.head.table, id));
  if (reading != Reading::lost || !row || !row->has_own_bytes()) co_return reading == Reading::good;
  const std::function<bool()> has_ended = [&context = context_] { return !context.order(); };
  (void)DFS_AWAIT(context_.fetcher.bring_for(id, &context_.gate, has_ended));
  DFS_AWAIT_VALUE(reading, read_whole(id));
  DFS_CO_VALUE(const auto now, living_object(context_.head.table, id));
  if (reading == Reading::good || !now) healed_bytes_ += row->size;
  co_return reading == Reading::good;
}

// It goes on after a loss, so that the nodes learn of each bad block before the healing.
Task<Result<ReadProof::Reading>> ReadProof::read_whole(ObjectId id) {
  DFS_CO_VALUE(const auto row, living_object(context_.head.table, id));
  if (!row || !row->has_own_bytes() || row->absence != Absence::none) co_return Reading::lost;
  bool has_lost = false;
  uint32_t crc = 0;
  for (uint64_t offset = 0; offset < row->size; offset += kProvenBytesAtOnce) {
    const FileRange range{offset, std::min(kProvenBytesAtOnce, row->size - offset)};
    DFS_AWAIT_VALUE(const Reading reading, read_range(id, range, &crc));
    if (reading == Reading::silent && !has_lost) co_return reading;
    has_lost = has_lost || reading != Reading::good;
  }
  co_return has_lost || crc != row->crc32c ? Reading::lost : Reading::good;
}

Task<Result<ReadProof::Reading>> ReadProof::read_range(ObjectId id, FileRange range,
                                                       uint32_t* crc) {
  DFS_AWAIT(context_.pass_gate(range.length));
  DFS_CO_CHECK(context_.order());
  DFS_CO_VALUE(const auto row, living_object(context_.head.table, id));
  if (!row || !row->has_own_bytes() || row->absence != Absence::none) co_return Reading::lost;
  const SliceList object = stored_bytes_of(context_.head.cluster, context_.grants, id, *row);
  const Result<std::vector<Payload>> pieces = DFS_AWAIT(context_.nodes.read(object, range));
  if (pieces.code() == Code::corrupt || pieces.code() == Code::no_such_block)
    co_return Reading::lost;
  if (!pieces) co_return Reading::silent;
  for (const Payload& piece : *pieces) *crc = crc32c(piece.view(), *crc);
  co_return Reading::good;
}

}  // namespace dfs::retrieval
