// Going on with an upload that was interrupted: the same object, and only the blocks that no node
// has acknowledged yet.
#include "actors/client/transfers/upload.h"
#include "messages/reclaim.h"

namespace dfs {

Task<Result<InodeInfo>> Upload::ask_about(std::string path) {
  DFS_AWAIT_VALUE(const Answer<Stat> answer, transfer_.ask_monitor(Stat{std::move(path)}));
  co_return answer.message.info;
}

Task<Result<RenewUploadsReply>> Upload::renew(ObjectId object, Blob grant) {
  RenewUploads request;
  request.objects = {object};
  if (!grant.bytes.empty()) request.grants = {std::move(grant)};
  DFS_AWAIT_VALUE(Answer<RenewUploads> answer, transfer_.ask_monitor(std::move(request)));
  co_return std::move(answer.message);
}

// Plans the upload, or takes the plan and the blocks of one that was interrupted.
Task<Result<void>> Upload::begin(uint64_t size) {
  std::string why;
  const bool noting = notes_.worth_it(size) && !source_->identity().empty();
  TransferBegun begun{path_, source_->identity(), size};
  if (noting) {
    // Numbers of objects mean something in one cluster alone.
    DFS_AWAIT_VALUE(const InodeInfo root, ask_about("/"));
    begun.content += std::to_string(root.created_ms);
    std::optional<Unfinished> unfinished = DFS_AWAIT(notes_.take_up(begun));
    if (unfinished) {
      DFS_AWAIT_VALUE(std::string revived, revive(std::move(*unfinished)));
      if (revived.empty()) co_return Result<void>();
      why = std::move(revived);
    }
  }
  DFS_AWAIT_OK(placement_.begin(size, transfer_.options.block_bytes));
  if (piece_) hinted_path_ = path_ = placement_.plan().path;
  if (placement_.plan().locked) begin_locking();
  begin_sealing();
  if (!noting) co_return Result<void>();
  // No key is used for two contents, and nobody can be sure that a file is what it was.
  if (sealed_) {
    notes_.refuse("files of an encrypted pool are put as a whole");
    co_return Result<void>();
  }
  DFS_AWAIT(notes_.begin(std::move(begun), Blob{encode(placement_.plan())}, std::move(why)));
  co_return Result<void>();
}

// Returns why the upload cannot be gone on with; an empty text when it is.
Task<Result<std::string>> Upload::revive(Unfinished unfinished) {
  Result<PlanFileReply> plan = decode<PlanFileReply>(unfinished.plan.bytes);
  if (!plan) co_return std::string("what is noted of it is damaged");
  const Result<RenewUploadsReply> renewed = DFS_AWAIT(renew(plan->object, plan->grant));
  if (renewed.code() == Code::denied) co_return std::string("somebody else had begun it");
  if (!renewed) co_return renewed.error();
  if (!renewed->lost.empty()) {
    co_return std::string("the cluster gave it up after ") + std::to_string(plan->lease_ms / 1000) +
        " s without a word";
  }
  const Result<InodeInfo> there = DFS_AWAIT(ask_about(path_));
  if (!there && there.code() != Code::not_found) co_return there.error();
  if (there && there->object == plan->object) committed_ = *there;
  plan->lease_ms = renewed->lease_ms;
  if (!renewed->grants.empty()) plan->grant = renewed->grants.front();
  const uint64_t done = unfinished.done_bytes();
  if (!placement_.take_up(std::move(*plan), unfinished.begun.bytes, unfinished.blocks)) {
    co_return std::string("what is noted of it makes no sense");
  }
  taken_ = std::move(unfinished.blocks);
  notes_.resumed(done);
  co_return std::string();
}

bool Upload::take_stored(BlockDone block) {
  const ErasureCode& code = placement_.plan().code;
  if (code.is_set() && block.nodes.size() != code.slots()) return false;
  bytes_resumed_ += block.length;
  stored_[block.index] = {block.group, block.epoch, block.crc32c, block.length,
                          std::move(block.nodes)};
  return true;
}

// The blocks to be sent. Those that the interrupted upload had stored count as if this one had.
std::vector<uint32_t> Upload::missing_blocks() {
  for (BlockDone& block : taken_) {
    if (block.index >= stored_.size() || block.length != length_of(block.index)) continue;
    take_stored(std::move(block));
  }
  if (bytes_resumed_ > 0) transfer_.progressed(bytes_resumed_);
  std::vector<uint32_t> missing;
  for (uint32_t i = 0; i < stored_.size(); ++i) {
    if (stored_[i].length == 0) missing.push_back(i);
  }
  return missing;
}

}  // namespace dfs
