// Moves between pools: what a walk finds, what the log accepts, and which blocks may go.
#include <doctest/doctest.h>

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/moves/move_queue.h"
#include "actors/monitor/moves/move_walk.h"
#include "actors/monitor/moves/operations.h"
#include "actors/monitor/moves/spread_walk.h"
#include "messages/cluster/jobs.h"
#include "messages/rebuild.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"
#include "tests/actors/monitor/test_monitor.h"

namespace dfs {
namespace {

// It plays the mover. The pools `cold` and `ice` have one group each, and so has `safe`.
struct MovingMachine : BucketMachine {
  using Wanted = std::map<ObjectId, std::string>;

  explicit MovingMachine(uint32_t level = kCodesLevel) : BucketMachine(level) {
    for (const std::string pool : {"cold", "ice", "safe"}) {
      SetPool request{pool, true, 1, 1, 1, pool == "safe"};
      if (request.encrypted) request.kept = {7, Blob{std::string(kKeyBytes, 'k')}};
      must(ask(request));
      must(tell(SetGroups{{{group_of(pool), {1}}}}));
    }
  }
  PoolId id_of(const std::string& pool) { return machine.cluster().pool_named(pool)->id; }
  GroupId group_of(const std::string& pool) {
    return std::ranges::find(machine.cluster().map().groups, id_of(pool), &GroupView::pool)->group;
  }
  ObjectId add_file(const std::string& at) {
    must(make_dir(at.substr(0, at.rfind('/')), true));
    must(put_block(at, 0, {1}));
    return must(stat(at)).object;
  }
  FinishMove copy_to(ObjectId id, const std::string& pool) {
    const ObjectRow row = *object(id);
    const GroupId target = group_of(pool);
    const Layout layout{id, row.block_bytes, {target}, {}};
    return {{layout, {{target, group(target).epoch, {1}}}}, row.size, row.crc32c};
  }
  void begin(ObjectId id, const std::string& pool) { must(tell(BeginMoves{{{id, id_of(pool)}}})); }
  void move(ObjectId id, const std::string& pool) {
    begin(id, pool);
    must(tell(copy_to(id, pool)));
  }
  std::optional<Verdict> verdict(ObjectId id, const std::string& pool) {
    Rows rows(*table);
    const std::optional<BlockVerdict> found =
        must(verdict_of_move(rows, machine.cluster(), *object(id), {id, 0, group_of(pool)}));
    if (!found) return std::nullopt;
    if (found->verdict == Verdict::moved) CHECK(found->home == object(id)->groups.front());
    return found->verdict;
  }

  void drain(MoveQueue& queue, std::vector<ColdFile> files, Wanted& wanted) {
    Rows rows(*table);
    queue.add(std::move(files));
    while (queue.has_files()) REQUIRE(queue.examine(rows, machine.cluster()).ok());
    while (queue.must_search(true)) {
      if (queue.take_objects_to_hold().empty()) REQUIRE(queue.search(rows).ok());
    }
    for (MoveBatch batch; !(batch = queue.take(true)).items.empty();) {
      CHECK(batch.items.size() <= MoveQueue::kBatchObjectsMax);
      for (const auto& [each, bytes, named, from] : batch.items) {
        wanted[each.object] = machine.cluster().pool(each.pool).name;
      }
    }
    refused = queue.has_refused();
  }
  Wanted walk(MoveWalk files, bool for_rules) {
    Rows rows(*table);
    MoveQueue queue(for_rules);
    Wanted wanted;
    while (!files.has_ended()) {
      std::vector<ColdFile> page = must(files.next_page(rows));
      CHECK(page.size() <= 2 * MoveWalk::kPageRows);
      drain(queue, std::move(page), wanted);
    }
    return wanted;
  }
  Wanted by_order(const MovePath& request) {
    const std::string key = keys::move_order(must(ask(request)).receipt.index);
    return walk(MoveWalk(must(Rows(*table).require<MoveOrderRow>(key))), false);
  }
  Wanted by_rule(const std::string& directory) {
    const std::string key = keys::move_rule(must(stat(directory)).ino);
    return walk(MoveWalk(must(Rows(*table).require<MoveRuleRow>(key)), time_ms), true);
  }
  Wanted by_transitions(int64_t days) {
    Rows rows(*table);
    MoveQueue queue(true);
    Wanted wanted;
    for (ExpiryPass pass = ExpiryPass::for_transitions(); !pass.has_ended();) {
      must(pass.next_page(rows, {time_ms + days * kDayMs}));
      drain(queue, pass.take_cold_files(), wanted);
    }
    return wanted;
  }
  ObjectId write_key(const std::string& key) {
    write(key, "content");
    return next_object - 1;
  }
  MoveList moves(const std::string& at = {}) {
    Rows rows(*table);
    return must(list_moves(rows, {at}, asker()));
  }

