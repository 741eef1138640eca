// Reads JSON (RFC 8259). Document (codec.h) parses the result. All doors and policies use this
// reader. Only OpenID Connect uses jansson, because libjose takes its values.
#pragma once

#include <string>
#include <string_view>

#include "messages/result.h"

namespace dfs {

// The msgpack of one JSON value. `malformed` says at which byte it is none.
Result<std::string> msgpack_of(std::string_view json);
// The same, but a member of an object stays there if it is null.
Result<std::string> msgpack_with_nulls_of(std::string_view json);

}  // namespace dfs
