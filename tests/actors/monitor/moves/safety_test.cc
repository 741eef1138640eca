// A file is as safe as its directory says: copies, renames, and moves of shared content.
#include <doctest/doctest.h>

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/moves/move_queue.h"
#include "actors/monitor/moves/move_walk.h"
#include "actors/monitor/moves/operations.h"
#include "messages/cluster/vault.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

// /one has a pool with one copy, and so has /secret. All else has the default pool with two.
struct SafetyMachine : BucketMachine {
  // What the mover would do.
  struct Plan {
    std::set<ObjectId> moves;
    std::set<Ino> rewrites;
    bool keeps_shared = false;
    bool waits = false;
    size_t search_steps = 0;
    bool is_empty() const { return moves.empty() && rewrites.empty(); }
  };

  explicit SafetyMachine(uint32_t level = kSafeDefaultsLevel) : BucketMachine(level) {
    REQUIRE(machine.cluster().pool(0).replicas == 2);
    for (const std::string pool : {"one", "secret"}) {
      SetPool request{pool, true, 1, 1, 1, pool == "secret"};
      if (request.encrypted) request.kept = {7, Blob{std::string(kKeyBytes, 'k')}};
      must(ask(request));
      must(tell(SetGroups{{{group_of(pool), {1}}}}));
      give_pool("/" + pool, pool);
    }
    must(make_dir("/keep"));
    must(make_dir("/other"));
  }
  void give_pool(const std::string& at, const std::string& pool) {
    must(make_dir(at, true));
    must(ask(SetAttributes{.path = at, .set_pool = true, .pool = pool}));
  }
  PoolId id_of(const std::string& pool) { return machine.cluster().pool_named(pool)->id; }
  GroupId group_of(const std::string& pool) {
    return std::ranges::find(machine.cluster().map().groups, id_of(pool), &GroupView::pool)->group;
  }
  ObjectId add_file(const std::string& at, const std::string& pool = "default") {
    must(make_dir(at.substr(0, at.rfind('/')), true));
    must(put_block(at, group_of(pool), {1}));
    return must(stat(at)).object;
  }
  Ino ino_of(const std::string& at) { return must(stat(at)).ino; }
  void link(const std::string& from, const std::string& to) {
    must(ask(AddName{{kRootIno, from}, {kRootIno, to}}));
  }
  Result<CommitWritesReply> copy_range(const std::string& from, const std::string& to,
                                       uint64_t length) {
    must(put(to, ""));
    must(tell(BeginNameIndex()));
    return ask(CommitWrites{.file = {kRootIno, to},
                            .edit = Edit::copy,
                            .ranges = {{0, length}},
                            .source = ino_of(from)});
  }
  Following following(const std::string& at) {
    Rows rows(*table);
    return must(get_following(rows, {at}, asker()));
  }

  Plan plan(std::vector<MoveWalk> walks, std::vector<ColdFile> files = {}) {
    Rows rows(*table);
    MoveQueue queue(false);
    queue.add(std::move(files));
    for (MoveWalk& walk : walks) {
      while (!walk.has_ended()) queue.add(must(walk.next_page(rows)));
    }
    while (queue.has_files()) REQUIRE(queue.examine(rows, machine.cluster()).ok());
    Plan found;
    for (; queue.must_search(true); ++found.search_steps) {
      if (queue.take_objects_to_hold().empty()) REQUIRE(queue.search(rows).ok());
    }
    for (MoveBatch batch; !(batch = queue.take(true)).items.empty();) {
      for (const MoveBatch::Item& item : batch.items) found.moves.insert(item.move.object);
    }
    while (const std::optional<FileMove> file = queue.take_file()) found.rewrites.insert(file->ino);
    found.keeps_shared = queue.has_kept_shared();
    found.waits = queue.has_met_hold();
    return found;
  }
  Plan by_order(const std::string& at, const std::string& pool = {}) {
    const std::string key = keys::move_order(must(ask(MovePath{at, pool})).receipt.index);
    return plan({MoveWalk(must(Rows(*table).require<MoveOrderRow>(key)))});
  }
  std::map<Ino, FollowRow> marks() {
    Rows rows(*table);
    std::map<Ino, FollowRow> all;
    for (const std::string& key : must(rows.first_keys(keys::kFollows, 100))) {
      all[read_u64(key, key.size() - sizeof(Ino))] = must(rows.require<FollowRow>(key));
    }
    return all;
  }
  Plan by_marks() {
    std::vector<MoveWalk> walks;
    for (const auto& [ino, row] : marks()) walks.emplace_back(ino, row);
    return plan(std::move(walks));
  }
  void end_marks() {
    for (const auto& [ino, row] : marks()) must(tell(EndFollowing{{{ino, row.since}}}));
  }
};

