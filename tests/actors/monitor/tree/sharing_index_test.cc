// The list of shares: it has the tops that a user can reach, and its cost ignores their size.
#include "actors/monitor/tree/sharing_index.h"

#include <random>

#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/sharing/operations.h"
#include "tests/actors/monitor/counting_table.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

using SharedPaths = std::multiset<std::string>;

AclEntry for_user(uint32_t uid, uint32_t rights = 5) {
  return {AclTag::user, uid, rights};
}
AclEntry for_group(uint32_t gid) {
  return {AclTag::group, gid, 5};
}

struct SharingCluster : TestMachine {
  explicit SharingCluster(uint32_t level = kSharingLevel)
      : TestMachine(std::make_unique<ScanCountingTable>()) {
    reach(level);
  }
  void reach(uint32_t level) { REQUIRE(tell(ChangeMembers{{}, 0, level}).ok()); }

  Code share(const std::string& path, std::vector<AclEntry> named, uint32_t others = 1) {
    named.insert(named.end(), {{AclTag::owner, 0, 7},
                               {AclTag::owning_group, 0, 0},
                               {AclTag::mask, 0, 7},
                               {AclTag::others, 0, others}});
    SetAttributes request{path};
    request.set_acl = true;
    request.acl = in_order(std::move(named));
    return ask(request).code();
  }
  Code give_to(const std::string& path, uint32_t uid) {
    SetAttributes request{path};
    request.set_owner = true;
    request.uid = uid;
    return ask(request).code();
  }
  void finish_indexes() {
    while (tell<Pruned>(IndexSharing{3})->more) continue;
    while (tell<Pruned>(IndexNames())->more) continue;
  }

  Result<SharedList> page(const Requester& reader, const ListShared& request = {}) {
    Rows rows(*table);
    return list_shared(rows, request, reader);
  }
  SharedPaths listed(const Requester& reader, uint32_t limit = kSharedEntriesMax) {
    finish_indexes();
    SharedPaths paths;
    ListShared request{{}, limit};
    do {
      const Result<SharedList> got = page(reader, request);
      REQUIRE(got.ok());
      CHECK_FALSE(got->indexing);
      CHECK(got->entries.size() <= limit);
      for (const SharedEntry& entry : got->entries) paths.insert(entry.path);
      request.after = got->next;
      REQUIRE(request.invalid() == nullptr);
    } while (!request.after.bytes.empty());
    return paths;
  }

  // The same by a walk, for a user without groups.
  void walk(const std::string& path, uint32_t uid, bool is_shown, SharedPaths& found) {
    for (const std::string& name : names(path.empty() ? "/" : path)) {
      Rows rows(*table);
      const Result<Found> each = find(rows, path + "/" + name, user(uid));
      if (!each) continue;
      const InodeRow& inode = each->inode;
      const bool is_named = std::ranges::count(inode.acl, for_user(uid)) != 0;
      if (is_named && !is_shown && inode.uid != uid) found.insert(path + "/" + name);
      if (inode.type != FileType::directory) continue;
      walk(path + "/" + name, uid, is_named || inode.uid == uid, found);
    }
  }
  size_t index_rows() { return Rows(*table).first_keys("share-", SIZE_MAX)->size(); }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("a shared tree is listed by its top, and the reader visits none of its files") {
    SharingCluster test;
    REQUIRE(test.make_dir("/a/top", true).ok());
    REQUIRE(test.share("/a/top", {for_user(7, 7)}) == Code::ok);
    CHECK(test.page(user(7))->indexing);  // of names
    for (int i = 0; i < 100; ++i) {
      const std::string path = "/a/top/" + std::to_string(i);
      REQUIRE(test.make_dir(path).ok());
      REQUIRE(test.put(path + "/file", "x").ok());
      for (const char* end : {"", "/file"})
        REQUIRE(test.share(path + end, {for_user(7)}) == Code::ok);
    }
    CHECK(test.listed(user(7)) == SharedPaths{"/a/top"});
    CHECK(test.listed(user(8)).empty());
    size_t& scanned = static_cast<ScanCountingTable&>(*test.table).scanned;
    scanned = 0;
    CHECK(test.page(user(7))->entries.at(0).rights == (kMayRead | kMayWrite));
    CHECK(scanned == 2);

    REQUIRE(test.share("/a/top", {}) == Code::ok);
    CHECK(test.listed(user(7), 7).size() == 100);
    REQUIRE(test.remove("/a", true) == Code::ok);
    CHECK(test.listed(user(7)).empty());
    test.prune(10);
    CHECK(test.index_rows() == 0);
  }

