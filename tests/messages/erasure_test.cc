// The erasure code alone: where the bytes lie, and that any `data` shards give them back.
#include <doctest/doctest.h>

#include <bit>

#include "messages/encoding/hex.h"
#include "messages/erasure/cells.h"
#include "messages/erasure/parity.h"
#include "tests/noise.h"

using namespace dfs;

namespace {

using Shards = std::vector<std::string>;

uint8_t* bytes_in(std::string& text) {
  return reinterpret_cast<uint8_t*>(text.data());
}

std::vector<ErasureCode> all_codes() {
  std::vector<ErasureCode> codes;
  for (uint32_t data = kDataShardsMin; data <= kDataShardsMax; ++data) {
    for (uint32_t parity = 1; parity <= kParityShardsMax; ++parity) codes.push_back({data, parity});
  }
  return codes;
}

void add_parity(ErasureCode code, Shards& shards) {
  shards.resize(code.slots(), std::string(shards.front().size(), '\0'));
  std::vector<uint8_t*> all;
  for (std::string& shard : shards) all.push_back(bytes_in(shard));
  const std::vector<const uint8_t*> data(all.begin(), all.begin() + code.data);
  compute_parity(code, data, std::span(all).subspan(code.data), shards.front().size());
}

Shards shards_of(ErasureCode code, const std::string& block) {
  const Cells cells(code, block.size());
  Shards shards(code.data, std::string(cells.shard_length(), '\0'));
  size_t at = 0;
  for (const CellRange& range : cells.of_range(0, block.size())) {
    shards[range.slot].replace(range.offset, range.length, block, at, range.length);
    at += range.length;
  }
  REQUIRE(at == block.size());
  add_parity(code, shards);
  return shards;
}

// Whether the others give a range of each shard whose bit is in `lost`.
bool restores(ErasureCode code, Shards& shards, uint32_t lost, size_t offset, size_t length) {
  std::vector<ShardBytes> known;
  for (uint32_t slot = code.slots(); slot-- > 0 && known.size() < code.data;) {
    if ((lost >> slot & 1) == 0) known.push_back({slot, bytes_in(shards[slot]) + offset});
  }
  std::string restored(length, '\0');
  for (uint32_t slot = 0; slot < code.slots(); ++slot) {
    if ((lost >> slot & 1) == 0) continue;
    restore_shard(code, known, slot, bytes_in(restored), length);
    if (shards[slot].compare(offset, length, restored) != 0) return false;
  }
  return true;
}

// The patterns of up to `parity` lost shards that do not decode.
size_t failing_patterns(ErasureCode code, Shards& shards, size_t offset, size_t length) {
  size_t failing = 0;
  for (uint32_t lost = 1; lost < 1u << code.slots(); ++lost) {
    if (static_cast<uint32_t>(std::popcount(lost)) > code.parity) continue;
    failing += restores(code, shards, lost, offset, length) ? 0 : 1;
  }
  return failing;
}

std::vector<uint64_t> lengths_around_borders(ErasureCode code) {
  const uint64_t row = code.data * uint64_t{kPartBytes};
  std::vector<uint64_t> lengths{1};
  for (const uint64_t border :
       {kCellUnit, kCellUnit * code.data, uint64_t{kPartBytes}, row, 2 * row}) {
    lengths.insert(lengths.end(), {border - 1, border, border + 1});
  }
  return lengths;
}

}  // namespace

TEST_SUITE_BEGIN("messages");

TEST_CASE("the matrix of the erasure code is fixed") {
  // From another implementation: parity p is the sum of data j / (p xor j) in GF(2^8) mod 0x11d.
  const std::vector<std::pair<ErasureCode, Shards>> golden = {
      {{2, 1}, {"800e6d0273b1968d"}},
      {{4, 2}, {"a0c185a00b8f6538", "dddb889fdc3f80ad"}},
      {{10, 4}, {"75526cda986f8474", "b358a70c7b8017f1", "3142c31544424854", "6b8798c45be23b9c"}}};
  for (const auto& [code, parity] : golden) {
    Shards shards(code.data);
    for (size_t j = 0; j < code.data; ++j) {
      for (size_t i = 0; i < 8; ++i) shards[j].push_back(static_cast<char>(17 * j + 5 * i * i + 1));
    }
    add_parity(code, shards);
    for (size_t p = 0; p < parity.size(); ++p) CHECK(to_hex(shards[code.data + p]) == parity[p]);
  }
}

