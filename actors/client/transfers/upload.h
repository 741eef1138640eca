// One put, from the plan to the commit.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "actors/client/object_copy.h"
#include "actors/client/transfers/block_queue.h"
#include "actors/client/transfers/block_writer.h"
#include "actors/client/transfers/compressor.h"
#include "actors/client/transfers/notes.h"
#include "actors/client/transfers/placement.h"
#include "actors/client/transfers/sealed_parts.h"
#include "actors/client/transfers/transfer.h"
#include "messages/reclaim.h"

namespace dfs {

// Lives while its run() is awaited. A source of known size that can seek is sent by several streams
// at once, each with its share of the blocks; any other is read in order, block by block, and each
// block is kept in memory until it is durable.
// A compressed source is such a stream.
class Upload {
 public:
  Upload(Workbench bench, std::shared_ptr<Source> source, std::string path,
         TransferOptions options);
  ~Upload();

  using Commit = std::function<Task<Result<void>>(CommitFile)>;

  // The bytes become a part of an existing file (slice_writer.h). The path begins at `in` then.
  struct Piece {
    Ino in = 0;
    Caller as;
    Ino ino = 0;  // as FileHint has them
    uint64_t file_offset = 0;
    Commit commit;
  };
  void make_piece(Piece piece);
  // `commit` sends the content in a PutKey. A rebuild would bring it back as `hinted_path`.
  // `pool` is that of its storage class.
  void make_key(std::string hinted_path, Commit commit, std::string pool = {});
  // The source has the stored bytes of an object, whose first block tells `name` (object_copy.h).
  void make_move(MovePlanning move, FileName name, Commit commit);
  // For a move whose source has the content, and not the stored bytes.
  void use_format(const NewFormat& format) { make_replacement(format_.emplace(format).frees); }
  // The source is a sealed pack, and `commit` names its members (pack_writer.h).
  // `sealer` gives the source its bytes when the plan is there, and says whether they have frames.
  using PackSealer = std::function<Task<Result<bool>>(const PlanFileReply&)>;
  void make_pack(PackPlanning pack, PackSealer sealer, Commit commit);
  // The bytes exist already, and the commit ends their old copies. `frees` is as in PlanFile.
  void make_replacement(bool frees) { placement_.plan_replacement(frees); }
  ObjectId object() const { return placement_.object(); }  // 0: there is no plan
  const Blob& pack_key() const;                            // as StoredPack has it
  // Only this key will open the content (customer_key.h). It does not leave the process.
  void use_customer_key(WrappingKey key) { customer_key_ = std::move(key); }

  // The content becomes a sealed object of its own, also in a plain pool (seal.h).
  void use_server_key() { placement_.ask_for_seal(); }

  Task<Result<TransferReport>> run();

 private:
  // Where a stored block is.
  struct Stored {
    GroupId group = 0;
    Epoch epoch = 0;
    uint32_t crc = 0;
    uint64_t length = 0;
    std::vector<NodeId> nodes;
  };
  struct Reading;
  // One of the parallel streams of a seekable source.
  struct Lane {
    uint32_t under_way = 0;  // blocks sent in part, or waiting for their receipt
    bool sending = false;
    std::shared_ptr<SendWindow> window = std::make_shared<SendWindow>();
  };

  Task<Result<TransferReport>> put_seekable(uint64_t size);
  Task<Result<TransferReport>> put_stream();
  Task<void> send_stream();
  Task<Result<TransferReport>> put_in_order();
  void send_kept(std::shared_ptr<Block> block);
  bool take_stored(BlockDone block);
  Seal seal() const;  // without its checksum
  size_t part_content() const;
  Task<Result<std::string>> read_all();
  Task<Result<TransferReport>> put_inline(std::string content);
  Task<Result<TransferReport>> finish();
  bool must_be_object() const { return customer_key_ || placement_.encrypts(); }
  void begin_sealing();
  bool compresses() const { return format_ ? format_->compress : placement_.plan().compress; }
  Task<Result<size_t>> inline_bytes_max(uint64_t size);

  Task<Result<void>> begin(uint64_t size);
  Task<Result<std::string>> revive(Unfinished unfinished);
  std::vector<uint32_t> missing_blocks();
  uint64_t length_of(uint32_t block) const;
  Task<Result<InodeInfo>> ask_about(std::string path);
  Task<Result<RenewUploadsReply>> renew(ObjectId object, Blob grant);

  Task<Result<void>> send_blocks(std::vector<uint32_t> indices);
  Task<void> stream(uint32_t number);
  Task<void> store_for(std::shared_ptr<Lane> lane, std::shared_ptr<Block> block);
  Task<void> store_kept(std::shared_ptr<Block> block);
  Task<Result<void>> store(std::shared_ptr<Block> block);
  FileName name_for(const Block& first);
  void learn_from(const Error& error, Block& block, GroupId group);
  Error given_up(const Block& block, const Error& last) const;

  Task<Result<Part>> read_part(std::shared_ptr<Block> block, uint64_t offset);
  Task<Result<Part>> read_source(uint64_t offset, size_t size,
                                 std::optional<uint64_t> part = std::nullopt);
  Task<Result<std::shared_ptr<Block>>> read_block(uint32_t index);
  Task<Result<void>> check_source();

  Task<void> keep_lease();
  LockWish lock_wish() const;
  Task<void> take_lock();
  void begin_locking();
  Task<Result<void>> pass_lock();
  Task<Result<Answer<CommitFile>>> commit(CommitFile request);
  CommitFile commit_request() const;
  std::vector<GroupWrites> writes() const;
  std::set<GroupId> thin_groups() const;
  std::set<GroupId> groups_refused(const Error& error) const;
  std::vector<uint32_t> blocks_in(const std::set<GroupId>& groups) const;
  TransferReport report_of(const CommitFileReply& reply, InodeInfo info);

  Transfer transfer_;
  LockOwner owner_;
  bool locking_ = false;           // another client had a lock: this waits for one, or has it
  std::optional<LockReply> held_;  // it, when it is
  std::shared_ptr<Source> source_;
  std::string path_;
  std::string hinted_path_ = path_;
  int64_t written_ms_ = 0;  // each attempt gives the first block the same header
  std::optional<Piece> piece_;
  std::optional<FileName> moved_name_;
  std::optional<NewFormat> format_;
  Commit commit_;  // empty: the upload sends CommitFile
  PackSealer pack_sealer_;
  bool is_framed_pack_ = false;
  Placement placement_;
  BlockWriter writer_;
  Notes notes_;
  std::vector<BlockDone> taken_;  // from an interrupted upload
  uint64_t bytes_resumed_ = 0;
  std::optional<InodeInfo> committed_;  // by the interrupted one, which did not hear of it
  BlockQueue queue_;
  std::vector<std::shared_ptr<Lane>> lanes_;
  std::vector<Stored> stored_;     // by block
  size_t left_ = 0;                // blocks not stored yet
  uint64_t kept_block_bytes_ = 0;  // of a stream
  bool seekable_ = false;
  uint64_t content_size_ = 0;  // of a stream: what was read of it so far
  uint64_t size_ = 0;          // as stored
  std::string ahead_;          // of a stream: read before it was known how to store it
  std::optional<WrappingKey> customer_key_;
  std::optional<SealedParts> sealed_;       // unless the content is plain
  std::shared_ptr<Compressor> compressor_;  // it is `source_` too, if the pool compresses
  Blob sealed_path_;                        // empty: nodes may know the path
  std::optional<Result<void>> checked_;     // the source, right behind a read of all of it
  uint32_t blocks_resent_ = 0;
};

}  // namespace dfs
