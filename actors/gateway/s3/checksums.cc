#include "actors/gateway/s3/checksums.h"

#include <endian.h>
#include <isa-l/crc.h>

#include <cstring>

#include "actors/gateway/http/text.h"
#include "messages/encoding/crc32c.h"
#include "messages/encoding/raw_bytes.h"

namespace dfs::gateway::s3 {

namespace {

constexpr uint64_t kNvmePolynomial = 0x9a6c9329ac4bc9b5;

// The polynomials are reflected: the highest bit is the constant term.
constexpr uint64_t times_x(uint64_t value, uint64_t polynomial) {
  return (value >> 1) ^ ((value & 1) * polynomial);
}

// Table k tells what a byte adds when k more bytes follow it.
constexpr auto kNvmeTables = [] {
  std::array<std::array<uint64_t, 256>, 8> tables{};
  for (uint64_t byte = 0; byte < 256; ++byte) {
    uint64_t value = byte;
    for (auto& table : tables) {
      for (int bit = 0; bit < 8; ++bit) value = times_x(value, kNvmePolynomial);
      table[byte] = value;
    }
  }
  return tables;
}();

// ISA-L has this CRC only from version 2.31 on.
uint64_t crc64_nvme(uint64_t before, std::string_view bytes) {
  uint64_t crc = ~before;
  for (uint64_t word = 0; bytes.size() >= sizeof word; bytes.remove_prefix(sizeof word)) {
    std::memcpy(&word, bytes.data(), sizeof word);
    word = le64toh(word) ^ std::exchange(crc, 0);
#pragma GCC unroll 8
    for (size_t i = 0; i < 8; ++i) crc ^= kNvmeTables[7 - i][(word >> (8 * i)) & 0xff];
  }
  for (const unsigned char byte : bytes) crc = kNvmeTables[0][(crc ^ byte) & 0xff] ^ (crc >> 8);
  return ~crc;
}

uint64_t crc32_ieee(uint64_t before, std::string_view bytes) {
  return crc32_gzip_refl(static_cast<uint32_t>(before), bytes_of(bytes), bytes.size());
}

uint64_t crc32_castagnoli(uint64_t before, std::string_view bytes) {
  return crc32c(bytes, static_cast<uint32_t>(before));
}

}  // namespace

const std::array<Algorithm, 5> kAlgorithms = {{
    {"CRC32", "x-amz-checksum-crc32", "ChecksumCRC32", 4, 0xedb88320, crc32_ieee},
    {"CRC32C", "x-amz-checksum-crc32c", "ChecksumCRC32C", 4, 0x82f63b78, crc32_castagnoli},
    {"CRC64NVME", "x-amz-checksum-crc64nvme", "ChecksumCRC64NVME", 8, kNvmePolynomial, crc64_nvme},
    {"SHA1", "x-amz-checksum-sha1", "ChecksumSHA1", 20, 0, nullptr, HashKind::sha1},
    {"SHA256", "x-amz-checksum-sha256", "ChecksumSHA256", 32},
}};

const Algorithm* algorithm_named(std::string_view name) {
  for (const Algorithm& algorithm : kAlgorithms) {
    if (lower_case(algorithm.name) == lower_case(name)) return &algorithm;
  }
  return nullptr;
}

Checksum::Checksum(const Algorithm& algorithm) : algorithm_(algorithm) {
  if (algorithm.crc == nullptr) hash_.emplace(algorithm.hash);
}

void Checksum::add(std::string_view bytes) {
  if (hash_) return hash_->add(bytes);
  crc_ = algorithm_.crc(crc_, bytes);
}

// crc(a b) = crc(a) * x^(8 * size of b) + crc(b), modulo the polynomial.
void Checksum::combine(std::string_view sum, uint64_t size) {
  const uint64_t one = uint64_t{1} << (8 * algorithm_.bytes - 1);
  const auto multiply = [&](uint64_t a, uint64_t b) {
    uint64_t product = 0;
    for (uint64_t term = one; term != 0; term >>= 1, b = times_x(b, algorithm_.polynomial)) {
      product ^= (a & term) != 0 ? b : 0;
    }
    return product;
  };
  for (uint64_t power = one >> 8; size > 0; size >>= 1, power = multiply(power, power)) {
    if ((size & 1) != 0) crc_ = multiply(crc_, power);
  }
  uint64_t added = 0;
  for (const unsigned char byte : sum) added = added << 8 | byte;
  crc_ ^= added;
}

std::string Checksum::finish() {
  if (hash_) return hash_->finish();
  std::string sum;
  for (size_t i = algorithm_.bytes; i-- > 0;) sum += static_cast<char>(crc_ >> (8 * i));
  return sum;
}

}  // namespace dfs::gateway::s3