TEST_CASE("the place of each byte in the shards is fixed") {
  constexpr uint32_t kMib = kPartBytes;
  const Cells cells({4, 2}, 4 * kMib + 20'000);
  CHECK(cells.shard_length() == kMib + 8192);
  CHECK(cells.of_range(kMib, kMib) == std::vector<CellRange>{{1, 0, kMib}});
  CHECK(
      cells.of_range(4 * kMib - 1, kMib) ==
      std::vector<CellRange>{{3, kMib - 1, 1}, {0, kMib, 8192}, {1, kMib, 8192}, {2, kMib, 3616}});
  CHECK(cells.of_range(5 * kMib, 1).empty());
  CHECK(coded_block_bytes({4, 2}, 16 * kMib) == 64 * kMib);
  CHECK(coded_block_bytes({10, 4}, 16 * kMib) == 120 * kMib);
}

TEST_CASE("the cells of a block have each of its bytes once, and little more") {
  for (uint32_t data = kDataShardsMin; data <= kDataShardsMax; ++data) {
    const ErasureCode code{data, 1};
    std::vector<uint64_t> lengths = lengths_around_borders(code);
    const uint64_t block = coded_block_bytes(code, kBlockBytesDefault);
    lengths.insert(lengths.end(), {block - 1, block, kBlockBytesMax});
    for (const uint64_t length : lengths) {
      CAPTURE(length);
      const Cells cells(code, length);
      std::vector<uint64_t> ends(data);
      uint64_t bytes = 0;
      bool dense = true;
      for (const CellRange& range : cells.of_range(0, length)) {
        dense =
            dense && range.offset == std::exchange(ends[range.slot], range.offset + range.length);
        bytes += range.length;
      }
      CHECK((dense && bytes == length && std::ranges::max(ends) <= cells.shard_length()));
      CHECK(cells.shard_length() * data < length + kCellUnit * data);
    }
  }
}

TEST_CASE("every pattern of lost shards decodes, for each code") {
  // DFS_SOAK adds all lengths around cell and row. The matrix is the same for each byte.
  const bool soak = std::getenv("DFS_SOAK") != nullptr;
  for (const ErasureCode code : all_codes()) {
    const bool all_lengths = soak || code == ErasureCode{4, 2};
    for (const uint64_t length :
         all_lengths ? lengths_around_borders(code) : std::vector{kCellUnit * code.data}) {
      CAPTURE(code.text());
      CAPTURE(length);
      Shards shards = shards_of(code, noise(length, length));
      const size_t size = shards.front().size();
      CHECK(failing_patterns(code, shards, 0, all_lengths ? size : 67) == 0);
    }
  }
}

TEST_CASE("any range of a shard decodes by itself") {
  const ErasureCode code{3, 2};
  Shards shards = shards_of(code, noise(1, 30'000));
  for (const size_t length : {1, 15, 16, 31, 32, 33, 63, 64, 65, 4097}) {
    CHECK(failing_patterns(code, shards, 3 * length % 101, length) == 0);
  }
}

TEST_CASE("a code is two numbers within limits") {
  CHECK(*parse_code("2+1") == ErasureCode{2, 1});
  CHECK(*parse_code("10+4") == ErasureCode{10, 4});
  for (const char* text : {"", "4", "4+", "+2", "1+1", "11+1", "4+0", "4+5", "0+0", "4+2+1", "4 +2",
                           "-4+2", "4294967300+2", "4:2"}) {
    CHECK_MESSAGE(parse_code(text).code() == Code::invalid, text);
  }
}

TEST_CASE("copies mean the same for a code: the nodes whose loss destroys a block") {
  const Redundancy copies(3, {});
  const Redundancy coded(3, {4, 2});
  CHECK((copies.copies_on(2) == 2 && copies.nodes_for(2) == 2 && copies.content_in(600) == 200));
  CHECK((coded.copies_on(6) == 3 && coded.copies_on(4) == 1 && coded.copies_on(3) == 0));
  CHECK((coded.nodes_for(2) == 5 && coded.content_in(600) == 400 && coded.group_members() == 1));
}

TEST_SUITE_END();
