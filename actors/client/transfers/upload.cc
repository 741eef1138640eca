#include "actors/client/transfers/upload.h"

#include <algorithm>

#include "actors/client/transfers/client_packs.h"
#include "broker/backoff.h"
#include "messages/doors/slices.h"
#include "messages/encoding/crc32c.h"
#include "messages/reasons.h"

namespace dfs {

using std::chrono::milliseconds;

namespace {

constexpr uint32_t kAttemptsMax = 32;  // of one block; those after the second are paced
constexpr Backoff kBlockPauses(milliseconds(40), milliseconds(1500));

// Another group or a later time will not help.
bool is_final(Code code) {
  switch (code) {
    case Code::malformed:
    case Code::too_large:
    case Code::unsupported:
    case Code::expired:
    case Code::denied:
    case Code::conflict:  // of what the source is made of
      return true;
    default:
      return code >= Code::local_io;
  }
}

// After a long sleep of this machine, for example.
bool is_expired_grant(const Error& error) {
  return error.code == Code::denied && error.has_reason(reason::kExpired);
}

// Such a source needs no job of the pool, which would cost more than its bytes.
bool is_one_part_in_memory(const Source& source) {
  const std::string* const all = source.content();
  return all != nullptr && all->size() == source.size() && all->size() <= kPartBytes;
}

// These bytes of the source without a copy, or nothing.
Payload in_memory(const std::shared_ptr<Source>& source, uint64_t offset, size_t size) {
  if (!is_one_part_in_memory(*source)) return source->shared(offset, size);
  return {source, reinterpret_cast<const uint8_t*>(source->content()->data()) + offset, size};
}

Error local_change(const std::string& what) {
  return Error{Code::local_changed, "the local file " + what + "; nothing was stored"};
}

}  // namespace

Upload::Upload(Workbench bench, std::shared_ptr<Source> source, std::string path,
               TransferOptions options)
    : transfer_(bench, std::move(options)),
      owner_(bench.locks, transfer_.options.lock.owner),
      source_(std::move(source)),
      path_(std::move(path)),
      placement_(transfer_, path_),
      writer_(transfer_, [this](std::shared_ptr<Block> block,
                                uint64_t offset) { return read_part(std::move(block), offset); }),
      notes_(transfer_) {}

// The flows in the scope use everything above it.
Upload::~Upload() {
  transfer_.scope.clear();
}

void Upload::make_piece(Piece piece) {
  placement_.begin_path_at(piece.in, piece.as);
  commit_ = piece.commit;
  piece_ = std::move(piece);
}

void Upload::make_key(std::string hinted_path, Commit commit, std::string pool) {
  placement_.name_pool(std::move(pool));
  placement_.allow_missing_parents();
  hinted_path_ = std::move(hinted_path);
  commit_ = std::move(commit);
}

void Upload::make_move(MovePlanning move, FileName name, Commit commit) {
  placement_.plan_move(std::move(move));
  moved_name_ = std::move(name);
  commit_ = std::move(commit);
}

void Upload::make_pack(PackPlanning pack, PackSealer sealer, Commit commit) {
  pack_sealer_ = std::move(sealer);
  placement_.plan_pack(std::move(pack));
  commit_ = std::move(commit);
}

const Blob& Upload::pack_key() const {
  return placement_.wrapped_key().bytes.empty() ? placement_.key() : placement_.wrapped_key();
}

Task<Result<TransferReport>> Upload::run() {
  if (transfer_.options.needs_server_key) {
    DFS_AWAIT_VALUE(const bool is_needed, transfer_.options.needs_server_key(path_));
    if (is_needed) use_server_key();
  }
  const uint64_t size = source_->size();
  transfer_.total_bytes = size;
  seekable_ = source_->seekable() && size != Source::kUnknownSize;
  content_size_ = seekable_ ? size : 0;
  if (!seekable_) co_return DFS_AWAIT(put_stream());
  DFS_AWAIT_VALUE(const size_t inline_max, inline_bytes_max(size));
  if (size > inline_max) {
    Result<TransferReport> report = DFS_AWAIT(put_seekable(size));
    DFS_AWAIT(notes_.end(report.code()));
    co_return report;
  }
  DFS_AWAIT_VALUE(std::string content, read_all());
  DFS_AWAIT(transfer_.pace(size));
  co_return DFS_AWAIT(put_inline(std::move(content)));
}

// A rebuild must find each part of a multipart upload, so even a small one gets a block. The heads
// must not see content with a customer's key, and no pack has the server key.
// Only a content on the storage nodes has copies that the options can count or verify.
Task<Result<size_t>> Upload::inline_bytes_max(uint64_t size) {
  if (piece_ && !must_be_object()) co_return kSmallWriteBytesMax;
  if (hinted_path_ != path_ || must_be_object() || placement_.is_pack() || moved_name_)
    co_return size_t{0};
  const TransferOptions& options = transfer_.options;
  const bool may_wait_for_pack = size > kInlineBytesMax && size <= kSmallWriteBytesMax &&
                                 !options.verify && options.copies == CopyLevel::standard;
  if (!may_wait_for_pack || transfer_.bench.packs == nullptr) co_return kInlineBytesMax;
  DFS_AWAIT_VALUE(const bool packs, transfer_.bench.packs->are_on());
  co_return packs ? kSmallWriteBytesMax : kInlineBytesMax;
}

// Of a small file.
Task<Result<std::string>> Upload::read_all() {
  if (const std::string* const known = source_->content()) co_return *known;
  DFS_AWAIT_VALUE(const Part part, read_source(0, content_size_));
  DFS_AWAIT_OK(check_source());
  co_return std::string(part.payload.view());
}

Task<Result<TransferReport>> Upload::put_inline(std::string content) {
  CommitFile request;
  request.path = path_;
  request.size = content.size();
  request.crc32c = crc32c(content);
  request.mode = transfer_.options.mode;
  request.content.bytes = std::move(content);
  request.expected_version = transfer_.options.expected_version;
  request.expected_ino = transfer_.options.expected_ino;
  request.edits = transfer_.options.edits;
  request.given = transfer_.options.given;
  InodeInfo info;
  info.size = request.size;
  info.crc32c = request.crc32c;
  DFS_AWAIT_VALUE(const Answer<CommitFile> answer, commit(std::move(request)));
  transfer_.progressed(info.size);
  co_return report_of(answer.message, info);
}

Task<Result<TransferReport>> Upload::put_seekable(uint64_t size) {
  DFS_AWAIT_OK(begin(size));
  if (pack_sealer_) {
    DFS_AWAIT_VALUE(is_framed_pack_, pack_sealer_(placement_.plan()));
    size = content_size_ = source_->size();
  } else if (compresses()) {
    co_return DFS_AWAIT(put_in_order());
  }
  size_ = seal().encrypted_size(size);
  transfer_.total_bytes = size_;
  const uint64_t blocks = (size_ + placement_.block_bytes() - 1) / placement_.block_bytes();
  if (blocks > UINT32_MAX) {
    co_return Error{Code::too_large, "the file has too many blocks; use a larger block size"};
  }
  stored_.resize(blocks);
  transfer_.scope.spawn(writer_.watch());
  transfer_.scope.spawn(keep_lease());
  std::vector<uint32_t> missing = missing_blocks();
  if (committed_) {
    const CommitFileReply reply{committed_->ino, committed_->version, false, {}};
    co_return report_of(reply, *committed_);
  }
  DFS_AWAIT_OK(send_blocks(std::move(missing)));
  co_return DFS_AWAIT(finish());
}

// The plan says whether the pool encrypts.
void Upload::begin_sealing() {
  if (placement_.is_pack()) return;  // its members are sealed already
  const RandomBytes& random = transfer_.bench.random_bytes;
  const ObjectId object = placement_.object();
  const std::string& planned = placement_.wrapped_key().bytes;
  if (customer_key_) {
    const std::string key = random(kKeyBytes);  // the heads have seen the key of the plan
    const Blob wrapped{wrap(*customer_key_, object_key_purpose(object), key, random)};
    sealed_.emplace(key, wrapped, object, placement_.block_bytes(), placement_.plan().frames);
  } else if (format_ && !format_->key.empty()) {
    sealed_.emplace(format_->key, format_->wrapped_key, object, placement_.block_bytes(),
                    format_->framed);
  } else if (!planned.empty()) {
    sealed_.emplace(placement_.key().bytes, placement_.wrapped_key(), object,
                    placement_.block_bytes(), placement_.plan().frames);
  }
  // With the server key the path stays plain, so a rebuild needs no export of keys.
  const bool by_pool = !planned.empty() && wrapped_with(planned) != kServerKeyId;
  if (by_pool) sealed_path_ = sealed_->path(hinted_path_, random);
}

Seal Upload::seal() const {
  Seal made = sealed_ ? sealed_->seal() : Seal();
  if (compressor_) made.compression = compressor_->compression();
  return made;
}

size_t Upload::part_content() const {
  return seal().decrypted_size(kPartBytes);
}

// Sends the blocks by parallel streams and returns when all are durable.
Task<Result<void>> Upload::send_blocks(std::vector<uint32_t> indices) {
  // Each stream of a coded block holds one row, beside its parts in flight.
  const size_t rows_max = Transfer::kPartsInFlightMax / placement_.plan().code.slots();
  const auto streams = static_cast<uint32_t>(
      std::min({size_t{transfer_.options.jobs}, std::max<size_t>(indices.size(), 1), rows_max}));
  left_ = indices.size();
  queue_ = BlockQueue(std::move(indices), streams);
  lanes_.clear();
  for (uint32_t i = 0; i < streams; ++i) lanes_.push_back(std::make_shared<Lane>());
  for (uint32_t i = 0; i < streams; ++i) transfer_.scope.spawn(stream(i));
  DFS_AWAIT(transfer_.until([this] { return left_ == 0; }));
  if (!transfer_.failed()) co_return Result<void>();
  writer_.abort_all(transfer_.error());
  co_return transfer_.error();
}

// Begins the next block when all of the last one was sent: the receipt of one block, which waits
// for the disks, is awaited while the next is under way. Small blocks want more of that. A slow
// line is left to the first stream.
Task<void> Upload::stream(uint32_t number) {
  if (number > 0) DFS_AWAIT(transfer_.until_fast());
  const auto lane = lanes_[number];
  const uint64_t window_bytes = transfer_.options.window_parts * uint64_t{kPartBytes};
  const uint64_t ahead = 1 + std::max<uint64_t>(1, window_bytes / placement_.block_bytes());
  while (!transfer_.failed()) {
    if (lane->sending || lane->under_way >= ahead) {
      DFS_AWAIT(transfer_.changed.wait());
      continue;
    }
    const std::optional<uint32_t> index = queue_.take(number);
    if (!index) break;
    auto block = std::make_shared<Block>();
    block->index = *index;
    block->offset = *index * placement_.block_bytes();
    block->length = length_of(*index);
    block->window = lane->window;
    block->counted = stored_[*index].length;  // sent again after a refused commit
    transfer_.scope.spawn(store_for(lane, std::move(block)));
  }
}

uint64_t Upload::length_of(uint32_t block) const {
  return std::min(placement_.block_bytes(), size_ - block * placement_.block_bytes());
}

Task<void> Upload::store_for(std::shared_ptr<Lane> lane, std::shared_ptr<Block> block) {
  ++lane->under_way;
  lane->sending = true;
  block->on_all_sent = [this, lane] {
    lane->sending = false;
    transfer_.changed.notify();
  };
  const Result<void> stored = DFS_AWAIT(store(block));
  --lane->under_way;
  if (block->on_all_sent) lane->sending = false;  // given up before all was sent
  if (!stored) {
    transfer_.fail(stored.error());
    co_return;
  }
  --left_;
  transfer_.changed.notify();
}

// Sends the block to its group, and to others as long as that fails.
Task<Result<void>> Upload::store(std::shared_ptr<Block> block) {
  Error last;
  Backoff backoff = kBlockPauses;
  for (uint32_t attempt = 1; attempt <= kAttemptsMax; ++attempt) {
    if (transfer_.failed()) co_return transfer_.error();
    if (attempt > 1 && transfer_.out_of_time()) break;
    Duration pause = milliseconds(std::min(last.retry_after_ms, 2000u));
    const uint64_t random = transfer_.bench.bus.random();
    if (attempt > 2) pause = std::max(pause, backoff.next_with_jitter(random));
    if (pause > Duration::zero()) DFS_AWAIT(sleep(transfer_.bench.bus, pause));
    DFS_AWAIT_VALUE(BlockTarget target, placement_.choose(block->index, block->shunned));
    Stored stored{target.group, target.epoch, 0, block->length, {}};
    const ObjectToWrite object{placement_.object(), placement_.grant(), placement_.frees()};
    Result<WriteBlockReply> receipt =
        DFS_AWAIT(writer_.write(block, std::move(target), object, name_for(*block)));
    if (receipt && placement_.copies_on(receipt->nodes) >= placement_.min_copies()) {
      stored.crc = receipt->crc32c;
      stored.nodes = std::move(receipt->nodes);
      if (attempt > 1) ++blocks_resent_;
      notes_.add(
          {block->index, stored.length, stored.crc, stored.group, stored.epoch, stored.nodes});
      stored_[block->index] = std::move(stored);
      co_return Result<void>();
    }
    last = receipt ? Error{Code::too_few_nodes, "fewer nodes than wanted kept the block"}
                   : std::move(receipt).error();
    if (is_final(last.code) && !is_expired_grant(last)) co_return last;
    learn_from(last, *block, stored.group);
  }
  co_return given_up(*block, last);
}

// The size of a stream is not known yet, unless its end is in the first block.
FileName Upload::name_for(const Block& first) {
  if (format_) {
    moved_name_->hint.size = size_;
    moved_name_->hint.seal = seal();
  }
  if (moved_name_) return *moved_name_;
  const bool whole = first.length < placement_.block_bytes();
  FileHint hint;
  hint.size = seekable_ || compressor_ ? size_ : whole ? first.length : Source::kUnknownSize;
  hint.block_bytes = placement_.block_bytes();
  hint.mode = transfer_.options.mode;
  if (written_ms_ == 0) written_ms_ = transfer_.bench.bus.wall_ms();
  hint.written_ms = written_ms_;
  if (piece_) {
    hint.ino = piece_->ino;
    hint.file_offset = piece_->file_offset;
  }
  if (placement_.is_pack()) {
    hint.file_offset = FileHint::kPack;
    hint.sealed_path = pack_key();
    hint.framed_pack = is_framed_pack_;
    return {{}, std::move(hint)};
  }
  hint.seal = seal();
  if (sealed_path_.bytes.empty()) return {hinted_path_, std::move(hint)};
  hint.sealed_path = sealed_path_;
  return {{}, std::move(hint)};
}

void Upload::learn_from(const Error& error, Block& block, GroupId group) {
  switch (error.code) {
    case Code::stale_map:
    case Code::denied:  // the grant has expired; the next plan brings another
      placement_.mark_stale(group);
      // A plan can have more groups than a block has attempts, and all can be out of date.
      if (!block.shunned.empty()) placement_.doubt_routes();
      block.shunned.insert(group);
      break;
    case Code::busy:
    case Code::invalid:
    case Code::corrupt:
      break;  // the same group once more
    default:
      block.shunned.insert(group);
      break;
  }
}

Error Upload::given_up(const Block& block, const Error& last) const {
  const std::string nodes = transfer_.health.describe();
  return Error{last.code == Code::no_space ? Code::no_space : Code::unavailable,
               "block " + std::to_string(block.index) + " of " + path_ +
                   " could not be stored on any group; last: " + last.describe() +
                   (nodes.empty() ? "" : "; nodes that failed: " + nodes) +
                   ". The file was not changed; see `cluster status`",
               last.cause};
}

Task<Result<Part>> Upload::read_part(std::shared_ptr<Block> block, uint64_t offset) {
  if (!block->kept.empty()) co_return block->kept[offset / kPartBytes];
  const auto size = static_cast<size_t>(std::min<uint64_t>(kPartBytes, block->length - offset));
  const uint64_t part_number = (block->offset + offset) / kPartBytes;
  DFS_AWAIT(transfer_.pace(size));
  const Payload shared = sealed_ ? Payload() : in_memory(source_, block->offset + offset, size);
  if (!shared.empty()) co_return Part{shared, crc32c(shared.view())};
  co_return DFS_AWAIT(
      sealed_ ? read_source(part_number * part_content(), seal().decrypted_size(size), part_number)
              : read_source(block->offset + offset, size));
}

// One look at the source, on the pool.
struct Upload::Reading {
  std::shared_ptr<Source> source;
  std::shared_ptr<AlignedBuffer> buffer;
  std::string ahead;                         // of the bytes wanted: read before
  std::shared_ptr<const PartCipher> cipher;  // nullptr: they are stored as they are
  PartPlace place;
  bool all = false;  // the source is read to its end
  Result<size_t> got = size_t{0};
  size_t stored = 0;
  uint32_t content_crc = 0;
  uint32_t crc = 0;  // of what is stored
  std::optional<Result<void>> unchanged;

