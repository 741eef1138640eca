#include "actors/gateway/http/ranges.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "actors/gateway/http/text.h"

namespace dfs::gateway {

namespace {

std::optional<uint64_t> number(std::string_view text) {
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
  if (error == std::errc::invalid_argument || end != text.end()) return std::nullopt;
  return error == std::errc() ? value : UINT64_MAX;  // any number of digits: RFC 9110, 14.1.1
}

// "5-9", "5-" or "-5". False when it is none of these; `range` has no bytes beyond the end.
bool read_range(std::string_view text, uint64_t size, ByteRange& range) {
  const size_t dash = text.find('-');
  if (dash == text.npos) return false;
  const std::optional<uint64_t> first = number(text.substr(0, dash));
  const std::optional<uint64_t> last = number(text.substr(dash + 1));
  if (dash == 0) {
    if (!last) return false;
    range = {size - std::min(*last, size), std::min(*last, size)};
    return true;
  }
  if (!first || (!last && dash + 1 != text.size()) || (last && *last < *first)) return false;
  const uint64_t end = last && *last < size ? *last + 1 : size;
  range = {*first, *first < size ? end - *first : 0};
  return true;
}

bool overlap(std::vector<ByteRange> ranges) {
  std::sort(ranges.begin(), ranges.end(),
            [](const ByteRange& a, const ByteRange& b) { return a.offset < b.offset; });
  for (size_t i = 1; i < ranges.size(); ++i) {
    if (ranges[i - 1].offset + ranges[i - 1].length > ranges[i].offset) return true;
  }
  return false;
}

bool has_unit(std::string_view header) {
  constexpr std::string_view kUnit = "bytes=";
  return header.size() >= kUnit.size() &&
         std::equal(kUnit.begin(), kUnit.end(), header.begin(),
                    [](char unit, char c) { return unit == (c >= 'A' && c <= 'Z' ? c + 32 : c); });
}

}  // namespace

Selection selection_of(std::string_view header, uint64_t size) {
  if (!has_unit(header)) return {};
  Selection selection{RangeKind::unsatisfied, {}};
  for (size_t at = header.find('=') + 1; at <= header.size();) {
    const size_t end = std::min(header.find(',', at), header.size());
    const std::string_view text = trimmed(header.substr(at, end - at));
    at = end + 1;
    if (text.empty()) continue;
    ByteRange range;
    if (!read_range(text, size, range) || selection.ranges.size() == kRangesMax) return {};
    if (range.length > 0) selection.ranges.push_back(range);
  }
  if (selection.ranges.empty()) return selection;
  if (overlap(selection.ranges)) return {};
  selection.kind = RangeKind::parts;
  return selection;
}

std::string content_range(const ByteRange& range, uint64_t size) {
  return "bytes " + std::to_string(range.offset) + "-" +
         std::to_string(range.offset + range.length - 1) + "/" + std::to_string(size);
}

ByteRanges::ByteRanges(std::vector<ByteRange> ranges, uint64_t size, const std::string& type,
                       const std::string& boundary, Open open)
    : ranges_(std::move(ranges)), open_(std::move(open)) {
  const std::string line = "\r\n--" + boundary;
  for (const ByteRange& range : ranges_) {
    heads_.push_back(line + "\r\nContent-Type: " + type +
                     "\r\nContent-Range: " + content_range(range, size) + "\r\n\r\n");
  }
  heads_.push_back(line + "--\r\n");
}

uint64_t ByteRanges::size() const {
  uint64_t size = 0;
  for (const std::string& head : heads_) size += head.size();
  for (const ByteRange& range : ranges_) size += range.length;
  return size;
}

Task<Result<Pieces>> ByteRanges::next() {
  if (part_ != nullptr) {
    Result<Pieces> pieces = DFS_AWAIT(part_->next());
    if (!pieces || !pieces->empty()) co_return pieces;
    part_ = nullptr;
  }
  Pieces pieces;
  if (at_ == heads_.size()) co_return pieces;
  pieces.push_back(Payload::of(heads_[at_]));
  if (at_ < ranges_.size()) part_ = open_(ranges_[at_]);
  ++at_;
  co_return pieces;
}

}  // namespace dfs::gateway
