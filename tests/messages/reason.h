// Why the decoder refuses a message.
#pragma once

#include <doctest/doctest.h>

#include <functional>

#include "tests/messages/samples.h"

namespace dfs::samples {

// What decode says about the sample of T after `change`: the reason, or "" when it is accepted.
template <class T>
std::string reason(const std::function<void(T&)>& change) {
  T message = sample<T>();
  change(message);
  const auto result = decode<T>(encode(message));
  if (result) return "";
  CHECK(result.code() == Code::malformed);
  return result.error().text;
}

}  // namespace dfs::samples
