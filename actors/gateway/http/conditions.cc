#include "actors/gateway/http/conditions.h"

#include "actors/gateway/http/http_time.h"

namespace dfs::gateway {

namespace {

constexpr std::string_view kSpaces = " \t";

struct Tag {
  bool weak = false;
  std::string_view text;  // with its quotes
};

// Takes the next tag off a list; nothing when the list goes on with something else.
std::optional<Tag> next_tag(std::string_view& list) {
  Tag tag;
  tag.weak = list.starts_with("W/");
  if (tag.weak) list.remove_prefix(2);
  const size_t end = list.starts_with('"') ? list.find('"', 1) : list.npos;
  if (end == list.npos) return std::nullopt;
  tag.text = list.substr(0, end + 1);
  list.remove_prefix(end + 1);
  return tag;
}

void skip_separators(std::string_view& list) {
  list.remove_prefix(std::min(list.find_first_not_of(" \t,"), list.size()));
}

// Whether `each` returns true for one of the tags. Nothing when it is no list of tags.
template <class Each>
std::optional<bool> any_tag(std::string_view list, const Each& each) {
  bool found = false;
  skip_separators(list);
  if (list.empty()) return std::nullopt;
  while (!list.empty()) {
    const std::optional<Tag> tag = next_tag(list);
    if (!tag) return std::nullopt;
    found = found || each(*tag);
    const size_t more = std::min(list.find_first_not_of(kSpaces), list.size());
    if (more < list.size() && list[more] != ',') return std::nullopt;
    skip_separators(list);
  }
  return found;
}

bool is_list(std::string_view text) {
  return text == "*" || any_tag(text, [](const Tag&) { return false; }).has_value();
}

bool only_looks(const HttpRequest& request) {
  return request.method == "GET" || request.method == "HEAD";
}

}  // namespace

bool names_etag(std::string_view list, const std::string& etag, Comparison comparison) {
  if (list == "*") return true;
  if (etag.empty()) return false;
  return any_tag(list,
                 [&](const Tag& tag) {
                   return tag.text == etag && (comparison == Comparison::weak || !tag.weak);
                 })
      .value_or(false);
}

bool is_conditional(const HttpRequest& request) {
  return request.headers.contains("if-match") || request.headers.contains("if-none-match") ||
         request.headers.contains("if-unmodified-since");
}

Result<Verdict> judge_conditions(const HttpRequest& request, const std::optional<Selected>& there,
                                 int64_t now_ms) {
  const bool looks = only_looks(request);
  for (const char* const name : {"if-match", "if-none-match"}) {
    const bool good = looks || !request.headers.contains(name) || is_list(request.header(name));
    if (good) continue;
    return Error{Code::invalid,
                 std::string(name) + ": " + request.header(name) +
                     " is neither * nor a list of entity tags, which have quotes: \"7-1\""};
  }
  const auto modified_since = [&](const char* name) -> std::optional<bool> {
    const auto date = seconds_of_date(request.header(name), now_ms);
    if (!date || !there) return std::nullopt;
    return seconds_of(there->modified_ms) > *date;
  };
  if (request.headers.contains("if-match")) {
    const bool met =
        there && names_etag(request.header("if-match"), there->etag, Comparison::strong);
    if (!met) return Verdict::failed;
  } else if (modified_since("if-unmodified-since").value_or(false)) {
    return Verdict::failed;
  }
  if (request.headers.contains("if-none-match")) {
    const bool named =
        there && names_etag(request.header("if-none-match"), there->etag, Comparison::weak);
    if (named) return looks ? Verdict::not_modified : Verdict::failed;
  } else if (looks && !modified_since("if-modified-since").value_or(true)) {
    return Verdict::not_modified;
  }
  return Verdict::holds;
}

}  // namespace dfs::gateway
