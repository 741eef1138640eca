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

// A claim by its name, or by a path such as realm_access.roles. A name may have dots itself.
inline const json_t* claim_at(const json_t* claims, const std::string& path) {
  const json_t* found = path.empty() ? nullptr : json_object_get(claims, path.c_str());
  for (size_t dot = path.find('.'); found == nullptr && dot != path.npos;
       dot = path.find('.', dot + 1)) {
    const json_t* const inner = json_object_get(claims, path.substr(0, dot).c_str());
    if (inner != nullptr) found = claim_at(inner, path.substr(dot + 1));
  }
  return found;
}

}  // namespace dfs::lock
