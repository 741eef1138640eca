// Writes one block to the nodes of one group or band, once; and watches those nodes meanwhile.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "actors/client/transfers/placement.h"
#include "messages/blocks.h"

namespace dfs {

// One part of the source, with its checksum.
struct Part {
  Payload payload;
  uint32_t crc = 0;
};

// Parts that were sent and not acknowledged yet, but for the last one of a block, which waits for
// the disks. Shared by the blocks of one stream.
struct SendWindow {
  uint32_t used = 0;
  Signal changed;
};

// Whose blocks are written, and what shows that they may be.
struct ObjectToWrite {
  ObjectId object = 0;
  Blob grant;
  bool frees = false;  // as in WriteBlock
};

// What the first block says of its file.
struct FileName {
  std::string path;
  FileHint hint;
};

// A block on its way.
struct Block {
  uint32_t index = 0;
  uint64_t offset = 0;  // in the file
  uint64_t length = 0;
  std::vector<Part> kept;     // a stream's bytes, for sending again; empty when seekable
  std::set<GroupId> shunned;  // did not work out for this block
  uint64_t counted = 0;       // of its bytes in the transfer's progress
  std::shared_ptr<SendWindow> window = std::make_shared<SendWindow>();
  std::function<void()> on_all_sent;  // called once: the stream may begin its next block
};

class BlockWriter {
 public:
  // Reads the part at `offset` of a block. An error in the 600s ends the upload.
  using ReadPart = std::function<Task<Result<Part>>(std::shared_ptr<Block>, uint64_t offset)>;

  BlockWriter(Transfer& transfer, ReadPart read_part)
      : transfer_(transfer), read_part_(std::move(read_part)) {}

  // Returns the receipt of the whole chain once the block is durable there, its length and checksum
  // compared. Fails with the chain's error, or with `timeout` when a node is silent; the nodes to
  // blame are marked in the transfer's health then, and the attempt is called off at the others.
  // The receipt of a band has the node of each slot, or 0.
  Task<Result<WriteBlockReply>> write(std::shared_ptr<Block> block, BlockTarget target,
                                      ObjectToWrite object, FileName name);

  // Looks after the attempts under way; runs in the transfer's scope until that is cleared.
  Task<void> watch();

  // Gives up every attempt under way and tells the nodes.
  void abort_all(const Error& error);

 private:
  struct Attempt;
  struct Band;
  class Attempts;
  using AttemptPointer = std::shared_ptr<Attempt>;

  Task<Result<WriteBlockReply>> write_chain(std::shared_ptr<Block> block, BlockTarget target,
                                            ObjectToWrite object, FileName name);
  // block_writer_band.cc
  Task<Result<WriteBlockReply>> write_band(std::shared_ptr<Block> block, BlockTarget target,
                                           ObjectToWrite object, FileName name);
  Task<Result<std::vector<Part>>> encode_row(std::shared_ptr<Block> block, uint64_t row,
                                             ShardHint* hint);

  void send(const AttemptPointer& attempt, uint64_t offset, Part part, ShardHint shard = {});
  Task<void> until_closed(AttemptPointer attempt, uint32_t crc);
  Task<bool> enter_window(AttemptPointer attempt, bool last);
  void leave_window(Attempt& attempt, uint32_t parts);
  Task<void> send_part(AttemptPointer attempt, WriteBlock part, Payload payload);
  void moved(Attempt& attempt, Transfer::OnWay& part, uint64_t bytes);
  void acknowledged(Attempt& attempt, const WriteBlock& part, uint64_t length,
                    const WriteBlockReply& reply);
  void fail(Attempt& attempt, Error error);
  void release(Attempt& attempt);
  void blame(const Attempt& attempt, const Error& error);
  void node_silent(NodeId node, const Error& error);
  void call_off(Attempt& attempt);
  Task<void> probe(GroupMember member, Instant silent_since);

  Transfer& transfer_;
  ReadPart read_part_;
  std::vector<AttemptPointer> running_;  // in the order they began
  std::set<NodeId> probing_;
};

// One block on its way down one chain, or one shard on its way to its node.
struct BlockWriter::Attempt {
  std::shared_ptr<Block> block;
  BlockTarget target;
  WriteBlock head;  // what all parts have in common
  std::shared_ptr<SendWindow> window;
  std::shared_ptr<Band> band;   // of a shard
  uint32_t weight = 1;          // so many bytes of the block count for each of its own
  uint32_t slots = 0;           // of the transfer's, for parts read or unacknowledged
  uint32_t in_window = 0;       // the same, of the stream's window
  uint32_t unacknowledged = 0;  // parts on their way
  uint64_t acknowledged_bytes = 0;
  Instant last_activity{};  // acknowledgement, or sending after a time of nothing on its way
  bool called_off = false;
  bool probed = false;  // its nodes were asked for a sign of life since
  std::optional<Error> error;
  std::optional<WriteBlockReply> receipt;
  Signal changed;

  bool closed() const { return error.has_value() || receipt.has_value(); }
};

// The attempts for the shards of a block fail together.
struct BlockWriter::Band {
  std::vector<std::weak_ptr<Attempt>> shards;
  const Attempt* failed = nullptr;  // the first that did
};

// The attempts of one flow. They are under way as long as it lives.
class BlockWriter::Attempts {
 public:
  explicit Attempts(BlockWriter& writer) : writer_(writer) {}
  Attempts(const Attempts&) = delete;
  Attempts& operator=(const Attempts&) = delete;
  ~Attempts();

  AttemptPointer begin(const std::shared_ptr<Block>& block, BlockTarget target,
                       const ObjectToWrite& object, const FileName& name);

  std::vector<AttemptPointer> all;

 private:
  BlockWriter& writer_;
};

}  // namespace dfs
