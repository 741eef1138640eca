// One declaration per message. A message is a plain struct that lists its fields once:
//
//   struct Ping {
//     uint64_t nonce = 0;
//     using Reply = Pong;
//     const char* invalid() const { return nullptr; }
//     DFS_MESSAGE(Ping, nonce)
//   };
//
// Encoding, decoding and printing come from that list. On the wire a message is a msgpack map from
// field name to value: unknown keys are ignored, absent keys keep the default, a wrong type is
// `malformed`. invalid() says why values that decoded well are not acceptable, or returns nullptr.
//
// A struct may have `static constexpr size_t kFieldsWrittenAlways`. The fields behind so many are
// left out while they are false, zero or empty. So its bytes stay those of an earlier release.
#pragma once

#include <concepts>
#include <limits>
#include <map>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "messages/codec.h"
#include "messages/field_list.h"
#include "messages/types.h"

#define DFS_PARENS ()
#define DFS_EXPAND(...) DFS_EXPAND3(DFS_EXPAND3(DFS_EXPAND3(DFS_EXPAND3(__VA_ARGS__))))
#define DFS_EXPAND3(...) DFS_EXPAND2(DFS_EXPAND2(DFS_EXPAND2(__VA_ARGS__)))
#define DFS_EXPAND2(...) DFS_EXPAND1(DFS_EXPAND1(DFS_EXPAND1(__VA_ARGS__)))
#define DFS_EXPAND1(...) __VA_ARGS__
#define DFS_VISIT_EACH(field, ...) \
  visit(#field, self.field);       \
  __VA_OPT__(DFS_VISIT_AGAIN DFS_PARENS(__VA_ARGS__))
#define DFS_VISIT_AGAIN() DFS_VISIT_EACH

// Lists the fields of a struct that is part of a message.
#define DFS_FIELDS(...)                                                                   \
  template <class Self, class Visitor>                                                    \
  static void each_field([[maybe_unused]] Self& self, [[maybe_unused]] Visitor&& visit) { \
    __VA_OPT__(DFS_EXPAND(DFS_VISIT_EACH(__VA_ARGS__)))                                   \
  }

// Lists the fields of a message and gives it a number. The build refuses a number that is taken.
#define DFS_NUMBERED_MESSAGE(name, number, ...) \
  static constexpr ::dfs::Type kType{number};   \
  static constexpr const char* kName = #name;   \
  DFS_FIELDS(__VA_ARGS__)

// The same for a message whose number is in types.h.
#define DFS_MESSAGE(name, ...) DFS_NUMBERED_MESSAGE(name, ::dfs::Type::name, __VA_ARGS__)

namespace dfs {

namespace detail {
struct AnyVisitor {
  template <class T>
  void operator()(const char*, T&) const {}
};
}  // namespace detail

template <class T>
concept Fielded = requires(T& value) {
  T::each_field(value, detail::AnyVisitor{});
};

template <class T>
concept Message = Fielded<T> && requires {
  { T::kType } -> std::convertible_to<Type>;
};

template <class T>
concept Request = Message<T> && Message<typename T::Reply>;

template <class T>
void write_value(Writer& out, const T& value);
template <class T>
bool read_value(const Value& in, T& value);

namespace detail {

template <class T>
struct IsVector : std::false_type {};
template <class T>
struct IsVector<std::vector<T>> : std::true_type {};

template <class T>
void write_erased(Writer& out, const void* value) {
  write_value(out, *static_cast<const T*>(value));
}

template <class T>
bool read_erased(const Value& in, void* value) {
  return read_value(in, *static_cast<T*>(value));
}

template <class T>
inline constexpr ValueCodec kCodecOf{write_erased<T>, read_erased<T>};

struct FieldAdder {
  template <class T>
  void operator()(const char* name, T& field) const {
    list.add(name, &field, kCodecOf<T>);
  }
  FieldList& list;
};

template <Fielded T>
void list_fields(void* value, FieldList& list) {
  T::each_field(*static_cast<T*>(value), FieldAdder{list});
  if constexpr (requires { T::kFieldsWrittenAlways; }) {
    list.written_always = T::kFieldsWrittenAlways;
  }
}

}  // namespace detail

template <class T>
void write_value(Writer& out, const T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    out.boolean(value);
  } else if constexpr (std::is_enum_v<T>) {
    out.uint(static_cast<uint64_t>(value));
  } else if constexpr (std::is_unsigned_v<T>) {
    out.uint(value);
  } else if constexpr (std::is_integral_v<T>) {
    out.sint(value);
  } else if constexpr (std::is_floating_point_v<T>) {
    out.real(value);
  } else if constexpr (std::is_same_v<T, std::string>) {
    out.str(value);
  } else if constexpr (std::is_same_v<T, Blob>) {
    out.bin(value.bytes);
  } else if constexpr (std::is_same_v<T, std::map<std::string, std::string>>) {
    detail::write_texts(out, value);
  } else if constexpr (detail::IsVector<T>::value) {
    out.array(value.size());
    for (const auto& element : value) write_value(out, element);
  } else {
    detail::write_fields(out, &value, detail::list_fields<T>);
  }
}

template <class T>
bool read_value(const Value& in, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    return in.as_boolean(value);
  } else if constexpr (std::is_enum_v<T>) {
    // Unknown values are kept: a newer peer may know more than we do.
    uint64_t number = 0;
    if (!in.as_uint(number)) return false;
    if (number > std::numeric_limits<std::underlying_type_t<T>>::max()) return false;
    value = static_cast<T>(number);
    return true;
  } else if constexpr (std::is_unsigned_v<T>) {
    uint64_t number = 0;
    if (!in.as_uint(number) || number > std::numeric_limits<T>::max()) return false;
    value = static_cast<T>(number);
    return true;
  } else if constexpr (std::is_integral_v<T>) {
    int64_t number = 0;
    if (!in.as_sint(number)) return false;
    if (number < std::numeric_limits<T>::min() || number > std::numeric_limits<T>::max()) {
      return false;
    }
    value = static_cast<T>(number);
    return true;
  } else if constexpr (std::is_floating_point_v<T>) {
    double number = 0;
    if (!in.as_real(number)) return false;
    value = static_cast<T>(number);
    return true;
  } else if constexpr (std::is_same_v<T, std::string>) {
    std::string_view text;
    if (!in.as_str(text)) return false;
    value.assign(text);
    return true;
  } else if constexpr (std::is_same_v<T, Blob>) {
    std::string_view bytes;
    if (!in.as_str(bytes)) return false;
    value.bytes.assign(bytes);
    return true;
  } else if constexpr (std::is_same_v<T, std::map<std::string, std::string>>) {
    return detail::read_texts(in, value);
  } else if constexpr (detail::IsVector<T>::value) {
    if (!in.is_array() || in.size() > kBatchMax) return false;
    value = T(in.size());
    for (size_t i = 0; i < value.size(); ++i) {
      if (!read_value(in.at(i), value[i])) return false;
    }
    return true;
  } else {
    return detail::read_fields(in, &value, detail::list_fields<T>);
  }
}

// The msgpack body of a message (or of any struct with DFS_FIELDS).
template <Fielded T>
std::string encode(const T& message) {
  return detail::encode_fields(&message, detail::list_fields<T>);
}

// Fails with `malformed` (bad bytes or types, or what invalid() says).
template <Fielded T>
Result<T> decode(std::string_view bytes) {
  T message;
  DFS_CHECK(detail::decode_fields(bytes, &message, detail::list_fields<T>));
  if constexpr (requires { message.invalid(); }) {
    if (const char* why = message.invalid()) return Result<T>(Code::malformed, why);
  }
  return message;
}

// One line of JSON, for logs, the event tap and --json.
template <Fielded T>
std::string to_json(const T& message) {
  const std::string bytes = encode(message);
  auto document = Document::parse(bytes);
  return document ? document->root().to_json() : "null";
}

// Field-wise equality, for tests and for change detection.
template <Fielded T>
bool same(const T& a, const T& b) {
  return encode(a) == encode(b);
}

}  // namespace dfs
