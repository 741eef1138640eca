// What newer SDKs send, and which operation a request is.
#include "actors/gateway/s3/operations.h"
#include "tests/actors/gateway/s3/recordings.h"
#include "tests/actors/gateway/s3/requests.h"

namespace dfs::gateway::s3 {
namespace {

// The name of the operation, or of the error.
std::string operation_in(std::string_view head) {
  const HttpRequest request = request_from(head);
  const Target target = request.path.rfind('/') == 0 ? Target::bucket : Target::object;
  const Operation* const operation = find_operation(request, target);
  if (operation == nullptr) return "NotImplemented";
  const Result<void> understood = check_understood(*operation, request);
  return understood ? operation->name : verdict_of(understood);
}

BodyTerms recorded_terms(const char* head, std::string_view body) {
  const auto terms = signed_terms(request_from(head, body.size()), *ms_of_iso_time(kRecordedAt));
  REQUIRE(verdict_of(terms) == "ok");
  return *terms;
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("S3: requests of boto3 1.43 and the JavaScript SDK 3.1194 pass, cut at any byte") {
    for (const Recording& recording : kRecordings) {
      INFO(std::string(recording.head));
      CHECK(operation_in(recording.head) == recording.operation);
      const std::string body = recording.body;
      const BodyTerms terms = recorded_terms(recording.head, body);
      CHECK(terms.algorithm == algorithm_named(recording.algorithm));
      const std::string in_chunks = body.starts_with("0\r") ? "" : "123456789";
      for (size_t step = 1; step <= body.size() + 1; ++step) {
        const auto content = checked_content(terms, body, step);
        REQUIRE(verdict_of(content) == "ok");
        CHECK(*content == (body.ends_with("\r\n") ? in_chunks : body));
      }
    }
  }

  TEST_CASE("S3: a recorded body is refused when any byte is changed, or when it ends early") {
    for (const Recording& recording : kRecordings) {
      const std::string body = recording.body;
      const BodyTerms terms = recorded_terms(recording.head, body);
      for (size_t at = 0; at < body.size(); ++at) {
        INFO(body << " at " << at);
        std::string changed = body;
        changed[at] ^= 1;
        CHECK_FALSE(checked_content(terms, changed).ok());
        // The empty line after the trailers may be missing.
        CHECK(checked_content(terms, body.substr(0, at)).ok() == (body.substr(at) == "\r\n"));
      }
    }
  }

  TEST_CASE("S3: the signature of a URL of the JavaScript SDK matches") {
    CHECK(recorded_terms(kRecordedPresignedPut, "123456789").size == 9);
  }

  TEST_CASE("S3: a request with an unknown instruction is not taken for a simpler one") {
    CHECK(operation_in("PUT /b/k\nx-amz-copy-source: b/j") == "CopyObject");
    CHECK(operation_in("PUT /b/k?uploadId=1&partNumber=1\nx-amz-copy-source: b/j") ==
          "UploadPartCopy");
    for (const std::string head :
         {"DELETE /b?metrics", "PUT /b?replication", "DELETE /b?newer", "POST /b/k", "PATCH /b/k",
          "GET /b/k?torrent", "PUT /b/k?partNumber=1", "PUT /b/k?versionId=1",
          "PUT /b/k?if-match=1", "PUT /b/k\nContent-Range: bytes 0-1/9",
          "PUT /b/k\nx-amz-write-offset-bytes: 1",
          "PUT /b/k?tagging\nx-amz-server-side-encryption-customer-key: a",
          "DELETE /b/k\nIf-None-Match: *"}) {
      CHECK_MESSAGE(operation_in(head) == "NotImplemented", head);
    }
  }
}

}  // namespace dfs::gateway::s3
