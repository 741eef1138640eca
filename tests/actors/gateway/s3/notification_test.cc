// The rules for events as XML, the settings of webhooks, and the JSON of an event.
#include "actors/gateway/s3/formats/notification.h"

#include <doctest/doctest.h>

#include "actors/gateway/events/records.h"
#include "actors/gateway/events/webhooks.h"
#include "actors/gateway/rest/json.h"
#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {
namespace {

const std::string kHookQueue = "<Queue>arn:minio:sqs::hook:webhook</Queue>";
const std::string kCreatedEvents = "<Event>s3:ObjectCreated:*</Event>";

Result<EventRules> rules_of_xml(const std::string& xml) {
  DFS_VALUE(const Element root, parse_xml(xml, "NotificationConfiguration"));
  return event_rules_in(root, {"hook"});
}

Result<EventRules> rules_of_queues(const std::string& inside, size_t count = 1) {
  std::string xml = "<NotificationConfiguration>";
  while (count-- > 0) xml += "<QueueConfiguration>" + inside + "</QueueConfiguration>";
  return rules_of_xml(xml + "</NotificationConfiguration>");
}

std::string filter_xml(const std::string& first, const std::string& second) {
  return "<Filter><S3Key><FilterRule><Name>" + first +
         "</Name><Value>a&amp;/</Value></FilterRule><FilterRule><Name>" + second +
         "</Name><Value>.jpg</Value></FilterRule></S3Key></Filter>";
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("notification: the rules come back as they were stored") {
    const auto read = rules_of_queues(kHookQueue + kCreatedEvents + filter_xml("Prefix", "suffix"));
    REQUIRE(read.ok());
    const EventFilter& filter = read->rules.at(0).filter;
    CHECK(filter.fits("s3:ObjectCreated:Copy", "a&/b.jpg"));
    CHECK(!filter.fits("s3:ObjectRemoved:Delete", "a&/b.jpg"));
    CHECK(!filter.fits("s3:ObjectCreated:Copy", "a&/b.png"));
    CHECK(!filter.fits("s3:ObjectCreated:Copy", "b.jpg"));
    EventRules both = *read;
    both.rules.push_back(
        {"<id>", "hook", {{"s3:ObjectAccessed:*"}}, "arn:aws:sns:zdfs:hook:webhook", true});
    const auto again = rules_of_xml(notification_xml(both));
    REQUIRE(again.ok());
    CHECK(encode(*again) == encode(both));
  }

  TEST_CASE("notification: a rule names a known target and known events") {
    const std::vector<std::string> wrong = {
        kHookQueue,
        kCreatedEvents,
        kCreatedEvents + "<Queue>arn:minio:sqs::other:webhook</Queue>",
        kCreatedEvents + "<Queue>arn:minio:sqs::hook:kafka</Queue>",
        kCreatedEvents + "<Queue>http://127.0.0.1/</Queue>",
        kHookQueue + "<Event>s3:ObjectCreated:Putt</Event>",
        kHookQueue + "<Event/>",
        kHookQueue + kCreatedEvents + filter_xml("prefix", "prefix"),
        kHookQueue + kCreatedEvents + filter_xml("prefix", "infix"),
        kHookQueue + kCreatedEvents + "<Id>" + std::string(256, 'i') + "</Id>"};
    for (const std::string& inside : wrong) {
      CAPTURE(inside);
      const auto rules = rules_of_queues(inside);
      REQUIRE(!rules.ok());
      CHECK(error_name(rules.error()) == "InvalidArgument");
    }
    CHECK(rules_of_queues(kHookQueue + kCreatedEvents, kEventRulesMax).ok());
    CHECK(!rules_of_queues(kHookQueue + kCreatedEvents, kEventRulesMax + 1).ok());
    CHECK(!rules_of_queues(kHookQueue + kCreatedEvents + "<Id>same</Id>", 2).ok());
  }

  TEST_CASE("notification: a key stays text in the JSON of an event") {
    const KeyEvent event{{0x1a, 2, "d/\"a\" b+\n"}, "s3:ObjectCreated:Put", "box", 0, "ada", 5};
    const std::string posted = webhook_json(event);
    const std::string line = listener_json(event);
    CHECK(msgpack_of(posted).ok());
    CHECK(posted.find(R"("eventName":"ObjectCreated:Put")") != posted.npos);
    CHECK(posted.find(R"({"key":"d/%22a%22+b%2B%0A","size":5,)"
                      R"("sequencer":"000000000000001A00000002"})") != posted.npos);
    CHECK(msgpack_of(line).ok());
    CHECK(line.find('\n') == line.size() - 1);
    CHECK(line.find(R"("eventName":"s3:ObjectCreated:Put")") != line.npos);
    CHECK(line.find(R"("key":"d/\"a\" b+\u000a")") != line.npos);
  }

  TEST_CASE("notification: a webhook has a name, an HTTP address and perhaps a token") {
    const auto read = [](WebhookOptions options) {
      return webhooks_in(options,
                         [](const std::string& path) { return Result<std::string>(path); });
    };
    const auto two = read({{"a=http://h/?x=1", "b=https://h"}, {"a=@token", "b=@Basic abc"}});
    REQUIRE(two.ok());
    CHECK(two->at("a").url == "http://h/?x=1");
    CHECK(two->at("a").authorization == "Bearer token");
    CHECK(two->at("b").authorization == "Basic abc");
    for (const char* url : {"http://h", "a=ftp://h", "=http://h", "a:b=http://h"}) {
      CHECK(read({{url}}).code() == Code::usage);
    }
    CHECK(read({{"a=http://h", "a=http://i"}}).code() == Code::usage);
    for (const char* token : {"a=token", "b=@token", "a=@", "a=@two\rlines"}) {
      CHECK(read({{"a=http://h"}, {token}}).code() == Code::usage);
    }
  }
}

}  // namespace dfs::gateway::s3
