// The body of a request that sets limits. A slip in it must not give more than the caller meant.
#pragma once

#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

// `invalid` for a field that the encoded struct `form` lacks, and for one that comes twice or in
// the query. `limits` has names, with blanks between them: those fields are neither "" nor null.
Result<void> check_strictly(const HttpRequest& request, std::string_view json,
                            std::string_view form, const char* limits);

template <Fielded T>
Task<Result<T>> strict_body_as(Call call, const char* limits = "") {
  DFS_AWAIT_VALUE(const std::string text, small_body(call));
  DFS_CO_CHECK(check_strictly(*call.request, text, encode(T()), limits));
  co_return from_json<T>(text);
}

}  // namespace dfs::gateway
