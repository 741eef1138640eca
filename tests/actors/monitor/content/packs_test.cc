// Small objects on their way into packs, and out of them.
#include <doctest/doctest.h>

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/jobs/pack_draft.h"
#include "actors/monitor/packing/small_load.h"
#include "actors/monitor/rows/move_rows.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/past_walk.h"
#include "tests/sim/mounts/audit.h"

namespace dfs {
namespace {

constexpr size_t kMember = 1000;

// It plays the packer and the storage nodes.
struct PackingMachine : Past {
  explicit PackingMachine(bool on = true, uint32_t level = kPacksLevel) {
    REQUIRE(tell(ChangeMembers{{Member{1, "", "", ""}}, 1, level}).ok());
    if (on) REQUIRE(ask(StartPacking{}).ok());
  }
  SmallLoad load(std::optional<uint64_t> room = {}) {
    Rows rows(*table);
    return {*packing_of(rows), budget, room};
  }
  Packing state() { return load().counts(); }
  void put_files(const std::string& names) {
    for (const char name : names) REQUIRE(put({'/', name}, std::string(kMember, name)).ok());
  }
  PackDraft waiting(int64_t due_ms = INT64_MAX) {
    Rows rows(*table);
    ObjectId next = 0;
    PackDraft draft = *draft_of_waiting(rows, 0, next, due_ms, {});
    next = 0;
    const uint64_t evicted = *load().bytes_to_evict(rows, 0, UINT64_MAX);
    REQUIRE(add_residents(rows, draft, next, {due_ms, evicted}, {}).ok());
    refresh_paths(rows, draft);
    return draft;
  }
  PackDraft marked() {
    Rows rows(*table);
    ObjectId next = 0;
    PackDraft draft;
    const Result<Rewrites> found = packs_to_rewrite(rows, next, {});
    for (const OldPack& old : found->packs) {
      REQUIRE(add_members(draft, old, *key_of_pack(rows, old.id, {}), nodes[old.id]));
    }
    return draft;
  }
  StoredPack upload(const std::vector<PackItem>& items, std::vector<uint64_t>& offsets) {
    const ObjectId id = tell<ObjectRange>(ReserveObjects{1})->first;
    const std::string key(kKeyBytes, static_cast<char>(id));
    SealedPack sealed = seal_pack(key, items, format);
    offsets = sealed.offsets;
    nodes[id] = sealed.bytes;
    return {{Layout{id, kPackBytesMax, {target}, {}}, {{target, group(target).epoch, writers}}},
            sealed.bytes.size(),
            0,
            Blob{key},
            sealed.framed,
            format == PackFormat::compressed};
  }
  Result<ObjectId> try_to_store(PackDraft draft) {
    std::vector<uint64_t> offsets;
    const StoredPack pack = upload(draft.items, offsets);
    for (size_t i = 0; i < offsets.size(); ++i) draft.moves[i].pack_offset = offsets[i];
    DFS_CHECK(tell(PackObjects{pack, draft.moves, draft.changes_pool}));
    return pack.object.layout.object;
  }
  ObjectId store(PackDraft draft) {
    const Result<ObjectId> pack = try_to_store(std::move(draft));
    REQUIRE(pack.ok());
    return *pack;
  }
  // The next packs go into this new pool.
  PoolId add_pool(const std::string& name) {
    const PoolId pool = ask(SetPool{name, true, 1, 1, 1})->id;
    target = std::ranges::find(machine.cluster().map().groups, pool, &GroupView::pool)->group;
    REQUIRE(tell(SetGroups{{{target, {1}}}}).ok());
    return pool;
  }
  ObjectId member_of(const std::string& path) {
    return Rows(*table).require<InodeRow>(keys::inode(stat(path)->ino))->slices.at(0).object;
  }
  void move_member(const std::string& path) {
    Rows rows(*table);
    const OldPack old = packs_of_members(rows, {member_of(path)})->at(0);
    PackDraft draft{.changes_pool = true};
    REQUIRE(add_members(draft, old, *key_of_pack(rows, old.id, {}), nodes[old.id]));
    store(std::move(draft));
  }
  CommitPack commit_of(const std::string& names) {
    std::vector<PackItem> items;
    for (const char name : names) items.push_back({{}, std::string(kMember, name)});
    std::vector<uint64_t> offsets;
    CommitPack commit{upload(items, offsets)};
    for (size_t i = 0; i < names.size(); ++i) {
      commit.files.push_back({{'/', names[i]}, offsets[i], kMember});
    }
    return commit;
  }
  SliceView slice_of(const std::string& path, Moment at = {}) {
    Rows now(*table);
    PastRows then(*table, at, index);
    const ReadSlices request{.file = {kRootIno, path}, .range = {0, kMember}, .packs = true};
    const Result<SliceList> list =
        read_slices(at.is_now() ? now : then, machine.cluster(), request, asker(), {});
    REQUIRE(list.ok());
    REQUIRE(list->slices.size() == 1);
    return list->slices.front();
  }
  Result<std::string> open_in_pack(const SliceView& slice) {
    const FileRange range = slice.member.stored();
    return open_member(slice.member, nodes[slice.object].substr(range.offset, range.length));
  }

