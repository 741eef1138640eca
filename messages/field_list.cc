#include "messages/field_list.h"

#include <bitset>

#include "messages/types.h"

namespace dfs::detail {

namespace {

std::string_view name_of(const FieldList::Field& field) {
  return {field.name, field.name_size};
}

// False, zero, or an empty text, list, map or blob.
bool is_blank(const FieldList::Field& field) {
  using namespace std::string_view_literals;
  std::string bytes;
  Writer writer(bytes);
  field.codec->write(writer, field.value);
  return bytes == "\xc2" || bytes == "\0"sv || bytes == "\xa0" || bytes == "\x90" ||
         bytes == "\x80" || bytes == "\xc4\0"sv;
}

}  // namespace

void FieldList::add(std::string_view name, void* value, const ValueCodec& codec) {
  DFS_ASSERT(size_ < kFieldsMax);
  fields_[size_++] = {name.data(), name.size(), value, &codec};
}

void write_fields(Writer& out, const void* value, ListFields list_fields) {
  FieldList list;
  list_fields(const_cast<void*>(value), list);
  const std::span<const FieldList::Field> fields = list.fields();
  std::bitset<FieldList::kFieldsMax> left_out;
  for (size_t i = list.written_always; i < fields.size(); ++i) left_out[i] = is_blank(fields[i]);
  out.map(fields.size() - left_out.count());
  for (size_t i = 0; i < fields.size(); ++i) {
    if (left_out[i]) continue;
    out.str(name_of(fields[i]));
    fields[i].codec->write(out, fields[i].value);
  }
}

// Our own writers keep the order of the fields, so the first pass reads all with one comparison for
// each field. The second pass searches among the pairs that are left.
bool read_fields(const Value& in, void* value, ListFields list_fields) {
  if (!in.is_map()) return false;
  FieldList list;
  list_fields(value, list);
  const size_t pairs = in.size();
  size_t next = 0;
  for (const FieldList::Field& field : list.fields()) {
    if (next == pairs) break;
    const Value found = in.value_at(next, name_of(field));
    if (!found.present()) continue;
    ++next;
    if (!field.codec->read(found, field.value)) return false;
  }
  if (next == pairs) return true;
  for (const FieldList::Field& field : list.fields()) {
    const size_t at = in.index_of(name_of(field));
    if (at >= next && at < pairs && !field.codec->read(in.value_at(at), field.value)) return false;
  }
  return true;
}

std::string encode_fields(const void* value, ListFields list_fields) {
  std::string out;
  Writer writer(out);
  write_fields(writer, value, list_fields);
  return out;
}

Result<void> decode_fields(std::string_view bytes, void* value, ListFields list_fields) {
  if (bytes.size() > kBodyBytesMax) return {Code::too_large, "message body over 1 MiB"};
  DFS_VALUE(const Document document, Document::parse(bytes));
  if (!read_fields(document.root(), value, list_fields)) {
    return {Code::malformed, "a field of the message has the wrong type"};
  }
  return {};
}

void write_texts(Writer& out, const std::map<std::string, std::string>& texts) {
  out.map(texts.size());
  for (const auto& [key, text] : texts) {
    out.str(key);
    out.str(text);
  }
}

bool read_texts(const Value& in, std::map<std::string, std::string>& texts) {
  if (!in.is_map() || in.size() > kBatchMax) return false;
  for (size_t i = 0; i < in.size(); ++i) {
    std::string_view key, text;
    if (!in.key_at(i).as_str(key) || !in.value_at(i).as_str(text)) return false;
    texts.insert_or_assign(std::string(key), std::string(text));
  }
  return true;
}

}  // namespace dfs::detail
