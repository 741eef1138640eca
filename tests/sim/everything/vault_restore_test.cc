// Files come back from the vault into the living cluster.
#include "actors/accounts/machine/rows.h"
#include "actors/monitor/retrieval/point_walk.h"
#include "actors/monitor/retrieval/strangers.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/table/mem_table.h"
#include "messages/cluster/maintenance.h"
#include "messages/cluster/space.h"
#include "messages/encoding/crc32c.h"
#include "messages/encoding/json.h"
#include "tests/sim/everything/door.h"
#include "tests/sim/everything/folder_drill.h"
#include "tests/sim/everything/vault_rig.h"
#include "tests/sim/mounts/audit.h"

namespace dfs::sim::everything {

namespace {

struct RestoreRig : VaultRig {
  RestoreRig() { site.ask(StartPacking{}); }

  Client& client() { return site.stage.client(); }
  Process& head() { return *site.stage.cluster.monitors().front(); }
  void wait(Duration time) { site.stage.world.run_for(time); }
  void run(Done flow) { REQUIRE(site.stage.must("a step", std::move(flow))); }
  std::string picture(const std::string& top) { return site.must(picture_of(client(), top)); }
  template <Request R>
  Code code_of(R request) {
    return site.stage.await(ask_monitor(client(), std::move(request))).code();
  }
  void steer(TaskAction action, uint64_t limit = 0) {
    site.ask(ControlTask{"vault-restore", action, limit});
  }

  // The files /d/0, /d/1 and so on.
  void put_files(uint64_t count) {
    site.must(client().make_dir("/d", true));
    for (uint64_t i = 0; i < count; ++i) site.put("/d/" + std::to_string(i), noise_of(i));
  }
  // Small content goes to the heads, and from there into a pack.
  void store(const std::string& path, const std::string& bytes) {
    if (bytes.size() > kSmallWriteBytesMax) return site.put(path, bytes);
    CommitFile file;
    file.path = path;
    file.size = bytes.size();
    file.crc32c = crc32c(bytes);
    file.content.bytes = bytes;
    site.ask(file);
  }
  void save(AddVault request = {}) {
    wait(3s);  // for the packer
    site.drill.watch ? point() : begin(std::move(request));
    saved = PointChoice::of(site.drill.watch->points().back());
  }
  void lose(const std::string& top) {
    run(remove_with_versions(client(), top));
    site.ask(ForgetHistory{"/"});
    wait(3s);
    bucket.requests.clear();
  }
  RestoreProgress finish(uint64_t number, const std::string& state = kRestoreDone) {
    const VaultRestoreList list = site.must(await_restore(client(), number));
    REQUIRE_MESSAGE(list.restores.front().state == state, to_json(list));
    missed.clear();
    for (const MissedFile& file : list.missed) missed += file.path + " ";
    wait(1s);
    CHECK(Rows(head().table()).first_keys(retrieval::kHeld, 1)->empty());
    CHECK(audit(head().table()) == "");
    return list.restores.front();
  }
  RestoreProgress restore(RestoreFromVault wish, const std::string& state = kRestoreDone) {
    wish.point = saved;
    return finish(site.ask(wish).number, state);
  }

