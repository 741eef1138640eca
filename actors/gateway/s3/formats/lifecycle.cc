#include "actors/gateway/s3/formats/lifecycle.h"

#include <set>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/http_time.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"
#include "messages/encoding/sparse.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kRuleIdBytesMax = 255;

constexpr const char* kFieldsWithFields =
    "Filter And Tag Expiration NoncurrentVersionExpiration AbortIncompleteMultipartUpload "
    "Transition NoncurrentVersionTransition";

// An element has either fields or a text. What is ignored in a filter would widen the rule.
Result<void> check_shape(const Element& element, bool has_fields) {
  if (element.has_attributes) return malformed_xml(element.name + " takes no attributes");
  if (has_fields && !trimmed(element.text).empty()) {
    return malformed_xml(element.name + " takes only elements, but it has a text" +
                         (is_among(element.name, "Filter And") ? "; put it into Prefix" : ""));
  }
  if (!has_fields && !element.children.empty()) {
    return malformed_xml(element.name + " takes only a text, but it has elements");
  }
  return {};
}

// A repeated field would otherwise count for nothing, and the rule could remove too much.
Result<void> check_single_fields(const Element& element, std::string_view names) {
  DFS_CHECK(element.check_children(names));
  for (const Element& child : element.children) {
    DFS_CHECK(check_shape(child, is_among(child.name, kFieldsWithFields)));
    const bool may_repeat =
        child.name.ends_with("Transition") || (child.name == "Tag" && element.name == "And");
    if (may_repeat || &element[child.name] == &child) continue;
    return malformed_xml(child.name + " is repeated in " + element.name);
  }
  return {};
}

// 0 if the element is missing.
Result<uint32_t> count_in(const Element& element) {
  const uint64_t count = whole_number(trimmed(element.text)).value_or(0);
  if (!element.exists() || (count > 0 && count <= INT32_MAX)) return static_cast<uint32_t>(count);
  return fault("InvalidArgument", element.name + " must be a number above 0");
}

Result<uint64_t> size_in(const Element& element) {
  const std::optional<uint64_t> size = whole_number(trimmed(element.text));
  if (size && *size <= INT64_MAX) return *size;
  return fault("InvalidArgument", element.name + " must be a number of bytes");
}

Result<void> read_filter(const Element& element, KeyFilter& filter) {
  const std::string fields = "Prefix Tag ObjectSizeGreaterThan ObjectSizeLessThan";
  DFS_CHECK(check_single_fields(element, element.name == "And" ? fields : fields + " And"));
  for (const Element& field : element.children) {
    if (field.name == "And") {
      DFS_CHECK(read_filter(field, filter));
    } else if (field.name == "Prefix" && !field.text.empty()) {
      if (!filter.prefix.empty()) return malformed_xml("a rule has two prefixes");
      filter.prefix = field.text;
    } else if (field.name == "Tag") {
      DFS_CHECK(check_single_fields(field, "Key Value"));
      if (field["Key"].text.empty() ||
          !filter.tags.emplace(field["Key"].text, field["Value"].text).second) {
        return fault("InvalidRequest", "each tag of a filter needs a name of its own");
      }
    } else if (field.name == "ObjectSizeGreaterThan") {
      if (filter.size_min > 0) return malformed_xml("a rule has two lower limits of size");
      DFS_VALUE(const uint64_t size, size_in(field));
      filter.size_min = size + 1;
    } else if (field.name == "ObjectSizeLessThan") {
      if (filter.size_below > 0) return malformed_xml("a rule has two upper limits of size");
      DFS_VALUE(filter.size_below, size_in(field));
      if (filter.size_below == 0) return fault("InvalidArgument", "no size is less than 0");
    }
  }
  return {};
}

Result<void> read_expiration(const Element& element, LifecycleRule& rule) {
  DFS_CHECK(check_single_fields(element, "Days Date ExpiredObjectDeleteMarker"));
  DFS_VALUE(rule.days, count_in(element["Days"]));
  const Element& markers = element["ExpiredObjectDeleteMarker"];
  const std::string flag = lower_case(trimmed(markers.text));
  if (markers.exists() && !is_among(flag, "true false")) {
    return malformed_xml(markers.name + " is true or false");
  }
  rule.lone_markers = flag == "true";
  if (!element["Date"].exists()) return {};
  rule.date_ms = ms_of_iso_time(element["Date"].text).value_or(0);
  if (rule.date_ms > 0 && rule.date_ms % kDayMs == 0 && rule.days == 0) return {};
  return fault("InvalidArgument", "Date is a midnight in UTC, and does not go with Days");
}

