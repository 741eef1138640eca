// Checksums, the framing of bodies, and a body as the source of an upload.
#include "actors/gateway/s3/body.h"
#include "tests/actors/gateway/s3/requests.h"
#include "tests/broker/fake_bus.h"

namespace dfs::gateway::s3 {
namespace {

std::string checksum_of(const char* algorithm, std::string_view bytes) {
  Checksum checksum(*algorithm_named(algorithm));
  checksum.add(bytes);
  return checksum.finish();
}

// Reads a body of two chunks in pieces that are large enough for the pool.
struct BodyReader {
  static constexpr size_t kPieceBytes = 20'000;
  static std::string content() { return std::string(0x8000, 'a') + std::string(0x7000, 'b'); }

  BodyReader(FakeBus& bus, const std::string& crc32)
      : unread("8000\r\n" + content().insert(0x8000, "\r\n7000\r\n") +
               "\r\n0\r\nx-amz-checksum-crc32:" + to_base64(crc32) + "\r\n\r\n"),
        body(bus,
             {.size = 0xf000,
              .chunked = true,
              .algorithm = algorithm_named("CRC32"),
              .checksum_follows = true},
             [this](size_t size) { return read(size); }) {
    bus.run_mode = FakeBus::RunMode::queued;
    scope.spawn(run());
  }
  Task<Result<std::string>> read(size_t size) {
    std::string bytes = unread.substr(0, size);
    unread.erase(0, size);
    co_return bytes;
  }
  Task<void> run() {
    while (verdict.empty()) {
      const Result<Payload> piece = DFS_AWAIT(body.borrow(kPieceBytes));
      if (piece) taken += piece->view();
      if (!piece || piece->empty()) verdict = verdict_of(piece);
    }
  }

  std::string unread;
  std::string taken;
  std::string verdict;
  Body body;
  TaskScope scope;
};

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("S3: the five checksums have their check values") {
    const auto check_value = [](const char* name) {
      return to_hex(checksum_of(name, "123456789"));
    };
    CHECK(check_value("CRC32") == "cbf43926");
    CHECK(check_value("crc32c") == "e3069283");
    CHECK(check_value("CRC64NVME") == "ae8b14860a799888");
    CHECK(check_value("SHA1") == "f7c3bc1d808e04732adf679965ccc34ca7ae3441");
    CHECK(check_value("SHA256") ==
          "15e2b0d3c33891ebb0f1ef609ec419420c20e320ce94c65fbc8c3312448eb225");
    CHECK(algorithm_named("CRC64") == nullptr);
  }

  TEST_CASE("S3: the CRCs of parts combine to the CRC of the whole") {
    std::string whole;
    for (size_t i = 0; i < 5000; ++i) whole += static_cast<char>(i * i / 7);
    for (const char* name : {"CRC32", "CRC32C", "CRC64NVME"}) {
      for (const size_t cut : {0, 1, 7, 8, 9, 4096, 4999, 5000}) {
        Checksum added(*algorithm_named(name)), combined(*algorithm_named(name));
        for (const std::string& part : {whole.substr(0, cut), whole.substr(cut)}) {
          added.add(part);
          combined.combine(checksum_of(name, part), part.size());
        }
        CHECK(added.finish() == checksum_of(name, whole));
        CHECK(combined.finish() == checksum_of(name, whole));
      }
    }
  }

  TEST_CASE("S3: headers that promise nonsense about the body are refused") {
    const std::string chunks = "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n";
    const std::string sized = chunks + "x-amz-decoded-content-length: 1\n";
    const std::string crc = "x-amz-checksum-crc32: AAAAAA==\n";
    const std::string cases[][2] = {
        {"x-amz-content-sha256: abcd", "InvalidArgument"},
        {"x-amz-content-sha256: STREAMING-AWS4-ECDSA-P256-SHA256-PAYLOAD", "NotImplemented"},
        {"Content-Encoding: aws-chunked\nx-amz-decoded-content-length: 1", "InvalidRequest"},
        {"x-amz-trailer: x-amz-checksum-crc32", "InvalidRequest"},
        {chunks, "MissingContentLength"},
        {sized + "x-amz-trailer: x-amz-checksum-other", "NotImplemented"},
        {sized + crc + "x-amz-trailer: x-amz-checksum-crc32", "InvalidRequest"},
        {crc + "x-amz-checksum-crc32c: AAAAAA==", "InvalidRequest"},
        {"x-amz-sdk-checksum-algorithm: OTHER", "NotImplemented"},
        {"Content-MD5: AAAA", "InvalidDigest"},
    };
    for (const auto& row : cases) {
      CHECK_MESSAGE(verdict_of(terms_of(request_from("PUT /b/k\n" + row[0]), {})) == row[1],
                    row[0]);
    }
    const auto terms =
        terms_of(request_from("PUT /\nContent-MD5: kAFQmDzST7DWlj99KOF/cg==", 3), {});
    CHECK(verdict_of(checked_content(*terms, "abc")) == "ok");
    CHECK(verdict_of(checked_content(*terms, "abd")) == "BadDigest");
  }

  TEST_CASE("S3: bad or endless framing is refused before the body ends") {
    const auto begins = [](const std::string& bytes, bool is_signed = false) {
      Decoded out;
      return verdict_of(ChunkDecoder(3, is_signed).add(bytes, out));
    };
    const std::string all = "3\r\nabc\r\n0\r\n";
    const std::string bad[] = {"4\r\n",
                               "0\r\n",
                               "-1\r\n",
                               "0x3\r\n",
                               "\r\n",
                               "10000000000000003\r\n",
                               "2\r\nabc\r\n",
                               "3\r\nabc\r\n1\r\n",
                               "3;chunk-signature=a\r\n",
                               std::string(257, '0'),
                               all + std::string(9, '\n'),
                               all + "a:1\r\nA:2\r\n"};
    for (const std::string& bytes : bad) CHECK_MESSAGE(begins(bytes) == "IncompleteBody", bytes);
    CHECK(begins(std::string(256, '0')) == "ok");
    CHECK(begins(all + std::string(8, '\n')) == "ok");
    CHECK(begins(all, true) == "IncompleteBody");
    CHECK(begins("2;chunk-signature=a\r\n", true) == "InvalidChunkSizeError");
    CHECK(verdict_of(checked_content({.size = 3, .chunked = true}, all + "a:1\r\n")) ==
          "InvalidRequest");
  }

  TEST_CASE("S3: an upload gets the last piece only if the sums are right, also with a full pool") {
    const std::string content = BodyReader::content();
    for (const size_t jobs_max : {0, 1, 100}) {
      FakeBus bus;
      bus.jobs_max = jobs_max;
      BodyReader right(bus, checksum_of("CRC32", content)), wrong(bus, "1234");
      while (!bus.jobs.empty()) bus.run_job();
      REQUIRE(right.verdict == "ok");
      CHECK((right.taken == content));
      CHECK(right.body.sums().md5 == hash_bytes(HashKind::md5, content));
      CHECK(wrong.verdict == "BadDigest");
      CHECK(wrong.taken.size() == 3 * BodyReader::kPieceBytes);
    }
  }

  TEST_CASE("S3: jobs of the pool may outlive their request") {
    FakeBus bus;
    auto reader = std::make_unique<BodyReader>(bus, "1234");
    REQUIRE_FALSE(bus.jobs.empty());
    reader.reset();
    while (!bus.jobs.empty()) bus.run_job();
  }
}

}  // namespace dfs::gateway::s3
