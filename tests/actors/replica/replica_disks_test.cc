// Members whose disks hang, are very slow, or return to an older state.
#include <doctest/doctest.h>

#include "actors/raft/raft.h"
#include "actors/replica/laggards.h"
#include "messages/cluster/member_checks.h"
#include "tests/actors/replica/members.h"

namespace dfs {

namespace {

using MemberIds = std::set<MemberId>;

// Member 1 leads at first.
struct ThreeDisks : ReplicaGroup {
  explicit ThreeDisks(const std::function<void(ReplicaSettings&)>& settings = {})
      : ReplicaGroup(3, settings) {
    gather();
    run(1s);
  }
  // A job holds files, so it must end before its disk.
  ~ThreeDisks() {
    for (const MemberId id : {1, 2, 3}) at(id).bus.jobs.clear();
  }

  void hang(MemberId id) { at(id).bus.run_mode = FakeBus::RunMode::queued; }
  void release(MemberId id) {
    at(id).bus.run_mode = FakeBus::RunMode::immediate;
    while (!at(id).bus.jobs.empty()) at(id).bus.run_job();
  }
  // Each job of these members takes `each`.
  void crawl(const MemberIds& ids, Duration each, Duration time) {
    std::map<MemberId, Duration> waited;
    for (const MemberId id : ids) hang(id);
    for (; time > 0s; time -= 10ms) {
      run(10ms);
      for (const MemberId id : ids) {
        if (at(id).bus.jobs.empty() || (waited[id] += 10ms) < each) continue;
        waited[id] = 0s;
        at(id).bus.run_job();
      }
    }
  }
  void copy(MemberId id) {
    disks[id] = at(id).disk.copy([] { return uint64_t{0}; });
    tables[id] = at(id).table;
  }
  void roll_back(MemberId id) {
    at(id).kill();
    at(id).disk.return_to(*disks[id], "/");
    at(id).table = tables[id];
  }
  // Afterwards only member 1 has a committed change, and the others are down.
  void commit_and_forget() {
    copy(2);
    at(3).kill();
    REQUIRE(ask("precious") == "precious is number 0");
    roll_back(2);
  }
  MemberId leads() { return leader() == nullptr ? 0 : leader()->identity.member; }
  MemberIds stuck() { return stuck_members(*leader()->replica, leader()->bus.now()); }
  bool has_logged(MemberId id, const std::string& event) {
    return std::ranges::count(at(id).bus.logged, event, &FakeBus::Logged::event) > 0;
  }

