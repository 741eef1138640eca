// The fields of one struct, with their types erased. One loop encodes all structs and one decodes
// them, so a unit compiles only a short list for each struct that it uses.
#pragma once

#include <array>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "messages/codec.h"

namespace dfs::detail {

// Writes and reads the values of one type.
struct ValueCodec {
  void (*write)(Writer& out, const void* value);
  bool (*read)(const Value& in, void* value);
};

class FieldList {
 public:
  static constexpr size_t kFieldsMax = 64;

  // No member has an initializer, so a new list costs nothing.
  struct Field {
    const char* name;
    size_t name_size;
    void* value;
    const ValueCodec* codec;
  };

  void add(std::string_view name, void* value, const ValueCodec& codec);
  std::span<const Field> fields() const { return {fields_.data(), size_}; }

  size_t written_always = kFieldsMax;  // see message.h

 private:
  std::array<Field, kFieldsMax> fields_;
  size_t size_ = 0;
};

// Adds the fields of the struct at `value` to the list. It does not change the struct.
using ListFields = void (*)(void* value, FieldList& list);

void write_fields(Writer& out, const void* value, ListFields list_fields);
// False if `in` is no map, or a field has the wrong type.
bool read_fields(const Value& in, void* value, ListFields list_fields);

// The same for a whole body. decode_fields() fails with `too_large` or `malformed`.
std::string encode_fields(const void* value, ListFields list_fields);
Result<void> decode_fields(std::string_view bytes, void* value, ListFields list_fields);

void write_texts(Writer& out, const std::map<std::string, std::string>& texts);
bool read_texts(const Value& in, std::map<std::string, std::string>& texts);

}  // namespace dfs::detail