  std::map<ObjectId, std::string> nodes;
  uint64_t budget = 0;  // for resident objects
  GroupId target = 0;
  PackFormat format = PackFormat::plain;
  std::vector<NodeId> writers = {1};
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("packs: content above 512 bytes waits for a pack, and its move changes no file") {
    PackingMachine machine;
    REQUIRE(machine.ask(OpenMount{}).ok());  // from now on, an inode knows its name
    REQUIRE(machine.put("/tiny", std::string(kTinyBytesMax, 't')).ok());
    CHECK(machine.state().waiting == 0);
    REQUIRE(machine.put("/least", std::string(kTinyBytesMax + 1, 'l')).ok());
    machine.put_files("a");
    CHECK(machine.state().waiting_bytes == kTinyBytesMax + 1 + kMember);
    CHECK(machine.waiting(machine.time_ms - 2000).moves.empty());
    REQUIRE(machine.rename("/a", "/renamed") == Code::ok);
    const InodeInfo before = *machine.stat("/renamed");
    const Moment earlier{machine.index};

    const ObjectId pack = machine.store(machine.waiting());
    CHECK(machine.state().waiting == 0);
    CHECK(machine.state().members == 2);
    CHECK(encode(*machine.stat("/renamed")) == encode(before));
    CHECK(*machine.open_in_pack(machine.slice_of("/renamed")) == std::string(kMember, 'a'));
    CHECK(machine.slice_of("/renamed", earlier).object == pack);
    const auto table =
        open_table(std::string(kKeyBytes, static_cast<char>(pack)), machine.nodes[pack]);
    CHECK(table->back().entry.path == "/renamed");
  }

  TEST_CASE("packs: a waiting row has the fields of 0.3.0, so an old log gives the same hash") {
    PackingMachine test;
    test.put_files("a");
    std::string row;
    const auto take = [&](std::string_view, std::string_view value) {
      row = value;
      return false;
    };
    const std::string prefix = keys::waiting_in(0);
    REQUIRE(Rows(*test.table).scan(prefix, after_prefix(prefix), take).ok());
    CHECK(row.starts_with("\x81\xa5\x65ntry\x87"));  // "entry" is a map of seven fields
  }

  TEST_CASE("packs: the key of one member opens neither its neighbour nor the table") {
    PackingMachine machine;
    REQUIRE(machine.ask(machine.commit_of("ab")).ok());
    const SliceView mine = machine.slice_of("/a");
    SliceView other = machine.slice_of("/b");
    CHECK(*machine.open_in_pack(other) == std::string(kMember, 'b'));
    other.member.key = mine.member.key;
    CHECK(machine.open_in_pack(other).code() == Code::corrupt);
    other.member = member_at(mine.member.key.bytes, other.member.offset, kMember);
    CHECK(machine.open_in_pack(other).code() == Code::corrupt);
    CHECK_FALSE(open_table(mine.member.key.bytes, machine.nodes[mine.object]).ok());
    CHECK(machine.nodes[mine.object].find(std::string(16, 'b')) == std::string::npos);
  }

