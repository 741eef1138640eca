// JSON in: bodies of requests become the same structs that messages are made of.
#pragma once

#include <string>
#include <string_view>

#include "messages/encoding/json.h"
#include "messages/message.h"

namespace dfs::gateway {

// `malformed` also when a field has the wrong type, or for what T::invalid() says.
template <Fielded T>
Result<T> from_json(std::string_view json) {
  const Result<std::string> bytes = msgpack_of(json);
  if (!bytes) return bytes.error();
  return decode<T>(*bytes);
}

}  // namespace dfs::gateway
