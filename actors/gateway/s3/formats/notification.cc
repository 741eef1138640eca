#include "actors/gateway/s3/formats/notification.h"

#include <algorithm>

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {

namespace {

// Clients ask for most of the second kind by default, so a refusal would stop them.
constexpr const char* kSentEvents =
    "s3:ObjectCreated:Put s3:ObjectCreated:Post s3:ObjectCreated:Copy "
    "s3:ObjectCreated:CompleteMultipartUpload s3:ObjectRemoved:Delete "
    "s3:ObjectRemoved:DeleteMarkerCreated s3:ObjectTagging:Put s3:ObjectTagging:Delete";
constexpr const char* kSilentEvents =
    "s3:ObjectAccessed:* s3:ObjectAcl:* s3:ObjectRestore:* s3:ObjectTransition:* s3:Replication:* "
    "s3:Lifecycle* s3:Scanner:* s3:BucketCreated* s3:BucketRemoved* s3:IntelligentTiering "
    "s3:ReducedRedundancyLostObject s3:ObjectCreated:PutRetention s3:ObjectCreated:PutLegalHold "
    "s3:ObjectCreated:PutTagging s3:ObjectCreated:DeleteTagging s3:ObjectRemoved:NoOP "
    "s3:ObjectRemoved:DeleteAllVersions";

bool is_event_name(const std::string& name) {
  const EventFilter alone{{name}};
  const auto fits = [&](std::string_view sent) { return alone.has_name(std::string(sent)); };
  return std::ranges::any_of(items_of(kSentEvents, ' '), fits) || is_among(name, kSilentEvents);
}

// arn:PARTITION:SERVICE:REGION:NAME:webhook
Result<std::string> target_in(const std::string& arn, const std::set<std::string>& targets) {
  const std::vector<std::string_view> parts = items_of(arn, ':');
  if (parts.size() == 6 && parts[0] == "arn" && is_among(parts[2], "sqs sns") &&
      parts[5] == "webhook" && targets.contains(std::string(parts[4]))) {
    return std::string(parts[4]);
  }
  return fault("InvalidArgument", "the ARN " + arn +
                                      " names no target; write arn:minio:sqs::NAME:webhook, with "
                                      "a name from the setting s3-webhook of the gateway");
}

Result<void> read_key_filter(const Element& element, EventFilter& filter) {
  DFS_CHECK(element.check_children("S3Key"));
  DFS_CHECK(element["S3Key"].check_children("FilterRule"));
  std::set<std::string> seen;
  for (const Element& rule : element["S3Key"].children) {
    const std::string name = lower_case(rule["Name"].text);
    if (!is_among(name, "prefix suffix") || !seen.insert(name).second) {
      return fault("InvalidArgument", "a filter has at most one prefix and one suffix");
    }
    (name == "prefix" ? filter.prefix : filter.suffix) = rule["Value"].text;
  }
  return {};
}

Result<EventRule> event_rule_in(const Element& element, const std::set<std::string>& targets) {
  EventRule rule{.id = element["Id"].text, .topic = element.name == "TopicConfiguration"};
  DFS_CHECK(element.check_children(rule.topic ? "Id Event Filter Topic" : "Id Event Filter Queue"));
  rule.arn = element[rule.topic ? "Topic" : "Queue"].text;
  DFS_VALUE(rule.target, target_in(rule.arn, targets));
  for (const Element& child : element.children) {
    if (child.name == "Event") rule.filter.names.push_back(child.text);
  }
  DFS_CHECK(read_key_filter(element["Filter"], rule.filter));
  DFS_CHECK(check_filter(rule.filter));
  return rule;
}

void add_key_filter(Xml& xml, const EventFilter& filter) {
  if (filter.prefix.empty() && filter.suffix.empty()) return;
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) xml.open("FilterRule").add("Name", name).add("Value", value).close();
  };
  xml.open("Filter").open("S3Key");
  add("prefix", filter.prefix);
  add("suffix", filter.suffix);
  xml.close().close();
}

}  // namespace

Result<void> check_filter(const EventFilter& filter) {
  if (const char* why = filter.invalid()) return fault("InvalidArgument", why);
  if (filter.names.empty()) return fault("InvalidArgument", "name at least one event");
  const auto unknown = std::ranges::find_if_not(filter.names, is_event_name);
  if (unknown == filter.names.end()) return {};
  return fault("InvalidArgument",
               "the event " + *unknown + " is not known; an example is s3:ObjectCreated:*");
}

Result<EventRules> event_rules_in(const Element& configuration,
                                  const std::set<std::string>& targets) {
  DFS_CHECK(configuration.check_children("QueueConfiguration TopicConfiguration"));
  EventRules all;
  std::set<std::string> ids;
  for (const Element& element : configuration.children) {
    DFS_VALUE(EventRule rule, event_rule_in(element, targets));
    if (!rule.id.empty() && !ids.insert(rule.id).second) {
      return fault("InvalidArgument", "two rules have the id " + rule.id);
    }
    all.rules.push_back(std::move(rule));
  }
  if (const char* why = all.invalid()) return fault("InvalidArgument", why);
  return all;
}

std::string notification_xml(const EventRules& rules) {
  Xml xml("NotificationConfiguration");
  for (const EventRule& rule : rules.rules) {
    xml.open(rule.topic ? "TopicConfiguration" : "QueueConfiguration").unless_empty("Id", rule.id);
    xml.add(rule.topic ? "Topic" : "Queue", rule.arn);
    for (const std::string& name : rule.filter.names) xml.add("Event", name);
    add_key_filter(xml, rule.filter);
    xml.close();
  }
  return xml.finish();
}

}  // namespace dfs::gateway::s3
