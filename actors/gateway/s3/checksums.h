// The five checksums that clients of S3 may send. Sums are raw bytes here, and base64 on the wire.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "messages/crypto/hashes.h"

namespace dfs::gateway::s3 {

struct Algorithm {
  const char* name;     // "CRC32"
  const char* header;   // "x-amz-checksum-crc32"
  const char* element;  // "ChecksumCRC32"
  size_t bytes;
  uint64_t polynomial = 0;  // of a CRC, reflected
  uint64_t (*crc)(uint64_t before, std::string_view bytes) = nullptr;
  HashKind hash = HashKind::sha256;  // without `crc`
};
extern const std::array<Algorithm, 5> kAlgorithms;
const Algorithm* algorithm_named(std::string_view name);  // in any case; else nullptr

class Checksum {
 public:
  explicit Checksum(const Algorithm& algorithm);
  void add(std::string_view bytes);
  // Only of a CRC: adds `size` bytes of which the caller knows just the sum.
  void combine(std::string_view sum, uint64_t size);
  std::string finish();

 private:
  const Algorithm& algorithm_;
  uint64_t crc_ = 0;
  std::optional<Hash> hash_;
};

}  // namespace dfs::gateway::s3
