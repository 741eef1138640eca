// Numbers, lists and times as the protocols write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dfs::gateway {

std::string_view trimmed(std::string_view text);
std::string lower_case(std::string_view text);
// What stands before the first separator, and after it.
std::pair<std::string_view, std::string_view> cut_at(std::string_view text, char separator);
// Trims the items. An empty text has none.
std::vector<std::string_view> items_of(std::string_view text, char separator);
// Whether a list of words with spaces has `word`. A word that ends with * is a prefix.
bool is_among(std::string_view word, std::string_view list);
std::optional<uint64_t> whole_number(std::string_view text, int base = 10);

// "2026-12-25T09:30:00.000Z"
std::string iso_time(int64_t unix_ms);
// That form with any fraction and offset, or "20261225T093000Z".
std::optional<int64_t> ms_of_iso_time(const std::string& text);

}  // namespace dfs::gateway
