// What a restore and the healing promise, compared with the bytes.
#include "actors/client/sealing_change.h"
#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/retrieval/fates.h"
#include "actors/monitor/rows/predecessor_rows.h"
#include "actors/monitor/rows/tally_rows.h"
#include "messages/cluster/maintenance.h"
#include "messages/cluster/vault_kit.h"
#include "messages/crypto/join_token.h"
#include "messages/encoding/crc32c.h"
#include "tests/sim/everything/door.h"
#include "tests/sim/everything/restore_ordeal.h"
#include "tests/sim/vault/proof_rig.h"

namespace dfs::sim::everything {

namespace {

Task<void> change_key_when(const bool* is_due, Client& client, SealingKeys keys, bool* is_done) {
  while (!*is_due) DFS_AWAIT(sleep(client.bus(), 1ms));
  const Result<void> done = DFS_AWAIT(change_sealing_key(client, keys));
  *is_done = done.ok();
}

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE_FIXTURE(ProofRig, "a restore that is done has brought rotten files back") {
    RestoreOrdeal ordeal(site.stage, site.drill);
    begin();
    REQUIRE(ordeal.save_folders({"default", "secret"}));
    RestoreWay way = RestoreWay::elsewhere;
    SUBCASE("to another place") {}
    SUBCASE("over themselves") {
      way = RestoreWay::overwrite;
    }
    SUBCASE("as missing ones") {
      way = RestoreWay::missing;
    }
    SUBCASE("from their history") {
      way = RestoreWay::after_removal;
    }
    rot_all_blocks(site.stage.cluster);
    bucket.requests.clear();
    CHECK(ordeal.restore_folders(way));
    CHECK(ordeal.fetched_bytes > 0);
    check_each_key_came_once();
  }

  TEST_CASE("a restore mends files and versions that the healing cannot") {
    ProofRig rig(2s);
    Site& site = rig.site;
    RestoreOrdeal ordeal(site.stage, site.drill);
    const auto lose_folders = [&] {
      REQUIRE(ordeal.remove_folders());
      rig.wait(10s);
      CHECK(Rows(rig.head().table()).require<ContentRow>(keys::content())->live == 0);
    };
    rig.begin();
    REQUIRE(ordeal.save_folders({"default", "secret"}));
    lose_folders();
    REQUIRE(ordeal.restore_folders(RestoreWay::missing));  // into objects that the vault lacks
    const Ino ino = site.ask(Stat{"/rotting/twin"}).info.ino;
    rot_all_blocks(site.stage.cluster);
    CHECK(ordeal.restore_folders(RestoreWay::missing));
    CHECK(site.ask(Stat{"/rotting/twin"}).info.ino == ino);
    lose_folders();
  }

