// The sparse encoding leaves out each field that has its default. decode() reads it like the full
// one. Rows use it, and so do long replies whose asker has said that it knows the defaults.
#pragma once

#include <array>

#include "messages/message.h"

namespace dfs {

namespace detail {

template <class T>
bool is_default(const T& value, const T& standard) {
  if constexpr (IsVector<T>::value) {
    return value.empty();
  } else if constexpr (!std::equality_comparable<T>) {
    return same(value, standard);
  } else {
    return value == standard;
  }
}

}  // namespace detail

// `write_field` writes the value of each field that is not left out.
template <Fielded T, class WriteField>
void write_sparse(Writer& out, const T& value, WriteField write_field) {
  static const T standard;
  std::array<const void*, 48> standards;
  size_t fields = 0;
  T::each_field(standard, [&](const char*, const auto& field) {
    DFS_ASSERT(fields < standards.size());
    standards[fields++] = &field;
  });
  std::array<bool, standards.size()> written;
  size_t i = 0;
  size_t count = 0;
  T::each_field(value, [&]<class F>(const char*, const F& field) {
    written[i] = !detail::is_default(field, *static_cast<const F*>(standards[i]));
    count += written[i++] ? 1 : 0;
  });
  out.map(count);
  i = 0;
  T::each_field(value, [&](std::string_view name, const auto& field) {
    if (!written[i++]) return;
    out.str(name);
    write_field(field);
  });
}

// Only the fields of `value` itself are left out. Structs inside it are written in full.
template <Fielded T>
void write_sparse(Writer& out, const T& value) {
  write_sparse(out, value, [&](const auto& field) { write_value(out, field); });
}

template <Fielded T>
std::string sparse_bytes_of(const T& value) {
  std::string out;
  Writer writer(out);
  write_sparse(writer, value);
  return out;
}

// The `info` of each entry is sparse.
struct ListReply;
std::string encode_sparse(const ListReply& reply);
// The `info` of each entry has only `ino` and `type`.
std::string encode_names(const ListReply& reply);

}  // namespace dfs
