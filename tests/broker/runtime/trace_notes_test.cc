#include "broker/runtime/trace_notes.h"

#include <doctest/doctest.h>

#include "messages/cluster.h"

using namespace dfs;

namespace {

using std::chrono::microseconds;

constexpr uint64_t kTrace = kNotedMark << 48 | 5;

Envelope message(uint64_t request, const std::string& from, const std::string& to,
                 uint64_t trace = kTrace) {
  Envelope envelope = envelope_of(Ping{1}, to);
  envelope.header.from = from;
  envelope.header.request = request;
  envelope.header.trace = trace;
  return envelope;
}

Instant at_us(int64_t us) {
  return Instant(microseconds(us));
}

}  // namespace

TEST_SUITE("broker") {
  TEST_CASE("a trace says by itself whether it is to be noted") {
    CHECK(is_noted(noted_trace(0)));
    CHECK(is_noted(noted_trace(UINT64_MAX)));
    CHECK(noted_trace(1ull << 16) != noted_trace(0));
    CHECK_FALSE(is_noted(0));
    CHECK_FALSE(is_noted(UINT64_MAX));
  }

  TEST_CASE("a request that was taken in, and what was asked on its behalf, have their times") {
    TraceNotes notes;
    const uint64_t busy_for =
        notes.received("storage/1", message(7, "client/1", "storage/1"), at_us(100));
    CHECK(busy_for == 7);
    notes.sent("storage/1", "tcp://2", message(8, "storage/1", "storage/2"), busy_for, at_us(110));
    notes.worked("storage/1", 7, {at_us(110), at_us(130), at_us(160)});
    notes.worked("storage/1", 7,
                 {at_us(120), at_us(140), at_us(180)});  // half of it at the same time
    CHECK(notes.received("storage/1", message(8, "storage/2", "storage/1"), at_us(150)) == 7);
    notes.sent("storage/1", "peer/1", message(7, "storage/1", "client/1"), busy_for, at_us(200));
    const std::vector<Span> spans = notes.read(kTrace).spans;
    REQUIRE(spans.size() == 2);
    CHECK_FALSE(spans[0].asked);
    CHECK(spans[0].took_us == 100);
    CHECK(spans[0].queue_us == 20);
    CHECK(spans[0].disk_us == 50);
    CHECK(spans[1].asked);
    CHECK(spans[1].parent == 7);
    CHECK(spans[1].took_us == 40);
    CHECK(spans[1].link == "tcp://2");
  }

  TEST_CASE("a request that is sent again is one, and one without an answer says so") {
    TraceNotes notes;
    for (int i = 0; i < 3; ++i) {
      notes.sent("client/1", "tcp://1", message(7, "client/1", "monitor"), 0, at_us(100 + i));
    }
    const std::vector<Span> spans = notes.read(kTrace).spans;
    REQUIRE(spans.size() == 1);
    CHECK(spans[0].attempts == 3);
    CHECK(spans[0].took_us == -1);
  }

  TEST_CASE("of however many requests the last are kept, and each trace is told its own") {
    TraceNotes notes;
    for (uint64_t i = 1; i <= TraceNotes::kKept + 10; ++i) {
      const uint64_t trace = kTrace + i % 2;
      notes.received("a", message(i, "c", "a", trace), at_us(static_cast<int64_t>(i)));
    }
    const std::vector<Span> spans = notes.read(kTrace).spans;
    CHECK(spans.size() == kSpansMax);
    CHECK(spans.back().request == TraceNotes::kKept + 10);
    CHECK(notes.read(kTrace + 2).spans.empty());
  }
}
