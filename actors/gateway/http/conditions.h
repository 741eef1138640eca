// What a request demands of the file before it is served: RFC 9110, 13.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/gateway/http/http.h"

namespace dfs::gateway {

// What is at the path of a request.
struct Selected {
  std::string etag;  // strong, with its quotes; empty: it has none, as a directory
  int64_t modified_ms = 0;
};

enum class Verdict : uint8_t {
  holds,
  not_modified,  // 304: the client has it
  failed,        // 412
};

// Judges the conditions in the order of 13.2.2; `there` is empty when nothing is at the path.
// `invalid`: a change names entity tags that are none, and so nobody knows what it must not
// replace.
Result<Verdict> judge_conditions(const HttpRequest& request, const std::optional<Selected>& there,
                                 int64_t now_ms);
// Whether a request has a condition that a change must meet.
bool is_conditional(const HttpRequest& request);

// True when the list, or "*", names that entity tag. By the strong comparison a weak tag equals
// none (8.8.3.2).
enum class Comparison : uint8_t { strong, weak };
bool names_etag(std::string_view list, const std::string& etag, Comparison comparison);

}  // namespace dfs::gateway