  PointChoice saved;
  std::string missed;
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("restore: a tree and a bucket come back as they were, while the head dies") {
    RestoreRig rig;
    rig.site.use_pool({.name = "secret", .encrypted = true}, "/other");
    rig.run(make_rich_tree(rig.site.stage, "/a/tree", {"default", "secret"}));
    rig.site.put("/a/tree/secret/parts", noise_of(1, 2 * kPartBytes + 5));
    rig.site.ask(SetQuota{.path = "/a/tree", .set_files = true, .files = 3});
    rig.site.ask(SetAttributes{.path = "/a/tree", .set_retention = true, .retention_ms = 60'000});
    rig.site.ask(SetAttributes{.path = "/a", .set_mode = true, .mode = 0710});
    rig.run(make_rich_bucket(rig.site.stage, "/s3/bucket"));
    const std::string tree = rig.picture("/a/tree");
    const std::string keys = rig.picture("/s3/bucket");
    rig.save();
    rig.lose("/a");
    rig.lose("/s3/bucket");
    rig.site.ask(RotatePoolKey{"secret"});

    rig.steer(TaskAction::limit, 30'000);
    const RestoreProgress begun = rig.site.ask(RestoreFromVault{"/a/tree", rig.saved});
    rig.wait(2s);
    CHECK(rig.code_of(Stat{"/a/tree"}) == Code::not_found);
    CHECK(rig.code_of(Stat{begun.unfinished}) == Code::ok);
    rig.head().kill(Crash::machine);
    rig.head().start();
    rig.steer(TaskAction::limit);
    CHECK(rig.finish(begun.number).files == 16);
    CHECK(rig.picture("/a/tree") == tree);
    CHECK(rig.site.ask(Stat{"/a"}).info.mode == 0710);
    CHECK(rig.code_of(MakeDir{"/a/tree/more"}) == Code::over_quota);
    CHECK(rig.restore({"/s3/bucket"}).versions == 12);
    CHECK(rig.picture("/s3/bucket") == keys);
    const RestoreProgress again = rig.restore({.path = "/", .overwrite = true});
    CHECK(again.files + again.versions + again.fetched_bytes == 0);

    rig.point();
    rig.site.restore(rig.site.drill.cluster());
    CHECK(rig.picture("/a/tree") == tree);
  }

  TEST_CASE("restore: it fetches only what the cluster lacks") {
    RestoreRig rig;
    rig.run(make_rich_tree(rig.site.stage, "/tree", {"default"}));
    rig.put_files(3);
    rig.save();
    rig.site.remove("/tree/twin");
    rig.lose("/d");
    CHECK(rig.restore({.path = "/tree", .missing = true}).files == 1);
    CHECK(rig.site.ask(Stat{"/tree/twin"}).info.links == 2);
    rig.restore({.path = "/tree", .to = "/copy"});
    CHECK(rig.picture("/copy/default") == rig.picture("/tree/default"));
    CHECK(rig.bucket.count_requests("GET objects/") == 0);
    CHECK(rig.restore({"/d/1"}).fetched_bytes == kObjectBytes);
    CHECK(rig.bucket.count_requests("GET objects/") == 1);
    CHECK(rig.site.ask(ListVaultFiles{"/d", rig.saved, "0"}).entries.size() == 2);
    CHECK(rig.code_of(ListVaultFiles{"/d"}) == Code::ok);
    CHECK(rig.code_of(ListVaultFiles{"/none"}) == Code::not_found);
    CHECK(rig.code_of(ListVaultFiles{"/", {1}}) == Code::not_found);
  }

  TEST_CASE("restore: it replaces nothing without a flag, and never a directory") {
    RestoreRig rig;
    rig.put_files(4);
    rig.save();
    rig.site.put("/d/0", "newer");
    rig.site.put("/d/new", "new");
    rig.site.remove("/d/1");
    CHECK(rig.code_of(RestoreFromVault{"/d", rig.saved}) == Code::exists);
    CHECK(rig.code_of(RestoreFromVault{"/d", rig.saved, "/no/place"}) == Code::not_found);
    CHECK(rig.restore({.path = "/d", .missing = true}).kept == 3);
    CHECK(rig.site.has("/d/0", "newer"));
    rig.site.remove("/d/2");
    rig.site.ask(MakeDir{"/d/2"});
    CHECK(rig.restore({.path = "/d", .overwrite = true}, kRestoreIncomplete).files == 1);
    CHECK(rig.missed == "/d/2 ");
    CHECK(rig.site.has("/d/0", noise_of(0)));
    CHECK(rig.site.has("/d/new", "new"));

    rig.steer(TaskAction::pause);
    const RestoreProgress late = rig.site.ask(RestoreFromVault{"/d", rig.saved, "/e"});
    rig.site.put("/e", "first");
    rig.steer(TaskAction::resume);
    CHECK(rig.site.has(rig.finish(late.number, kRestoreFailed).unfinished + "/3", noise_of(3)));
    CHECK(rig.site.has("/e", "first"));
  }

  TEST_CASE("restore: the file that it replaces in a bucket stays a version") {
    RestoreRig rig;
    rig.run(make_rich_bucket(rig.site.stage, "/s3/bucket"));
    rig.save();
    rig.site.put("/s3/bucket/0", noise_of(1));
    const ListKeys all{"/s3/bucket", Listed::versions};
    const std::string id = rig.site.ask(all).entries.at(0).version;
    CHECK(rig.restore({.path = "/s3/bucket", .overwrite = true}).files == 1);
    rig.site.ask(ForgetHistory{"/"});
    rig.wait(5s);
    CHECK(rig.site.ask(all).entries.at(0).version != id);
    CHECK(rig.site.must(read_key(rig.client(), {"/s3/bucket", "0", id})) == noise_of(1));
  }

  TEST_CASE("restore: a second one completes a directory and a bucket") {
    RestoreRig rig;
    rig.put_files(2);
    rig.site.ask(SetQuota{.path = "/d", .set_files = true, .files = 2});
    rig.run(make_rich_bucket(rig.site.stage, "/s3/bucket"));
    rig.site.put("/s3/bucket/large", noise_of(1));
    const std::string keys = rig.picture("/s3/bucket");
    rig.save();
    rig.lose("/d");
    rig.lose("/s3/bucket");
    rig.restore({"/d/0"});
    rig.restore({.path = "/d", .overwrite = true});
    CHECK(rig.code_of(MakeDir{"/d/more"}) == Code::over_quota);

    rig.steer(TaskAction::limit, 100);
    const RestoreProgress begun = rig.site.ask(RestoreFromVault{"/s3/bucket", rig.saved});
    rig.wait(2s);
    rig.site.ask(CancelVaultRestore{begun.number});
    rig.steer(TaskAction::limit);
    rig.site.ask(Rename{begun.unfinished, "/s3/bucket"});
    CHECK(rig.restore({.path = "/s3/bucket", .missing = true}).versions == 12);
    rig.restore({.path = "/s3/bucket", .overwrite = true});
    CHECK(rig.picture("/s3/bucket") == keys);
  }

  TEST_CASE("restore: bad keys and a quota stop only their own files") {
    RestoreRig rig;
    rig.put_files(6);
    rig.save();
    rig.site.drill.watch.reset();
    rig.bucket.keys.erase(rig.key_of("/d/0"));
    rig.bucket.keys.at(rig.key_of("/d/1")).resize(100);
    rig.bucket.refuses = [key = rig.key_of("/d/2")](const std::string& request) {
      return request == "GET " + key;
    };
    rig.bucket.archived.insert(rig.key_of("/d/3"));
    rig.lose("/d");
    rig.site.ask(SetQuota{.path = "/", .set_bytes = true, .bytes = kObjectBytes + 1});
    CHECK(rig.restore({"/d"}, kRestoreIncomplete).files == 1);
    CHECK(rig.missed == "/d/0 /d/1 /d/2 /d/3 /d/5 ");
    CHECK(rig.site.has("/d/4", noise_of(4)));
    CHECK(rig.site.ask(List{"/d", ""}).entries.size() == 1);
  }

  TEST_CASE("restore: pruning waits, a cancel frees all, and the lists have limits") {
    RestoreRig rig;
    rig.put_files(3);
    rig.save({.keep_ms = 1000});
    rig.lose("/d");
    rig.steer(TaskAction::limit, 100);
    std::vector<uint64_t> numbers;
    const auto wish = [&](size_t i) {
      return RestoreFromVault{"/d", rig.saved, "/to" + std::to_string(i)};
    };
    for (size_t i = 0; i < kRunningRestoresMax; ++i) {
      numbers.push_back(rig.site.ask(wish(i)).number);
      CHECK(rig.code_of(wish(i)) == Code::conflict);
    }
    CHECK(rig.code_of(wish(9)) == Code::conflict);
    CHECK(rig.code_of(RemoveVault{}) == Code::conflict);
    rig.wait(5s);
    CHECK(rig.site.check().deleted == 0);
    for (const uint64_t number : numbers) rig.site.ask(CancelVaultRestore{number});
    rig.finish(numbers.front(), kRestoreCancelled);
    CHECK(rig.code_of(Stat{"/to0"}) == Code::not_found);
    CHECK(rig.code_of(CancelVaultRestore{numbers.front()}) == Code::conflict);
    rig.steer(TaskAction::limit);
    for (size_t i = 0; i < kEndedRestoresKept; ++i) rig.restore({.path = "/d", .missing = true});
    CHECK(rig.site.ask(ListVaultRestores{}).restores.size() == kEndedRestoresKept);
    CHECK(rig.site.check().deleted > 0);
    rig.restore(wish(9), kRestoreFailed);  // the head still has the table of the pruned point
  }

  TEST_CASE("restore: content stays encrypted without its pool, and becomes so in such a pool") {
    RestoreRig rig;
    rig.site.use_pool({.name = "old", .encrypted = true}, "/old");
    rig.site.use_pool({.name = "new", .encrypted = true}, "/new");
    rig.site.ask(MakeDir{"/plain"});
    const std::vector<size_t> sizes = {100, 2000, 9000, kPartBytes};
    for (const std::string top : {"/old/", "/plain/"}) {
      for (const size_t size : sizes) rig.store(top + std::to_string(size), noise_of(1, size));
    }
    rig.save();
    rig.lose("/old");
    for (bool begins = true; !rig.site.ask(RetirePool{"old", begins}).done;) begins = false;
    CHECK(rig.restore({"/old"}).notes.size() == 1);
    rig.restore({.path = "/plain", .to = "/new/plain"});
    for (const std::string top : {"/old/", "/new/plain/"}) {
      for (const size_t size : sizes) {
        CHECK(rig.site.has(top + std::to_string(size), noise_of(1, size)));
        CHECK(rig.site.ask(Stat{top + std::to_string(size)}).info.encrypted);
      }
    }
  }

  TEST_CASE("restore: the numbers of another timeline prove nothing") {
    RestoreRig rig;
    Cluster& cluster = rig.site.stage.cluster;
    rig.save();
    std::vector<Process*> machines = cluster.storages();
    machines.push_back(&rig.head());
    const auto stop = [&] {
      for (const auto& process : rig.site.stage.world.processes()) process->kill(Crash::machine);
    };
    const auto fill = [&](uint64_t seed) {
      cluster.start_all();
      rig.wait(5s);
      rig.site.ask(MakeDir{"/d"});
      for (const size_t size : {2000, 9000, 70'000}) {
        rig.store("/d/" + std::to_string(size), noise_of(seed, size));
      }
      rig.wait(3s);
      return rig.site.ask(Stat{"/d/70000"}).info.object;
    };
    stop();
    std::map<Process*, DiskImage> images;
    for (Process* each : machines) images.emplace(each, each->image());
    const ObjectId id = fill(1);
    for (int i = 0; i < 200; ++i) rig.site.ask(MakeDir{"/" + std::to_string(i)});
    rig.run(make_rich_bucket(rig.site.stage, "/s3/bucket"));
    const auto sizes = [&] {
      std::string text;
      for (const KeyEntry& each : rig.site.ask(ListKeys{"/s3/bucket", Listed::versions}).entries) {
        text += each.key + ":" + std::to_string(each.size) + " ";
      }
      return text;
    };
    const std::string versions = sizes();
    const std::string lost = rig.picture("/d");
    REQUIRE(rig.site.ask(GetPacking{}).members > 0);
    rig.save();
    stop();
    for (Process* each : machines) each->return_to(images.at(each));
    REQUIRE(fill(2) == id);
    rig.site.ask(ResumeVault{});
    rig.point();

    CHECK(rig.site.ask(ListVaultFiles{}).point.writer == 2);
    rig.saved = {.timeline = 1};
    CHECK(rig.restore({.path = "/d", .to = "/lost"}).point.writer == 1);
    CHECK(rig.picture("/lost") == lost);
    CHECK(rig.restore({"/s3/bucket"}).notes.size() == 1);
    CHECK(rig.restore({.path = "/s3/bucket", .missing = true}).versions == 0);
    CHECK(sizes() == versions);
    rig.site.ask(DeleteKey{{"/s3/bucket", "0"}});
    CHECK(sizes() == "0:0 " + versions);
  }

  TEST_CASE("restore: an id that means somebody else here gets no rights") {
    const auto add_user = [](Table& table, uint32_t uid, const std::string& name, int64_t made_ms) {
      lock::UserRow user;
      user.uid = uid;
      user.created_ms = made_ms;
      Batch batch;
      batch.put(kLockRows + lock::keys::uid(uid), encode_row(lock::UidRow{name}));
      batch.put(kLockRows + lock::keys::user(name), encode_row(user));
      REQUIRE(table.write(batch, {}));
    };
    MemTable point;
    MemTable present;
    add_user(point, 1000, "ada", 1);
    add_user(point, 1001, "bob", 2);
    add_user(point, 1002, "cy", 3);
    add_user(present, 1000, "renamed", 1);
    add_user(present, 1001, "eve", 4);
    Rows rows(present);
    retrieval::Strangers strangers;
    const auto holders = retrieval::id_holders(point);
    for (const retrieval::IdHolder& each : *holders) REQUIRE(strangers.judge(rows, each));
    InodeRow file;
    file.uid = file.gid = 1001;
    file.mode = 06750;
    file.acl = {{AclTag::user, 1000, 4}, {AclTag::user, 1002, 4}};
    RetrievedItem item{.ino = 5, .inode = {encode_row(file)}};
    item.xattrs = {{"user.s3.grants", {"READ:1001 READ:1000"}}};
    REQUIRE(strangers.remove_from(item));
    file.uid = file.gid = 0;
    file.mode = 0750;
    file.acl.pop_back();
    CHECK(item.inode.bytes == encode_row(file));
    CHECK(item.xattrs[0].value.bytes == "READ:1000");
    CHECK(item.notes.size() == 1);
  }

  TEST_CASE("restore: the walk goes on behind any item") {
    RestoreRig rig;
    rig.run(make_rich_tree(rig.site.stage, "/a/tree", {"default"}));
    for (const char* bucket : {"/s3/one", "/s3/one-more"})
      rig.run(make_rich_bucket(rig.site.stage, bucket));
    for (const RetrievalPhase phase : {RetrievalPhase::tree, RetrievalPhase::versions}) {
      retrieval::OrderRow order{.view = {.path = "/", .to = "/"}, .cursor = {phase}};
      const auto all = *retrieval::next_items(rig.head().table(), order);
      REQUIRE(all.size() > 20);
      for (size_t i = 0; i + 1 < all.size(); ++i) {
        if (all[i].kind == RetrievedKind::enter) continue;
        order.cursor = {phase, all[i].path, all[i].version.key, all[i].version.sequence};
        const auto rest = *retrieval::next_items(rig.head().table(), order);
        CHECK(std::ranges::equal(rest, std::span(all).subspan(i + 1), same<RetrievedItem>));
      }
    }
  }

  TEST_CASE("restore: it ends when the cluster itself is restored") {
    RestoreRig rig;
    rig.put_files(3);
    rig.save();
    rig.lose("/d");
    rig.steer(TaskAction::limit, 100);
    const RestoreProgress begun = rig.site.ask(RestoreFromVault{"/d", rig.saved});
    rig.wait(2s);
    rig.point();
    rig.site.restore(rig.site.drill.cluster());
    rig.finish(begun.number, kRestoreFailed);
    rig.steer(TaskAction::limit);
    rig.restore({"/d"});
    CHECK(rig.site.has("/d/0", noise_of(0)));
  }

  TEST_CASE("restore: it waits for room in a full cluster, and says so") {
    struct SmallRig {
      SimBucket bucket{[this] { return site.now_ms(); }, 1};
      Site site{bucket, 1, 0s, 4 << 20};
    } rig;
    Site& site = rig.site;
    site.start();
    const std::string bytes = noise_of(1, 600'000);
    site.put("/file", bytes);
    CHECK((site.drill.add({.every_ms = 1000}) && site.drill.await_point()));
    const PointChoice saved = PointChoice::of(site.drill.watch->points().back());
    site.remove("/file");
    site.stage.world.run_for(30s);
    site.ask(MakeDir{"/ballast"});
    Client& client = site.stage.client();
    const auto ballast = std::make_shared<MemorySource>(std::string(150'000, 'x'));
    for (int i = 0; site.stage.await(client.put(ballast, "/ballast/" + std::to_string(i), {}));)
      ++i;
    const uint64_t number = site.ask(RestoreFromVault{"/file", saved}).number;
    site.stage.world.run_for(20s);
    CHECK(site.ask(ListVaultRestores{}).restores.at(0).trouble != "");
    site.remove("/ballast");
    CHECK(site.must(await_restore(client, number)).restores.at(0).state == kRestoreDone);
    CHECK(site.has("/file", bytes));
  }
}

}  // namespace dfs::sim::everything
