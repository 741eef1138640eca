#include "actors/gateway/rest/strict_body.h"

#include "actors/gateway/http/text.h"

namespace dfs::gateway {

namespace {

constexpr size_t kFieldNameShownBytes = 64;

Error bad_field(std::string_view name, const std::string& why) {
  return {Code::invalid,
          "the field " + encoded(std::string(name.substr(0, kFieldNameShownBytes))) + " " + why};
}

std::string_view field_name_at(const Value& object, size_t i) {
  std::string_view name;
  return object.key_at(i).as_str(name) ? name : std::string_view();
}

Error unknown_field(std::string_view name, const Value& form) {
  std::string known;
  for (size_t i = 0; i < form.size(); ++i) {
    known.append(i == 0 ? "" : ", ").append(field_name_at(form, i));
  }
  return bad_field(name, "is not known; this request takes: " + known);
}

// The decoder reports wrong types.
Result<void> check_given_fields(const Value& given, const Value& form, const char* limits) {
  if (!given.is_map() || !form.is_map()) return {};
  for (size_t i = 0; i < given.size(); ++i) {
    const std::string_view name = field_name_at(given, i);
    if (!form.find(name).present()) return unknown_field(name, form);
    if (given.index_of(name) != i) return bad_field(name, "comes twice; give it once");
    const Value value = given.value_at(i);
    std::string_view text;
    const bool is_empty = value.is_nil() || (value.as_str(text) && text.empty());
    if (is_empty && is_among(name, limits)) {
      return bad_field(name, "is empty; give it a value, or leave it out");
    }
    DFS_CHECK(check_given_fields(value, form.find(name), limits));
  }
  return {};
}

}  // namespace

Result<void> check_strictly(const HttpRequest& request, std::string_view json,
                            std::string_view form, const char* limits) {
  if (!request.query.empty()) {
    return bad_field(request.query.begin()->first, "is in the query; put it into the JSON body");
  }
  DFS_VALUE(const std::string bytes, msgpack_with_nulls_of(json));
  DFS_VALUE(const Document given, Document::parse(bytes));
  DFS_VALUE(const Document known, Document::parse(form));
  return check_given_fields(given.root(), known.root(), limits);
}

}  // namespace dfs::gateway
