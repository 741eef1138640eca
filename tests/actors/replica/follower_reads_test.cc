// Linearizable reads on a follower.
#include <doctest/doctest.h>

#include "tests/actors/replica/members.h"

namespace dfs {

namespace {

struct FollowerRead {
  Code code = Code::timeout;  // until it is answered
  Names entries;              // of the table at that moment
};

// Head 1 leads. The test can hold back the messages of one type to head 3.
struct ReadingGroup : ReplicaGroup {
  explicit ReadingGroup(const std::function<void(ReplicaSettings&)>& settings = {})
      : ReplicaGroup(3, settings) {
    gather();
    REQUIRE(run_until([&] { return equal(); }));
    pass = [this](MemberId, MemberId to, Envelope& envelope) {
      questions += envelope.header.type == Type::AskReadIndex ? 1 : 0;
      if (to != 3 || envelope.header.type != holding) return true;
      held.push_back(envelope);
      return false;
    };
  }

  std::shared_ptr<FollowerRead> read(MemberId member = 3) {
    auto read = std::make_shared<FollowerRead>();
    at(member).replica->read_anywhere([this, member, read](const Result<void>& may) {
      *read = {may.code(), at(member).entries()};
    });
    return read;
  }
  void release() {
    holding = Type::None;
    for (const Envelope& envelope : std::exchange(held, {})) at(3).replica->receive(envelope);
  }

  Type holding = Type::None;
  std::vector<Envelope> held;
  size_t questions = 0;
};

}  // namespace

TEST_SUITE("replica") {
  TEST_CASE("a follower shows each acknowledged change without waiting for a heartbeat") {
    ReadingGroup group([](ReplicaSettings& settings) { settings.standby_delay = 50ms; });
    Names written;
    for (int i = 0; i < 20; ++i) {
      written.push_back(std::to_string(i));
      group.ask(written.back());
      const auto reads = {group.read(1), group.read(2), group.read(3)};
      group.run(2ms);
      for (const auto& read : reads) {
        CHECK(read->code == Code::ok);
        CHECK(read->entries == written);
      }
    }
  }

  TEST_CASE("a follower waits for the entry that the leader named, and shows no later one") {
    ReadingGroup group;
    group.holding = Type::AppendEntries;
    group.ask("a");
    const auto read = group.read();
    group.run(2ms);
    group.ask("b");
    group.run(110ms);  // a heartbeat says that both are committed
    CHECK(read->code == Code::timeout);
    group.release();
    group.run(2ms);
    CHECK(group.at(3).entries() == Names{"a", "b"});
    CHECK(read->code == Code::ok);
    CHECK(read->entries == Names{"a"});
  }

  TEST_CASE("a follower refuses a read when it has applied more than the leader named") {
    ReadingGroup group;
    group.holding = Type::ReadIndex;
    const auto read = group.read();
    group.run(2ms);
    group.ask("a");
    REQUIRE(group.run_until([&] { return group.equal(); }));
    group.release();
    CHECK(read->code == Code::busy);
  }

  TEST_CASE("reads that arrive after a question share the next one") {
    ReadingGroup group;
    group.holding = Type::ReadIndex;
    const auto early = group.read();
    group.run(2ms);
    const Envelope first_answer = group.held.at(0);
    group.ask("a");
    const auto late = {group.read(), group.read(), group.read()};
    group.release();
    CHECK(early->code == Code::ok);
    group.at(3).replica->receive(first_answer);  // the network repeats it
    group.run(2ms);
    for (const auto& read : late) CHECK(read->entries == Names{"a"});
    CHECK(group.questions == 2);
  }

  TEST_CASE("a follower refuses reads when the leader is silent, and at once when it knows none") {
    ReadingGroup group;
    group.pass = group.isolating(3);
    const auto reads = {group.read(), group.read()};
    group.run(group.at(3).settings.follower_read_patience);
    for (const auto& read : reads) CHECK(read->code == Code::not_leader);
    REQUIRE(group.run_until([&] { return group.at(3).replica->leader() == 0; }));
    CHECK(group.read()->code == Code::not_leader);
  }

  TEST_CASE("a leader that has lost its lease confirms no read of a follower") {
    ReadingGroup group;
    group.pass = [](MemberId, MemberId, Envelope& envelope) {
      return envelope.header.type != Type::AppendEntriesReply;
    };
    group.run(500ms);
    REQUIRE(group.at(3).replica->leader() == 1);
    const auto read = group.read();
    group.run(300ms);
    CHECK(read->code == Code::not_leader);
  }

  TEST_CASE("a follower refuses reads at once when the leader cannot confirm them") {
    ReadingGroup group([](ReplicaSettings& settings) { settings.proposals_max = 1; });
    group.pass = [](MemberId, MemberId, Envelope& envelope) {
      return envelope.header.type != Type::AppendEntriesReply;
    };
    group.run(500ms);
    group.read(1);  // takes the leader's only place for a waiting read
    const auto read = group.read();
    CHECK(read->code == Code::timeout);
    group.run(2ms);
    CHECK(read->code == Code::not_leader);
  }

  TEST_CASE("a follower whose table fails refuses the reads that wait") {
    ReadingGroup group;
    group.holding = Type::AppendEntries;
    group.ask("a");
    const auto reads = {group.read(), group.read()};
    group.at(3).table.failing = true;
    group.run(110ms);  // a heartbeat says that the entry is committed
    group.release();
    group.run(2ms);
    for (const auto& read : reads) CHECK(read->code == Code::io_error);
  }

  TEST_CASE("a follower keeps a limited number of reads") {
    ReadingGroup group([](ReplicaSettings& settings) { settings.proposals_max = 2; });
    const auto reads = {group.read(), group.read()};
    CHECK(group.read()->code == Code::busy);
    group.run(2ms);
    for (const auto& read : reads) CHECK(read->code == Code::ok);
  }
}

}  // namespace dfs
