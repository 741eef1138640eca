// The requests and signatures are the examples of Amazon's "Amazon S3 API Reference", chapter
// "Authenticating Requests (AWS Signature Version 4)": the pages sig-v4-header-based-auth,
// sigv4-query-string-auth, sigv4-streaming and sigv4-streaming-trailers.
#include "tests/actors/gateway/s3/requests.h"

namespace dfs::gateway::s3 {
namespace {

constexpr int64_t kExampleMs = 1'369'353'600'000;  // 2013-05-24
constexpr int64_t kQuarterHourMs = 15 * 60'000;

// Adds the date, the hash of the payload, and a signature of all headers.
std::string amazon_example(std::string head, const std::string& signature,
                           const std::string& payload = to_hex(hash_bytes(HashKind::sha256, ""))) {
  head += "\nx-amz-date: 20130524T000000Z\nx-amz-content-sha256: " + payload;
  const HttpRequest request = request_from(head);
  std::string names;
  for (const auto& [name, value] : request.headers) names += ";" + name;
  return head +
         "\nAuthorization: AWS4-HMAC-SHA256 "
         "Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,SignedHeaders=" +
         names.substr(1) + ",Signature=" + signature;
}

const std::string kExampleHost = "\nHost: examplebucket.s3.amazonaws.com";
const std::string kPresignedExample =
    "GET /test.txt?X-Amz-Algorithm=AWS4-HMAC-SHA256"
    "&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20130524%2Fus-east-1%2Fs3%2Faws4_request"
    "&X-Amz-Date=20130524T000000Z&X-Amz-Expires=86400&X-Amz-SignedHeaders=host"
    "&X-Amz-Signature=aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404" +
    kExampleHost;
const std::string kChunkedExample =
    "PUT /examplebucket/chunkObject.txt\nHost: s3.amazonaws.com\nContent-Encoding: aws-chunked\n"
    "x-amz-storage-class: REDUCED_REDUNDANCY\nx-amz-decoded-content-length: 66560\n";

std::string get_example() {
  return amazon_example("GET /test.txt\nRange: bytes=0-9" + kExampleHost,
                        "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
}

std::string example_chunks(const std::string& first, const char* second, const char* last) {
  return "10000;chunk-signature=" + first + "\r\n" + std::string(65536, 'a') +
         "\r\n400;chunk-signature=" + second + "\r\n" + std::string(1024, 'a') +
         "\r\n0;chunk-signature=" + last + "\r\n";
}

std::string verdict_on_head(const std::string& head, int64_t age_ms = 0) {
  return verdict_of(signed_terms(request_from(head), kExampleMs + age_ms));
}

void check_example_chunks(const BodyTerms& terms, const std::string& body) {
  for (const size_t step : {1, 87, 65536, 100'000}) {
    const auto content = checked_content(terms, body, step);
    REQUIRE(verdict_of(content) == "ok");
    CHECK((*content == std::string(66560, 'a')));
  }
  // The content and the signature of each chunk.
  for (const std::string part : {"\naaa", "a\r\n0;", "10000;chunk-signature=",
                                 "400;chunk-signature=", "\n0;chunk-signature="}) {
    std::string forged = body;
    forged.at(body.find(part) + (part.ends_with(';') ? 0 : part.size())) ^= 1;
    CHECK_MESSAGE(verdict_of(checked_content(terms, forged)) == "SignatureDoesNotMatch", part);
  }
  CHECK(verdict_of(checked_content(terms, body.substr(0, body.rfind("0;")))) == "IncompleteBody");
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("S3: Amazon's examples of GET in a header") {
    CHECK(verdict_on_head(get_example()) == "ok");
    const std::string lifecycle =
        amazon_example("GET /?lifecycle" + kExampleHost,
                       "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
    CHECK(verdict_on_head(lifecycle) == "ok");
    const std::string list =
        amazon_example("GET /?max-keys=2&prefix=J" + kExampleHost,
                       "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
    CHECK(verdict_on_head(list) == "ok");
  }

  TEST_CASE("S3: Amazon's example of PUT signs the body") {
    const std::string head = amazon_example(
        "PUT /test$file.text\nDate: Fri, 24 May 2013 00:00:00 GMT\n"
        "x-amz-storage-class: REDUCED_REDUNDANCY" +
            kExampleHost,
        "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd",
        "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072");
    const auto terms = signed_terms(request_from(head, 21), kExampleMs);
    REQUIRE(verdict_of(terms) == "ok");
    CHECK(verdict_of(checked_content(*terms, "Welcome to Amazon S3.", 1)) == "ok");
    CHECK(verdict_of(checked_content(*terms, "Welcome to Amazon S4.")) ==
          "XAmzContentSHA256Mismatch");
  }

  TEST_CASE("S3: Amazon's presigned URL is good until its end, and only as it is") {
    CHECK(verdict_on_head(kPresignedExample) == "ok");
    CHECK(verdict_on_head(kPresignedExample, 86'399'999) == "ok");
    CHECK(verdict_on_head(kPresignedExample, 86'400'000) == "AccessDenied");
    CHECK(verdict_on_head(kPresignedExample, -kQuarterHourMs - 1) == "RequestTimeTooSkewed");
    const auto lasting = [](const char* seconds) {
      return verdict_on_head(with_replaced(kPresignedExample, "86400", seconds));
    };
    CHECK(lasting("604800") == "SignatureDoesNotMatch");
    for (const char* seconds : {"604801", "-1", ""}) CHECK(lasting(seconds) == "AccessDenied");
    CHECK(verdict_on_head(kPresignedExample + "\nx-amz-copy-source: a/b") == "AccessDenied");
  }

  TEST_CASE("S3: Amazon's example of signed chunks") {
    const std::string head =
        amazon_example(kChunkedExample + "Content-Length: 66824",
                       "4f232c4386841ef735655705268965c44a0e4690baa4adea153f7db9fa80a0a9",
                       "STREAMING-AWS4-HMAC-SHA256-PAYLOAD");
    const std::string body =
        example_chunks("ad80c730a21e5b8d04586a2213dd63b9a0e99e0e2307b0ade35a65485a288648",
                       "0055627c9e194cb4542bae2aa5492e3c1575bbb81b612b7d234b86a503ef5497",
                       "b6c6ea8a5354eaf15b3cb7646744f4275b71ea724fed81ceb9323e279d449df9") +
        "\r\n";
    CHECK(body.size() == 66824);
    const auto terms = signed_terms(request_from(head, body.size()), kExampleMs);
    REQUIRE(verdict_of(terms) == "ok");
    check_example_chunks(*terms, body);
  }

  TEST_CASE("S3: Amazon's example of signed chunks with a trailer") {
    const std::string head =
        amazon_example(kChunkedExample + "x-amz-trailer: x-amz-checksum-crc32c",
                       "106e2a8a18243abcf37539882f36619c00e2dfc72633413f02d3b74544bfeb8e",
                       "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER");
    const std::string chunks =
        example_chunks("b474d8862b1487a5145d686f57f013e54db672cee1c953b3010fb58501ef5aa2",
                       "1c1344b170168f8e65b41376b44b20fe354e373826ccbbe2c1d40a8cae51e5c7",
                       "2ca2aba2005185cf7159c6277faf83795951dd77a3a99e6e65d5c9f85863f992");
    const std::string sum = "x-amz-checksum-crc32c:sOO8/Q==\r\n";
    const std::string signature =
        "x-amz-trailer-signature:"
        "d81f82fc3505edab99d459891051a732e8730629a2e4a59689829ca17fe2e435\r\n\r\n";
    const auto terms = signed_terms(request_from(head), kExampleMs);
    REQUIRE(verdict_of(terms) == "ok");
    check_example_chunks(*terms, chunks + sum + signature);
    const auto ending = [&](const std::string& trailers) {
      return verdict_of(checked_content(*terms, chunks + trailers));
    };
    CHECK(ending(with_replaced(sum, "\r", "\n\r") + signature) == "ok");
    CHECK(ending(sum) == "SignatureDoesNotMatch");
    CHECK(ending(with_replaced(sum, "sOO", "tOO") + signature) == "SignatureDoesNotMatch");
    CHECK(ending(signature) == "InvalidRequest");
  }

  TEST_CASE("S3: a signature in a header is good for 15 minutes around its date") {
    for (const int64_t sign : {-1, 1}) {
      CHECK(verdict_on_head(get_example(), sign * kQuarterHourMs) == "ok");
      CHECK(verdict_on_head(get_example(), sign * (kQuarterHourMs + 1)) == "RequestTimeTooSkewed");
    }
  }

  TEST_CASE("S3: a signed request that was changed is refused") {
    const std::string changes[][3] = {
        {"GET", "DELETE", "SignatureDoesNotMatch"},
        {"test.txt", "test.txt/", "SignatureDoesNotMatch"},
        {"test.txt", "test.txt?acl", "SignatureDoesNotMatch"},
        {"examplebucket", "other", "SignatureDoesNotMatch"},
        {"0-9", "0-99", "SignatureDoesNotMatch"},
        {"us-east-1", "zdfs", "SignatureDoesNotMatch"},
        {"T000000Z", "T000001Z", "SignatureDoesNotMatch"},
        {"6bdb41", "", "SignatureDoesNotMatch"},
        {"host;range", "range;host", "SignatureDoesNotMatch"},
        {"host;", "", "AccessDenied"},
        {"Range:", "x-amz-acl: private\nRange:", "AccessDenied"},
        {"T000000Z", "", "AccessDenied"},
        {"Authorization", "Other", "AccessDenied"},
        {"/20130524/", "/20130523/", "AuthorizationHeaderMalformed"},
        {"/s3/", "/sts/", "AuthorizationHeaderMalformed"},
        {"us-east-1", std::string(65, 'r'), "AuthorizationHeaderMalformed"},
        {"AWS4-HMAC-SHA256", "AWS", "InvalidRequest"},
        {"x-amz-content-sha256:", "other:", "InvalidRequest"},
        {"test.txt", "test.txt?X-Amz-Algorithm=AWS4-HMAC-SHA256", "InvalidArgument"},
    };
    for (const auto& row : changes) {
      CHECK_MESSAGE(verdict_on_head(with_replaced(get_example(), row[0], row[1])) == row[2],
                    row[0] << " -> " << row[1]);
    }
  }
}

}  // namespace dfs::gateway::s3