  TEST_CASE("the list of shares has only what the ticket can reach, and has it once") {
    SharingCluster test;
    REQUIRE(test.make_dir("/a/b/team", true).ok());
    REQUIRE(test.put("/a/b/team/note", "x").ok());
    REQUIRE(test.put("/other", "x").ok());
    REQUIRE(test.share("/a/b/team", {for_group(20), for_group(21)}) == Code::ok);
    REQUIRE(test.share("/a/b/team/note", {for_user(7)}) == Code::ok);
    REQUIRE(test.share("/other", {for_user(8, 0), for_group(20)}) == Code::ok);
    CHECK(test.listed(user(7, {20, 21}), 1) == SharedPaths{"/a/b/team", "/other"});
    CHECK(test.listed(user(7)) == SharedPaths{"/a/b/team/note"});
    CHECK(test.listed(user(8, {20})) == SharedPaths{"/a/b/team"});
    Requester token = user(7, {20});
    token.below = "/a";
    CHECK(test.listed(token) == SharedPaths{"/a/b/team"});
    REQUIRE(test.share("/a", {}, 0) == Code::ok);
    CHECK(test.listed(user(7, {20})) == SharedPaths{"/other"});
  }

  TEST_CASE("a page of shares ends after 1000 rows that the user cannot reach") {
    SharingCluster test;
    REQUIRE(test.make_dir("/closed/a", true).ok());
    REQUIRE(test.share("/closed", {}, 0) == Code::ok);
    for (int i = 0; i < 1001; ++i) {
      const std::string path = "/closed/a/" + std::to_string(i);
      REQUIRE(test.put(path, "").ok());
      REQUIRE(test.share(path, {for_user(7)}) == Code::ok);
    }
    REQUIRE(test.make_dir("/open/a", true).ok());
    REQUIRE(test.share("/open/a", {for_user(7)}) == Code::ok);
    CHECK(test.listed(user(7)) == SharedPaths{"/open/a"});
    CHECK(test.page(user(7))->entries.empty());
    CHECK(ListShared{Blob{"short"}}.invalid() != nullptr);
    CHECK(ListShared{{}, kSharedEntriesMax + 1}.invalid() != nullptr);
  }

  TEST_CASE("the index agrees with a walk after random changes before and during an upgrade") {
    for (uint32_t seed = 0; seed < 10; ++seed) {
      CAPTURE(seed);
      std::mt19937 random(seed);
      const auto any_path = [&] {
        std::string path;
        for (auto depth = random() % 3 + 1; depth > 0; --depth) path += random() % 2 ? "/a" : "/b";
        return path;
      };
      SharingCluster test(kSharingLevel - 1);
      size_t seen = 0;
      for (int step = 0; step < 300; ++step) {
        if (step == 99) CHECK(test.page(user(7)).code() == Code::unsupported);
        if (step == 99) CHECK(test.index_rows() == 0);
        if (step == 100) test.reach(kSharingLevel);
        const std::string path = any_path();
        const auto uid = static_cast<uint32_t>(7 + random() % 2);
        const auto kind = random() % 12;
        if (kind < 2) (void)test.make_dir(path, true);
        if (kind == 2) (void)test.put(path, "x");
        if (kind == 3) (void)test.rename(path, any_path());
        if (kind == 4 && step % 3 == 0) (void)test.remove(path, true);
        if (kind == 5) (void)test.give_to(path, uid + 1);
        if (kind == 6) (void)test.tell<Pruned>(PruneOrphans{2});
        if (kind == 7 && step > 100) (void)test.tell<Pruned>(IndexSharing{1});
        if (kind == 8) (void)test.share(path, {}, uid % 2);
        if (kind > 8) (void)test.share(path, {for_user(uid)});
        if (step < 150) continue;
        SharedPaths walked;
        test.walk("", uid, false, walked);
        REQUIRE(test.listed(user(uid), 2) == walked);
        seen += walked.size();
      }
      CHECK(seen > 0);
      for (const std::string& name : test.names("/")) (void)test.remove("/" + name, true);
      test.prune(3);
      CHECK(test.index_rows() == 0);
    }
  }
}

}  // namespace dfs