  bool refused = false;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("moves: a crowded group keeps its oldest objects, and those that fit nowhere") {
    MovingMachine m;
    std::vector<ObjectId> objects;
    for (int i = 0; i < 24; ++i) objects.push_back(m.add_file("/d/" + std::to_string(i)));
    const auto leaving = [&](uint64_t kept) {
      const uint64_t each = m.object(objects[0])->size + kBlockOverheadBytes;
      SpreadWalk walk(GroupBytes{{0, kept * each}});
      Rows rows(*m.table);
      std::vector<ObjectId> found;
      while (!walk.has_ended()) {
        const Result<MoveBatch> batch = walk.next_batch(rows, m.machine.cluster());
        REQUIRE(batch.ok());
        CHECK(batch->items.size() <= MoveQueue::kBatchObjectsMax);
        for (const MoveBatch::Item& item : batch->items) found.push_back(item.move.object);
      }
      return found;
    };
    CHECK(leaving(24).empty());
    CHECK(leaving(4) == std::vector<ObjectId>(objects.begin() + 4, objects.end()));
    CHECK(leaving(2).empty());
  }

  TEST_CASE("moves: an object that moves within its pool gets no storage class") {
    MovingMachine m(kServersLevel);
    const ObjectId id = m.add_file("/d/f");
    REQUIRE(m.tell(SetGroups{{{1, {1, 2}}}}).ok());
    m.begin(id, "default");
    CHECK(m.verdict(id, "default") == Verdict::pending);
    FinishMove finish = m.copy_to(id, "default");
    finish.stored.layout.groups = {1};
    finish.stored.writes = {{1, m.group(1).epoch, {1, 2}}};
    REQUIRE(m.tell(finish).ok());
    CHECK(m.object(id)->groups == std::vector<GroupId>{1});
    CHECK_FALSE(m.object(id)->placed);
    CHECK(m.object(id)->left.empty());
    CHECK_FALSE(m.verdict(id, "default"));  // so the old block is a stray
  }

  TEST_CASE("a pool retires only when nothing uses it, and comes back with new content") {
    MovingMachine m(kServersLevel);
    const auto finish = [&m](const std::string& pool) -> std::string {
      while (true) {
        const Result<PoolRetired> step = m.ask(RetirePool{pool, false});
        if (!step || step->done) return step ? "" : step.error().text;
      }
    };
    const auto retire = [&](const std::string& pool) {
      m.must(m.ask(RetirePool{pool}));
      return finish(pool);
    };
    const auto use_for = [&m](const std::string& path, const std::string& pool) {
      SetAttributes request;
      request.path = path;
      request.set_pool = true;
      request.pool = pool;
      m.must(m.ask(request));
    };
    CHECK(m.ask(RetirePool{"default"}).code() == Code::invalid);
    CHECK(m.ask(RetirePool{"none"}).code() == Code::not_found);
    for (size_t i = 0; i < kRetireRowsMax; ++i) m.must(m.make_dir("/" + std::to_string(i)));
    const ObjectId id = m.add_file("/last/one/file");
    m.move(id, "cold");
    CHECK(retire("cold").find("it has content") != std::string::npos);
    m.move(id, "ice");
    use_for("/last/one", "cold");
    CHECK(retire("cold").find("new files of /last/one go there") != std::string::npos);
    use_for("/last/one", "default");
    // The search cannot know whether it has passed the object that comes meanwhile.
    m.must(m.ask(RetirePool{"cold"}));
    m.move(id, "cold");
    m.move(id, "ice");
    CHECK(finish("cold").find("new content") != std::string::npos);
    m.begin(id, "cold");
    const FinishMove late = m.copy_to(id, "cold");
    CHECK(retire("cold") == "");
    CHECK_FALSE(m.group(m.group_of("cold")).used);
    CHECK(m.machine.cluster().pool_named("cold")->retired);
    CHECK_FALSE(m.tell(late).ok());
    m.move(id, "cold");
    CHECK_FALSE(m.machine.cluster().pool_named("cold")->retired);
  }

