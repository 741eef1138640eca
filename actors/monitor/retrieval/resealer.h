// Turns the stored bytes of an object into those of an object with another key, or with none.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "broker/task.h"
#include "messages/crypto/cipher.h"
#include "messages/doors/slices.h"

namespace dfs::retrieval {

inline Error other_bytes() {
  return {Code::corrupt, "the vault has other bytes for it"};
}

class Resealer {
 public:
  using Read = std::function<Task<Result<std::string>>(FileRange)>;
  // Null: that object is plain. If both are there, they have the same unit.
  struct Ciphers {
    std::shared_ptr<const PartCipher> former = {};
    std::shared_ptr<const PartCipher> next = {};
  };

  // `size` is that of the source. Both objects have the same `block_bytes`.
  Resealer(Bus& bus, Read source, uint64_t size, uint64_t block_bytes, Ciphers ciphers)
      : bus_(bus),
        source_(std::move(source)),
        size_(size),
        block_bytes_(block_bytes),
        ciphers_(std::move(ciphers)) {}

  // A range of the result. `corrupt` if the former key does not open it.
  Task<Result<std::string>> read(FileRange range);
  // After all bytes were read.
  uint32_t crc32c_of_source(uint32_t of_result) const;

 private:
  bool changes_bytes() const { return ciphers_.former || ciphers_.next; }
  uint64_t plain_part_bytes() const;
  FileRange source_of(uint64_t part) const;
  Task<Result<std::string>> reseal(uint64_t part);

  Bus& bus_;
  const Read source_;
  const uint64_t size_;
  const uint64_t block_bytes_;
  const Ciphers ciphers_;
  std::vector<uint32_t> sums_;  // of the source of each part
  // The next range mostly begins inside of this part.
  std::optional<uint64_t> last_part_;
  std::string last_bytes_;
};

}  // namespace dfs::retrieval
