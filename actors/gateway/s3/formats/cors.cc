#include "actors/gateway/s3/formats/cors.h"

#include <algorithm>

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"
#include "actors/gateway/s3/formats/wildcards.h"

namespace dfs::gateway::s3 {

namespace {

Result<void> check_field(const Element& field) {
  const std::string& text = field.text;
  if (!is_plain_text(text) || std::ranges::count(text, '*') > 1) {
    return fault("InvalidRequest", field.name + " is plain text with one * at most");
  }
  if (field.name == "AllowedMethod" && !is_among(text, "GET HEAD PUT POST DELETE")) {
    return fault("InvalidRequest", "AllowedMethod is GET, HEAD, PUT, POST or DELETE");
  }
  if (field.name != "MaxAgeSeconds" || whole_number(text)) return {};
  return malformed_xml("MaxAgeSeconds is no number");
}

// nullptr if no field of that name fits.
const Element* field_for(const Element& rule, const char* name, std::string_view value) {
  const auto found = std::ranges::find_if(rule.children, [&](const Element& field) {
    return field.name == name && fits_pattern(lower_case(field.text), lower_case(value));
  });
  return found == rule.children.end() ? nullptr : &*found;
}

std::string list_of(const Element& rule, const char* name) {
  std::string list;
  for (const Element& field : rule.children) {
    if (field.name == name) list += (list.empty() ? "" : ", ") + field.text;
  }
  return list;
}

}  // namespace

Result<std::string> cors_text(const Element& configuration) {
  const std::vector<Element>& rules = configuration.children;
  if (rules.empty() || rules.size() > kCorsRulesMax) return malformed_xml("it has 1 to 100 rules");
  DFS_CHECK(configuration.check_children("CORSRule"));
  Xml xml("CORSConfiguration");
  for (const Element& rule : rules) {
    DFS_CHECK(rule.check_children(
        "ID AllowedOrigin AllowedMethod AllowedHeader ExposeHeader MaxAgeSeconds"));
    if (!rule["AllowedOrigin"].exists() || !rule["AllowedMethod"].exists()) {
      return malformed_xml("a rule needs AllowedOrigin and AllowedMethod");
    }
    xml.open("CORSRule");
    for (const Element& field : rule.children) {
      DFS_CHECK(check_field(field));
      xml.add(field.name.c_str(), field.text);
    }
    xml.close();
  }
  return xml.finish();
}

Headers cors_headers(const Element& configuration, const HttpRequest& request) {
  const std::string origin = request.header("origin");
  if (origin.empty()) return {};
  const std::string announced = request.header("access-control-request-method");
  const std::string wanted = request.header("access-control-request-headers");
  for (const Element& rule : configuration.children) {
    const Element* const allowed = field_for(rule, "AllowedOrigin", origin);
    const auto is_allowed = [&](auto name) { return field_for(rule, "AllowedHeader", name); };
    if (allowed == nullptr || !std::ranges::all_of(items_of(wanted, ','), is_allowed) ||
        !field_for(rule, "AllowedMethod", announced.empty() ? request.method : announced)) {
      continue;
    }
    const bool for_all = allowed->text == "*";
    Headers headers = {{"Access-Control-Allow-Origin", for_all ? "*" : origin},
                       {"Access-Control-Allow-Credentials", for_all ? "" : "true"},
                       {"Access-Control-Allow-Methods", list_of(rule, "AllowedMethod")},
                       {"Access-Control-Allow-Headers", wanted},
                       {"Access-Control-Expose-Headers", list_of(rule, "ExposeHeader")},
                       {"Access-Control-Max-Age", rule["MaxAgeSeconds"].text}};
    std::erase_if(headers, [](const auto& header) { return header.second.empty(); });
    return headers;
  }
  return {};
}

}  // namespace dfs::gateway::s3
