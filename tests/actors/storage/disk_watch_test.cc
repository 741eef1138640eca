#include "actors/storage/disk_watch.h"

#include "actors/common/disk_hang.h"
#include "actors/storage/probe_desk.h"
#include "tests/actors/storage/node_fixture.h"
#include "tests/actors/storage/volumes_fixture.h"

namespace dfs {
namespace {

bool tells_of_hang(const FakeBus& bus) {
  const auto last =
      std::find_if(bus.published.rbegin(), bus.published.rend(),
                   [](const auto& each) { return each.topic.starts_with(kHeartbeatTopic); });
  return has_hanging_disk(*decode<Heartbeat>(last->envelope.body));
}

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE(
      "hang: heartbeats tell of a disk that hangs until it is quick again, and not of a slow one") {
    Node node;
    node.bus.run_mode = FakeBus::RunMode::queued;
    const auto work_after = [&](int seconds) {
      node.bus.advance(std::chrono::seconds(seconds));
      while (!node.bus.jobs.empty()) node.bus.run_job();
      node.bus.advance(std::chrono::milliseconds(500));
      return tells_of_hang(node.bus);
    };
    for (int i = 0; i < 5; ++i) CHECK_FALSE(work_after(12));
    node.bus.stand_still(std::chrono::minutes(5));
    CHECK_FALSE(work_after(1));
    for (int i = 0; i < 5; ++i) CHECK(work_after(25));
    work_after(1);
    CHECK_FALSE(work_after(1));
  }

  TEST_CASE("hang: a disk is slow from the third second of a probe until three are quick") {
    storage::VolumesFixture node;
    REQUIRE(node.start());
    storage::DiskWatch watch(*node.bus, node.disk, *node.volumes);
    watch.begin();
    node.bus->run_mode = FakeBus::RunMode::queued;
    const auto is_slow_after = [&](int seconds) {
      node.bus->advance(std::chrono::seconds(seconds));
      while (!node.bus->jobs.empty()) node.bus->run_job();
      node.bus->advance(Duration::zero());
      return watch.any_is_slow();
    };
    CHECK_FALSE(is_slow_after(5 + 2));
    for (const int seconds : {5 + 3, 1, 10, 1, 1}) CHECK(is_slow_after(seconds));
    CHECK_FALSE(is_slow_after(1));
  }

  TEST_CASE(
      "an idle disk that cannot write, read or remove fails its trial, and a full one does not") {
    using Operation = sim::SimDisk::Operation;
    storage::VolumesFixture node;
    REQUIRE(node.start());
    storage::DiskWatch watch(*node.bus, node.disk, *node.volumes, std::chrono::seconds(60));
    watch.begin();
    const auto failure_with = [&](Operation failing, Code code) {
      node.disk.fault = [=](Operation operation, const std::string& path) -> Result<void> {
        if (operation != failing || !path.ends_with("/probe")) return {};
        return {code, "it is broken"};
      };
      node.bus->advance(std::chrono::seconds(70));
      return watch.failed_trial();
    };
    for (const Operation failing :
         {Operation::write, Operation::sync, Operation::read, Operation::remove}) {
      CHECK(failure_with(failing, Code::io_error) == "it is broken");
      CHECK(failure_with(Operation::rename, Code::io_error).empty());
    }
    CHECK(failure_with(Operation::write, Code::no_space).empty());
    CHECK(node.volumes->stats().sum.bytes_written == 0);
  }

  TEST_CASE("a node takes one probe at a time, and only with its secret") {
    storage::VolumesFixture node;
    REQUIRE(node.start());
    const storage::DiskWatch watch(*node.bus, node.disk, *node.volumes);
    storage::ProbeDesk closed(*node.bus, node.disk, *node.volumes, watch, "");
    CHECK(closed.take({}, {}).code() == Code::denied);
    storage::ProbeDesk desk(*node.bus, node.disk, *node.volumes, watch, "secret");
    CHECK(desk.take({}, {{"guess"}}).code() == Code::denied);
    ProbeDisk probe{{"secret"}, {std::string(kProbeBytesMax, 'x')}};
    CHECK(desk.take({}, probe));
    CHECK(desk.take({}, probe).code() == Code::busy);
    node.bus->advance(std::chrono::seconds(1));
    CHECK(desk.take({}, probe));
    CHECK(probe.invalid() == nullptr);
    probe.bytes.bytes += 'x';
    CHECK(probe.invalid() != nullptr);
  }

  TEST_CASE("hang: a node goes on without the one of its disks that hangs") {
    storage::VolumesFixture node;
    REQUIRE(node.start());
    storage::DiskWatch watch(*node.bus, node.disk, *node.volumes);
    watch.begin();
    node.bus->run_mode = FakeBus::RunMode::queued;
    node.bus->advance(std::chrono::seconds(5));
    REQUIRE(node.bus->jobs.size() == 2);
    node.bus->run_job();  // the probe of the second disk never ends
    node.bus->run_mode = FakeBus::RunMode::immediate;
    node.bus->advance(std::chrono::seconds(20));
    CHECK(watch.any_hangs());
    CHECK(node.volumes->losses() == 0);
    node.bus->advance(std::chrono::seconds(30));
    CHECK_FALSE(watch.any_hangs());
    CHECK(node.volumes->losses() == 1);
    CHECK(node.volumes->failure(1).find("hangs") != std::string::npos);
    CHECK(node.put({1, 0, 5}, "bytes"));
  }

  TEST_CASE("hang: the header of a block waits only for the disk that has it") {
    storage::VolumesFixture node;
    REQUIRE(node.start());
    REQUIRE(node.put({1, 0, 5}, "bytes"));
    node.bus->run_mode = FakeBus::RunMode::queued;
    storage::Volumes::Headers found;
    node.volumes->headers({{1, 0, 5}, {2, 0, 5}}, [&](auto all) { found = std::move(all); });
    REQUIRE(node.bus->jobs.size() == 1);
    node.bus->run_job();
    node.bus->advance(Duration::zero());
    REQUIRE(found.size() == 2);
    CHECK(found[0]);
    CHECK_FALSE(found[1]);
  }

  TEST_CASE("hang: a disk takes no more workers than it was given") {
    FakeBus bus;
    sim::SimDisk disk;
    MemTable index;
    storage::BlockStore store(bus, disk, index, {.directory = "/data", .workers = 2}, nullptr);
    bus.run_mode = FakeBus::RunMode::queued;
    int done = 0;
    for (int i = 0; i < 5; ++i) store.flush([&] { ++done; });
    for (; !bus.jobs.empty(); bus.run_job()) CHECK(bus.jobs.size() <= 2);
    CHECK(done == 5);
  }
}

}  // namespace dfs