  TEST_CASE("packs: a half-dead pack is rewritten, and a pack dies with its last member") {
    PackingMachine machine;
    REQUIRE(machine.ask(machine.commit_of("abcd")).ok());
    const ObjectId first = machine.slice_of("/a").object;
    REQUIRE(machine.remove("/a") == Code::ok);
    machine.expire_all();
    CHECK(machine.state().to_rewrite == 0);
    REQUIRE(machine.remove("/c") == Code::ok);
    CHECK(machine.state().members == 3);  // history needs it
    machine.expire_all();
    CHECK(machine.state().to_rewrite == 1);

    CHECK(machine.store(machine.marked()) != first);
    CHECK(machine.state().to_rewrite == 0);
    CHECK(machine.live() == 1);
    CHECK(*machine.open_in_pack(machine.slice_of("/d")) == std::string(kMember, 'd'));
    REQUIRE(machine.remove("/b") == Code::ok);
    REQUIRE(machine.remove("/d") == Code::ok);
    machine.expire_all();
    CHECK(machine.live() == 0);
    CHECK(encode(machine.state()) == encode(Packing{.on = true, .searching = true}));
  }

  TEST_CASE("packs: history forget marks a pack that is almost full") {
    PackingMachine machine;
    REQUIRE(machine.ask(machine.commit_of("abcd")).ok());
    REQUIRE(machine.remove("/a") == Code::ok);
    REQUIRE(machine.ask(ForgetHistory{"/a"}).ok());
    CHECK(machine.state().to_rewrite == 1);
    CHECK(machine.marked().moves.size() == 3);
  }

  TEST_CASE("packs: history forget also marks the packs that a member has moved out of") {
    PackingMachine machine(true, kServersLevel);
    REQUIRE(machine.ask(machine.commit_of("abcd")).ok());
    machine.add_pool("cold");
    machine.move_member("/a");
    machine.add_pool("ice");
    machine.move_member("/a");
    CHECK(machine.state().to_rewrite == 0);
    REQUIRE(machine.remove("/a") == Code::ok);
    REQUIRE(machine.ask(ForgetHistory{"/a"}).ok());
    CHECK(machine.state().to_rewrite == 1);
    CHECK(machine.marked().moves.size() == 3);
  }

  TEST_CASE("packs: a row names four former packs; the packer rewrites an earlier one at once") {
    PackingMachine machine(true, kServersLevel);
    REQUIRE(machine.ask(machine.commit_of("abcd")).ok());
    for (int moves = 1; moves <= 5; ++moves) {
      machine.add_pool("pool" + std::to_string(moves));
      machine.move_member("/a");
      CHECK(machine.state().to_rewrite == (moves == 5 ? 1 : 0));
    }
  }

  TEST_CASE("packs: the packer frees old bytes only for a pack with all copies") {
    PackingMachine machine(true, kServersLevel);
    machine.join('2', "tcp://host:2");
    REQUIRE(machine.tell(SetGroups{{{0, {1, 2}}}}).ok());
    REQUIRE(machine.ask(machine.commit_of("abcd")).ok());  // a user's own write needs one copy
    REQUIRE(machine.remove("/a") == Code::ok);
    REQUIRE(machine.ask(ForgetHistory{"/a"}).ok());
    machine.put_files("e");
    CHECK(machine.try_to_store(machine.marked()).code() == Code::stale_map);
    CHECK(machine.try_to_store(machine.waiting()).code() == Code::stale_map);
    CHECK(machine.state().to_rewrite + machine.state().waiting == 2);
    machine.writers = {1, 2};
    machine.store(machine.marked());
    machine.store(machine.waiting());
    CHECK(machine.state().to_rewrite + machine.state().waiting == 0);
  }