Result<Transition> transition_in(const Element& element) {
  Transition transition{.former = element.name != "Transition",
                        .storage_class = std::string(trimmed(element["StorageClass"].text))};
  DFS_CHECK(check_single_fields(element, transition.former
                                             ? "NoncurrentDays NewerNoncurrentVersions StorageClass"
                                             : "Days Date StorageClass"));
  const Element& days = element[transition.former ? "NoncurrentDays" : "Days"];
  const Element& date = element["Date"];
  DFS_VALUE(transition.kept, count_in(element["NewerNoncurrentVersions"]));
  const bool only_counts = transition.kept > 0 && !days.exists();
  if (transition.storage_class.empty() || (days.exists() == date.exists() && !only_counts)) {
    return malformed_xml(element.name + " needs a StorageClass, and either days or a date");
  }
  if (only_counts) return transition;
  if (date.exists()) {
    transition.date_ms = ms_of_iso_time(date.text).value_or(0);
    if (transition.date_ms > 0 && transition.date_ms % kDayMs == 0) return transition;
    return fault("InvalidArgument", "Date is a midnight in UTC");
  }
  const std::optional<uint64_t> count = whole_number(trimmed(days.text));
  if (!count || *count > INT32_MAX)
    return fault("InvalidArgument", days.name + " must be a number");
  transition.days = static_cast<uint32_t>(*count);
  return transition;
}

bool ends_former(const LifecycleRule& rule) {
  return rule.former_days > 0 || rule.former_kept > 0;
}

Result<LifecycleRule> rule_in(const Element& element) {
  DFS_CHECK(
      check_single_fields(element,
                          "ID Status Prefix Filter Expiration NoncurrentVersionExpiration "
                          "AbortIncompleteMultipartUpload Transition NoncurrentVersionTransition"));
  const std::string& status = element["Status"].text;
  if (!is_among(status, "Enabled Disabled")) return malformed_xml("Status is Enabled or Disabled");
  LifecycleRule rule{element["ID"].text,
                     status == "Enabled",
                     {element["Prefix"].text},
                     element["Prefix"].exists() && !element["Filter"].exists()};
  DFS_CHECK(read_filter(element["Filter"], rule.filter));
  DFS_CHECK(read_expiration(element["Expiration"], rule));
  const Element& former = element["NoncurrentVersionExpiration"];
  DFS_CHECK(check_single_fields(former, "NoncurrentDays NewerNoncurrentVersions"));
  DFS_VALUE(rule.former_days, count_in(former["NoncurrentDays"]));
  DFS_VALUE(rule.former_kept, count_in(former["NewerNoncurrentVersions"]));
  const Element& uploads = element["AbortIncompleteMultipartUpload"];
  DFS_CHECK(check_single_fields(uploads, "DaysAfterInitiation"));
  DFS_VALUE(rule.upload_days, count_in(uploads["DaysAfterInitiation"]));
  const KeyFilter& filter = rule.filter;
  if (rule.upload_days > 0 && (!filter.tags.empty() || filter.size_min + filter.size_below > 0)) {
    return fault("InvalidRequest", "a rule for unfinished uploads filters only by prefix");
  }
  for (const Element& child : element.children) {
    if (!child.name.ends_with("Transition")) continue;
    DFS_VALUE(rule.transitions.emplace_back(), transition_in(child));
  }
  const bool ends = element["Expiration"].exists() || ends_former(rule) || rule.upload_days > 0;
  if (ends || !rule.transitions.empty()) return rule;
  return fault("InvalidRequest", "a rule must end or move objects, former versions or uploads");
}

void write_filter(Xml& xml, const KeyFilter& filter) {
  const size_t terms = filter.tags.size() + (filter.prefix.empty() ? 0 : 1) +
                       (filter.size_min > 0 ? 1 : 0) + (filter.size_below > 0 ? 1 : 0);
  xml.open("Filter");
  if (terms > 1) xml.open("And");
  if (terms == 0 || !filter.prefix.empty()) xml.add("Prefix", filter.prefix);
  for (const auto& [name, value] : filter.tags) {
    xml.open("Tag").add("Key", name).add("Value", value).close();
  }
  if (filter.size_min > 0) xml.add("ObjectSizeGreaterThan", filter.size_min - 1);
  if (filter.size_below > 0) xml.add("ObjectSizeLessThan", filter.size_below);
  if (terms > 1) xml.close();
  xml.close();
}

void write_transition(Xml& xml, const Transition& transition) {
  xml.open(transition.former ? "NoncurrentVersionTransition" : "Transition");
  if (transition.date_ms > 0) {
    xml.add("Date", iso_time(transition.date_ms));
  } else {
    xml.add(transition.former ? "NoncurrentDays" : "Days", transition.days);
  }
  if (transition.kept > 0) xml.add("NewerNoncurrentVersions", transition.kept);
  xml.add("StorageClass", transition.storage_class).close();
}