  TEST_CASE_FIXTURE(ProofRig, "a restore misses a rotten file that the vault lacks") {
    site.ask(SetPoolVault{"secret", true});
    store("/secret/large", 200'000);
    begin();
    CHECK(restore({.path = "/secret", .to = "/sound"}).restores.front().files == 1);
    rot_all_blocks(site.stage.cluster);
    CHECK(restore({.path = "/secret", .to = "/rotten"}, kRestoreIncomplete).missed.size() == 1);
    CHECK(restore({.path = "/secret", .overwrite = true}, kRestoreIncomplete).missed.size() == 1);
  }

  TEST_CASE_FIXTURE(ProofRig, "equal versions of two timelines have other ETags, and differ") {
    site.ask(ChangeBucket{"/s3/box"});
    store("/s3/box/edited", kObjectBytes);
    store("/s3/box/put", kObjectBytes);
    begin();
    const int64_t fork_ms = site.drill.watch->points().back().time_ms;
    const auto change = [this](char byte) {
      write_inside("/s3/box/edited", byte);
      site.put("/s3/box/put", std::string(kObjectBytes, byte));
      return std::pair(site.ask(ListKeys{"/s3/box"}).entries,
                       site.ask(Stat{"/s3/box/edited"}).info);
    };
    const auto [first_keys, first] = change('A');
    const std::string wanted = *site.get("/s3/box/edited");
    wait(2s);
    point();
    const PointChoice lost = PointChoice::of(site.drill.watch->points().back());
    site.restore(site.drill.cluster(), fork_ms);
    const auto [second_keys, second] = change('B');
    REQUIRE(std::tie(first.ino, first.version) == std::tie(second.ino, second.version));
    CHECK(first.stamp != second.stamp);
    for (size_t i = 0; i < 2; ++i) CHECK(first_keys.at(i).etag != second_keys.at(i).etag);

    const RestoreFromVault wish{.path = "/s3/box", .point = lost, .overwrite = true};
    CHECK(restore(wish).restores.front().files == 2);
    CHECK(site.has("/s3/box/edited", wanted));
    CHECK(site.ask(ListKeys{"/s3/box"}).entries.at(0).etag == first_keys.at(0).etag);
    CHECK(restore(wish).restores.front().kept == 2);
  }

  TEST_CASE("content from before the stamps is the same only by its checksum or its entry") {
    const retrieval::OrderRow order{.proves = true};
    Found former{5, {}};
    former.inode.size = former.inode.version = former.inode.since = 2;
    former.inode.crc32c_unknown = true;
    Found present = former;
    CHECK(retrieval::has_same_content(order, present, former));
    ++present.inode.since_ms;
    CHECK_FALSE(retrieval::has_same_content(order, present, former));
    present.inode.crc32c_unknown = former.inode.crc32c_unknown = false;
    CHECK(retrieval::has_same_content(order, present, former));
  }

  TEST_CASE_FIXTURE(ProofRig,
                    "the healing takes the predecessors of objects that the vault lacks") {
    store_each_kind();
    begin();
    steer("vault", TaskAction::pause);
    SUBCASE("after a rewrite") {
      rewrite_all(PoolSwitch::on);
    }
    SUBCASE("after a repack") {
      repack();
    }
    SUBCASE("after several of both") {
      rewrite_all(PoolSwitch::on);
      repack();
      rewrite_all(PoolSwitch::off);
    }
    REQUIRE(rows_with(keys::kPredecessors) > 0);
    for (int loss = 0; loss < 2; ++loss) {
      lose_all_blocks();
      wait(1min);
      check_files();
    }
    steer("vault", TaskAction::resume);
    point();
    CHECK(rows_with(keys::kPredecessors) + rows_with(keys::kKeptForNew) == 0);
    site.restore(site.drill.cluster());
    check_files();
  }

  TEST_CASE_FIXTURE(ProofRig, "predecessors outlive their points while no node gives the content") {
    site.stage.cluster.vault.unreadable_patience = 5s;
    head().kill(Crash::process);
    head().start();
    store_each_kind();
    begin({.keep_ms = 1000});
    site.drill.watch.reset();
    for (const char* job : {"vault", "fetch"}) steer(job, TaskAction::pause);
    rewrite_all(PoolSwitch::on);
    const size_t former = bucket.count("objects/");
    lose_all_blocks();
    steer("vault", TaskAction::resume);
    wait(1min);
    REQUIRE(site.status().vault.unreadable_objects > 0);
    REQUIRE(site.check().deleted_points > 0);
    CHECK(bucket.count("objects/") == former);
    SUBCASE("the healing needs them, and then they go") {
      steer("fetch", TaskAction::resume);
      wait(1min);
      site.ask(MakeDir{"/later"});
      wait(10s);
      site.check();
      CHECK(bucket.count("objects/") == former);
      CHECK(rows_with(keys::kSaved) == former);
    }
    SUBCASE("a restore of files needs them") {
      for (const auto& file : files) site.remove(file.first);
      site.ask(ForgetHistory{"/"});
      steer("vault", TaskAction::pause);
      wait(5s);
      restore({.missing = true});
    }
    SUBCASE("a restore of the cluster needs them") {
      site.restore(site.drill.cluster());
      steer("fetch", TaskAction::resume);
    }
    check_files();
  }

  TEST_CASE_FIXTURE(ProofRig, "a paused move does not stop the healing, and goes on afterwards") {
    for (int i = 0; i < 4; ++i) store("/" + std::to_string(i), 200'000);
    begin();
    set_compression(PoolSwitch::on);
    steer("move", TaskAction::limit, 1000);
    site.ask(MovePath{"/"});
    wait(2s);
    steer("move", TaskAction::pause);
    Rows rows(head().table());
    REQUIRE(moves_under_way(rows)->size() == 4);
    bucket.requests.clear();
    lose_all_blocks();
    wait(30s);
    check_files();
    // The blocks of a refused healing may lie in their former group, and be readable too.
    CHECK(Rows(head().table()).require<MovingRow>(keys::kMoving)->moves.empty());
    check_each_key_came_once();
    steer("move", TaskAction::limit);
    steer("move", TaskAction::resume);
    wait(1min);
    CHECK(site.ask(ListMoves{}).orders.back().state == MoveState::done);
    check_files();
  }

  TEST_CASE_FIXTURE(ProofRig, "a paused restore does not stop the healing that it has begun") {
    store("/large", 200'000);
    begin();
    steer("fetch", TaskAction::pause);
    rot_all_blocks(site.stage.cluster);
    steer("vault-restore", TaskAction::limit, 1000);
    site.ask(RestoreFromVault{.path = "/large", .to = "/copy"});
    wait(5s);
    steer("vault-restore", TaskAction::pause);
    REQUIRE(!site.get("/large"));
    steer("fetch", TaskAction::resume);
    wait(30s);
    check_files();
  }

  TEST_CASE_FIXTURE(ProofRig, "a paused index does not stop the points") {
    store("/sparse", 10);
    for (uint64_t round = 0; round < 64; ++round) {
      CommitWrites write{{kRootIno, "/sparse"}};
      for (uint64_t i = 1; i <= 64; ++i) write.ranges.push_back({100 * (64 * round + i), 10});
      write.content.bytes = noise_of(round, write.bytes());
      write.crc32c = crc32c(write.content.bytes);
      site.ask(write);
    }
    begin();
    steer("vault", TaskAction::pause);
    steer("index", TaskAction::pause);
    site.remove("/sparse");
    REQUIRE(Rows(head().table()).require<TotalsRow>(keys::kTotals)->has_late_indexes);
    steer("vault", TaskAction::resume);
    point();
  }

  TEST_CASE_FIXTURE(ProofRig, "a paused index does not stop a file that follows its directory") {
    store("/large", 200'000);
    steer("index", TaskAction::pause);
    site.ask(Rename{"/large", "/secret/large"});
    wait(10s);
    CHECK(site.ask(Stat{"/secret/large"}).info.encrypted);
  }

  TEST_CASE_FIXTURE(ProofRig, "a new sealing key cancels neither a restore nor a check") {
    store_each_kind();
    begin();
    // The requests of both wait for the bucket until the key has changed.
    bool waits = false;
    bool has_changed = false;
    bucket.refuses = [&](const std::string& request) {
      waits = waits || request.starts_with("GET heads/");
      return waits && !has_changed;
    };
    site.stage.saved_keys.use(hash_of_token("the second sealing key"));
    client().scope().spawn(change_key_when(&waits, client(), site.stage.saved_keys, &has_changed));
    SUBCASE("a restore") {
      restore({.path = "/secret", .to = "/copy"});
    }
    SUBCASE("a check") {
      CHECK(site.check({.all = true}).damaged == 0);
    }
    CHECK(has_changed);
    bucket.refuses = {};
  }

  TEST_CASE_FIXTURE(ProofRig, "a new sealing key does not disturb the trial of vault add") {
    begin();
    const AddVault trial{
        .place = site.ask(GetVaultPlace{}).place, .key = {"other", {"key"}}, .dry_run = true};
    const std::vector<std::string> risks = site.ask(trial).risks;
    std::string slow = "PUT vault-trial/";
    SUBCASE("at a request that it needs") {}
    SUBCASE("at a request that tells a habit of the bucket") {
      slow = "LIST vault-trial/";
    }
    bool waits = false;
    bool has_changed = false;
    bucket.refuses = [&](const std::string& request) {
      waits = waits || request.starts_with(slow);
      return waits && !has_changed;
    };
    site.stage.saved_keys.use(hash_of_token("the second sealing key"));
    client().scope().spawn(change_key_when(&waits, client(), site.stage.saved_keys, &has_changed));
    CHECK(site.ask(trial).risks == risks);
    CHECK(has_changed);
    CHECK(bucket.count("vault-trial/") == 0);
    bucket.refuses = {};
  }

  TEST_CASE_FIXTURE(ProofRig, "a move brings its content from the vault while fetch is paused") {
    site.use_pool({.name = "cold"}, "/cold");
    site.ask(MakeDir{"/d"});
    for (const char* path : {"/d/large", "/arrives", "/stays"}) store(path, 200'000);
    store("/d/small", 9000);
    wait(3s);
    steer("fetch", TaskAction::pause);
    begin();
    site.restore(site.drill.cluster());
    site.ask(MovePath{"/d", "cold"});
    site.ask(Rename{"/arrives", "/secret/arrives"});
    files["/secret/arrives"] = files.extract("/arrives").mapped();
    wait(20s);
    CHECK(site.ask(ListMoves{}).orders.back().state == MoveState::done);
    for (const char* path : {"/d/large", "/d/small"})
      CHECK(pools_of(path) == std::set<std::string>{"cold"});
    CHECK(site.ask(Stat{"/secret/arrives"}).info.encrypted);
    CHECK(site.status().vault.away_objects == 1);
    check_files();
  }

  TEST_CASE_FIXTURE(ProofRig, "a move says that the bucket is away, and moves the other files") {
    site.use_pool({.name = "cold"}, "/cold");
    site.ask(MakeDir{"/d"});
    for (int i = 0; i < 40; ++i) store("/d/away-" + std::to_string(i), kObjectBytes);
    steer("fetch", TaskAction::pause);
    begin();
    site.restore(site.drill.cluster());
    wait(1min);  // the client drops the plans that it has got ahead from the former cluster
    store("/d/new", kObjectBytes);
    store("/other", kObjectBytes);
    bucket.faults.lost_request = 1;
    site.ask(MovePath{"/d", "cold"});
    site.ask(MovePath{"/other", "cold"});
    wait(15s);
    for (const char* path : {"/d/new", "/other"})
      CHECK(pools_of(path) == std::set<std::string>{"cold"});
    const auto order_of_d = [this] {
      const std::vector<MoveOrder> orders = site.ask(ListMoves{}).orders;
      return *std::ranges::find(orders, "/d", &MoveOrder::path);
    };
    CHECK_MESSAGE(order_of_d().trouble.contains("does not come from the vault"),
                  order_of_d().trouble);
    bucket.faults = {};
    wait(2min);
    CHECK(order_of_d().state == MoveState::done);
    check_files();
  }

  TEST_CASE_FIXTURE(ProofRig, "a restore of several pages fetches each key once") {
    site.put("/part", noise_of(1, vault::kChunkBytes + kPartBytes));
    site.ask(ChangeBucket{"/s3/notes"});
    site.ask(ChangeBucket{"/s3/notes", BucketAction::set_versioning, {Versioning::enabled}});
    const std::vector<std::string> tops = {"/0", "/1", "/2"};
    for (const std::string& top : tops) {
      site.ask(MakeDir{top});
      CopyFile copy;
      copy.from = "/part";
      for (int i = 0; i < 120; ++i) {  // they fill a page
        copy.to = top + "/video-" + std::to_string(i);
        site.ask(copy);
      }
    }
    for (const char* day : {"/monday", "/tuesday"}) {
      steer("pack", TaskAction::pause);
      for (const std::string& top : tops) store(top + day, 9000);
      PutKey put{{"/s3/notes", "note"}, std::string(kPartEtagBytes, 'a')};
      CommitFile& file = put.stored.emplace_back();
      file.path = put.name.path();
      file.content.bytes = noise_of(++seeds, file.size = 9000);
      file.crc32c = crc32c(file.content.bytes);
      site.ask(put);
      steer("pack", TaskAction::resume);
      wait(3s);
    }
    const std::string versions = site.must(picture_of(client(), "/s3/notes"));
    begin();
    steer("vault", TaskAction::pause);
    for (const char* top : {"/0", "/1", "/2", "/part", "/s3/notes"})
      REQUIRE(site.stage.must("a removal", remove_with_versions(client(), top)));
    site.ask(ForgetHistory{"/"});
    wait(10s);
    bucket.requests.clear();
    restore({.missing = true});
    check_each_key_came_once();
    CHECK(bucket.count_requests("GET objects/") == 4);
    check_files();
    CHECK(site.must(picture_of(client(), "/s3/notes")) == versions);
  }
}

}  // namespace dfs::sim::everything
