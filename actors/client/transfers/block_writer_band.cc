// Writes one block as shards: row by row, and each cell straight to the node of its slot.
#include <algorithm>

#include "actors/client/transfers/block_writer.h"
#include "messages/encoding/crc32c.h"
#include "messages/erasure/cells.h"
#include "messages/erasure/parity.h"

namespace dfs {

namespace {

// Makes the cells of one row from its parts, on the pool. The parts of a full row are its cells.
struct RowJob {
  ErasureCode code;
  size_t cell_bytes = 0;
  std::vector<Part> cells;                              // at first the parts
  std::vector<std::shared_ptr<AlignedBuffer>> buffers;  // for the parity of a full row

  void run() {
    std::vector<uint8_t*> parity;
    if (buffers.empty()) parity = cut_short_row();
    for (const auto& buffer : buffers) {
      parity.push_back(buffer->data());
      cells.push_back({Payload(buffer, buffer->data(), cell_bytes)});
    }
    std::vector<const uint8_t*> data;
    for (size_t slot = 0; slot < code.data; ++slot) data.push_back(cells[slot].payload.data());
    compute_parity(code, data, parity, cell_bytes);
    for (size_t slot = buffers.empty() ? 0 : code.data; slot < cells.size(); ++slot) {
      cells[slot].crc = crc32c(cells[slot].payload.view());
    }
  }

  // Returns where the parity goes.
  std::vector<uint8_t*> cut_short_row() {
    const auto row = std::make_shared<std::vector<uint8_t>>(code.slots() * cell_bytes);
    uint8_t* end = row->data();
    for (const Part& part : std::exchange(cells, {})) {
      end = std::copy_n(part.payload.data(), part.payload.size(), end);
    }
    std::vector<uint8_t*> parity;
    for (size_t slot = 0; slot < code.slots(); ++slot) {
      uint8_t* const cell = row->data() + slot * cell_bytes;
      cells.push_back({Payload(row, cell, cell_bytes)});
      if (slot >= code.data) parity.push_back(cell);
    }
    return parity;
  }
};

}  // namespace

// Returns all cells of the row, and adds them to the checksums in `hint`.
Task<Result<std::vector<Part>>> BlockWriter::encode_row(std::shared_ptr<Block> block, uint64_t row,
                                                        ShardHint* hint) {
  const Cells cells(hint->code, block->length);
  const auto job = std::make_shared<RowJob>();
  job->code = hint->code;
  job->cell_bytes = cells.cell_bytes(row);
  for (uint64_t offset = 0; offset < cells.content_of(row); offset += kPartBytes) {
    DFS_AWAIT_VALUE(Part part, read_part_(block, row * cells.row_bytes() + offset));
    hint->block_crc32c = crc32c_combine(hint->block_crc32c, part.crc, part.payload.size());
    job->cells.push_back(std::move(part));
  }
  while (cells.content_of(row) == cells.row_bytes() && job->buffers.size() < job->code.parity) {
    job->buffers.push_back(transfer_.bench.buffers.take());
  }
  DFS_AWAIT_OK(transfer_.on_pool([job] { job->run(); }));
  for (uint32_t slot = 0; slot < job->code.slots(); ++slot) {
    hint->crcs[slot] = crc32c_combine(hint->crcs[slot], job->cells[slot].crc, job->cell_bytes);
  }
  co_return std::move(job->cells);
}

Task<Result<WriteBlockReply>> BlockWriter::write_band(std::shared_ptr<Block> block,
                                                      BlockTarget target, ObjectToWrite object,
                                                      FileName name) {
  const Cells cells(target.code, block->length);
  const auto band = std::make_shared<Band>();
  Attempts attempts(*this);
  for (const GroupMember& member : target.chain) {
    const BlockTarget slot{target.group + member.slot, member.epoch, {member}};
    Attempt& attempt = *attempts.begin(block, slot, object, name);
    attempt.head.capacity = cells.shard_length();
    attempt.window = std::make_shared<SendWindow>();
    attempt.band = band;
    attempt.weight = target.code.data;
    band->shards.push_back(attempts.all.back());
  }
  ShardHint hint{target.code, 0, block->length, 0, std::vector<uint32_t>(target.code.slots())};
  for (uint64_t row = 0; row < cells.rows() && !band->failed; ++row) {
    const bool last = row + 1 == cells.rows();
    Result<std::vector<Part>> encoded = DFS_AWAIT(encode_row(block, row, &hint));
    if (!encoded) fail(*attempts.all.front(), encoded.error());
    for (const AttemptPointer& attempt : attempts.all) {
      const bool open = DFS_AWAIT(enter_window(attempt, last));
      if (!open) break;
      hint.slot = attempt->target.chain.front().slot;
      send(attempt, row * kPartBytes, std::move((*encoded)[hint.slot]), last ? hint : ShardHint());
    }
  }
  if (!band->failed && block->on_all_sent) std::exchange(block->on_all_sent, nullptr)();
  WriteBlockReply receipt{object.object,
                          block->index,
                          0,
                          true,
                          hint.block_crc32c,
                          block->length,
                          std::vector<NodeId>(target.code.slots())};
  for (const AttemptPointer& attempt : attempts.all) {
    const GroupMember& member = attempt->target.chain.front();
    DFS_AWAIT(until_closed(attempt, hint.crcs[member.slot]));
    receipt.nodes[member.slot] = member.node;
  }
  if (!band->failed) co_return receipt;
  blame(*band->failed, *band->failed->error);
  for (const AttemptPointer& attempt : attempts.all) {
    if (!attempt->receipt) call_off(*attempt);
  }
  co_return *band->failed->error;
}

}  // namespace dfs
