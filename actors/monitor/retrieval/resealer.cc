#include "actors/monitor/retrieval/resealer.h"

#include "actors/archive/pool.h"
#include "messages/encoding/crc32c.h"

namespace dfs::retrieval {

namespace {

Result<std::string> reseal_part(const Resealer::Ciphers& ciphers, PartPlace place,
                                const std::string& stored) {
  const auto& [former, next] = ciphers;
  const size_t size = former ? content_bytes(stored.size(), former->unit()) : stored.size();
  std::string part = stored;
  part.resize(next ? sealed_bytes(size, next->unit()) : size);
  auto* const out = reinterpret_cast<uint8_t*>(part.data());
  const auto* const in = reinterpret_cast<const uint8_t*>(stored.data());
  if (former && !former->open(place, in, stored.size(), out)) return other_bytes();
  if (next) next->seal(place, out, size);
  return part;
}

}  // namespace

uint64_t Resealer::plain_part_bytes() const {
  return content_bytes(kPartBytes, (ciphers_.former ? ciphers_.former : ciphers_.next)->unit());
}

FileRange Resealer::source_of(uint64_t part) const {
  const uint64_t step = ciphers_.former ? kPartBytes : plain_part_bytes();
  return {part * step, std::min(step, size_ - part * step)};
}

Task<Result<std::string>> Resealer::read(FileRange range) {
  if (!changes_bytes()) co_return DFS_AWAIT(source_(range));
  const uint64_t step = ciphers_.next ? kPartBytes : plain_part_bytes();
  std::string bytes;
  while (bytes.size() < range.length) {
    const uint64_t offset = range.offset + bytes.size();
    if (last_part_ != offset / step) {
      DFS_AWAIT_VALUE(last_bytes_, reseal(offset / step));
      last_part_ = offset / step;
    }
    if (offset % step >= last_bytes_.size()) co_return other_bytes();
    bytes.append(last_bytes_, offset % step, range.length - bytes.size());
  }
  co_return bytes;
}

Task<Result<std::string>> Resealer::reseal(uint64_t part) {
  DFS_AWAIT_VALUE(std::string stored, source_(source_of(part)));
  if (part >= sums_.size()) sums_.resize(part + 1);
  sums_[part] = crc32c(stored);
  const uint64_t parts = block_bytes_ / kPartBytes;
  const PartPlace place{static_cast<uint32_t>(part / parts), static_cast<uint32_t>(part % parts)};
  auto work = [ciphers = ciphers_, place, stored = std::move(stored)] {
    return reseal_part(ciphers, place, stored);
  };
  co_return DFS_AWAIT(archive::on_pool(bus_, std::move(work)));
}

uint32_t Resealer::crc32c_of_source(uint32_t of_result) const {
  if (!changes_bytes()) return of_result;
  uint32_t sum = 0;
  for (size_t i = 0; i < sums_.size(); ++i)
    sum = crc32c_combine(sum, sums_[i], source_of(i).length);
  return sum;
}

}  // namespace dfs::retrieval
