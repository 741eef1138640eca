// One value of every message, in which no field has its default. The hostile inputs are these
// values damaged.
//
// A sample takes its values from the golden vector of the message. A field that the vector lacks
// gets a value from its name and type. So a new message or field needs no code here, unless
// invalid() refuses that value: then add an overload of give_special_values().
#pragma once

#include <fstream>
#include <iterator>

#include "tests/messages/all_messages.h"

namespace dfs::samples {

// Gives `value` another value than it has.
template <class T>
void make_up(const std::string& name, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    value = !value;
  } else if constexpr (std::is_enum_v<T> || std::is_arithmetic_v<T>) {
    value = static_cast<T>(value == static_cast<T>(1) ? 2 : 1);
  } else if constexpr (std::is_same_v<T, std::string>) {
    value = name == "path" || name == "from" || name == "to" ? "/" + name : name;
  } else if constexpr (std::is_same_v<T, Blob>) {
    value.bytes = name;
  } else if constexpr (Fielded<T>) {
    T::each_field(value, [](const char* field_name, auto& field) { make_up(field_name, field); });
  } else if constexpr (detail::IsVector<T>::value) {
    make_up(name, value.emplace_back());
  } else {
    value[name] = name;
  }
}

template <Message T>
void give_special_values(T&) {}

// The bytes of golden/NAME.msgpack, or an empty map if there is no such file.
inline std::string golden_vector(const std::string& name) {
  std::ifstream in(DFS_GOLDEN_DIR "/" + name + ".msgpack", std::ios::binary);
  return in ? std::string(std::istreambuf_iterator<char>(in), {}) : "\x80";
}

template <Message T>
T sample() {
  static const std::string bytes = golden_vector(T::kName);
  const auto vector = Document::parse(bytes);
  DFS_ASSERT(vector);
  T message;
  T::each_field(message, [&](const char* name, auto& field) {
    if (!read_value(vector->root().find(name), field)) make_up(name, field);
  });
  give_special_values(message);
  return message;
}

inline Header header() {
  return {.version = kProtocolVersion,
          .type = Type::WriteBlock,
          .request = 0x1122334455667788,
          .trace = 0x99aabbccddeeff00,
          .deadline_ms = 10'000,
          .from = "client/9f3c5a7e01d2b4c6",
          .to = "storage/7",
          .ticket = std::string("\x00\xff ticket", 9),
          .source = "10.0.0.7"};
}

inline CommitFile inline_file() {
  return {.path = "/photos/note",
          .size = 5,
          .crc32c = 0x9a71bb4c,  // of "hello"
          .mode = 0600,
          .content = {.bytes = "hello"},
          .layout = {},
          .writes = {},
          .expected_version = 0,
          .copies = 1,
          .fence = 0};
}

}  // namespace dfs::samples
