// The sparse encoding leaves out each field that has its default. decode() reads it like the full
// one. Rows use it, and so do long replies whose asker has said that it knows the defaults.
#pragma once

#include <array>
#include <bit>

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

// The visitors are structs and no lambdas. So the compiler makes their code once for each type of
// a field, and not again for each struct.
constexpr size_t kSparseFieldsMax = 48;

struct StandardFields {
  template <class F>
  void operator()(const char*, const F& field) {
    DFS_ASSERT(count < kSparseFieldsMax);
    places[count++] = &field;
  }
  const void* places[kSparseFieldsMax];
  size_t count = 0;
};

// Finds the fields that differ from their defaults.
struct FieldChoice {
  template <class F>
  void operator()(const char*, const F& field) {
    if (!is_default(field, *static_cast<const F*>(standards.places[next]))) bits |= 1ull << next;
    ++next;
  }
  const StandardFields& standards;
  uint64_t bits = 0;
  size_t next = 0;
};

template <class WriteField>
struct ChosenFieldWriter {
  template <class F>
  void operator()(std::string_view name, const F& field) {
    if (bits & 1) {
      out.str(name);
      write_field(field);
    }
    bits >>= 1;
  }
  Writer& out;
  WriteField write_field;
  uint64_t bits;
};

struct FullFieldWriter {
  template <class F>
  void operator()(const F& field) const {
    write_value(out, field);
  }
  Writer& out;
};

}  // namespace detail

// `write_field` writes the value of each field that is not left out.
template <Fielded T, class WriteField>
void write_sparse(Writer& out, const T& value, WriteField write_field) {
  static const T standard;
  detail::StandardFields standards;
  T::each_field(standard, standards);
  detail::FieldChoice chosen{standards};
  T::each_field(value, chosen);
  out.map(static_cast<size_t>(std::popcount(chosen.bits)));
  T::each_field(value, detail::ChosenFieldWriter<WriteField>{out, write_field, chosen.bits});
}

// Only the fields of `value` itself are left out. Structs inside it are written in full.
template <Fielded T>
void write_sparse(Writer& out, const T& value) {
  write_sparse(out, value, detail::FullFieldWriter{out});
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
