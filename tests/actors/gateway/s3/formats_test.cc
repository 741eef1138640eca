#include <doctest/doctest.h>

#include "actors/gateway/s3/formats/errors.h"
#include "actors/gateway/s3/formats/form.h"
#include "actors/gateway/s3/formats/lifecycle.h"
#include "actors/gateway/s3/formats/parts.h"
#include "actors/gateway/s3/formats/policy.h"
#include "actors/gateway/s3/formats/wildcards.h"

namespace dfs::gateway::s3 {
namespace {

// One statement that lets everybody read, with further fields.
Result<Policy> reading_policy(const std::string& more, const std::string& resource = "box/*") {
  return Policy::parse(R"({"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:Get*",)"
                       R"("Resource":"arn:aws:s3:::)" +
                           resource + "\"" + more + "}}",
                       "box");
}

bool condition_holds(const std::string& condition, const Facts& facts) {
  const Result<Policy> policy = reading_policy(",\"Condition\":{" + condition + "}");
  REQUIRE_MESSAGE(policy, condition);
  return policy->judge({"GetObject", "box/a", {}, facts}) == Effect::allow;
}

Result<Lifecycle> lifecycle_with(const std::string& rule) {
  DFS_VALUE(const Element root,
            parse_xml("<L><Rule><Status>Enabled</Status>" + rule + "</Rule></L>", "L"));
  return lifecycle_in(root);
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("S3: a pattern fits the whole text") {
    for (const char* pattern : {"a/b.txt", "*", "a*", "*.txt", "a/?.t*t", "**a*b*"}) {
      CHECK_MESSAGE(fits_pattern(pattern, "a/b.txt"), pattern);
    }
    for (const char* pattern : {"", "a", "b*", "*.tx", "a/??.txt", "a/b.txt?"}) {
      CHECK_MESSAGE(!fits_pattern(pattern, "a/b.txt"), pattern);
    }
  }

  TEST_CASE("S3: the conditions of a policy") {
    const std::string network = R"("IpAddress":{"aws:SourceIp":["10.1.16.0/20","fd00::/8"]})";
    CHECK(condition_holds(network, {{"aws:sourceip", "10.1.31.255"}}));
    CHECK(condition_holds(network, {{"aws:sourceip", "::ffff:10.1.16.1"}}));
    CHECK(condition_holds(network, {{"aws:sourceip", "fd12::1"}}));
    CHECK(!condition_holds(network, {{"aws:sourceip", "10.1.32.0"}}));
    CHECK(!condition_holds(network, {}));
    CHECK(condition_holds(R"("StringNotLike":{"aws:Referer":"a*"})", {}));
    CHECK(condition_holds(R"("StringLikeIfExists":{"aws:Referer":"a*"})", {}));
    CHECK(!condition_holds(R"("Null":{"aws:Referer":false})", {}));
    CHECK(condition_holds(R"("NumericLessThan":{"s3:max-keys":10})", {{"s3:max-keys", "9"}}));
    CHECK(!condition_holds(R"("NumericLessThan":{"s3:max-keys":10})", {{"s3:max-keys", "x"}}));
    const Policy homes = *reading_policy("", "box/${aws:username}/*");
    CHECK(homes.judge({"GetObject", "box/ada/a", 1, {{kUserNameFact, "ada"}}}) == Effect::allow);
    CHECK(homes.judge({"GetObject", "box/eva/a", 1, {{kUserNameFact, "ada"}}}) == Effect::none);
    CHECK(homes.judge({"GetObject", "box/${aws:username}/a"}) == Effect::none);
  }

  TEST_CASE("S3: a policy is public unless a condition names its askers") {
    const auto is_public = [](const std::string& condition) {
      return reading_policy(",\"Condition\":{" + condition + "}")->is_public();
    };
    CHECK(!is_public(R"("IpAddress":{"aws:SourceIp":"10.0.0.0/8"})"));
    CHECK(!is_public(R"("StringEquals":{"aws:username":"ada"})"));
    CHECK(is_public(R"("IpAddress":{"aws:SourceIp":["10.0.0.0/8","0.0.0.0/1"]})"));
    CHECK(is_public(R"("IpAddress":{"aws:SourceIp":"::/64"})"));
    CHECK(is_public(R"("NotIpAddress":{"aws:SourceIp":"10.0.0.0/8"})"));
    CHECK(is_public(R"("StringEquals":{"aws:Referer":"secret"})"));
  }

  TEST_CASE("S3: a policy that is not understood in full is refused") {
    for (const char* more :
         {R"(,"Conditions":{})", R"(,"Action":"s3:*")", R"(,"NotAction":"s3:*")",
          R"(,"Condition":{"ArnLike":{"aws:Referer":"a"}})", R"(,"Condition":{"Bool":{}})",
          R"(,"Condition":{"Bool":{"aws:MultiFactorAuthPresent":true}})",
          R"(,"Condition":{"IpAddress":{"aws:SourceIp":"10.0.0.0/33"}})",
          R"(,"Condition":{"StringLike":{"s3:prefix":"${aws:userid}"}})"}) {
      CHECK_MESSAGE(!reading_policy(more), more);
    }
    CHECK(!reading_policy("", "other/*"));
    const std::string empty = R"({"Statement":[]})";
    CHECK(Policy::parse(empty + std::string(kPolicyBytesMax - empty.size(), ' '), "box"));
    CHECK(!Policy::parse(empty + std::string(kPolicyBytesMax - empty.size() + 1, ' '), "box"));
  }

  TEST_CASE("S3: the file of a form is the same wherever its pieces end") {
    const std::string head =
        "--b\r\nContent-Disposition: form-data; name=Key\r\n\r\na\r\n"
        "--b\r\ncontent-disposition: form-data; filename=\"name=x\"; name=\"file\"\r\n\r\n";
    const std::string file = "\r\n-\r\n--\r\n--a--b";
    const std::string rest = file + "\r\n--b\r\n\r\nmore\r\n--b--";
    for (size_t cut = 0; cut <= rest.size(); ++cut) {
      FormParser parser = *FormParser::of_type("Multipart/Form-Data; boundary=\"b\"");
      CHECK(parser.read_head(head + rest.substr(0, cut))->fields == FormFields{{"key", "a"}});
      const std::string first = parser.take(SIZE_MAX);
      parser.add(rest.substr(cut));
      CHECK(parser.has_whole_file());
      CHECK(first + parser.take(SIZE_MAX) == file);
    }
  }

  TEST_CASE("S3: transitions come back as they were given, or are refused") {
    const std::string cold = "<StorageClass>COLD</StorageClass>";
    const Lifecycle given = *lifecycle_with(
        "<Transition><Days>0</Days>" + cold + "</Transition>" +
        "<Transition><Date>2030-01-01T00:00:00Z</Date>" + cold + "</Transition>" +
        "<NoncurrentVersionTransition><NoncurrentDays>3</NoncurrentDays>" + cold +
        "<NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionTransition>");
    REQUIRE(given.rules.at(0).transitions.size() == 3);
    CHECK(same(given.rules[0].transitions[2], Transition{true, 3, 0, 2, "COLD"}));
    const Element again = *parse_xml(lifecycle_xml(given), "LifecycleConfiguration");
    CHECK(encode(*lifecycle_in(again)) == encode(given));
    for (const char* when : {"", "<Days>-1</Days>", "<Date>2030-01-01T01:00:00Z</Date>",
                             "<Days>1</Days><Date>2030-01-01T00:00:00Z</Date>",
                             "<NoncurrentDays>1</NoncurrentDays>"}) {
      CHECK_MESSAGE(!lifecycle_with("<Transition>" + cold + when + "</Transition>"), when);
    }
  }

  TEST_CASE("S3: lifecycle rules come back as they were given, or are refused") {
    const Lifecycle given = *lifecycle_with(
        "<Filter><And><Prefix>a&amp;</Prefix><Tag><Key>k</Key><Value>v</Value></Tag>"
        "<ObjectSizeGreaterThan>0</ObjectSizeGreaterThan></And></Filter>"
        "<Expiration><Date>2030-01-01T00:00:00Z</Date></Expiration>");
    CHECK(given.rules.at(0).filter.size_min == 1);
    const Element again = *parse_xml(lifecycle_xml(given), "LifecycleConfiguration");
    CHECK(encode(*lifecycle_in(again)) == encode(given));
    const std::string soon = "<Expiration><Days>1</Days></Expiration>";
    for (const char* more : {"<Prefix>a</Prefix><Prefix>b</Prefix>", "<Transition/>",
                             "<Prefix>a</Prefix><Filter><Prefix>b</Prefix></Filter>",
                             "<Filter><Suffix>a</Suffix></Filter>"}) {
      CHECK_MESSAGE(!lifecycle_with(soon + more), more);
    }
    CHECK(error_name(lifecycle_with("<Expiration><Days>0</Days></Expiration>").error()) ==
          "InvalidArgument");
    CHECK(days_after(kDayMs, 1) == 2 * kDayMs);
    CHECK(days_after(kDayMs + 1, 1) == 3 * kDayMs);
  }

  TEST_CASE("S3: a lifecycle rule that is not understood in full is refused") {
    const std::string soon = "<Expiration><Days>1</Days></Expiration>";
    const std::string tag = "<Tag><Key>k</Key><Value>v</Value></Tag>";
    const std::string small = "<ObjectSizeLessThan>5</ObjectSizeLessThan>";
    const std::string large = "<ObjectSizeGreaterThan>5</ObjectSizeGreaterThan>";
    for (const std::string& filter : std::vector<std::string>{
             "logs/", "<And>logs/</And>", "logs/" + tag, "<Prefix><Value>a</Value></Prefix>",
             "<Prefix value='a'/>", "<Tag><Key>k</Key>v</Tag>", "<Tag><Key>k</Key><V>v</V></Tag>",
             "<Tag><Key>k</Key><Key>l</Key></Tag>", tag + "<Tag><Key>l</Key></Tag>",
             "<And><And/></And>", small + "<And>" + small + "</And>",
             large + "<And>" + large + "</And>"}) {
      CHECK_MESSAGE(!lifecycle_with(soon + "<Filter>" + filter + "</Filter>"), filter);
    }
    for (const std::string& rule : std::vector<std::string>{
             soon + "logs/", soon + "<Filter prefix='a'/>", "<Expiration>1</Expiration>",
             "<Expiration><ExpiredObjectDeleteMarker>1d</ExpiredObjectDeleteMarker></"
             "Expiration>"}) {
      CHECK_MESSAGE(!lifecycle_with(rule), rule);
    }
    CHECK(lifecycle_with(soon + "<Filter xmlns='x'>\n <And>\t" + tag +
                         "<Tag><Key>l</Key></Tag></And>\r\n</Filter>"));
  }

  TEST_CASE("S3: a count of former versions needs no days") {
    const std::string three = "<NewerNoncurrentVersions>3</NewerNoncurrentVersions>";
    const std::string expiry =
        "<NoncurrentVersionExpiration>" + three + "</NoncurrentVersionExpiration>";
    CHECK(lifecycle_xml(*lifecycle_with(expiry)).find(expiry) != std::string::npos);
    const Lifecycle moving =
        *lifecycle_with("<NoncurrentVersionTransition><StorageClass>COLD</StorageClass>" + three +
                        "</NoncurrentVersionTransition>");
    CHECK(same(moving.rules.at(0).transitions.at(0), Transition{true, 0, 0, 3, "COLD"}));
  }

  TEST_CASE("S3: an object knows its parts, unless their list is too long") {
    for (const bool alike : {true, false}) {
      std::vector<ObjectPart> parts;
      KeyView view{{.key = "a", .etag = "a-10000"}};
      for (uint64_t i = 0; i < kPartsMax; ++i) {
        parts.push_back({{view.entry.size, alike ? 7 : 7 + i}});
        view.entry.size = parts.back().range.end();
      }
      note_parts(view.metadata, parts);
      CHECK(parts_of(view).size() == (alike ? kPartsMax : 0));
      ++view.entry.size;
      CHECK(parts_of(view).empty());
    }
  }
}

}  // namespace dfs::gateway::s3
