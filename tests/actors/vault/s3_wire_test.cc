// tests/system/vault.py shows that real servers take these requests.
#include "actors/vault/s3_wire.h"

#include <doctest/doctest.h>

using namespace dfs;
using namespace dfs::vault;

TEST_SUITE("vault") {
  TEST_CASE("the address and the endpoint of a vault have one form each") {
    const S3Address plain = *parse_place({"s3://b/x/y/", "http://store.invalid:9000/"});
    CHECK(address_text(plain) == "s3://b/x/y");
    CHECK(sign_call(plain, {}, "r", {"GET", "vault"}, 0).url ==
          "http://store.invalid:9000/b/x/y/vault");
    const S3Address hosted = *parse_place({"s3://b", "https://{bucket}.store.invalid"});
    CHECK(address_text(hosted) == "s3://b");
    CHECK(sign_call(hosted, {}, "r", list_call(hosted, "points/", "points/1"), 0).url ==
          "https://b.store.invalid/?list-type=2&prefix=points%2F&start-after=points%2F1");
    for (const char* address :
         {"b/p", "s3://", "s3:///p", "s3://b//p", "s3://b/../c", "s3://b/p q"}) {
      CHECK(parse_place({address, "http://store.invalid"}).code() == Code::invalid);
    }
    for (const char* endpoint :
         {"", "store.invalid", "http://", "ftp://store.invalid", "http://store.invalid/b",
          "http://u@store.invalid", "http://a\r\nb"}) {
      CHECK(parse_place({"s3://b", endpoint}).code() == Code::invalid);
    }
    CHECK(parse_place({"s3://b", "http://store.invalid", "a\nb"}).code() == Code::invalid);
    CHECK(check_key({"a\nb", {"s"}}).code() == Code::invalid);
  }

  TEST_CASE("only the server's own word makes a key missing") {
    const S3Address address = *parse_place({"s3://b", "http://store.invalid"});
    const auto code_of = [&](long status, const std::string& code) {
      const std::string body = code.empty() ? "" : "<Error><Code>" + code + "</Code></Error>";
      return error_of_answer(address, {"GET", "k"}, status, body).code;
    };
    CHECK(code_of(404, "NoSuchKey") == Code::not_found);
    CHECK(code_of(404, "NoSuchBucket") == Code::invalid);
    CHECK(code_of(404, "") == Code::invalid);
    CHECK(code_of(403, "SignatureDoesNotMatch") == Code::denied);
    CHECK(code_of(503, "SlowDown") == Code::unavailable);
    CHECK(code_of(400, "RequestTimeout") == Code::unavailable);
    CHECK(code_of(301, "PermanentRedirect") == Code::invalid);
    const std::string rude = "<Message>a\x1b[2J" + std::string(1000, 'x') + "</Message>";
    const std::string told = error_of_answer(address, {"GET", "k"}, 500, rude).text;
    CHECK(told.find('\x1b') == std::string::npos);
    CHECK(told.size() < 300);
    CHECK(region_in("<Region>eu-central-1</Region>") == "eu-central-1");
  }

  TEST_CASE("a list must be whole and in order") {
    const S3Address address = *parse_place({"s3://b/p", "http://store.invalid"});
    const S3Call call = list_call(address, "o/", "o/a");
    const auto list = [&](const std::string& keys) {
      return parse_list(address, call,
                        "<IsTruncated>true</IsTruncated>" + keys + "</ListBucketResult>");
    };
    const Result<NamePage> page = list("<Key>p/o/b</Key><Key>p/o/c&amp;d</Key>");
    CHECK(page->names == std::vector<std::string>{"o/b", "o/c&d"});
    CHECK(page->more);
    CHECK(list("<Key>p/o/c</Key><Key>p/o/b</Key>").code() == Code::invalid);
    CHECK(list("<Key>p/o/a</Key>").code() == Code::invalid);
    CHECK(list("<Key>q</Key>").code() == Code::invalid);
    CHECK(list("").code() == Code::unavailable);
    CHECK(parse_list(address, call, "<html>welcome</html>").code() == Code::invalid);
  }
}
