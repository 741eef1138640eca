#include "actors/monitor/rows/read_ahead.h"
#include "messages/small_files.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/machine.h"

using namespace dfs;

namespace {

constexpr uint64_t kBlock = kBlockBytesMin;

// Two nodes, every group on both, a range of objects to use.
struct Cluster : TestMachine {
  explicit Cluster(uint32_t replicas = 2, uint32_t min_copies = 1)
      : TestMachine(std::make_unique<MemTable>(), 8, replicas, min_copies) {
    for (const char uuid : {'1', '2', '3'}) join(uuid, std::string("tcp://host:") + uuid);
    set_all({1, 2});
    first_object = tell<ObjectRange>(ReserveObjects{100})->first;
  }

  void set_all(const std::vector<NodeId>& members) {
    SetGroups command;
    for (GroupId group = 0; group < 8; ++group) command.groups.push_back({group, members});
    REQUIRE(tell(command).ok());
  }

  // A file of `blocks` blocks over groups 0 and 1, written by nodes 1 and 2.
  CommitFile commit(const std::string& path, uint64_t blocks, ObjectId object = 0) {
    CommitFile request;
    request.path = path;
    request.size = blocks * kBlock;
    request.crc32c = 77;
    request.layout.object = object != 0 ? object : first_object;
    request.layout.block_bytes = kBlock;
    request.layout.groups = {0, 1};
    for (const GroupId id : {0, 1, 2}) request.writes.push_back({id, group(id).epoch, {1, 2}});
    return request;
  }

