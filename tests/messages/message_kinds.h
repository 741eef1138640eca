// Every message as plain data. A test that loops over these compiles once, and not once per type.
#pragma once

#include <string>
#include <vector>

#include "messages/message.h"

namespace dfs::samples {

template <class T>
std::string value_bytes(const T& value) {
  std::string bytes;
  Writer writer(bytes);
  write_value(writer, value);
  return bytes;
}

// All values are encoded.
struct SampledField {
  std::string name;
  std::string value;
  std::vector<std::string> wrong;  // the field accepts none of these
};

struct MessageKind {
  std::string name;
  Type type = Type::None;
  std::string sample;                // encoded
  std::vector<SampledField> fields;  // of the sample
  std::vector<SampledField> defaults;
  Result<std::string> (*recode)(std::string_view) = nullptr;  // decodes, and encodes the result
};

const std::vector<MessageKind>& sent_kinds();  // what may appear on a socket
const std::vector<MessageKind>& all_kinds();   // those, and the entries of the log

}  // namespace dfs::samples