  TEST_CASE("packs: a rewrite takes the packs of its pool that fit into the room") {
    PackingMachine machine(true, kServersLevel);
    REQUIRE(machine.ask(machine.commit_of("abcdef")).ok());
    REQUIRE(machine.ask(machine.commit_of("gh")).ok());
    REQUIRE(machine.ask(machine.commit_of("ij")).ok());
    for (const char* path : {"/a", "/g", "/i"}) REQUIRE(machine.remove(path) == Code::ok);
    REQUIRE(machine.ask(ForgetHistory{"/"}).ok());
    Rows rows(*machine.table);
    ObjectId next = 0;
    CHECK(packs_to_rewrite(rows, next, {.pool = 1})->packs.empty());
    next = 0;
    CHECK(packs_to_rewrite(rows, next, {})->packs.size() == 3);
    next = 0;
    const Rewrites first = *packs_to_rewrite(rows, next, {.room = 2 * kMember});
    CHECK((first.packs.size() == 1 && first.too_large && first.more));
    const Rewrites second = *packs_to_rewrite(rows, next, {.room = 2 * kMember});
    CHECK((second.packs.size() == 1 && !second.too_large && !second.more));
  }

  TEST_CASE("packs: each pool has its own count of waiting bytes") {
    PackingMachine machine(true, kServersLevel);
    const auto backlog = [&](PoolId pool) { return machine.load().waiting_bytes_of(pool); };
    machine.put_files("abc");
    const PoolId cold = machine.add_pool("cold");
    REQUIRE(machine.tell(BeginMoves{{{machine.member_of("/a"), cold}}}).ok());
    CHECK(backlog(0) == 2 * kMember);
    CHECK(backlog(cold) == kMember);
    machine.target = 0;
    machine.store(machine.waiting());
    CHECK(backlog(0) == 0);
    CHECK(machine.state().waiting_bytes == kMember);
  }

