// Which changes wait for each other, and how each gets its answer.
#include "actors/client/transfers/change_joiner.h"

#include <doctest/doctest.h>

#include "tests/broker/fake_bus.h"

namespace dfs {
namespace {

// Two changes are under way, so the next ones wait.
struct BusyJoiner {
  BusyJoiner() {
    ask("/first");
    ask("/second");
    under_way = bus.take_sent();
    REQUIRE(under_way.size() == ChangeJoiner::kUnderWayMax);
  }
  void ask(const std::string& path, Type type = Type::PutKey, size_t bytes = 1) {
    Envelope request;
    request.header.type = type;
    request.header.to = "monitor";
    request.body.assign(bytes, 'x');
    scope.spawn(note(std::move(request), path));
    bus.advance();
  }
  Task<void> note(Envelope request, std::string path) {
    const Result<Envelope> reply = DFS_AWAIT(joiner.ask(std::move(request), path, CallOptions()));
    answers[path] = reply ? reply->body : reply.error().text;
  }
  template <class Reply>
  void answer(const FakeBus::Sent& sent, const Reply& reply) {
    Envelope envelope = FakeBus::answer(sent, reply);
    REQUIRE(calls.receive(envelope));
    bus.advance();
  }
  // Lets /a and /b wait, and returns the request that joins them.
  FakeBus::Sent join_two() {
    ask("/a");
    ask("/b");
    REQUIRE(bus.sent.empty());
    answer(under_way[0], ChangesJoined());
    REQUIRE(sizes() == std::vector<size_t>{2});
    return bus.take_sent().front();
  }
  // Of the requests so far; 1 is a single change.
  std::vector<size_t> sizes() const {
    std::vector<size_t> all;
    for (const FakeBus::Sent& sent : bus.sent) {
      const bool is_joined = sent.envelope.header.type == Type::JoinChanges;
      all.push_back(is_joined ? decode<JoinChanges>(sent.envelope.body)->changes.size() : 1);
    }
    return all;
  }

  FakeBus bus;
  Calls calls{bus};
  ChangeJoiner joiner{bus, calls, true};
  std::vector<FakeBus::Sent> under_way;
  std::map<std::string, std::string> answers;  // by path
  TaskScope scope;
};

using JoinedSizes = std::vector<size_t>;

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("joiner: each change gets its answer, and one that was left out goes again alone") {
    BusyJoiner busy;
    busy.answer(busy.join_two(), ChangesJoined{{{Type::KeyChanged, {"done"}}, {}}});
    CHECK(busy.answers["/a"] == "done");
    CHECK_FALSE(busy.answers.contains("/b"));
    REQUIRE(busy.sizes() == JoinedSizes{1});
    busy.answer(busy.bus.take_sent().front(), Error{Code::denied, "its own reason"});
    CHECK(busy.answers["/b"] == "its own reason");
  }

  TEST_CASE("joiner: a retry has the same id, and after an error no change goes again") {
    BusyJoiner busy;
    const FakeBus::Sent joined = busy.join_two();
    busy.answer(joined, Error{Code::not_leader, "an election"});
    busy.bus.advance(Calls::kElectionPause);
    REQUIRE(busy.sizes() == JoinedSizes{2});
    const FakeBus::Sent again = busy.bus.take_sent().front();
    CHECK(again.envelope.header.request == joined.envelope.header.request);
    busy.answer(again, Error{Code::no_space, "full"});
    CHECK(busy.answers["/a"] + busy.answers["/b"] == "fullfull");
    CHECK(busy.bus.sent.empty());
  }

  TEST_CASE("joiner: an answer for too few changes is an error") {
    BusyJoiner busy;
    busy.answer(busy.join_two(), ChangesJoined{{{Type::KeyChanged, {"done"}}}});
    CHECK(busy.answers["/a"] == "the heads have not answered each of the joined changes");
  }

  TEST_CASE("joiner: heads of an earlier version get single changes") {
    BusyJoiner busy;
    busy.answer(busy.join_two(), Error{Code::unsupported, "not understood"});
    busy.ask("/c");
    CHECK(busy.sizes() == JoinedSizes{1, 1, 1});
  }

