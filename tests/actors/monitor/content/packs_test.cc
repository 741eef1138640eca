// Small objects on their way into packs, and out of them.
#include <doctest/doctest.h>

#include "actors/monitor/jobs/pack_draft.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

constexpr size_t kMember = 1000;

// It plays the packer and the storage nodes.
struct PackingMachine : Past {
  explicit PackingMachine(bool on = true) {
    REQUIRE(
        tell(ChangeMembers{{Member{.id = 1, .standing = Standing::voter}}, 1, kPacksLevel}).ok());
    if (on) REQUIRE(ask(StartPacking{}).ok());
  }
  Packing state() {
    Rows rows(*table);
    return packing_of(rows)->state;
  }
  void put_files(const std::string& names) {
    for (const char name : names) REQUIRE(put({'/', name}, std::string(kMember, name)).ok());
  }
  PackDraft waiting(int64_t due_ms = INT64_MAX) {
    Rows rows(*table);
    ObjectId next = 0;
    PackDraft draft = *draft_of_waiting(rows, 0, next, due_ms, {});
    refresh_paths(rows, draft);
    return draft;
  }
  PackDraft marked() {
    Rows rows(*table);
    ObjectId next = 0;
    PackDraft draft;
    const Result<std::vector<OldPack>> packs = packs_to_rewrite(rows, next, INT64_MAX);
    for (const OldPack& old : *packs) {
      REQUIRE(add_members(draft, old, *key_of_pack(rows, old.id, {}), nodes[old.id]));
    }
    return draft;
  }
  StoredPack upload(const std::vector<PackItem>& items, std::vector<uint64_t>& offsets) {
    const ObjectId id = tell<ObjectRange>(ReserveObjects{1})->first;
    const std::string key(kKeyBytes, static_cast<char>(id));
    SealedPack sealed = seal_pack(key, items);
    offsets = sealed.offsets;
    nodes[id] = sealed.bytes;
    return {{Layout{id, kPackBytesMax, {0}, {}}, {{0, group(0).epoch, {1}}}},
            sealed.bytes.size(),
            0,
            Blob{key}};
  }
  ObjectId store(PackDraft draft) {
    std::vector<uint64_t> offsets;
    const StoredPack pack = upload(draft.items, offsets);
    for (size_t i = 0; i < offsets.size(); ++i) draft.moves[i].pack_offset = offsets[i];
    REQUIRE(tell(PackObjects{pack, draft.moves}).ok());
    return pack.object.layout.object;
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