  TEST_CASE("packs: files of up to 4 KiB are resident, and the oldest go beyond the budget") {
    PackingMachine machine(true, kServersLevel);
    machine.budget = 8 * kMember;
    REQUIRE(machine.put("/larger", std::string(kResidentBytesMax + 1, 'l')).ok());
    machine.put_files("abcdefgh");
    CHECK(machine.state().waiting == 1);
    CHECK(machine.state().resident == 8);
    machine.store(machine.waiting());
    CHECK(machine.waiting().moves.empty());

    machine.put_files("i");
    CHECK(machine.state().waiting_bytes == kMember);
    CHECK(machine.waiting(machine.time_ms - 60'000).moves.empty());
    machine.store(machine.waiting());
    CHECK(machine.state().resident == 7);  // an eighth of the budget is free again
    CHECK(*machine.open_in_pack(machine.slice_of("/b")) == std::string(kMember, 'b'));
    CHECK(machine.slice_of("/c").bytes.bytes == std::string(kMember, 'c'));
    REQUIRE(machine.put("/largest", std::string(kResidentBytesMax, 'l')).ok());
    machine.budget = UINT64_MAX;
    CHECK(machine.state().resident == 8);
    CHECK(sim::audit(*machine.table) == "");
  }

  TEST_CASE("packs: resident files take at most a quarter of the room of the heads") {
    PackingMachine machine(true, kServersLevel);
    machine.budget = 1 << 30;
    machine.put_files("abcd");
    CHECK(machine.load(12 * kMember).waiting_bytes() == 0);
    CHECK(machine.load(4 * kMember).waiting_bytes() == 2 * kMember);
    CHECK(machine.load(0).waiting_bytes() == 3 * kMember);
  }

  TEST_CASE("packs: the pool with the oldest resident files packs first, unless it is stuck") {
    PackingMachine machine(true, kServersLevel);
    machine.put_files("abc");
    const PoolId other = machine.add_pool("other");
    REQUIRE(machine.ask(SetAttributes{.path = "/", .set_pool = true, .pool = "other"}).ok());
    machine.put_files("de");
    Rows rows(*machine.table);
    machine.budget = 4 * kMember;
    CHECK(*machine.load().bytes_to_evict(rows, 0, UINT64_MAX) >= kMember);
    CHECK(*machine.load().bytes_to_evict(rows, other, UINT64_MAX) == 0);
    CHECK(*machine.load().bytes_to_evict(rows, other, kMember) >= kMember);
    machine.budget = 0;
    CHECK(*machine.load().bytes_to_evict(rows, other, UINT64_MAX) == 2 * kMember);
  }

  TEST_CASE("packs: a resident file keeps its pool from retiring, and a move packs it") {
    PackingMachine machine(true, kServersLevel);
    machine.budget = 1 << 30;
    const PoolId old = machine.add_pool("old");
    REQUIRE(machine.ask(SetAttributes{.path = "/", .set_pool = true, .pool = "old"}).ok());
    machine.put_files("a");
    const ObjectId id = machine.member_of("/a");
    Rows rows(*machine.table);
    CHECK(*pool_of_object(rows, id, *machine.object(id)) == old);
    REQUIRE(machine.tell(BeginMoves{{{id, 0}}}).ok());
    CHECK(machine.state().resident == 0);
    CHECK(machine.waiting().moves.size() == 1);
    CHECK(sim::audit(*machine.table) == "");
  }

  TEST_CASE("packs: sixteen tiny packs become one, also those of an earlier release") {
    PackingMachine machine;
    const auto to_merge = [&](RewriteChoice choice = {}) {
      Rows rows(*machine.table);
      return *packs_to_merge(rows, choice);
    };
    for (char name = 'a'; name < 'a' + char{kMergedPacksMin} - 1; ++name) {
      REQUIRE(machine.ask(machine.commit_of({name})).ok());
    }
    REQUIRE(machine.tell(ChangeMembers{{Member{1, "", "", ""}}, 1, kServersLevel}).ok());
    CHECK(to_merge().empty());
    REQUIRE(machine.ask(machine.commit_of("z")).ok());
    CHECK(to_merge({.due_ms = machine.time_ms - 1}).empty());
    CHECK(to_merge({.pool = 1}).empty());
    CHECK(to_merge({.room = 4 * kMember}).size() == 3);
    Rows rows(*machine.table);
    PackDraft draft;
    for (const OldPack& old : to_merge()) {
      REQUIRE(add_members(draft, old, *key_of_pack(rows, old.id, {}), machine.nodes[old.id]));
    }
    machine.store(std::move(draft));
    CHECK(machine.state().packs == 1);
    CHECK(to_merge().empty());
    CHECK(*machine.open_in_pack(machine.slice_of("/c")) == std::string(kMember, 'c'));
    CHECK(sim::audit(*machine.table) == "");
  }

  TEST_CASE("packs: a member that dies or moves during the copy stays out of the new pack") {
    PackingMachine machine;
    machine.put_files("abcd");
    const PackDraft draft = machine.waiting();
    REQUIRE(machine.remove("/b") == Code::ok);
    machine.expire_all();
    const ObjectId pack = machine.store(draft);
    CHECK(machine.state().members == 3);
    CHECK(machine.state().to_rewrite == 1);
    machine.store(draft);  // of a leader that was deposed
    CHECK(machine.state().packs == 1);
    CHECK(machine.live() == 1);
    CHECK(machine.slice_of("/a").object == pack);
  }

  TEST_CASE("packs: a member takes the format of each new pack, and keeps its size") {
    PackingMachine machine(true, kFencingLevel);
    REQUIRE(machine.ask(machine.commit_of("ab")).ok());
    for (const bool compress : {true, false}) {
      const auto fits = [&] {
        Rows rows(*machine.table);
        const ObjectRow row = *rows.require<ObjectRow>(keys::object(machine.member_of("/a")));
        PoolView pool;
        pool.frames = pool.compress = compress;
        return has_format_of(pool, *rows.require<PackRow>(keys::pack(row.pack)), row);
      };
      CHECK_FALSE(fits());
      machine.format = compress ? PackFormat::compressed : PackFormat::plain;
      machine.move_member("/a");
      CHECK(fits());
      CHECK(machine.state().member_bytes == 2 * kMember);
      CHECK((machine.state().saved_bytes > 0) == compress);
      CHECK(*machine.open_in_pack(machine.slice_of("/a")) == std::string(kMember, 'a'));
    }
  }

  TEST_CASE("packs: a commit with wrong frames changes nothing") {
    PackingMachine machine(true, kFencingLevel);
    machine.format = PackFormat::compressed;
    CommitPack commit = machine.commit_of("ab");
    MemberFrames& frames = commit.pack.framed.at(0).frames;
    for (const MemberFrames& wrong : std::vector<MemberFrames>{{}, {0}, {1, 1}, {frames[0] + 1}}) {
      frames = wrong;
      CHECK(machine.ask(commit).code() == Code::invalid);
      CHECK(machine.changes == 0);
    }
  }

  TEST_CASE("packs: a pool that compresses merges four tiny packs") {
    PackingMachine machine(true, kFencingLevel);
    machine.format = PackFormat::compressed;
    for (const char* name : {"a", "b", "c", "d"})
      REQUIRE(machine.ask(machine.commit_of(name)).ok());
    Rows rows(*machine.table);
    CHECK(packs_to_merge(rows, {})->empty());
    CHECK(packs_to_merge(rows, {.compress = true})->size() == 4);
  }

  TEST_CASE("packs: a small pack with much content is not tiny, because no other would fit to it") {
    PackRow pack{.key = {}, .members = 4, .live_bytes = 9000, .room = 9000};
    CHECK(pack.is_tiny());
    pack.saved_bytes = kPackBytes / 2;
    CHECK_FALSE(pack.is_tiny());
  }

  TEST_CASE("packs: a commit with a wrong member changes nothing") {
    PackingMachine machine;
    CommitPack commit = machine.commit_of("ab");
    SUBCASE("overlap") {
      commit.files[1].pack_offset -= 1;
    }
    SUBCASE("behind the end") {
      commit.files[1].size += 1;
    }
    SUBCASE("at offset 0") {
      commit.files[0].pack_offset = 0;
    }
    SUBCASE("far away") {
      commit.files[1].pack_offset = UINT64_MAX - 8;
    }
    CHECK(machine.ask(commit).code() == Code::invalid);
    CHECK(machine.changes == 0);
  }

  TEST_CASE("packs: the search finds the small objects from before packs were on") {
    PackingMachine machine(false);
    for (const char* path : {"/a", "/b", "/c"}) {
      REQUIRE(machine.put(path, std::string(2 * kInlineBytesMax, 'x')).ok());
    }
    REQUIRE(machine.remove("/b") == Code::ok);
    CHECK(machine.state().waiting == 0);
    REQUIRE(machine.ask(StartPacking{})->searching);
    while (machine.tell<Pruned>(QueueSmallObjects{2})->more) continue;
    CHECK_FALSE(machine.state().searching);
    CHECK(machine.state().waiting == 3);
  }

  TEST_CASE("packs: a draft of the packer ends at 1,024 members") {
    PackingMachine machine;
    for (size_t i = 0; i <= kPackMembersMax; ++i) {
      REQUIRE(machine.put("/" + std::to_string(i), std::string(kTinyBytesMax + 1, 'x')).ok());
    }
    machine.store(machine.waiting());
    CHECK(machine.state().members == kPackMembersMax);
    CHECK(machine.state().waiting == 1);
  }

  TEST_CASE("packs: the task repack can be paused and limited, and not aborted") {
    PackingMachine machine;
    CHECK(machine.ask(ControlTask{kRepackTask, TaskAction::pause}).ok());
    CHECK(machine.ask(ControlTask{kRepackTask, TaskAction::limit, 1000}).ok());
    CHECK(machine.ask(ControlTask{kRepackTask, TaskAction::abort}).code() == Code::invalid);
  }
}

}  // namespace dfs
