// JSON Schema of the structs that the interface speaks of, from their lists of fields.
#pragma once

#include <string>
#include <type_traits>

#include "messages/message.h"

namespace dfs::gateway {

template <class T>
std::string schema_of() {
  if constexpr (std::is_same_v<T, bool>) {
    return R"({"type":"boolean"})";
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    return R"({"type":"integer"})";
  } else if constexpr (std::is_floating_point_v<T>) {
    return R"({"type":"number"})";
  } else if constexpr (std::is_same_v<T, std::string> || std::is_same_v<T, Blob>) {
    return R"({"type":"string"})";
  } else if constexpr (std::is_same_v<T, std::map<std::string, std::string>>) {
    return R"({"type":"object","additionalProperties":{"type":"string"}})";
  } else if constexpr (detail::IsVector<T>::value) {
    return R"({"type":"array","items":)" + schema_of<typename T::value_type>() + "}";
  } else {
    std::string fields;
    T sample{};
    T::each_field(sample, [&]<class Field>(const char* name, Field&) {
      fields += (fields.empty() ? "\"" : ",\"") + std::string(name) +
                "\":" + schema_of<std::remove_const_t<Field>>();
    });
    return R"({"type":"object","properties":{)" + fields + "}}";
  }
}

}  // namespace dfs::gateway