  TEST_CASE("moves: only the layout changes, for copies and snapshots too") {
    MovingMachine machine;
    const ObjectId id = machine.add_file("/d/f");
    machine.must(machine.copy("/d/f", "/copy"));
    const Moment before{machine.index};
    const InodeInfo info = *machine.stat("/d/f");
    machine.move(id, "cold");
    CHECK(same(*machine.stat("/d/f"), info));
    for (const auto& opened : {machine.open("/copy"), machine.open_at(before, "/d/f")}) {
      CHECK(opened->layout.object == id);
      CHECK(opened->layout.groups == std::vector{machine.group_of("cold")});
    }
    CHECK(machine.group(machine.group_of("cold")).used);
    machine.forget_everything();
    CHECK(machine.live() == 0);
  }

  TEST_CASE("moves: blocks may go only from a pool that the object has left or given up") {
    MovingMachine machine;
    const ObjectId id = machine.add_file("/d/f");
    machine.begin(id, "cold");
    CHECK(machine.verdict(id, "cold") == Verdict::pending);
    CHECK(!machine.verdict(id, "default"));
    machine.must(machine.tell(machine.copy_to(id, "cold")));
    CHECK(!machine.verdict(id, "cold"));
    CHECK(machine.verdict(id, "default") == Verdict::moved);
    CHECK(!machine.verdict(id, "ice"));  // heads from an old backup would not know of that move

    machine.begin(id, "default");
    CHECK(machine.verdict(id, "default") == Verdict::pending);
    CHECK(!machine.verdict(id, "cold"));
    machine.must(machine.tell(BeginMoves{}));
    CHECK(machine.verdict(id, "default") == Verdict::moved);
    CHECK(machine.tell(machine.copy_to(id, "default")).code() == Code::conflict);
  }

  TEST_CASE("moves: the log wants all copies, whatever the mover asks for") {
    MovingMachine machine(kServersLevel);
    const ObjectId id = machine.add_file("/d/f");
    machine.move(id, "cold");
    machine.begin(id, "default");
    CHECK(machine.tell(machine.copy_to(id, "default")).code() == Code::stale_map);
    CHECK(machine.object(id)->groups == std::vector{machine.group_of("cold")});
  }

  TEST_CASE("moves: the log refuses other bytes, another pool, too few copies and the dead") {
    MovingMachine machine;
    const ObjectId id = machine.add_file("/d/f");
    machine.begin(id, "cold");
    const FinishMove good = machine.copy_to(id, "cold");
    const auto code_with = [&](const auto& change) {
      FinishMove bad = good;
      change(bad);
      return machine.tell(bad).code();
    };
    CHECK(code_with([](FinishMove& move) { move.crc32c ^= 1; }) == Code::corrupt);
    CHECK(code_with([](FinishMove& move) { move.size -= 1; }) == Code::corrupt);
    CHECK(code_with([](FinishMove& move) { move.stored.layout.block_bytes *= 2; }) ==
          Code::corrupt);
    CHECK(code_with([](FinishMove& move) { move.stored.writes[0].nodes = {}; }) == Code::stale_map);
    CHECK(machine.tell(machine.copy_to(id, "ice")).code() == Code::conflict);
    CHECK(machine.object(id)->groups == std::vector<GroupId>{0});
    machine.forget_everything();
    CHECK(machine.tell(good).code() == Code::not_found);
    CHECK(!machine.lives(id));
  }

