#include "messages/erasure/parity.h"

#include <isa-l/erasure_code.h>

#include <array>

namespace dfs {

namespace {

constexpr size_t kTableBytes = 32;  // ISA-L expands each factor to so many

// Row s says how the data shards make shard s. The first rows are the identity.
using Matrix = std::array<uint8_t, size_t{kSlotsMax} * kDataShardsMax>;

Matrix matrix_of(ErasureCode code) {
  DFS_ASSERT(code.is_set() && code.invalid() == nullptr);
  Matrix matrix{};
  gf_gen_cauchy1_matrix(matrix.data(), static_cast<int>(code.slots()), static_cast<int>(code.data));
  return matrix;
}

// Each output is the sum of the inputs, weighted by one row of `factors`.
void multiply(uint8_t* factors, std::span<const uint8_t* const> in, std::span<uint8_t* const> out,
              size_t length) {
  std::array<uint8_t, kTableBytes * kDataShardsMax * kParityShardsMax> tables;
  const auto inputs = static_cast<int>(in.size());
  const auto outputs = static_cast<int>(out.size());
  ec_init_tables(inputs, outputs, factors, tables.data());
  // The interface of ISA-L has no const. It changes neither the inputs nor the lists.
  ec_encode_data(static_cast<int>(length), inputs, outputs, tables.data(),
                 const_cast<uint8_t**>(in.data()), const_cast<uint8_t**>(out.data()));
}

}  // namespace

void compute_parity(ErasureCode code, std::span<const uint8_t* const> data,
                    std::span<uint8_t* const> parity, size_t length) {
  DFS_ASSERT(data.size() == code.data && parity.size() == code.parity);
  Matrix matrix = matrix_of(code);
  multiply(&matrix[size_t{code.data} * code.data], data, parity, length);
}

void restore_shard(ErasureCode code, std::span<const ShardBytes> known, uint32_t slot, uint8_t* out,
                   size_t length) {
  DFS_ASSERT(known.size() == code.data && slot < code.slots());
  const size_t width = code.data;
  const Matrix matrix = matrix_of(code);
  Matrix to_known{};
  std::array<const uint8_t*, kDataShardsMax> inputs{};
  for (size_t i = 0; i < width; ++i) {
    DFS_ASSERT(known[i].slot < code.slots());
    std::copy_n(&matrix[known[i].slot * width], width, &to_known[i * width]);
    inputs[i] = known[i].bytes;
  }
  Matrix to_data{};
  const int singular = gf_invert_matrix(to_known.data(), to_data.data(), static_cast<int>(width));
  DFS_ASSERT(singular == 0);  // any different rows of a Cauchy matrix are independent
  std::array<uint8_t, kDataShardsMax> factors{};
  for (size_t i = 0; i < width; ++i) {
    for (size_t j = 0; j < width; ++j) {
      factors[i] ^= gf_mul(matrix[slot * width + j], to_data[j * width + i]);
    }
  }
  multiply(factors.data(), std::span(inputs).first(width), std::span(&out, 1), length);
}

}  // namespace dfs
