// The sums that follow each change, and how they come into being.
#include <doctest/doctest.h>

#include <random>

#include "actors/monitor/history/space_count.h"
#include "actors/monitor/tallies/savings.h"
#include "actors/monitor/tallies/space_report.h"
#include "messages/encoding/json.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"
#include "tests/histories.h"

namespace dfs {
namespace {

struct TalliedMachine : BucketMachine {
  explicit TalliedMachine(uint32_t level = kServersLevel) : BucketMachine(level) {}

  TotalsRow totals() { return must(Rows(*table).require<TotalsRow>(keys::kTotals)); }
  void build_all(uint32_t limit = 512) {
    while (must(tell<Pruned>(BuildTallies{limit})).more) continue;
  }
  SpaceReport count(SpaceCount::Scope scope) {
    SpaceCount counting(*table, scope);
    while (!must(counting.go_on(1000))) continue;
    return counting.report();
  }
  SpaceReport report(const SpaceReport& of_snapshots = {}) {
    Rows rows(*table);
    return must(space_report(rows, totals(), of_snapshots));
  }
  TreeSize size_of(const std::string& at, bool any = true) {
    Rows rows(*table);
    return must(get_tree_sizes(rows, {{at}, false, any}, asker())).sizes.at(0);
  }
  // The rows of so many more files of one byte, as an earlier release would have left them.
  void add_old_files(const std::string& directory, Ino count) {
    InodeRow file;
    file.size = 1;
    file.content.bytes = "x";
    file.parent = must(stat(directory)).ino;
    const std::string row = encode_row(file);
    Batch batch;
    for (Ino ino = 1'000'000; ino < 1'000'000 + count; ++ino) {
      batch.put(keys::inode(ino), row);
      batch.put(keys::entry(file.parent, std::to_string(ino)), encode_row(EntryRow{ino}));
    }
    REQUIRE(table->write(batch, Durability::later).ok());
  }

