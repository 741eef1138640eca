#include "actors/gateway/http/ranges.h"

#include <doctest/doctest.h>

#include "actors/gateway/common/content_headers.h"

using namespace dfs;
using namespace dfs::gateway;

namespace {

// "whole", "none", or "0+5 7+1".
std::string selected(const std::string& header, uint64_t size) {
  const Selection selection = selection_of(header, size);
  if (selection.kind == RangeKind::whole) return "whole";
  std::string text = selection.kind == RangeKind::unsatisfied ? "none" : "";
  for (const ByteRange& range : selection.ranges) {
    text += (text.empty() ? "" : " ") + std::to_string(range.offset) + "+" +
            std::to_string(range.length);
  }
  return text;
}

class Letters : public Content {
 public:
  explicit Letters(ByteRange range) : range_(range) {}
  Task<Result<Pieces>> next() override {
    Pieces pieces;
    if (range_.length > 0) {
      pieces.push_back(Payload::of(std::string("abcdefghij").substr(range_.offset, range_.length)));
    }
    range_.length = 0;
    co_return pieces;
  }

 private:
  ByteRange range_;
};

Task<void> read_all(Content* content, std::string* out) {
  while (true) {
    Task<Result<Pieces>> reading = content->next();
    const Result<Pieces> pieces = co_await reading;
    if (!pieces || pieces->empty()) co_return;
    for (const Payload& piece : *pieces) {
      out->append(reinterpret_cast<const char*>(piece.data()), piece.size());
    }
  }
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("ranges are cut at the end, and what is none is ignored") {
    CHECK(selected("bytes=0-4", 10) == "0+5");
    CHECK(selected("BYTES=8-", 10) == "8+2");
    CHECK(selected("bytes=8-18446744073709551615", 10) == "8+2");
    CHECK(selected("bytes=8-99999999999999999999999", 10) == "8+2");
    CHECK(selected("bytes=-3", 10) == "7+3");
    CHECK(selected("bytes=-30", 10) == "0+10");
    CHECK(selected("bytes=0-0, -1", 10) == "0+1 9+1");
    CHECK(selected("bytes=0-0,99-", 10) == "0+1");
    for (const char* const beyond : {"bytes=10-", "bytes=-0", "bytes=10-11,12-13"}) {
      CHECK_MESSAGE(selected(beyond, 10) == "none", beyond);
    }
    CHECK(selected("bytes=0-", 0) == "none");
    for (const char* const ignored : {"", "lines=1-2", "bytes=", "bytes=5", "bytes=5-4",
                                      "bytes=a-b", "bytes=--1", "bytes=0-5,3-7", "bytes=1-2,x"}) {
      CHECK_MESSAGE(selected(ignored, 10) != "0+1", ignored);
      CHECK_MESSAGE(selected(ignored, 10).find('+') == std::string::npos, ignored);
    }
    std::string many = "bytes=0-0";
    for (size_t i = 1; i < kRangesMax; ++i)
      many += "," + std::to_string(2 * i) + "-" + std::to_string(2 * i);
    CHECK(selection_of(many, 1000).ranges.size() == kRangesMax);
    CHECK(selected(many + ",500-501", 1000) == "whole");
  }

  TEST_CASE("several ranges are one body of the size that is told") {
    ByteRanges parts({{0, 2}, {9, 1}}, 10, "text/plain", "XX",
                     [](const ByteRange& range) { return std::make_shared<Letters>(range); });
    std::string body;
    TaskScope scope;
    scope.spawn(read_all(&parts, &body));
    CHECK(body ==
          "\r\n--XX\r\nContent-Type: text/plain\r\nContent-Range: bytes 0-1/10\r\n\r\nab"
          "\r\n--XX\r\nContent-Type: text/plain\r\nContent-Range: bytes 9-9/10\r\n\r\nj"
          "\r\n--XX--\r\n");
    CHECK(parts.size() == body.size());
  }

  TEST_CASE("without a checksum, the entity tag tells two timelines apart") {
    const InodeInfo former{.ino = 5, .version = 2, .crc32c_known = false};
    InodeInfo one = former;
    InodeInfo other = former;
    one.stamp = 1;
    other.stamp = 2;
    CHECK(etag_of(one) != etag_of(other));
    CHECK(etag_of(former) == "\"5-2\"");
  }

  TEST_CASE("the name of a file is told to old and new clients") {
    CHECK(disposition("inline", "a.txt") == "inline; filename=\"a.txt\"; filename*=UTF-8''a.txt");
    CHECK(disposition("attachment", "Größe \"1\"%41\\.bin") ==
          "attachment; filename=\"Gr__e _1__41_.bin\"; "
          "filename*=UTF-8''Gr%C3%B6%C3%9Fe%20%221%22%2541%5C.bin");
  }
}