  TEST_CASE("moves: the log takes a successor only with the same content and all copies") {
    MovingMachine machine(kFencingLevel);
    const ObjectId id = machine.add_file("/d/f");
    const FinishMove copy = machine.copy_to(id, "cold");
    FinishRewrite good{id, copy.stored, copy.size, copy.crc32c};
    const ObjectId successor = good.stored.layout.object = machine.next_object++;
    CHECK(machine.tell(good).code() == Code::conflict);
    machine.begin(id, "cold");
    const auto code_with = [&](const auto& change) {
      FinishRewrite bad = good;
      change(bad);
      return machine.tell(bad).code();
    };
    CHECK(code_with([](auto& bad) { bad.crc32c ^= 1; }) == Code::corrupt);
    CHECK(code_with([](auto& bad) { bad.size += 1; }) == Code::corrupt);
    CHECK(code_with([](auto& bad) { bad.stored.writes[0].nodes = {}; }) == Code::stale_map);
    CHECK(code_with([](auto& bad) { bad.stored.layout.object = bad.object; }) == Code::invalid);
    CHECK(code_with([&](auto& bad) {
            bad.stored.seal.compression = {1, 7777, 100};
          }) == Code::invalid);
    REQUIRE(machine.tell(good).ok());
    CHECK(machine.open("/d/f")->layout.object == successor);
    CHECK(machine.object(successor)->left == std::vector<PoolId>{0});
    CHECK(machine.tell(good).code() == Code::not_found);
    CHECK(machine.tell(copy).code() == Code::not_found);
    machine.forget_everything();
    CHECK(!machine.lives(id));
    CHECK(!machine.lives(successor));
  }

  TEST_CASE("moves: content with a customer's key keeps its format") {
    MovingMachine machine(kFencingLevel);
    ObjectRow row = *machine.object(machine.add_file("/d/f"));
    Rows rows(*machine.table);
    for (const char key_id : {'k', '\0'}) {
      row.seal = {Cipher::aes_256_gcm, {std::string(kWrapBytes + kKeyBytes, key_id)}, 0, 0, true};
      CHECK(*needs_rewrite(rows, machine.machine.cluster(), row, 0) == (key_id == 'k'));
    }
  }

  TEST_CASE("moves: heads of an earlier level log no seal with frames") {
    MonitorSettings settings;
    settings.replica.level = kServersLevel;
    TestMonitor head(settings);
    CommitFile file;
    file.path = "/f";
    file.size = 7777;
    file.layout = {1, kBlockBytesMin, {0}, {}};
    file.writes = {{0, 1, {1}}};
    file.seal.compression = {Compression::kZstd, file.size, 100};
    CHECK(head.ask(file).code() == Code::unsupported);
    const FoundFile found{"/f", "", 100, 0, 0644, 0, file.layout, file.seal};
    CHECK(head.ask(ImportFiles{{found}}).code() == Code::unavailable);
  }

  TEST_CASE("moves: an order finds former versions and removed trees, across pages") {
    MovingMachine machine;
    MovingMachine::Wanted wanted;
    for (size_t i = 0; i <= MoveWalk::kPageRows; ++i) {
      wanted[machine.add_file("/d/" + std::to_string(i))] = "cold";
      wanted[machine.add_file("/d/often")] = "cold";
    }
    wanted[machine.add_file("/d/pruned/deep/f")] = "cold";
    REQUIRE(machine.remove("/d/pruned", true) == Code::ok);
    machine.prune();
    wanted[machine.add_file("/d/removed/f")] = "cold";
    REQUIRE(machine.remove("/d/removed", true) == Code::ok);
    machine.add_file("/d/leaves");
    REQUIRE(machine.rename("/d/leaves", "/outside") == Code::ok);
    machine.move(machine.add_file("/d/there"), "cold");
    CHECK(machine.by_order({"/d", "cold"}) == wanted);
    CHECK(machine.by_order({"/d/0", "ice"}).size() == 1);
  }

  TEST_CASE("moves: without a pool, each directory decides; plain bytes stay out of `safe`") {
    MovingMachine machine;
    const ObjectId upper = machine.add_file("/a/d/f");
    const ObjectId lower = machine.add_file("/a/d/ice/f");
    machine.add_file("/a/d/safe/f");
    for (const auto& [path, pool] :
         {std::pair("/a", "cold"), {"/a/d/ice", "ice"}, {"/a/d/safe", "safe"}}) {
      machine.must(machine.ask(SetAttributes{path, true, pool}));
    }
    CHECK(machine.by_order({"/a/d"}) == MovingMachine::Wanted{{upper, "cold"}, {lower, "ice"}});
    CHECK(machine.refused);
    CHECK(machine.ask(MovePath{"/a/d", "safe"}).code() == Code::invalid);
    CHECK(machine.ask(SetMoveRule{"/a/d/safe", "cold"}).code() == Code::invalid);
    CHECK(machine.ask(MovePath{"/a/d", "tape"}).code() == Code::not_found);
  }