  void run(uint64_t offset, size_t size) {
    uint8_t* const data = buffer->data();
    const size_t known = ahead.copy(reinterpret_cast<char*>(data), ahead.size());
    got = source->read(offset + known, data + known, size - known);
    if (!got) return;
    stored = *got += known;
    crc = content_crc = crc32c(data, stored);
    if (cipher != nullptr && stored > 0) {
      cipher->seal(place, data, stored);
      stored = sealed_bytes(stored, cipher->unit());
      crc = crc32c(data, stored);
    }
    if (all) unchanged = source->unchanged();
  }
};

// Reads bytes of the source straight into the memory that will be sent, and encrypts them there
// when they are `part` of an encrypted object. Of a seekable source it is all of `size` bytes or an
// error.
Task<Result<Part>> Upload::read_source(uint64_t offset, size_t size, std::optional<uint64_t> part) {
  std::string ahead = std::exchange(ahead_, {});
  std::string fetched;
  if (source_->lends_memory()) {
    DFS_AWAIT_VALUE(const Payload lent, source_->borrow(size - ahead.size()));
    if (ahead.empty() && !part) co_return Part{lent, crc32c(lent.view())};
    fetched = lent.view();
  } else {
    DFS_AWAIT_VALUE(fetched, source_->fetch(offset + ahead.size(), size - ahead.size()));
  }
  auto job = std::make_shared<Reading>();
  job->source = source_;
  job->buffer = transfer_.bench.buffers.take();
  job->ahead = ahead.empty() ? std::move(fetched) : ahead + fetched;
  job->all = offset == 0 && seekable_ && size == content_size_;
  if (part) {
    job->cipher = sealed_->cipher();
    job->place = sealed_->place(*part);
  }
  DFS_AWAIT_OK(transfer_.on_pool([job, offset, size] { job->run(offset, size); }));
  checked_ = std::move(job->unchanged);
  if (!job->got) co_return job->got.error();
  const uint8_t* data = job->buffer->data();
  if (seekable_ && *job->got != size) {
    Error shorter = local_change("became shorter while it was read, at byte " +
                                 std::to_string(offset + *job->got));
    shorter.cause["reason"] = reason::kShorter;
    co_return shorter;
  }
  // Two contents in one place would give both away; see sealed_parts.h.
  if (part && job->stored > 0 && !sealed_->note(*part, data, job->stored, job->content_crc)) {
    co_return local_change("was changed between two readings of byte " + std::to_string(offset));
  }
  co_return Part{Payload(std::move(job->buffer), data, job->stored), job->crc};
}

Task<Result<void>> Upload::check_source() {
  if (checked_) co_return *checked_;
  if (is_one_part_in_memory(*source_)) co_return Result<void>();
  auto outcome = std::make_shared<Result<void>>();
  DFS_AWAIT_OK(transfer_.on_pool([outcome, source = source_] { *outcome = source->unchanged(); }));
  co_return *outcome;
}

}  // namespace dfs
