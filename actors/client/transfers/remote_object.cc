#include "actors/client/transfers/remote_object.h"

#include <algorithm>

namespace dfs {

OpenFileReply as_whole_file(const SliceList& list, const ObjectView& view) {
  OpenFileReply file{{}, {}, view.layout, {}, list.freshness, view.grant, view.seal};
  file.info.object = view.layout.object;
  file.info.size = view.seal.content_size(view.size);
  file.info.crc32c = file.seal.crc32c = view.crc32c;
  const std::vector<GroupId> groups = view.layout.named_groups();
  for (const GroupRoute& route : list.routes) {
    if (std::ranges::binary_search(groups, route.group)) file.routes.push_back(route);
  }
  return file;
}

SliceList as_one_slice(const OpenFileReply& file, std::string path) {
  const ObjectView object{file.layout, file.seal.stored_size(file.info.size), file.seal.crc32c,
                          file.seal, file.grant};
  const SliceView slice{{0, file.info.size}, file.layout.object};
  return {file.info, UINT64_MAX, {slice}, {object}, file.routes, std::move(path)};
}

RemoteObject::RemoteObject(const Workbench& bench, TransferOptions options, const SliceList& list,
                           const ObjectView& view)
    : transfer_(bench, std::move(options)),
      path_(list.path),
      seal_(view.seal),
      by_ticket_(!view.grant.bytes.empty()),
      block_bytes_(view.layout.block_bytes),
      key_{{}, view.layout.object, view.size, list.info.sliced ? view.crc32c : list.info.crc32c},
      parts_(transfer_, path_),
      ranges_(transfer_, path_) {
  const OpenFileReply file = as_whole_file(list, view);
  parts_.begin(file);
  ranges_.begin(file);
  CacheUse& use = transfer_.options.cache;
  if (bench.cache == nullptr || use == CacheUse::none) {
    cache_ = CacheState::open;
  } else if (use == CacheUse::fill && !bench.cache->takes(list.info.size - list.info.holes)) {
    use = CacheUse::read;
  }
}

FileRange RemoteObject::part_at(uint64_t offset) const {
  const uint64_t part = seal_.decrypted_size(kPartBytes);
  const uint64_t size = seal_.decrypted_size(key_.bytes);
  const uint64_t begin = offset / part * part;
  return {begin, std::min(part, size - begin)};
}

Task<void> RemoteObject::open_cache() {
  while (cache_ == CacheState::opening) DFS_AWAIT(transfer_.changed.wait());
  if (cache_ == CacheState::open) co_return;
  cache_ = CacheState::opening;
  key_.cluster = DFS_AWAIT(transfer_.bench.cluster_name.get(by_ticket_));
  if (!key_.cluster.empty()) {
    const auto found = std::make_shared<std::shared_ptr<CachedObject>>();
    const Result<void> looked = DFS_AWAIT(transfer_.on_pool(
        [found, cache = transfer_.bench.cache, key = key_] { *found = cache->find(key); }));
    if (looked) cached_ = *found;
    const CacheUse use = transfer_.options.cache;
    const auto parts = static_cast<uint32_t>((key_.bytes + kPartBytes - 1) / kPartBytes);
    const std::string pin = use == CacheUse::pin ? DiskCache::pin_of_slice(path_, id()) : "";
    if (use != CacheUse::read) fill_ = std::make_unique<CacheFill>(transfer_, key_, 0, parts, pin);
    parts_.use_cache(cached_, fill_.get());
  }
  cache_ = CacheState::open;
  transfer_.changed.notify();
}

Task<Result<Payload>> RemoteObject::read(FileRange range) {
  const bool whole = range == part_at(range.offset);
  if (whole) DFS_AWAIT(open_cache());
  // A tag proves only all of its bytes.
  const uint64_t unit = seal_.cipher == Cipher::none ? 1 : seal_.decrypted_size(seal_.unit());
  const uint64_t offset = seal_.encrypted_size(range.offset / unit * unit);
  const uint64_t end =
      std::min(key_.bytes, seal_.encrypted_size((range.end() + unit - 1) / unit * unit));
  const BlockRange stored{static_cast<uint32_t>(offset / block_bytes_), offset % block_bytes_,
                          static_cast<uint32_t>(end - offset)};
  Result<Part> part = DFS_AWAIT((whole ? parts_ : ranges_).fetch_once(stored));
  if (part) {
    const Payload bytes = part->payload.slice(range.offset % unit, range.length);
    // A few decrypted bytes must not hold the buffer of a part.
    co_return whole || unit == 1 ? bytes : Payload::of(std::string(bytes.view()));
  }
  // A flow of this object reported the failure, and the caller may destroy the object next.
  DFS_AWAIT(sleep(transfer_.bench.bus, Duration::zero()));
  co_return part.error();
}

Task<Result<void>> RemoteObject::settle() {
  if (fill_ != nullptr) DFS_AWAIT(fill_->finish());
  if (transfer_.options.cache != CacheUse::pin) co_return Result<void>();
  if (fill_ != nullptr && !fill_->refusal()) co_return Result<void>();
  const std::string why =
      fill_ != nullptr ? fill_->refusal()->text : "no head says which cluster this is";
  co_return Error{Code::local_io, path_ + " cannot be kept in the cache: " + why};
}

uint64_t RemoteObject::take_bytes_cached() {
  const uint64_t bytes =
      parts_.bytes_cached() - std::exchange(bytes_cached_, parts_.bytes_cached());
  // Only the statistics suffer when the pool is full.
  if (bytes > 0) {
    (void)transfer_.bench.bus.run([cached = cached_, bytes] { cached->note_use(bytes); }, [] {});
  }
  return bytes;
}

}  // namespace dfs