  TEST_CASE("moves: the nearest rule takes old files, and brings none back") {
    MovingMachine machine;
    const ObjectId old = machine.add_file("/d/old");
    const ObjectId nearer = machine.add_file("/d/near/old");
    machine.time_ms += 2 * machine.kDayMs;
    machine.add_file("/d/young");
    machine.must(machine.ask(SetMoveRule{"/d", "cold", machine.kDayMs}));
    machine.must(machine.ask(SetMoveRule{"/d/near"}));
    CHECK(machine.by_rule("/d") == MovingMachine::Wanted{{old, "cold"}});
    CHECK(machine.by_order({"/d", "ice", machine.kDayMs}).size() == 2);
    machine.move(old, "cold");
    machine.move(old, "default");
    machine.must(machine.ask(SetMoveRule{.path = "/d/near", .remove = true}));
    CHECK(machine.by_rule("/d") == MovingMachine::Wanted{{nearer, "cold"}});
    CHECK(machine.by_order({"/d/old", "cold"}).size() == 1);
  }

  TEST_CASE("moves: a rule skips the trees that its last walk has settled") {
    MovingMachine machine(kServersLevel);
    const ObjectId settled = machine.add_file("/d/settled/f");
    const ObjectId arriving = machine.add_file("/elsewhere/deep/f");
    machine.time_ms += 2 * machine.kDayMs;
    const ObjectId young = machine.add_file("/d/young/f");
    machine.must(machine.ask(SetMoveRule{"/d", "cold", machine.kDayMs}));
    std::optional<RuleWalked> last;
    size_t rows_read = 0;
    // Nothing really moves. So a walk finds each old file that it does not skip.
    const auto walk_after = [&](int64_t hours) {
      machine.time_ms += hours * 3'600'000;
      Rows rows(*machine.table);
      const std::string key = keys::move_rule(machine.must(machine.stat("/d")).ino);
      MoveWalk walk(machine.must(rows.require<MoveRuleRow>(key)), machine.time_ms, last);
      std::set<ObjectId> found;
      rows_read = machine.rows_read_by([&] {
        while (!walk.has_ended()) {
          for (const ColdFile& file : machine.must(walk.next_page(rows))) {
            found.insert(file.slices.at(0).object);
          }
        }
      });
      last = walk.walked();
      return found;
    };
    CHECK(walk_after(1) == std::set{settled});
    CHECK(walk_after(1).empty());
    CHECK(rows_read == 3);
    REQUIRE(machine.rename("/elsewhere", "/d/arrived") == Code::ok);
    CHECK(walk_after(1) == std::set{arriving});
    CHECK(walk_after(24) == std::set{arriving, young});

    const ObjectId linked = machine.add_file("/outside/f");
    machine.must(machine.ask(AddName{{kRootIno, "/outside/f"}, {kRootIno, "/d/linked"}}));
    for (int day = 0; day < 3; ++day) CHECK(walk_after(48).contains(linked));
  }

  TEST_CASE("moves: the leader trusts the earlier walks of a rule for a week") {
    MonitorSettings settings;
    settings.lifecycle_day = 2min;
    TestMonitor test(settings);
    test.join_all(2);
    REQUIRE(test.ask(SetPool{"cold", true, 1, 1, 1}).ok());
    const auto directory = test.ask(MakeDir{"/d"});
    REQUIRE(test.ask(SetMoveRule{"/d", "cold", 1000}).ok());
    const auto fails_within = [&](Duration time) {
      test.pass(time);
      const std::vector<TaskView> tasks = test.ask(ListTasks{true})->tasks;
      return std::ranges::find(tasks, job::kMove.id, &TaskView::id)->failures > 0;
    };
    CHECK_FALSE(fails_within(3min));
    Batch unreadable;  // so a walk that enters the directory fails
    unreadable.put(keys::entry(directory->ino, "f"), "\xc1");
    REQUIRE(test.table.write(unreadable, Durability::later).ok());
    CHECK_FALSE(fails_within(10min));
    CHECK(fails_within(2min));
  }

