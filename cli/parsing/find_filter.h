// What find looks for, and moments and sizes as people give them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/namespace.h"
#include "messages/result.h"

namespace dfs::cli {

// "+10M": more than that, "-1k": less, "512": just that many bytes.
struct SizeTest {
  enum class Than { more, less, equal };
  Than than = Than::equal;
  uint64_t bytes = 0;
  bool holds(uint64_t size) const;
};
Result<SizeTest> parse_size_test(std::string_view text);

// As find(1) counts: "+7", over seven whole units ago, "-7", less, "7", just so many.
struct AgeTest {
  SizeTest::Than than = SizeTest::Than::equal;
  int64_t units = 0;
  int64_t unit_ms = 0;
  bool holds(int64_t age_ms) const;
};
Result<AgeTest> parse_age_test(std::string_view text, int64_t unit_ms);

// All that is given must hold; of several names one.
struct FindFilter {
  std::vector<std::string> names;           // patterns
  std::vector<std::string> names_any_case;  // likewise
  std::vector<SizeTest> sizes;              // of files; nothing else has one
  std::optional<int64_t> newer_ms;          // changed after this
  std::optional<int64_t> older_ms;          // changed before this
  std::vector<AgeTest> ages;                // since the last change, seen from now_ms
  int64_t now_ms = 0;
  std::optional<FileType> type;

  bool matches(const std::string& name, const InodeInfo& info) const;
  // False if matches() reads nothing of `info` but its type.
  bool needs_attributes() const;
};

}  // namespace dfs::cli