  TEST_CASE("joiner: a slow request holds the others only for a moment") {
    BusyJoiner busy;
    busy.ask("/a");
    busy.bus.advance(ChangeJoiner::kWaitMax - std::chrono::milliseconds(1));
    CHECK(busy.bus.sent.empty());
    busy.bus.advance(std::chrono::milliseconds(1));
    CHECK(busy.sizes() == JoinedSizes{1});
  }

  TEST_CASE("joiner: puts wait even for one large request, but not for long") {
    BusyJoiner busy;
    for (const char* path : {"/a", "/b"})
      busy.ask(path, Type::PutKey, ChangeJoiner::kLargeBytes / 2);
    busy.answer(busy.under_way[0], ChangesJoined());
    busy.ask("/c");
    busy.answer(busy.under_way[1], ChangesJoined());
    busy.ask("/d");
    busy.ask("/e", Type::DeleteKey);
    busy.bus.advance(ChangeJoiner::kLargeWaitMax - std::chrono::milliseconds(1));
    CHECK(busy.sizes() == JoinedSizes{2, 1});
    busy.bus.advance(std::chrono::milliseconds(1));
    CHECK(busy.sizes() == JoinedSizes{2, 1, 2});
  }

  TEST_CASE("joiner: after a large request, the next one waits while its writers come back") {
    const auto sent_after = [](int writers, int returning) {
      BusyJoiner busy;
      for (int i = 0; i < writers; ++i) busy.ask("/" + std::to_string(i), Type::PutKey, 30'000);
      for (const FakeBus::Sent& sent : busy.under_way) busy.answer(sent, ChangesJoined());
      busy.ask("/waits");
      busy.answer(busy.bus.take_sent().at(0),
                  ChangesJoined{std::vector<JoinedReply>(writers, {Type::KeyChanged})});
      int steps = 0;
      for (; busy.bus.sent.empty() && steps < 99; ++steps) {
        if (steps < returning) busy.ask("/" + std::to_string(steps));
        if (!busy.bus.sent.empty()) break;
        busy.bus.advance(ChangeJoiner::kGatherStep);
      }
      return steps;
    };
    CHECK(sent_after(3, 0) == 1);
    CHECK(sent_after(5, 2) == 3);
    CHECK(sent_after(3, 3) == 2);
    CHECK(sent_after(12, 12) == ChangeJoiner::kGatherStepsMax);
  }

  TEST_CASE("joiner: a request is full by number or by bytes") {
    BusyJoiner busy;
    for (size_t i = 0; i < kJoinedChangesMax; ++i) busy.ask("/" + std::to_string(i));
    CHECK(busy.sizes() == JoinedSizes{kJoinedChangesMax});
    for (int i = 0; i < 8; ++i)
      busy.ask("/" + std::to_string(i), Type::PutKey, kJoinedBytesMax / 8);
    CHECK(busy.sizes().size() == 1);
    busy.ask("/ninth");
    busy.ask("/large", Type::PutKey, kJoinedBytesMax + 1);
    CHECK(busy.sizes() == JoinedSizes{kJoinedChangesMax, 8, 1});
  }

  TEST_CASE("joiner: removals keep apart from puts, and the same path does not join itself") {
    BusyJoiner busy;
    for (const char* path : {"/a", "/b", "/a"}) busy.ask(path);
    for (const char* path : {"/c", "/d", "/e"}) busy.ask(path, Type::DeleteKey);
    busy.answer(busy.under_way[0], ChangesJoined());
    CHECK(busy.sizes() == JoinedSizes{1, 2, 3});
  }

  TEST_CASE("joiner: a flow may end while its change waits") {
    BusyJoiner busy;
    busy.ask("/a");
    busy.ask("/b");
    busy.scope.clear();
    busy.bus.advance(ChangeJoiner::kWaitMax);
    REQUIRE(busy.sizes() == JoinedSizes{2});
    busy.answer(busy.bus.take_sent().front(), ChangesJoined{{{}, {}}});
    CHECK(busy.bus.sent.empty());
  }
}

}  // namespace dfs