  ObjectId first_object = 0;
};

// The files from "10" to "25", in no order. They are so many that the head reads their rows ahead.
CommitFiles siblings_in(const std::string& directory) {
  CommitFiles request;
  for (size_t i = 0; i < kWorthReadingAhead; ++i) {
    const std::string name = std::to_string(10 + (7 * i + 3) % kWorthReadingAhead);
    request.files.push_back({directory + "/" + name, 0, 0644, {"new"}});
  }
  return request;
}

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("small files are committed in one step, all or none") {
  TestMachine machine;
  REQUIRE(machine.make_dir("/d").ok());
  REQUIRE(machine.put("/d/old", "before").ok());
  CommitFiles request;
  request.files = {
      {"/d/old", 1, 0600, {"after"}}, {"/d/new", 2, 0600, {"new"}}, {"/top", 3, 0600, {}}};
  const auto made = machine.ask(request);
  REQUIRE(made.ok());
  REQUIRE(made->files.size() == 3);
  CHECK(made->receipt.index == machine.index);
  CHECK(!made->files[0].created);
  CHECK(made->files[0].version == 2);
  CHECK(made->files[1].created);
  CHECK(made->files[2].ino == machine.stat("/top")->ino);
  CHECK(machine.open("/d/old")->content.bytes == "after");
  CHECK(machine.open("/d/new")->info.mode == 0600);
  CHECK(machine.tree().files == 3);
  Rows rows(*machine.table);
  const auto events = read_events(rows, machine.index, {.since = machine.index - 1});
  REQUIRE(events.ok());
  CHECK(topics_of(events->events) == std::vector<std::string>(3, "file-committed"));

  request.files = {{"/d/old", 1, 0600, {"lost"}}, {"/none/f", 2, 0600, {}}};
  const auto refused = machine.ask(request);
  REQUIRE(refused.code() == Code::not_found);
  CHECK(refused.error().cause.at("path") == "/none/f");
  CHECK(machine.changes == 0);
  CHECK(machine.open("/d/old")->content.bytes == "after");
}

TEST_CASE("many files of one directory replace those that are there") {
  for (const std::string directory : {"", "/d"}) {
    TestMachine machine;
    REQUIRE(machine.make_dir("/d").ok());
    for (const char* name : {"/10", "/17", "/25"})
      REQUIRE(machine.put(directory + name, "old").ok());
    // The scan for the entries stops among these.
    for (int i = 0; i < 60; ++i)
      REQUIRE(machine.put(directory + "/20-" + std::to_string(i), "").ok());
    CommitFiles request = siblings_in(directory);
    request.files.push_back({directory + "/11", 0, 0644, {"again"}});
    REQUIRE(machine.ask(request).ok());
    for (const char* name : {"/10", "/11", "/17", "/25"}) {
      CHECK(machine.stat(directory + name)->version == 2);
    }
    CHECK(machine.stat(directory + "/24")->version == 1);
    CHECK(machine.tree().files == 60 + kWorthReadingAhead);
  }
}

TEST_CASE("the fence of each of many files counts") {
  for (const char* const path : {"/d/10", "/d/17", "/d/25"}) {
    TestMachine machine;
    REQUIRE(machine.make_dir("/d").ok());
    REQUIRE(machine.put(path, "old").ok());
    REQUIRE(machine.ask(Remove{path, false, 8}).ok());
    CommitFiles request = siblings_in("/d");
    request.fence = 7;
    CHECK(machine.ask(request).code() == Code::fenced);
    request.fence = 8;
    CHECK(machine.ask(request).ok());
  }
}

TEST_CASE("many files without a directory fail with the error of the first") {
  TestMachine machine;
  REQUIRE(machine.put("/f", "x").ok());
  CHECK(machine.ask(siblings_in("/f")).code() == Code::not_directory);
  const CommitFiles request = siblings_in("/none");
  const auto refused = machine.ask(request);
  REQUIRE(refused.code() == Code::not_found);
  CHECK(refused.error().cause.at("path") == request.files.front().path);
}

TEST_CASE("no small file follows others into an encrypted pool") {
  TestMachine machine;
  SetPool pool;
  pool.name = "safe";
  pool.create = pool.encrypted = true;
  pool.kept.id = 1;
  REQUIRE(machine.ask(pool).ok());
  REQUIRE(machine.make_dir("/safe").ok());
  REQUIRE(machine.ask(SetAttributes{"/safe", true, "safe"}).ok());
  CommitFiles request;
  request.files = {{"/plain", 0, 0644, {"x"}}, {"/safe/empty"}, {"/safe/bare", 0, 0644, {"x"}}};
  const auto refused = machine.ask(request);
  REQUIRE(refused.code() == Code::conflict);
  CHECK(refused.error().cause.at("path") == "/safe/bare");
}

TEST_CASE("a commit makes a file, the next gives it new content in place") {
  TestMachine machine;
  const auto made = machine.put("/f", "one");
  REQUIRE(made.ok());
  CHECK(made->created);
  CHECK(made->version == 1);
  const int64_t created_ms = machine.time_ms;
  const auto again = machine.put("/f", "second");
  REQUIRE(again.ok());
  CHECK(!again->created);
  CHECK(again->version == 2);
  CHECK(again->ino == made->ino);
  const auto info = machine.stat("/f");
  CHECK(info->size == 6);
  CHECK(info->created_ms == created_ms);
  CHECK(info->modified_ms == machine.time_ms);
  CHECK(machine.tree().files == 1);
  CHECK(machine.put("/", "x").code() == Code::is_directory);
  CHECK(machine.put("/none/f", "x").code() == Code::not_found);
  CHECK(machine.put("/f/g", "x").code() == Code::not_directory);
}

TEST_CASE("the expected version is checked") {
  TestMachine machine;
  CHECK(machine.put("/f", "1", 3).code() == Code::conflict);
  CHECK(machine.put("/f", "1", 0).ok());
  const auto exists = machine.put("/f", "2", 0);
  CHECK(exists.code() == Code::exists);
  CHECK(exists.error().cause.at("version") == "1");
  CHECK(machine.put("/f", "2", 1).ok());
  const auto changed = machine.put("/f", "3", 1);
  CHECK(changed.code() == Code::conflict);
  CHECK(changed.error().cause.at("version") == "2");
  CHECK(machine.open("/f")->content.bytes == "2");
}

TEST_CASE("a removal and a commit may expect a version, and an inode") {
  TestMachine machine;
  REQUIRE(machine.put("/f", "1").ok());
  const Ino first = machine.stat("/f")->ino;
  REQUIRE(machine.put("/f", "2").ok());
  const auto remove = [&](const std::string& path, uint64_t version, Ino ino) {
    Remove request{path};
    request.expected_version = version;
    request.expected_ino = ino;
    return machine.ask(request);
  };
  const auto changed = remove("/f", 1, 0);
  REQUIRE(changed.code() == Code::conflict);
  CHECK(changed.error().cause.at("version") == "2");
  CHECK(remove("/f", 0, 0).code() == Code::conflict);
  CHECK(machine.changes == 0);
  CHECK(remove("/f", 2, first).ok());
  CHECK(remove("/f", 2, first).code() == Code::not_found);
  // Versions begin anew with the next file of that name.
  REQUIRE(machine.put("/f", "1").ok());
  REQUIRE(machine.put("/f", "2").ok());
  const Ino second = machine.stat("/f")->ino;
  CHECK(remove("/f", 2, first).code() == Code::conflict);
  CommitFile commit;
  commit.path = "/f";
  commit.expected_version = 2;
  commit.expected_ino = first;
  CHECK(machine.ask(commit).code() == Code::conflict);
  commit.expected_ino = second;
  CHECK(machine.ask(commit).ok());
  commit.path = "/new";
  commit.expected_version = UINT64_MAX;
  CHECK(machine.ask(commit).code() == Code::conflict);

  REQUIRE(machine.make_dir("/d").ok());
  const Ino directory = machine.stat("/d")->ino;
  for (const uint64_t version : {uint64_t{0}, uint64_t{1}})
    CHECK(remove("/d", version, 0).code() == Code::conflict);
  CHECK(remove("/d", UINT64_MAX, second).code() == Code::conflict);
  CHECK(remove("/d", UINT64_MAX, directory).ok());
}

TEST_CASE("an inode holds at most 4 KiB, and a commit carries at most 64 KiB") {
  TestMachine machine;
  CHECK(machine.put("/empty", "").ok());
  CHECK(machine.put("/most", std::string(kInlineBytesMax, '\0')).ok());
  CHECK(machine.open("/most")->content.bytes.size() == kInlineBytesMax);
  CHECK(machine.put("/more", std::string(kInlineBytesMax + 1, 'x')).ok());
  CHECK(machine.stat("/more")->sliced);
  CHECK(machine.put("/much", std::string(kSmallWriteBytesMax + 1, 'x')).code() == Code::malformed);
}

TEST_CASE("a file of blocks keeps its layout and marks its groups used") {
  Cluster cluster;
  CommitFile commit = cluster.commit("/f", 4);
  commit.layout.overrides = {{2, 2}};
  REQUIRE(cluster.ask(commit).ok());
  const auto opened = cluster.open("/f");
  REQUIRE(opened.ok());
  CHECK(same(opened->layout, commit.layout));
  CHECK(opened->info.object == cluster.first_object);
  CHECK(opened->info.block_bytes == kBlock);
  CHECK(opened->info.crc32c == 77);
  REQUIRE(opened->routes.size() == 3);
  CHECK(opened->routes[2].group == 2);
  CHECK(opened->routes[2].members.size() == 2);
  CHECK(opened->routes[2].members[0].endpoint == "tcp://host:1");
  for (const GroupId id : {0, 1, 2}) CHECK(cluster.group(id).used);
  CHECK(!cluster.group(3).used);

  // Inline content takes the layout's place.
  REQUIRE(cluster.put("/f", "small").ok());
  CHECK(cluster.open("/f")->info.object == 0);
  CHECK(cluster.open("/f")->info.block_bytes == 0);
}

TEST_CASE("an object must have been handed out, live, and be used once") {
  Cluster cluster;
  CHECK(cluster.ask(cluster.commit("/f", 1, cluster.first_object + 100)).code() == Code::invalid);
  REQUIRE(cluster.ask(cluster.commit("/f", 1)).ok());
  CHECK(cluster.ask(cluster.commit("/f", 1)).code() == Code::invalid);
  CHECK(cluster.ask(cluster.commit("/g", 1)).code() == Code::invalid);
  // Even after the file that had it is gone.
  CHECK(cluster.remove("/f") == Code::ok);
  CHECK(cluster.ask(cluster.commit("/f", 1)).code() == Code::invalid);

  const ObjectId dead = cluster.first_object + 1;
  ObjectRow row;
  row.state = ObjectState::dead;
  Batch batch;
  batch.put(keys::object(dead), encode_row(row));
  REQUIRE(cluster.table->write(batch, Durability::later).ok());
  CHECK(cluster.ask(cluster.commit("/f", 1, dead)).code() == Code::expired);
  CHECK(cluster.stat("/f").code() == Code::not_found);
}

TEST_CASE("object ranges never overlap") {
  Cluster cluster;
  const auto a = cluster.tell<ObjectRange>(ReserveObjects{4096});
  const auto b = cluster.tell<ObjectRange>(ReserveObjects{4096});
  CHECK(a->first == cluster.first_object + 100);
  CHECK(b->first == a->first + 4096);
  CHECK(b->count == 4096);
  CHECK((a->first >> kShardShift) == kShard);
}

TEST_CASE("a layout must make sense") {
  Cluster cluster;
  const auto code_of = [&](const std::function<void(CommitFile&)>& spoil) {
    CommitFile commit = cluster.commit("/f", 4);
    spoil(commit);
    return cluster.ask(commit).code();
  };
  CHECK(code_of([](CommitFile& c) { c.layout.groups = {0, 8}; }) == Code::invalid);
  CHECK(code_of([](CommitFile& c) { c.layout.groups = {0, 1, 2, 3, 4, 5, 6, 99}; }) ==
        Code::invalid);
  CHECK(code_of([](CommitFile& c) { c.layout.overrides = {{1, 2}, {1, 0}}; }) == Code::malformed);
  CHECK(code_of([](CommitFile& c) { c.layout.overrides = {{4, 2}}; }) == Code::invalid);
  CHECK(code_of([](CommitFile& c) { c.layout.overrides = {{3, 9}}; }) == Code::invalid);
  CHECK(code_of([](CommitFile& c) { c.writes.clear(); }) == Code::invalid);
  CHECK(code_of([](CommitFile& c) { c.writes.pop_back(); }) == Code::ok);
}

TEST_CASE("only groups that hold a block need to have been written") {
  Cluster cluster;
  CommitFile commit = cluster.commit("/f", 3);
  commit.layout.groups = {0, 3, 1, 5, 6, 7};
  commit.layout.overrides = {{1, 2}};
  CHECK(cluster.ask(commit).ok());
  CHECK(!cluster.group(3).used);
  CHECK(!cluster.group(5).used);
  CommitFile empty = cluster.commit("/empty", 0, cluster.first_object + 1);
  empty.writes.clear();
  CHECK(cluster.ask(empty).ok());
}

TEST_CASE("blocks of a group that shrank or was replaced must be written again") {
  Cluster cluster;
  const CommitFile commit = cluster.commit("/f", 2);
  cluster.set_all({1, 3});
  const auto refused = cluster.ask(commit);
  CHECK(refused.code() == Code::stale_map);
  CHECK(refused.error().cause.at("groups") == "0 1");
  CHECK(refused.error().cause.at("epoch") == std::to_string(cluster.group(0).epoch));
  CHECK(cluster.changes == 0);
  CHECK(!cluster.group(1).used);
}

TEST_CASE("blocks of a group that only grew are good") {
  Cluster cluster(3, 2);
  const CommitFile commit = cluster.commit("/f", 2);
  cluster.set_all({1, 2, 3});
  CHECK(cluster.ask(commit).ok());
}

TEST_CASE("fewer acknowledging members than min_copies are too few") {
  Cluster cluster(2, 2);
  const auto code_with = [&](std::vector<NodeId> nodes) {
    CommitFile commit = cluster.commit("/f", 2);
    commit.writes[1].nodes = std::move(nodes);
    return cluster.ask(commit).code();
  };
  CHECK(code_with({}) == Code::stale_map);
  CHECK(code_with({1}) == Code::stale_map);
  CHECK(code_with({1, 1}) == Code::stale_map);
  CHECK(code_with({1, 3}) == Code::stale_map);
  CHECK(code_with({2, 1}) == Code::ok);
}

TEST_CASE("who wrote to a group is told once, and changes no group but those with blocks") {
  Cluster cluster;
  CommitFile commit = cluster.commit("/f", 2);
  commit.writes.push_back({1, cluster.group(1).epoch, {1}});
  CHECK(cluster.ask(commit).code() == Code::invalid);
  CHECK(cluster.changes == 0);

  // Group 2 has no block of it, 99 does not exist, and node 3 holds none of them.
  const Epoch epoch = cluster.group(2).epoch;
  commit.writes = {{0, cluster.group(0).epoch, {1, 2, 3, 99, 3}},
                   {1, cluster.group(1).epoch, {2, 3, 2}},
                   {2, epoch, {3}},
                   {99, 1, {1}}};
  REQUIRE(cluster.ask(commit).ok());
  CHECK(cluster.lacking(0).empty());
  CHECK(cluster.lacking(1) == std::vector<NodeId>{1});
  CHECK(cluster.lacking(2).empty());
  CHECK_FALSE(cluster.group(2).used);
  CHECK(cluster.group(2).epoch == epoch);
  for (const GroupId id : {0, 1, 2}) CHECK(cluster.group(id).members == std::vector<NodeId>{1, 2});
}

TEST_CASE("an epoch that nobody could know is stale too") {
  Cluster cluster;
  CommitFile commit = cluster.commit("/f", 1);
  commit.writes[0].epoch += 1;
  CHECK(cluster.ask(commit).code() == Code::stale_map);
}

TEST_CASE("4096 overrides are taken, one more is malformed") {
  Cluster cluster;
  CommitFile commit = cluster.commit("/f", 8192);
  for (uint32_t i = 0; i < kOverridesMax; ++i) commit.layout.overrides.push_back({2 * i, 2});
  REQUIRE(cluster.ask(commit).ok());
  CHECK(cluster.open("/f")->layout.overrides.size() == kOverridesMax);
  CHECK(cluster.open("/f")->layout.group_of(8) == 2);
  CommitFile more = cluster.commit("/g", 9000, cluster.first_object + 1);
  more.layout.overrides = commit.layout.overrides;
  more.layout.overrides.push_back({8999, 2});
  CHECK(cluster.ask(more).code() == Code::malformed);
}

TEST_SUITE_END();
