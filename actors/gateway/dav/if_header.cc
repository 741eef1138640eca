#include "actors/gateway/dav/if_header.h"

#include <optional>

#include "actors/gateway/http/text.h"

namespace dfs::gateway::dav {

namespace {

class IfReader {
 public:
  explicit IfReader(std::string_view text) : rest_(text) {}

  std::optional<std::vector<IfList>> lists() {
    std::vector<IfList> lists;
    std::string resource;
    while (!trimmed(rest_).empty() && lists.size() <= kIfListsMax) {
      if (auto tag = between("<", '>')) resource = std::move(*tag);
      if (!take("(")) return std::nullopt;
      lists.push_back({resource, {}});
      do {
        const bool negated = take("not");
        std::optional<std::string> value = between("<", '>');
        const bool is_etag = !value;
        if (is_etag) value = between("[", ']');
        if (!value) return std::nullopt;
        lists.back().conditions.push_back({negated, is_etag, std::move(*value)});
      } while (!take(")"));
    }
    return lists.size() <= kIfListsMax ? std::optional(std::move(lists)) : std::nullopt;
  }

 private:
  bool take(std::string_view word) {
    rest_ = trimmed(rest_);
    if (lower_case(rest_.substr(0, word.size())) != word) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  std::optional<std::string> between(std::string_view open, char close) {
    if (!rest_.contains(close) || !take(open)) return std::nullopt;
    const auto [inside, after] = cut_at(rest_, close);
    rest_ = after;
    return std::string(inside);
  }

  std::string_view rest_;
};

}  // namespace

Result<std::vector<IfList>> parse_if(std::string_view header) {
  std::optional<std::vector<IfList>> lists = IfReader(header).lists();
  if (lists) return std::move(*lists);
  return Error{Code::malformed, "the header If is not as RFC 4918 says, or has over 128 lists"};
}

}  // namespace dfs::gateway::dav
