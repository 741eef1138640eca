// JSON in: bodies of requests become the same structs that messages are made of.
#pragma once

#include <string>
#include <string_view>

#include "messages/message.h"

namespace dfs::gateway {

// The msgpack of one JSON value (RFC 8259). `malformed` says at which byte it is none.
Result<std::string> msgpack_of(std::string_view json);

// `malformed` also when a field has the wrong type, or for what T::invalid() says.
template <Fielded T>
Result<T> from_json(std::string_view json) {
  const Result<std::string> bytes = msgpack_of(json);
  if (!bytes) return bytes.error();
  return decode<T>(*bytes);
}

}  // namespace dfs::gateway
