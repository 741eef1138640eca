#include <doctest/doctest.h>

#include "actors/gateway/http/bucket_traffic.h"
#include "actors/gateway/s3/formats/errors.h"
#include "actors/gateway/s3/formats/form.h"
#include "actors/gateway/s3/formats/lifecycle.h"
#include "actors/gateway/s3/formats/parts.h"
#include "actors/gateway/s3/formats/wildcards.h"

namespace dfs::gateway::s3 {
namespace {

Result<Lifecycle> lifecycle_with(const std::string& rule) {
  DFS_VALUE(const Element root,
            parse_xml("<L><Rule><Status>Enabled</Status>" + rule + "</Rule></L>", "L"));
  return lifecycle_in(root);
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("S3: the traffic has rows for 1000 buckets, and an idle bucket loses its row") {
    BucketTraffic traffic;
    const Instant start;
    for (size_t i = 0; i < 1002; ++i) traffic.note(std::to_string(i), 200, 1, start);
    CHECK(traffic.all().size() == 1001);
    CHECK(traffic.all().at(BucketTraffic::kOthers).received_bytes == 2);
    traffic.note("7", 404, 0, start + std::chrono::hours(1));
    traffic.note("late", 200, 0, start + BucketTraffic::kIdleKept);
    CHECK(traffic.all().size() == 2);
    CHECK(traffic.all().at("7").requests == std::map<int, uint64_t>{{2, 1}, {4, 1}});
  }

  TEST_CASE("S3: a pattern fits the whole text") {
    for (const char* pattern : {"a/b.txt", "*", "a*", "*.txt", "a/?.t*t", "**a*b*"}) {
      CHECK_MESSAGE(fits_pattern(pattern, "a/b.txt"), pattern);
    }
    for (const char* pattern : {"", "a", "b*", "*.tx", "a/??.txt", "a/b.txt?"}) {
      CHECK_MESSAGE(!fits_pattern(pattern, "a/b.txt"), pattern);
    }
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
