#include "cli/parsing/find_filter.h"

#include <algorithm>
#include <charconv>

#include "actors/client/trees/glob.h"
#include "broker/config.h"

namespace dfs::cli {

bool SizeTest::holds(uint64_t size) const {
  switch (than) {
    case Than::more:
      return size > bytes;
    case Than::less:
      return size < bytes;
    case Than::equal:
      return size == bytes;
  }
  return false;
}

Result<SizeTest> parse_size_test(std::string_view text) {
  SizeTest test;
  std::string rest(text);
  if (rest.starts_with('+')) test.than = SizeTest::Than::more;
  if (rest.starts_with('-')) test.than = SizeTest::Than::less;
  if (test.than != SizeTest::Than::equal) rest.erase(0, 1);
  // As find(1) writes bytes.
  if (rest.ends_with('c')) rest.pop_back();
  auto bytes = parse_size(rest);
  if (!bytes) {
    return Result<SizeTest>(Code::usage, "`" + std::string(text) +
                                             "` is no size to look for; write +10M for more, "
                                             "-1k for less, 512 for just that many bytes");
  }
  test.bytes = *bytes;
  return test;
}

bool AgeTest::holds(int64_t age_ms) const {
  const int64_t whole = std::max<int64_t>(age_ms, 0) / unit_ms;
  return than == SizeTest::Than::more   ? whole > units
         : than == SizeTest::Than::less ? whole < units
                                        : whole == units;
}

Result<AgeTest> parse_age_test(std::string_view text, int64_t unit_ms) {
  AgeTest test{.unit_ms = unit_ms};
  std::string_view digits = text;
  if (digits.starts_with('+')) test.than = SizeTest::Than::more;
  if (digits.starts_with('-')) test.than = SizeTest::Than::less;
  if (test.than != SizeTest::Than::equal) digits.remove_prefix(1);
  const char* const behind = digits.data() + digits.size();
  const auto [end, error] = std::from_chars(digits.data(), behind, test.units);
  if (error == std::errc() && end == behind && digits[0] != '-') return test;
  return Result<AgeTest>(Code::usage, "`" + std::string(text) +
                                          "` is no age; write +7 for more, -7 for less, 7 for just "
                                          "so many days or minutes");
}

bool FindFilter::needs_attributes() const {
  return newer_ms || older_ms || !ages.empty() || !sizes.empty();
}

bool FindFilter::matches(const std::string& name, const InodeInfo& info) const {
  if (type && info.type != *type) return false;
  if (newer_ms && info.modified_ms <= *newer_ms) return false;
  if (older_ms && info.modified_ms >= *older_ms) return false;
  for (const AgeTest& test : ages) {
    if (!test.holds(now_ms - info.modified_ms)) return false;
  }
  for (const SizeTest& test : sizes) {
    if (info.type != FileType::file || !test.holds(info.size)) return false;
  }
  if (names.empty() && names_any_case.empty()) return true;
  const auto is = [&](const std::string& pattern) { return trees::name_matches(pattern, name); };
  const auto is_in_any_case = [&](const std::string& pattern) {
    return trees::name_matches(pattern, name, true);
  };
  return std::any_of(names.begin(), names.end(), is) ||
         std::any_of(names_any_case.begin(), names_any_case.end(), is_in_any_case);
}

}  // namespace dfs::cli
