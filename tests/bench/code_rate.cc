// dfs_code_rate: how fast one core computes parity, and restores a shard.
#include <chrono>
#include <cstdio>
#include <vector>

#include "messages/erasure/parity.h"

namespace {

using dfs::kPartBytes;

template <class Work>
double gigabytes_per_second(uint64_t bytes, const Work& work) {
  constexpr int kRounds = 500;
  const auto begun = std::chrono::steady_clock::now();
  for (int round = 0; round < kRounds; ++round) work();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
  return static_cast<double>(bytes) * kRounds / took.count() / 1e9;
}

}  // namespace

int main() {
  std::printf("code  encode, GB/s of content  restore, GB/s of one shard\n");
  for (const dfs::ErasureCode code : {dfs::ErasureCode{2, 1}, {4, 2}, {8, 3}, {10, 4}}) {
    std::vector<std::vector<uint8_t>> cells(code.slots(), std::vector<uint8_t>(kPartBytes, 0x5a));
    std::vector<const uint8_t*> data;
    std::vector<uint8_t*> parity;
    std::vector<dfs::ShardBytes> known;
    for (uint32_t slot = 0; slot < code.slots(); ++slot) {
      if (slot < code.data) data.push_back(cells[slot].data());
      if (slot >= code.data) parity.push_back(cells[slot].data());
      if (slot > 0 && slot <= code.data) known.push_back({slot, cells[slot].data()});
    }
    const double encode = gigabytes_per_second(code.data * uint64_t{kPartBytes}, [&] {
      dfs::compute_parity(code, data, parity, kPartBytes);
    });
    const double restore = gigabytes_per_second(
        kPartBytes, [&] { dfs::restore_shard(code, known, 0, cells[0].data(), kPartBytes); });
    std::printf("%-5s %23.1f %27.1f\n", code.text().c_str(), encode, restore);
  }
}
