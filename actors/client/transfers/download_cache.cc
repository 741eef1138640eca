// What a get has to do with the cache.
#include "actors/client/transfers/download.h"

namespace dfs {

// Who names a node, or a copy, wants to know what is there.
bool Download::uses_cache() const {
  const TransferOptions& options = transfer_.options;
  return transfer_.bench.cache != nullptr && options.cache != CacheUse::none && options.from == 0 &&
         options.copy == 0;
}

// Null when the cache is not to be looked at. Content that came with the file's record needs none.
Task<std::shared_ptr<Download::CacheLook>> Download::choose_cache(bool by_ticket) {
  if (!uses_cache() || info_.object == 0 || by_slices_) co_return nullptr;
  std::string cluster = DFS_AWAIT(transfer_.bench.cluster_name.get(by_ticket));
  if (cluster.empty()) co_return nullptr;
  auto look = std::make_shared<CacheLook>();
  look->key = {std::move(cluster), info_.object, stored_, info_.crc32c};
  co_return look;
}

void Download::use_cache(const CacheLook& look) {
  const CacheUse use = transfer_.options.cache;
  cached_ = look.found;
  if (use == CacheUse::fill || use == CacheUse::pin) {
    const auto first = static_cast<uint32_t>(stored_begin_ / kPartBytes);
    const uint64_t end = stored_begin_ + wanted_stored_;
    const auto count = static_cast<uint32_t>((end + kPartBytes - 1) / kPartBytes) - first;
    fill_ = std::make_unique<CacheFill>(transfer_, look.key, first, count,
                                        use == CacheUse::pin ? path_ : std::string());
  }
  reader_.use_cache(cached_, fill_.get());
}

// Also after a get that failed: `head` has enough before the end, and comes back.
Task<Result<TransferReport>> Download::settle_cache(Result<TransferReport> report) {
  if (fill_ != nullptr) DFS_AWAIT(fill_->finish());
  const uint64_t bytes = reader_.bytes_cached();
  if (bytes > 0) {
    [[maybe_unused]] const Result<void> noted =
        DFS_AWAIT(transfer_.on_pool([cached = cached_, bytes] { cached->note_use(bytes); }));
  }
  if (!report) co_return report;
  report->bytes_cached = bytes;
  const bool is_as_asked = transfer_.options.cache != CacheUse::pin || info_.object == 0 ||
                           (fill_ != nullptr && !fill_->refusal());
  if (is_as_asked) co_return report;
  const std::string why =
      fill_ != nullptr ? fill_->refusal()->text : "no head says which cluster this is";
  co_return Error{Code::local_io, path_ + " cannot be kept in the cache: " + why};
}

}  // namespace dfs
