#include "actors/vault/s3_answers.h"

#include <doctest/doctest.h>

using namespace dfs;
using namespace dfs::vault;

namespace {

struct AnswerRig {
  static std::string in(const std::string& name, const std::string& content) {
    return "<" + name + ">" + content + "</" + name + ">";
  }
  static std::string key(const std::string& name, const std::string& more = "") {
    return in("Contents", in("Key", name) + more);
  }
  Error error(const char* method, long status, const std::string& code,
              const std::string& message = "") const {
    const std::string body = in("Error", in("Code", code) + in("Message", message));
    return error_of_answer(address, {method, "k"}, status, code.empty() ? "" : body);
  }
  Result<NamePage> parse(const std::string& body) const {
    return parse_list(address, list_call(address, {"o/"}), body);
  }
  Result<NamePage> list(const std::string& content) const {
    return parse(in("ListBucketResult", content));
  }
  BucketProtection told(const std::string& name, const std::string& content) const {
    BucketProtection protection;
    note_protection(address, in(name, content), protection);
    return protection;
  }

  S3Address address = *parse_place({"s3://b/p", "http://store.invalid"});
};

}  // namespace

TEST_SUITE("vault") {
  TEST_CASE_FIXTURE(AnswerRig, "a list may tell when each key was written") {
    const Result<NamePage> page =
        list(key("p/o/1", in("LastModified", "1970-01-02T00:00:03.456Z")) +
             key("p/o/2", in("LastModified", "yesterday")) + key("p/o/3"));
    REQUIRE(page.ok());
    CHECK(page->facts[0].written_ms == 86'403'000);
    CHECK_FALSE(page->facts[1].written_ms);
    CHECK_FALSE(page->facts[2].written_ms);
  }

  TEST_CASE_FIXTURE(AnswerRig, "only the server's own word makes a key missing") {
    CHECK(error("GET", 404, "NoSuchKey").code == Code::not_found);
    CHECK(error("GET", 404, "NoSuchKey", "a & b").code == Code::not_found);
    CHECK(error("GET", 404, "NoSuchBucket").code == Code::invalid);
    CHECK(error("GET", 404, "").code == Code::invalid);
    CHECK(error("GET", 403, "SignatureDoesNotMatch").code == Code::denied);
    CHECK(error("GET", 503, "SlowDown").code == Code::unavailable);
    CHECK(error("GET", 400, "RequestTimeout").code == Code::unavailable);
    CHECK(error("GET", 301, "PermanentRedirect").code == Code::invalid);
    for (const char* rude : {"a\x1b[2J", "a\n&#155;2J"}) {
      const std::string said = error("GET", 500, "Rude", rude + std::string(1000, 'x')).text;
      CHECK(said.find_first_of("\x1b\n\x9b") == std::string::npos);
      CHECK(said.size() < 300);
    }
    const std::string region = in("Region", "eu-central-1");
    CHECK(region_in(in("Error", in("Code", "AuthorizationHeaderMalformed") + region)) ==
          "eu-central-1");
    CHECK(region_in(in("Error", in("Code", "NoSuchKey") + region)).empty());
  }

  TEST_CASE_FIXTURE(AnswerRig, "an error tells a lock, an archive and a busy server apart") {
    for (const long status : {403, 405, 409, 412})
      CHECK(error("PUT", status, "Locked").code == Code::denied);
    CHECK(error("PUT", 409, "OperationAborted").code == Code::unavailable);
    CHECK(error("DELETE", 400, "InvalidRequest").code == Code::denied);
    CHECK(error("GET", 403, "InvalidObjectState").has_reason(kArchivedKey));
    CHECK(error("GET", 429, "").retry_after_ms > 0);
    CHECK(error("GET", 503, "SlowDown").retry_after_ms > 0);
    CHECK(error("GET", 503, "SlowDownRead").retry_after_ms == 0);
    CHECK(error("GET", 500, "InternalError").retry_after_ms == 0);
  }

  TEST_CASE_FIXTURE(AnswerRig, "a list must be whole and in order") {
    const NamePage page = *list(in("IsTruncated", "true") +
                                key("p/o/b", in("Size", "7") + in("StorageClass", "GLACIER_IR")) +
                                key("p/o/c&amp;d", in("StorageClass", "DEEP_ARCHIVE")));
    REQUIRE(page.names == std::vector<std::string>{"o/b", "o/c&d"});
    CHECK(page.more);
    CHECK((page.facts[0].size == 7u && !page.facts[0].is_archived));
    CHECK((!page.facts[1].size && page.facts[1].is_archived));
    CHECK(list(key("p/o/c") + key("p/o/b")).code() == Code::invalid);
    CHECK(list(key("q")).code() == Code::invalid);
    CHECK(parse("<html>welcome</html>").code() == Code::invalid);
    CHECK(parse("<ListBucketResult>" + key("p/o/b")).code() == Code::unavailable);
    CHECK(parse("").code() == Code::unavailable);
    CHECK(parse(in("Error", in("Code", "InternalError"))).code() == Code::unavailable);
    std::string deep;
    for (int i = 0; i < 16; ++i) deep = in("a", deep);
    CHECK_FALSE(list(deep).ok());
    std::string wide;
    for (int i = 0; i < 200'000; ++i) wide += "<a/>";
    CHECK_FALSE(list(wide).ok());
  }

  TEST_CASE_FIXTURE(AnswerRig, "a list may have each form of XML") {
    const NamePage page = *parse(
        " \n<?xml version='1.0'?> <s:ListBucketResult xmlns:s='x'><!-- <Key>q</Key> -->"
        "<s:Contents ><s:Key>p&#x2F;o/<![CDATA[b+]]></s:Key></s:Contents>"
        "<s:NextContinuationToken>a&#43;</s:NextContinuationToken></s:ListBucketResult >");
    CHECK(page.names == std::vector<std::string>{"o/b+"});
    CHECK((page.more && page.token == "a+"));
    CHECK(list(key("p%2Fo/%01+%") + in("EncodingType", "url"))->names.at(0) == "o/\1 %");
    CHECK_FALSE(parse("<ListBucketResult/>")->more);
  }

  TEST_CASE_FIXTURE(AnswerRig, "the settings of a bucket tell what protects and what harms") {
    CHECK(told("VersioningConfiguration", in("Status", "Enabled")).has_versions == true);
    CHECK(told("VersioningConfiguration", in("Status", "Suspended")).has_versions == false);
    CHECK_FALSE(told("Error", in("Code", "AccessDenied")).has_versions.has_value());
    const BucketProtection lock =
        told("ObjectLockConfiguration",
             in("Rule", in("DefaultRetention", in("Mode", "GOVERNANCE") + in("Years", "2"))));
    CHECK((lock.lock_days == 730u && lock.lock_has_bypass));
    const auto rule = [this](const std::string& content, const char* status = "Enabled") {
      return told("LifecycleConfiguration", in("Rule", in("Status", status) + content));
    };
    const std::string expiry = in("Expiration", in("Days", "9"));
    CHECK(rule(expiry).expires_keys);
    CHECK(rule(in("Filter", in("And", in("Prefix", "p/objects/0"))) + expiry).expires_keys);
    CHECK_FALSE(rule(expiry, "Disabled").expires_keys);
    CHECK_FALSE(rule(in("Prefix", "logs/") + expiry).expires_keys);
    CHECK_FALSE(rule(in("Filter", in("Tag", "")) + expiry).expires_keys);
    CHECK_FALSE(rule(in("Expiration", in("ExpiredObjectDeleteMarker", "true"))).expires_keys);
    CHECK(rule(in("Transition", in("StorageClass", "GLACIER"))).archives_keys);
    CHECK_FALSE(rule(in("Transition", in("StorageClass", "STANDARD_IA"))).archives_keys);
  }
}
