// The log entry of a change looks at the locks of the lock actor.
#include "actors/monitor/tree/under_locks.h"

#include "actors/lock/lock_commands.h"
#include "messages/crypto/hand_over.h"
#include "tests/actors/monitor/machine.h"

using namespace dfs;

namespace {

const char* const kOwner = "client/1";
const char* const kOther = "client/2";

struct LockBench : TestMachine {
  LockBench() {
    HandOver nothing;
    nothing.last = true;
    REQUIRE(ask(nothing)->over);
    for (const char* path : {"/a", "/b"}) REQUIRE(put(path, "old").ok());
    REQUIRE(ask(MakeDir{"/d"}).ok());
    REQUIRE(put("/d/f", "old").ok());
  }
  LockId lock(const std::string& path, const std::string& owner, bool subtree = false,
              uint32_t wait_ms = 0) {
    lock::TakeLock take;
    take.target.path = path;
    take.target.subtree = subtree;
    take.owner = owner;
    take.user = asker().user;
    take.wait_ms = wait_ms;
    const auto taken = tell<LockReply>(take);
    REQUIRE_MESSAGE(taken.ok(), taken.error().describe());
    return taken->lock;
  }
  void release(LockId lock, const std::string& owner) {
    REQUIRE(tell<ReleaseLockReply>(lock::EndLock{lock, lock::LockEnd::released, owner, {}}).ok());
  }
  Result<CommitFileReply> write(const std::string& path, const UnderLocks& under) {
    CommitFile commit;
    commit.path = path;
    commit.content.bytes = "new";
    commit.size = 3;
    commit.under = under;
    return ask(commit);
  }
  Code rename(const std::string& from, const std::string& to, const UnderLocks& under) {
    Rename request{from, to, true};
    request.under = under;
    return ask(request).code();
  }
  Code remove(const std::string& path, const UnderLocks& under) {
    Remove request{path, true};
    request.under = under;
    return ask(request).code();
  }
  Code copy(const std::string& from, const std::string& to, const UnderLocks& under) {
    CopyFile request;
    request.from = from;
    request.to = to;
    request.under = under;
    return ask(request).code();
  }
};

const UnderLocks kHeeded{true, {}, {}};

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("a change waits for the lock of somebody else, and the error names who has it") {
  LockBench bench;
  const LockId lock = bench.lock("/a", kOther);
  const auto refused = bench.write("/a", kHeeded);
  REQUIRE(refused.code() == Code::locked);
  CHECK(refused.error().cause.at("holder") == kOther);
  CHECK(refused.error().cause.at("lock") == std::to_string(lock));
  CHECK(bench.remove("/a", kHeeded) == Code::locked);
  CHECK(bench.rename("/a", "/new", kHeeded) == Code::locked);
  CHECK(bench.rename("/b", "/a", kHeeded) == Code::locked);
  CHECK(bench.copy("/b", "/a", kHeeded) == Code::locked);
  CHECK(bench.copy("/a", "/copy", kHeeded) == Code::ok);  // reads it
  CHECK(bench.write("/b", kHeeded).ok());
  CHECK(bench.stat("/a")->version == 1);
  bench.release(lock, kOther);
  CHECK(bench.write("/a", kHeeded).ok());
}

TEST_CASE("a change that heeds no lock is made, whoever has one") {
  LockBench bench;
  bench.lock("/a", kOther);
  CHECK(bench.write("/a", UnderLocks()).ok());
  CHECK(bench.rename("/a", "/new", UnderLocks()) == Code::ok);
}

TEST_CASE("locks above and below are in the way of trees") {
  LockBench bench;
  const LockId above = bench.lock("/d", kOther, true);
  CHECK(bench.write("/d/f", kHeeded).code() == Code::locked);
  bench.release(above, kOther);
  bench.lock("/d/f", kOther);
  CHECK(bench.remove("/d", kHeeded) == Code::locked);
  CHECK(bench.rename("/d", "/e", kHeeded) == Code::locked);
  CHECK(bench.write("/d/g", kHeeded).ok());
}

TEST_CASE("a change under an own lock is refused once the lock has ended") {
  LockBench bench;
  const LockId lock = bench.lock("/a", kOwner);
  const UnderLocks under{true, kOwner, {lock}};
  CHECK(bench.write("/a", under).ok());
  CHECK(bench.write("/a", kHeeded).code() == Code::locked);
  bench.release(lock, kOwner);
  const auto late = bench.write("/a", under);
  REQUIRE(late.code() == Code::fenced);
  CHECK(late.error().cause.at("lock") == std::to_string(lock));
  CHECK(bench.remove("/a", under) == Code::fenced);
  CHECK(bench.rename("/a", "/new", under) == Code::fenced);
  CHECK(bench.copy("/b", "/a", under) == Code::fenced);
  CHECK(bench.stat("/a")->version == 2);
}

TEST_CASE("a lock that still waits allows nothing, and whoever comes later lets it go first") {
  LockBench bench;
  const LockId first = bench.lock("/a", kOther);
  const LockId waits = bench.lock("/a", kOwner, false, 60'000);
  CHECK(bench.write("/a", {true, kOwner, {waits}}).code() == Code::fenced);
  bench.release(first, kOther);
  CHECK(bench.write("/a", kHeeded).code() == Code::locked);
  CHECK(bench.write("/a", {true, kOwner, {waits}}).ok());
}

TEST_CASE("a change without a lock ends what an earlier fence allowed") {
  LockBench bench;
  const LockId lost = bench.lock("/a", kOther);
  bench.release(lost, kOther);
  REQUIRE(bench.write("/a", kHeeded).ok());
  CommitFile late;  // of a client of the first release, which does not know that its lock has ended
  late.path = "/a";
  late.fence = lost;
  CHECK(bench.ask(late).code() == Code::fenced);
}

TEST_CASE("nobody changes a file as the owner of another user's locks") {
  LockBench bench;
  bench.who.emplace().user = "ada";
  const LockId lock = bench.lock("/a", kOwner);
  bench.who->user = "bob";
  const auto refused = bench.write("/a", {true, kOwner, {lock}});
  REQUIRE(refused.code() == Code::denied);
  CHECK(refused.error().cause.at("reason") == "lock");
}

TEST_SUITE_END();