void write_actions(Xml& xml, const LifecycleRule& rule) {
  for (const Transition& transition : rule.transitions) write_transition(xml, transition);
  if (rule.days > 0 || rule.date_ms > 0 || rule.lone_markers) {
    xml.open("Expiration");
    if (rule.days > 0) xml.add("Days", rule.days);
    if (rule.date_ms > 0) xml.add("Date", iso_time(rule.date_ms));
    if (rule.lone_markers) xml.flag("ExpiredObjectDeleteMarker", true);
    xml.close();
  }
  if (ends_former(rule)) {
    xml.open("NoncurrentVersionExpiration");
    if (rule.former_days > 0) xml.add("NoncurrentDays", rule.former_days);
    if (rule.former_kept > 0) xml.add("NewerNoncurrentVersions", rule.former_kept);
    xml.close();
  }
  if (rule.upload_days == 0) return;
  xml.open("AbortIncompleteMultipartUpload").add("DaysAfterInitiation", rule.upload_days).close();
}

// All but the ID.
void write_rule(Xml& xml, const LifecycleRule& rule) {
  xml.add("Status", rule.enabled ? "Enabled" : "Disabled");
  if (rule.bare_prefix) {
    xml.add("Prefix", rule.filter.prefix);
  } else {
    write_filter(xml, rule.filter);
  }
  write_actions(xml, rule);
}

// Without an ID, and in the order of their names. Fields of one name keep their order, and so do
// the transitions of both kinds.
void copy_fields(Xml& xml, const Element& element) {
  std::multimap<std::string, const Element*> fields;
  for (const Element& field : element.children) {
    fields.emplace(field.name.ends_with("Transition") ? "Transition" : field.name, &field);
  }
  fields.erase("ID");
  for (const auto& [name, field] : fields) {
    xml.open(field->name.c_str());
    if (is_among(name, kFieldsWithFields)) {
      copy_fields(xml, *field);
    } else {
      xml.text(is_among(name, "Prefix Key Value") ? field->text : trimmed(field->text));
    }
    xml.close();
  }
}

std::string spelling_of(const Element& rule) {
  Xml xml("Rule", "");
  copy_fields(xml, rule);
  return xml.finish().substr(kXmlDeclaration.size());
}

// Empty if write_rule() gives the same.
std::string own_spelling(const Element& element, const LifecycleRule& rule) {
  Xml usual("Rule");
  write_rule(usual, rule);
  const Result<Element> again = parse_xml(usual.finish(), "Rule");
  std::string own = spelling_of(element);
  return again && spelling_of(*again) == own ? std::string() : own;
}

}  // namespace

Result<Lifecycle> lifecycle_in(const Element& configuration) {
  DFS_CHECK(configuration.check_children("Rule"));
  if (!trimmed(configuration.text).empty()) {
    return malformed_xml("it has a text between its rules");
  }
  const size_t count = configuration.children.size();
  if (count == 0 || count > kLifecycleRulesMax) return malformed_xml("it has 1 to 1000 rules");
  Lifecycle lifecycle;
  std::set<std::string> ids;
  for (const Element& element : configuration.children) {
    DFS_CHECK(check_shape(element, true));
    DFS_VALUE(LifecycleRule rule, rule_in(element));
    if (rule.id.empty()) rule.id = "unnamed-" + std::to_string(ids.size() + 1);
    if (rule.id.size() > kRuleIdBytesMax || !ids.insert(rule.id).second) {
      return fault("InvalidArgument", "each rule needs an ID of its own, of up to 255 bytes");
    }
    rule.written = own_spelling(element, rule);
    lifecycle.rules.push_back(std::move(rule));
  }
  // The spellings must not take the room of rules, or of the pools that their transitions get.
  if (sparse_bytes_of(lifecycle).size() > kDocumentBytesMax * 3 / 4) {
    for (LifecycleRule& rule : lifecycle.rules) rule.written.clear();
  }
  return lifecycle;
}

std::string lifecycle_xml(const Lifecycle& lifecycle) {
  Xml xml("LifecycleConfiguration");
  for (const LifecycleRule& rule : lifecycle.rules) {
    xml.open("Rule").add("ID", rule.id);
    const Result<Element> written = parse_xml(rule.written, "Rule");
    written ? copy_fields(xml, *written) : write_rule(xml, rule);
    xml.close();
  }
  return xml.finish();
}

std::string expiration_of(const Lifecycle& lifecycle, const std::string& key, uint64_t size,
                          const std::string& tags, int64_t born_ms) {
  std::string header;
  if (key.ends_with('/')) return header;  // directories stay
  int64_t first_ms = INT64_MAX;
  for (const LifecycleRule& rule : lifecycle.rules) {
    const int64_t end_ms = rule.days > 0 ? days_after(born_ms, rule.days) : rule.date_ms;
    if (!rule.enabled || end_ms == 0 || end_ms >= first_ms) continue;
    if (!rule.filter.fits(key, size) || !rule.filter.fits_tags(tags)) continue;
    first_ms = end_ms;
    header = "expiry-date=\"" + http_date(end_ms) + "\", rule-id=\"" + encoded(rule.id) + "\"";
  }
  return header;
}

}  // namespace dfs::gateway::s3
