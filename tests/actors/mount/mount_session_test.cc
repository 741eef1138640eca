#include "actors/mount/heads/mount_session.h"

#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"

namespace dfs::mount {
namespace {

// The leader answers the first lock request with `first`, and grants the next.
struct DoubtingLeader : FakeCluster {
  explicit DoubtingLeader(Code first) {
    bus.on_sent = [this, first](const auto& sent) {
      if (sent.envelope.header.type != SetFileLock::kType) return;
      numbers.push_back(sent.envelope.header.request);
      const Envelope answer = numbers.size() == 1 ? FakeBus::answer(sent, Error{first, "no"})
                                                  : FakeBus::answer(sent, FileLockReply());
      bus.after(milliseconds(1), [this, answer] { client.receive(answer); });
    };
  }
  Code lock() { return run(session.ask_until_answered(SetFileLock{2})).code(); }

  std::vector<uint64_t> numbers;
  const MountSettings settings = {};
  MountSession session{client, settings};
};

TEST_CASE("mounts: a request is repeated with its number if the disk of the leader fails") {
  DoubtingLeader failing(Code::io_error);
  CHECK(failing.lock() == Code::ok);
  REQUIRE(failing.numbers.size() == 2);
  CHECK(failing.numbers[0] == failing.numbers[1]);

  DoubtingLeader refusing(Code::denied);
  CHECK(refusing.lock() == Code::denied);
  CHECK(refusing.numbers.size() == 1);
}

}  // namespace
}  // namespace dfs::mount