using Objects = std::set<ObjectId>;

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("safety: each kind of copy shares content only inside of its pool") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/one/f", "one");
    REQUIRE(m.create_snapshot("s", "/one") == Code::ok);
    for (const std::string to : {"/keep/f", "/secret/f"}) {
      CHECK(m.reason(m.copy("/one/f", to)) == "pool");
      CHECK(m.copy("/one/f", to).error().cause["from"] == "/one/f");
      CHECK(m.reason(m.copy("/one/f", to, {.snapshot = "s"})) == "pool");
      CHECK(m.reason(m.ask(CopyFiles{{{"/one/f", "/one/g"}, {"/one/f", to}}})) == "pool");
      CHECK(m.reason(m.copy_range("/one/f", to, kBlockBytesMin)) == "pool");
      CHECK(m.reason(m.copy_range("/one/f", to, 100)) == "pool");
    }
    m.must(m.copy("/one/f", "/one/g"));
    CHECK(m.must(m.stat("/one/g")).object == id);
    m.must(m.copy_range("/one/f", "/one/h", 100));

    m.give_pool(m.path("thin"), "one");
    const KeyName source = m.write("source", "content");
    CHECK(m.reason(m.ask(m.copy_of(source, "thin/copy", {0, 7}))) == "pool");
    PutKey part = m.copy_of(source, "thin/copy", {1, 5});
    part.upload = m.must(m.ask(BeginUpload{part.name})).entry.version;
    part.part = 1;
    CHECK(m.reason(m.ask(part)) == "pool");
    m.must(m.ask(m.copy_of(source, "copy", {0, 7})));
    CHECK(m.marks().empty());
  }

  TEST_CASE("safety: a small part of an upload waits for a pack in the pool of its key") {
    SafetyMachine m;
    m.must(m.ask(StartPacking()));
    m.give_pool(m.path("thin"), "one");
    const std::string bytes(2 * kTinyBytesMax, 'x');
    CommitFile small = m.content("thin/k", "");
    small.size = bytes.size();
    small.crc32c = crc32c(bytes);
    small.content.bytes = bytes;
    m.must(m.ask(m.upload("thin/k",
                          {{.name = m.name("thin/k"), .etag = m.etag(bytes), .stored = {small}}})));
    const auto file = m.must(Rows(*m.table).require<InodeRow>(keys::inode(m.ino_of(small.path))));
    CHECK(m.object(file.slices.front().object)->pool == m.id_of("one"));
  }

  TEST_CASE("safety: a copy shares no object that a move holds") {
    SafetyMachine m;
    m.must(m.tell(HoldObjects{{m.add_file("/keep/f")}}));
    CHECK(m.reason(m.copy("/keep/f", "/other/f")) == "pool");
    m.must(m.tell(ReleaseObjects()));
    m.must(m.copy("/keep/f", "/other/f"));
  }

  TEST_CASE("safety: a copy of content from before the compression is compressed afterwards") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/keep/f");
    SetPool change{kDefaultPool};
    change.compress = PoolSwitch::on;
    m.must(m.ask(change));
    m.must(m.copy("/keep/f", "/keep/g"));
    CHECK(m.marks().at(m.ino_of("/keep/g")).compresses);
    m.end_marks();
    m.must(m.tell(NoteIncompressible{id}));
    m.must(m.copy("/keep/f", "/keep/h"));
    CHECK(m.marks().empty());
  }

  TEST_CASE("safety: a rename or a link into a safer pool makes the content follow") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/one/d/e/f", "one");
    const ObjectId stays = m.add_file("/one/d/own/f", "one");
    m.give_pool("/one/d/own", "one");
    std::string now = "/keep/f";
    SUBCASE("a file") {
      REQUIRE(m.rename("/one/d/e/f", now) == Code::ok);
    }
    SUBCASE("a link") {
      m.link("/one/d/e/f", now);
    }
    SUBCASE("a tree") {
      REQUIRE(m.rename("/one/d", "/keep/d") == Code::ok);
      now = "/keep/d/e/f";
      CHECK(m.following("/keep/d/own/f").pool.empty());
    }
    SUBCASE("a tree that leaves the tree before the walk has seen it") {
      REQUIRE(m.rename("/one/d", "/keep/d") == Code::ok);
      REQUIRE(m.rename("/keep/d/e", "/other/e") == Code::ok);
      now = "/other/e/f";
    }
    SUBCASE("an exchange") {
      m.add_file(now);
      m.must(m.ask(
          MoveName{.from = {kRootIno, now}, .to = {kRootIno, "/one/d/e/f"}, .exchange = true}));
    }
    CHECK(m.following(now).pool == "default");
    CHECK(m.following(now).copies == 2);
    CHECK(m.by_marks().moves == Objects{id});
    CHECK(m.lives(stays));
    m.end_marks();
    CHECK_FALSE(m.following(now).any);
  }

  TEST_CASE("safety: a rename into a pool that is no safer moves nothing") {
    SafetyMachine m;
    m.add_file("/keep/d/f");
    REQUIRE(m.rename("/keep/d", "/other/d") == Code::ok);
    REQUIRE(m.rename("/other/d/f", "/one/f") == Code::ok);
    REQUIRE(m.rename("/one/f", "/keep/f") == Code::ok);
    CHECK(m.marks().empty());
  }

  TEST_CASE("safety: the vault and encryption make a pool safer too") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/one/f", "one");
    SUBCASE("encryption") {
      REQUIRE(m.rename("/one/f", "/secret/f") == Code::ok);
      CHECK(m.following("/secret/f").lacks_encryption);
      CHECK(m.by_marks().moves.empty());
      CHECK(m.by_marks().rewrites == std::set{m.ino_of("/secret/f")});
    }
    SUBCASE("the vault") {
      m.must(m.ask(SetPool{"saved", true, 1, 1, 1}));
      m.give_pool("/saved", "saved");
      m.must(m.ask(SetPoolVault{"one", true}));
      REQUIRE(m.rename("/one/f", "/saved/f") == Code::ok);
      CHECK(m.following("/saved/f").lacks_vault);
      CHECK(m.by_marks().moves == Objects{id});
    }
  }

  TEST_CASE("safety: among the names of a file, the vault counts more than copies") {
    SafetyMachine m;
    m.must(m.ask(SetPoolVault{"default", true}));
    SUBCASE("a link takes no file out of the vault") {
      m.add_file("/one/f", "one");
      m.link("/one/f", "/keep/f");
      CHECK(m.by_marks().is_empty());
    }
    SUBCASE("a link brings a file into the vault") {
      const ObjectId id = m.add_file("/keep/f");
      m.link("/keep/f", "/one/f");
      CHECK(m.following("/one/f").lacks_vault);
      CHECK(m.by_marks().moves == Objects{id});
    }
  }

  TEST_CASE("safety: an upload follows if it was planned for a less safe pool") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/keep/f", "one");
    CHECK(m.by_marks().moves == Objects{id});
  }

  TEST_CASE("safety: a mark stays if its file has been marked again") {
    SafetyMachine m;
    m.add_file("/one/d/f", "one");
    REQUIRE(m.rename("/one/d", "/keep/d") == Code::ok);
    const auto [ino, seen] = *m.marks().begin();
    REQUIRE(m.rename("/keep/d", "/one/d") == Code::ok);
    REQUIRE(m.rename("/one/d", "/keep/d") == Code::ok);
    m.must(m.tell(EndFollowing{{{ino, seen.since}}}));
    CHECK(m.marks().contains(ino));
  }

  TEST_CASE("safety: a file that arrives during a move to a less safe pool follows after it") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/keep/f");
    m.must(m.tell(HoldObjects{{id}}));
    m.link("/keep/f", "/other/f");
    CHECK(m.by_marks().waits);
  }

  TEST_CASE("safety: what an earlier release has shared wrongly follows after the upgrade") {
    SafetyMachine m(kSafeDefaultsLevel - 1);
    const ObjectId thin = m.add_file("/one/f", "one");
    m.must(m.copy("/one/f", "/keep/f"));
    m.add_file("/keep/thesis");
    m.must(m.copy("/keep/thesis", "/one/trial"));
    CHECK(m.marks().empty());
    m.raise_level(kSafeDefaultsLevel);
    CHECK(m.following("/keep/f").copies == 2);
    CHECK(m.by_marks().moves == Objects{thin});
    const SafetyMachine::Plan plan = m.by_order("/one");
    CHECK(plan.moves.empty());
    CHECK(plan.rewrites == std::set{m.ino_of("/one/trial")});
  }

  TEST_CASE("safety: an object that another file needs stays, and the file gets its own") {
    SafetyMachine m;
    m.add_file("/keep/f");
    m.must(m.copy("/keep/f", "/other/f"));
    SUBCASE("a copy") {}
    SUBCASE("a removed file in history") {
      REQUIRE(m.remove("/keep/f") == Code::ok);
    }
    SUBCASE("a range") {
      m.must(m.copy_range("/keep/f", "/keep/range", 100));
      REQUIRE(m.remove("/keep/f") == Code::ok);
      m.age();
    }
    SUBCASE("a version of a key") {
      REQUIRE(m.set_versioning(Versioning::enabled) == Code::ok);
      REQUIRE(m.rename("/keep/f", m.path("k")) == Code::ok);
      m.write("k", "the next version");
      m.age();
    }
    SUBCASE("a snapshot of the place that the file has left") {
      REQUIRE(m.create_snapshot("s", "/keep") == Code::ok);
      REQUIRE(m.rename("/keep/f", "/other/f") == Code::ok);
      m.age();
    }
    SUBCASE("a snapshot of the place that its directory has left") {
      REQUIRE(m.remove("/keep/f") == Code::ok);
      REQUIRE(m.rename("/other", "/keep/d") == Code::ok);
      REQUIRE(m.create_snapshot("s", "/keep") == Code::ok);
      REQUIRE(m.rename("/keep/d", "/other") == Code::ok);
      m.age();
    }
    const SafetyMachine::Plan plan = m.by_order("/other", "one");
    CHECK(plan.moves.empty());
    CHECK(plan.rewrites == std::set{m.ino_of("/other/f")});
    CHECK_FALSE(plan.keeps_shared);
  }

  TEST_CASE("safety: a file stays while one of its names asks for a safer pool") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/keep/f");
    m.link("/keep/f", "/one/f");
    for (const std::string at : {"/one", "/one/f", "/"}) {
      const SafetyMachine::Plan plan = m.by_order(at, at == "/one/f" ? "one" : "");
      CHECK(plan.is_empty());
      CHECK(plan.keeps_shared);
    }
    CHECK(m.by_order("/", "one").moves == Objects{id});
  }

  TEST_CASE("safety: an object moves with all files and versions for which the move is meant") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/keep/d/f");
    m.must(m.copy("/keep/d/f", "/keep/d/g"));
    m.link("/keep/d/f", "/keep/d/h");
    REQUIRE(m.create_snapshot("all", "/") == Code::ok);
    REQUIRE(m.remove("/keep/d/g") == Code::ok);
    const SafetyMachine::Plan plan = m.by_order("/keep/d", "one");
    CHECK(plan.moves == Objects{id});
    CHECK(plan.rewrites.empty());
  }

  TEST_CASE("safety: a transition takes no copy from another key") {
    SafetyMachine m;
    const KeyName source = m.as(m.kOwner).write("kept", "content");
    m.must(m.ask(m.copy_of(source, "old/copy", {0, 7})));
    m.must(m.ask(
        m.upload("old/parts", {m.put_of("old/parts", "first"), m.put_of("old/parts", "second")})));
    LifecycleRule rule{.id = "rule", .enabled = true};
    rule.filter.prefix = "old/";
    rule.transitions.push_back({.days = 1, .storage_class = "ONE", .pool = "one"});
    ChangeBucket change{m.bucket, BucketAction::set_documents};
    change.documents[document::kLifecycle] = encode(Lifecycle{{rule}});
    m.must(m.ask(change));
    m.who.reset();
    SUBCASE("the parts are in a removed tree") {}
    SUBCASE("the parts are in history") {
      m.prune();
    }
    Rows rows(*m.table);
    ExpiryPass pass = ExpiryPass::for_transitions();
    while (!pass.has_ended()) m.must(pass.next_page(rows, {m.time_ms + 3 * m.kDayMs}));
    const SafetyMachine::Plan plan = m.plan({}, pass.take_cold_files());
    CHECK(plan.moves == Objects{m.next_object - 2, m.next_object - 1});
    CHECK(plan.rewrites == std::set{m.ino_of(m.path("old/copy"))});
  }

  TEST_CASE("safety: only shared content makes a move read all files, a few at a time") {
    SafetyMachine m;
    const ObjectId id = m.add_file("/keep/f");
    for (size_t i = 0; i < 3 * SharerSearch::kStepRows; ++i) {
      m.must(m.put("/other/" + std::to_string(i), ""));
    }
    const SafetyMachine::Plan alone = m.by_order("/keep", "one");
    CHECK(alone.moves == Objects{id});
    CHECK(alone.search_steps <= 2);
    m.must(m.copy("/keep/f", "/other/last"));
    const SafetyMachine::Plan shared = m.by_order("/keep", "one");
    CHECK(shared.moves.empty());
    CHECK(shared.search_steps > 4);
  }
}

}  // namespace dfs