  std::map<MemberId, std::unique_ptr<SimDisk>> disks;
  std::map<MemberId, FailingTable> tables;
};

}  // namespace

TEST_SUITE("replica") {
  TEST_CASE("a leader whose disk hangs hands over within seconds") {
    ThreeDisks group;
    group.hang(1);
    SUBCASE("while the group is idle") {}
    SUBCASE("while a change waits") {
      group.at(1).propose("a", 1);
    }
    SUBCASE("although its transfer is lost") {
      group.pass = [](MemberId, MemberId, Envelope& sent) {
        return sent.header.type != Type::TimeoutNow;
      };
    }
    REQUIRE(group.run_until([&] { return group.leads() > 1; }, 10s));
    CHECK(group.ask("a", 1) == "a is number 0");
    group.run(1s);
    CHECK(group.stuck() == MemberIds{1});
    group.release(1);
    CHECK(group.run_until([&] { return group.equal() && group.stuck().empty(); }));
  }

  TEST_CASE("a very slow leader hands over, unless the others are slow too") {
    ThreeDisks group;
    const uint64_t term = group.at(1).replica->term();
    group.crawl({1, 2, 3}, 2s, 30s);
    for (const MemberId id : {2, 3, 1}) {
      group.release(id);
      group.run(300ms);
    }
    group.run(5s);
    group.crawl({1}, 600ms, 20s);
    CHECK(group.at(1).replica->term() == term);
    group.crawl({1}, 2s, 10s);
    CHECK(group.leads() > 1);
  }

  TEST_CASE("members elect a leader although a vote takes longer than the election timeout") {
    ThreeDisks group;
    group.at(1).kill();
    group.crawl({2, 3}, 1200ms, 60s);
    CHECK(group.leads() > 1);
  }

  TEST_CASE("a follower that stores nothing counts as silent, and nothing relies on it") {
    ThreeDisks group;
    SUBCASE("its disk hangs while the group is idle") {
      group.hang(2);
    }
    SUBCASE("its disk refuses writes while the group is idle") {
      group.at(2).disk.halt_after(0);
    }
    SUBCASE("it does not say so") {
      group.hang(2);
      group.pass = [](MemberId, MemberId, Envelope& sent) {
        return sent.header.type != SlowDisk::kType;
      };
      group.ask("a");
    }
    group.run(20s);
    Replica& leader = *group.at(1).replica;
    CHECK(group.stuck() == MemberIds{2});
    CHECK(leader.status().heads[1].silent_ms > 15'000);
    CHECK(leader.status().heads[2].silent_ms < 1000);
    std::vector<Code> codes;
    leader.transfer({2}, [&](const Result<MemberId>& done) { codes.push_back(done.code()); });
    leader.remove_member(3, [&](const Result<void>& done) { codes.push_back(done.code()); });
    CHECK(codes == std::vector{Code::invalid, Code::invalid});
  }

  TEST_CASE("a member from the past is behind until it has caught up") {
    uint64_t kept = 1 << 20;
    SUBCASE("from the log") {}
    SUBCASE("from a snapshot") {
      kept = 4096;
    }
    ThreeDisks group([&](ReplicaSettings& settings) {
      settings.segment_bytes = 4096;
      settings.log_bytes_kept = kept;
    });
    group.copy(2);
    for (int i = 0; i < 40; ++i) group.ask(std::string(1000, 'x'));
    group.run(1s);
    group.roll_back(2);
    group.start(2);
    group.hang(2);
    group.run(1s);
    CHECK(group.has_logged(1, "a head has returned to an older state"));
    CHECK(voters_behind(*group.at(1).replica) == MemberIds{2});
    CHECK(group.at(1).replica->status().heads[1].lag >= 40);
    group.release(2);
    REQUIRE(group.run_until([&] { return group.equal(); }));
    group.run(1ms);  // its answer arrives
    CHECK(voters_behind(*group.at(1).replica).empty());
    group.at(3).kill();
    CHECK(group.ask("after") == "after is number 40");
  }

  TEST_CASE("a member from the past elects nobody who lacks what another knows to be committed") {
    ThreeDisks group;
    group.commit_and_forget();
    group.pass = group.isolating(1);
    group.start(2);
    group.start(3);
    group.run(1800ms);
    group.pass = [](MemberId from, MemberId, Envelope& sent) {
      return from != 1 || sent.header.type == LogPosition::kType;
    };
    group.run(35s);
    CHECK(group.leads() == 0);
    CHECK(group.has_logged(2, "this head lacks committed changes"));
    group.pass = group.isolating(3);
    CHECK(group.ask("next") == "next is number 1");
  }

  TEST_CASE("when all members start, the best log wins although nobody knows of its commit") {
    ThreeDisks group;
    group.copy(1);
    group.commit_and_forget();
    group.at(1).kill();
    group.at(1).table = group.tables[1];  // it was not flushed
    group.pass = [](MemberId from, MemberId, Envelope& sent) {
      return from != 1 || sent.header.type != Type::RequestVote;
    };
    for (const MemberId id : {1, 2, 3}) group.start(id);
    group.run(3s);
    group.pass = nullptr;
    CHECK(group.ask("next") == "next is number 1");
  }

  TEST_CASE("a member from the past does not vote again in a term that another has seen") {
    ThreeDisks group;
    group.copy(2);
    group.at(1).replica->transfer({3}, [](const Result<MemberId>&) {});
    REQUIRE(group.run_until([&] { return group.leads() == 3; }));
    const uint64_t term = group.at(3).replica->term();
    group.roll_back(2);
    std::vector<bool> votes;
    group.pass = [&](MemberId, MemberId to, Envelope& sent) {
      if (sent.header.type == Type::RequestVoteReply) {
        votes.push_back(decode<RequestVoteReply>(sent.body)->granted);
      }
      return to != 2 || sent.header.type == LogPosition::kType;
    };
    group.start(2);
    group.run(3s);
    for (const uint64_t asked : {term, term + 1}) {
      RequestVote request{std::string(Head::kCluster) + "/monitor", 1, 2, asked, 1000, term};
      request.level = kFeatureLevel;
      group.at(2).replica->receive(envelope_of(request));
      group.run(5ms);
    }
    CHECK(votes == std::vector{false, true});
  }

  TEST_CASE("a member sets its table aside when the others have gone on from the past") {
    ThreeDisks group;
    group.commit_and_forget();
    group.pass = group.isolating(1);
    group.start(2);
    group.start(3);
    REQUIRE(group.run_until([&] { return group.leads() > 1; }));
    group.pass = nullptr;
    CHECK(group.ask("other") == "other is number 0");
    CHECK(group.run_until([&] { return group.equal(); }));
    CHECK(group.at(1).entries() == Names{"other"});
    CHECK(group.at(1).lost_entries() == std::vector<Names>(1, Names{"precious"}));
  }
}

}  // namespace dfs
