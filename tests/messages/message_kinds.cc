#include "tests/messages/message_kinds.h"

#include "tests/messages/samples.h"

namespace dfs::samples {
namespace {

// Values that no field of type T accepts.
template <class T>
std::vector<std::string> wrong_values() {
  const std::string nil(1, '\xc0'), extension("\xd4\x01\x00", 3), minus_one(1, '\xff');
  std::vector<std::string> wrong = {nil, extension, value_bytes(0.5)};
  if constexpr (std::is_same_v<T, bool>) {
    wrong.insert(wrong.end(), {value_bytes(1u), value_bytes(std::string("true"))});
  } else if constexpr (std::is_unsigned_v<T> || std::is_enum_v<T>) {
    wrong.insert(wrong.end(), {minus_one, value_bytes(true), value_bytes(std::string("1"))});
    if constexpr (sizeof(T) < 8) wrong.push_back(value_bytes(uint64_t{1} << (8 * sizeof(T))));
  } else if constexpr (std::is_integral_v<T>) {
    wrong.insert(wrong.end(), {value_bytes(UINT64_MAX), value_bytes(true)});
  } else if constexpr (std::is_same_v<T, std::string> || std::is_same_v<T, Blob>) {
    wrong.insert(wrong.end(), {value_bytes(1u), std::string(1, '\x90')});
  } else if constexpr (detail::IsVector<T>::value) {
    wrong.insert(wrong.end(), {std::string(1, '\x80'), value_bytes(std::string("list")),
                               std::string("\x91\xc0", 2)});  // [nil]
  } else {
    wrong.insert(wrong.end(), {std::string(1, '\x90'), value_bytes(7u)});
  }
  return wrong;
}

struct FieldLister {
  template <class F>
  void operator()(const char* name, const F& field) const {
    fields.push_back({name, value_bytes(field), wrong_values<F>()});
  }
  std::vector<SampledField>& fields;
};

template <class T>
Result<std::string> recode(std::string_view bytes) {
  const Result<T> message = decode<T>(bytes);
  if (!message) return message.error();
  return encode(*message);
}

struct KindLister {
  template <class T>
  void operator()() {
    const T message = sample<T>();
    const T fresh{};
    MessageKind& kind = kinds.emplace_back();
    kind.name = T::kName;
    kind.type = T::kType;
    kind.sample = encode(message);
    kind.recode = recode<T>;
    T::each_field(message, FieldLister{kind.fields});
    T::each_field(fresh, FieldLister{kind.defaults});
  }
  std::vector<MessageKind> kinds;
};

std::vector<MessageKind> list_kinds(bool with_commands) {
  KindLister lister;
  for_each_message(lister);
  if (with_commands) for_each_command(lister);
  return lister.kinds;
}

}  // namespace

const std::vector<MessageKind>& sent_kinds() {
  static const std::vector<MessageKind> kinds = list_kinds(false);
  return kinds;
}

const std::vector<MessageKind>& all_kinds() {
  static const std::vector<MessageKind> kinds = list_kinds(true);
  return kinds;
}

}  // namespace dfs::samples