  // Most of these changes fail, which is fine.
  void change_something(std::mt19937& random) {
    const auto some_path = [&] {
      std::string at = random() % 2 == 0 ? bucket : "";
      for (auto depth = random() % 3 + 1; depth > 0; --depth) at += {'/', "abc"[random() % 3]};
      return at;
    };
    const std::string at = some_path();
    const std::string other = some_path();
    const std::string key = at.substr(at.size() - 1);
    const auto kind = random() % 14;
    if (kind <= 1) (void)make_dir(at, true);
    if (kind == 2) (void)put(at, std::string(random() % 2 == 0 ? 100 : 2000, 'x'));
    if (kind == 3) (void)put_block(at, 0, {1});
    if (kind == 4) (void)remove(at, true);
    if (kind == 5) (void)rename(at, other);
    if (kind == 6)
      (void)ask(MoveName{.from = {kRootIno, at}, .to = {kRootIno, other}, .exchange = true});
    if (kind == 7) (void)ask(AddName{{kRootIno, at}, {kRootIno, other}});
    if (kind == 8) (void)copy(at, other);
    if (kind == 9) (void)ask(MakeLink{at, other});
    if (kind == 10) (void)ask(put_of(key, random() % 2 == 0 ? "ab" : "content"));
    if (kind == 11) (void)ask(DeleteKey{name(key)});
    if (kind == 12) (void)tell<Pruned>(PruneOrphans{2});
    if (kind == 13) (void)tell<Pruned>(ExpireHistory{time_ms - 20'000, 8});
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("a file saves its share of each object, and too many slices are not measured") {
    TalliedMachine machine;
    ObjectRow object;
    object.size = 1000;
    object.block_bytes = kBlockBytesMin;
    object.seal.compression = {Compression::kZstd, 5000, 1000};
    ObjectRow index;
    index.slices.assign(kMeasuredSlicesMax - 1, Slice{0, 1250, 7, 0});
    Batch batch;
    batch.put(keys::object(7), encode_row(object));
    batch.put(keys::object(kIndexBit), encode_row(index));
    REQUIRE(machine.table->write(batch, Durability::later).ok());
    Rows rows(*machine.table);
    const Slice whole{0, 5000, 7, 0};
    const Slice many{0, 1, kIndexBit, 0};
    CHECK(machine.must(measure_file(rows, {whole})).blocks == 1);
    CHECK(machine.must(measure_file(rows, {whole})).saved_bytes == 4000);
    CHECK(machine.must(measure_file(rows, {many})).saved_bytes == 1000 * index.slices.size());
    CHECK(machine.must(measure_file(rows, {many, whole})).saved_bytes == 0);
    Batch undo;
    for (const ObjectId id : {ObjectId{7}, kIndexBit}) undo.erase(keys::object(id));
    REQUIRE(machine.table->write(undo, Durability::later).ok());
  }

  TEST_CASE("tallies: they say what a count of all inodes says") {
    TalliedMachine machine;
    machine.must(machine.make_dir("/films/new", true));
    machine.must(machine.make_dir("/lists"));
    for (const char* at : {"/films/new/a", "/films/new/b", "/lists/l"}) {
      machine.must(machine.put_block(at, 0, {1}));
    }
    machine.must(machine.put("/lists/note", std::string(100, 'n')));
    REQUIRE(machine.create_snapshot("monday", "/lists") == Code::ok);
    machine.must(machine.put("/lists/note", std::string(20, 'n')));
    machine.must(machine.put("/lists/note", "now"));
    for (int i = 0; i < 3; ++i) machine.must(machine.put_block("/lists/l", 0, {1}));
    machine.must(machine.copy("/films/new/b", "/films/new/copy"));
    REQUIRE(machine.remove("/films/new/b") == Code::ok);  // its copy still uses the object

    const SpaceReport told = machine.report(machine.count(SpaceCount::Scope::snapshots));
    CHECK(told.files == 3 * kBlockBytesMin);
    CHECK(told.former == 2 * kBlockBytesMin);
    CHECK(told.snapshots == kBlockBytesMin);
    CHECK(told.small_former == 20);
    CHECK(told.largest_directories.at(0).name == "/films/new");
    CHECK(to_json(told) == to_json(machine.count(SpaceCount::Scope::all)));
  }

  TEST_CASE("tallies: one command makes a chain of 2,000 directories") {
    TalliedMachine machine;
    std::string path;
    for (int level = 0; level < 2000; ++level) path += "/d";
    machine.must(machine.make_dir("/d/d", true));
    machine.must(machine.make_dir(path, true));
    Rows rows(*machine.table);
    for (const size_t level : {1, 2, 3, 1000, 2000}) {
      const Ino ino = machine.must(machine.stat(path.substr(0, 2 * level))).ino;
      CHECK(machine.must(rows.require<TallyRow>(keys::tally(ino))).directories ==
            2001 - static_cast<int64_t>(level));
    }
  }

  TEST_CASE("tallies: df reads as many rows for a million names as for a thousand") {
    const auto rows_for = [](Ino names) {
      TalliedMachine machine(kCodesLevel);
      machine.must(machine.make_dir("/data/all", true));
      machine.add_old_files("/data/all", names);
      machine.raise_level(kServersLevel);
      CHECK_FALSE(machine.size_of("/data").known);
      machine.build_all(16'384);
      CHECK(machine.size_of("/data").files == names);
      return machine.rows_read_by([&] {
        const SpaceReport report = machine.report();
        CHECK(report.small_files == names);
        CHECK(report.largest_directories.at(0).name == "/data/all");
      });
    };
    const size_t rows = rows_for(1000);
    CHECK(rows < 20);
    CHECK(rows_for(histories(1'000'000)) == rows);
  }

  TEST_CASE("tallies: the part of snapshots reads no present file, and little of a directory") {
    const auto rows_for = [](int names) {
      TalliedMachine machine;
      machine.must(machine.make_dir("/d"));
      REQUIRE(machine.create_snapshot("empty", "/d") == Code::ok);
      for (int i = 0; i < names; ++i) machine.must(machine.put("/d/" + std::to_string(i), "x"));
      return machine.rows_read_by([&] { machine.count(SpaceCount::Scope::snapshots); });
    };
    CHECK(rows_for(200) == rows_for(20));
  }

  TEST_CASE("tallies: they stay right under random changes, also while they come into being") {
    for (uint32_t seed = 1; seed <= 4; ++seed) {
      CAPTURE(seed);
      std::mt19937 random(seed);
      TalliedMachine machine;
      machine.must(machine.ask(StartPacking{}));
      REQUIRE(machine.set_versioning(Versioning::enabled) == Code::ok);
      // From here on it is like a cluster of an earlier release.
      Batch batch;
      for (const auto& key : machine.must(Rows(*machine.table).first_keys("tally", SIZE_MAX))) {
        batch.erase(key);
      }
      REQUIRE(machine.table->write(batch, Durability::later).ok());
      for (int step = 0; step < 150; ++step) machine.change_something(random);
      for (int step = 0; step < 200; ++step) {
        machine.change_something(random);
        machine.must(machine.tell<Pruned>(BuildTallies{seed}));
        REQUIRE(sim::audit_tallies(*machine.table) == "");
      }
      machine.build_all();
      CHECK(sim::audit_tallies(*machine.table) == "");
    }
  }

  TEST_CASE("tallies: a file with many indexes leaves the use in several steps") {
    TalliedMachine machine;
    machine.must(machine.put("/f", ""));
    constexpr uint64_t kRanges = 200;
    constexpr uint64_t kCommits = 8;
    for (uint64_t commit = 0; commit < kCommits; ++commit) {
      CommitWrites request{{kRootIno, "/f"}, {}, Edit::write, {}, {std::string(kRanges, 'x')}};
      for (uint64_t i = 0; i < kRanges; ++i)
        request.ranges.push_back({2 * (commit * kRanges + i), 1});
      machine.must(machine.ask(request));
    }
    CHECK_FALSE(machine.totals().has_late_indexes);
    CHECK(machine.report().small_files == kCommits * kRanges);
    REQUIRE(machine.remove("/f") == Code::ok);
    CHECK(machine.totals().has_late_indexes);
    CHECK(sim::audit_tallies(*machine.table) == "");
    machine.build_all();
    CHECK(machine.report().small_files == 0);
    CHECK(machine.report().small_former == kCommits * kRanges);
  }

  TEST_CASE("tallies: a user gets the sums of a directory with a quota that they may list") {
    TalliedMachine machine;
    machine.must(machine.make_dir("/team/old/deep", true));
    machine.must(machine.put("/team/a", "12345"));
    machine.must(machine.put("/team/old/deep/b", "123"));
    machine.must(machine.ask(MakeLink{"/team/l", "a"}));
    CHECK(to_json(machine.size_of("/team")) == to_json(TreeSize{true, 2, 8, 1, 1, 2}));
    REQUIRE(machine.remove("/team/old", true) == Code::ok);
    CHECK(to_json(machine.size_of("/team")) == to_json(TreeSize{true, 1, 5, 1, 1, 0}));
    CHECK_FALSE(machine.size_of("/team", false).known);
    CHECK_FALSE(machine.size_of("/team/a").known);
    CHECK_FALSE(machine.size_of("/none").known);
    machine.as(5);
    CHECK_FALSE(machine.size_of("/team").known);
    machine.who.reset();
    machine.must(machine.ask(SetQuota{.path = "/team", .set_files = true, .files = 100}));
    machine.as(5);
    CHECK(machine.size_of("/team", false).bytes == 5);
    machine.as(5, "/s3");
    CHECK_FALSE(machine.size_of("/team").known);
    machine.who.reset();
    REQUIRE(machine.give("/team", 0711, 1) == Code::ok);
    machine.as(5);
    CHECK_FALSE(machine.size_of("/team").known);
  }

  TEST_CASE("tallies: a request names at most 128 trees") {
    GetTreeSizes request{std::vector<std::string>(kSizedTreesMax, "/a")};
    CHECK(request.invalid() == nullptr);
    request.paths.back() = "a";
    CHECK(request.invalid() != nullptr);
    request.paths.assign(kSizedTreesMax + 1, "/a");
    CHECK(request.invalid() != nullptr);
  }
}

}  // namespace dfs
