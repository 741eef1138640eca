// A JSON value of jansson that frees itself.
#pragma once

#include <jansson.h>

#include <memory>
#include <string>
#include <string_view>

namespace dfs::lock {

struct ReleaseJson {
  void operator()(json_t* value) const { json_decref(value); }
};
using Json = std::unique_ptr<json_t, ReleaseJson>;

// Null unless the text is an object without repeated keys.
inline Json json_object_in(std::string_view text) {
  Json value(json_loadb(text.data(), text.size(), JSON_REJECT_DUPLICATES, nullptr));
  return json_is_object(value.get()) ? std::move(value) : nullptr;
}

// Both give an empty text for what is missing or is no string.
inline std::string json_text(const json_t* value) {
  return json_is_string(value) ? json_string_value(value) : "";
}
inline std::string json_text(const json_t* object, const char* key) {
  return json_text(json_object_get(object, key));
}

}  // namespace dfs::lock