  TEST_CASE("moves: orders and rules have limits, and an abort ends all orders") {
    MovingMachine machine;
    for (size_t i = 0; i < kMoveOrdersMax; ++i) machine.must(machine.ask(MovePath{"/"}));
    CHECK(machine.ask(MovePath{"/"}).code() == Code::too_large);
    machine.must(machine.ask(ControlTask{kMoveTask, TaskAction::abort}));
    const LogIndex last = machine.moves().orders.back().number;
    machine.must(machine.tell(NoteMove{{.number = last, .state = MoveState::done}}));
    CHECK(machine.moves().orders.back().state == MoveState::aborted);
    machine.must(machine.ask(MovePath{"/"}));
    CHECK(machine.moves().orders.size() == kMoveOrdersMax);

    for (size_t i = 0; i <= kMoveRulesMax; ++i) {
      const std::string path = "/" + std::to_string(i);
      machine.must(machine.make_dir(path));
      CHECK(machine.ask(SetMoveRule{path, "cold"}).ok() == (i < kMoveRulesMax));
    }
    CHECK(machine.ask(SetMoveRule{"/1", "ice"}).ok());
    REQUIRE(machine.remove("/0", true) == Code::ok);
    machine.prune();
    CHECK(machine.ask(SetMoveRule{"/" + std::to_string(kMoveRulesMax), "cold"}).ok());
    machine.as(5);
    CHECK(machine.moves("/1").rules.at(0).pool == "ice");
    Rows rows(*machine.table);
    CHECK(list_moves(rows, {}, machine.asker()).code() == Code::denied);
  }

  TEST_CASE("moves: an order finds the versions of the keys below its path") {
    MovingMachine machine;
    REQUIRE(machine.set_versioning(Versioning::enabled) == Code::ok);
    MovingMachine::Wanted wanted;
    for (const char* key : {"a/k", "a/k", "a/gone/k"}) wanted[machine.write_key(key)] = "cold";
    REQUIRE(machine.erase("a/gone/k") == Code::ok);
    machine.write_key("ab");
    machine.age();
    CHECK(machine.by_order({machine.path("a"), "cold"}) == wanted);
    CHECK(machine.by_order({"/", "cold"}).size() == 4);
  }

  TEST_CASE("moves: the last transition that is due wins, and nothing moves up") {
    MovingMachine machine;
    REQUIRE(machine.set_versioning(Versioning::enabled) == Code::ok);
    const ObjectId oldest = machine.write_key("k");
    machine.write_key("k");
    const ObjectId latest = machine.write_key("k");
    machine.move(machine.write_key("k-deep"), "ice");
    machine.write_key("other");
    LifecycleRule rule{.enabled = true, .filter = {"k"}};
    rule.transitions = {{.days = 20, .pool = "ice"},
                        {.days = 10, .pool = "cold"},
                        {.former = true, .days = 3, .kept = 1, .pool = "ice"}};
    const BucketDocuments documents = {{document::kLifecycle, encode(Lifecycle{{rule}})}};
    machine.must(
        machine.ask(ChangeBucket{machine.bucket, BucketAction::set_documents, {}, documents}));
    using Wanted = MovingMachine::Wanted;
    CHECK(machine.by_transitions(2).empty());
    CHECK(machine.by_transitions(5) == Wanted{{oldest, "ice"}});
    CHECK(machine.by_transitions(12) == Wanted{{oldest, "ice"}, {latest, "cold"}});
    CHECK(machine.by_transitions(22) == Wanted{{oldest, "ice"}, {latest, "ice"}});
  }

  TEST_CASE("moves: a key tells its class, and only a copy of that class shares its bytes") {
    MovingMachine machine;
    machine.move(machine.write_key("moved"), "cold");
    PutKey tiny = machine.put_of("tiny", "x");
    tiny.pool = "ice";
    machine.must(machine.ask(tiny));
    machine.write_key("usual");
    BucketMachine::Words pools;
    for (const KeyEntry& entry : machine.pages({machine.bucket})) pools.push_back(entry.pool);
    CHECK(pools == BucketMachine::Words{"cold", "ice", ""});
    CHECK(machine.read(machine.name("tiny")) == "x");

    PutKey copy = machine.copy_of(machine.name("moved"), "copy", {0, 7});
    CHECK(machine.reason(machine.ask(copy)) == "pool");
    copy.pool = "cold";
    machine.must(machine.ask(copy));
    tiny.pool = "safe";
    CHECK(machine.reason(machine.ask(tiny)) == "pool");
    machine.must(machine.ask(SetAttributes{machine.bucket, true, "cold"}));
    CHECK(machine.view(machine.name("copy"))->entry.pool.empty());
    CHECK(storage_class_of("cold-2") == "COLD_2");
    machine.age();
  }
}

}  // namespace dfs
