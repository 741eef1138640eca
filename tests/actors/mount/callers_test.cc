#include "actors/monitor/mounts/callers.h"

#include "actors/monitor/mounts/operations.h"
#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

// User 1000 has opened /d/f for writing, in a cluster with keys.
struct OpenedByUser : MountedMachine {
  OpenedByUser() {
    force<ClusterRow>(keys::cluster(), &ClusterRow::grant_key, Blob{std::string(32, 'k')});
    REQUIRE(ask(MakeDir{"/d", false, 0777}).ok());
    REQUIRE(ask(MakeDir{"/closed", false, 0700}).ok());
    act_as(1000);
    session = open_session();
    const auto made = ask(MakeInode{.at = at("/d/f"), .mount = session});
    ino = made->inodes.front().ino;
    as.permit = made->permit;
  }
  Code append() { return commit({{ino}, as, Edit::append, {{0, 1}}, {"x"}}).code(); }

  Ino ino = 0;
  Caller as;
};

TEST_CASE("permits: an open file keeps its rights, and a permit opens nothing else") {
  OpenedByUser machine;
  machine.who.reset();
  const Ino other = machine.make("/closed/other");
  REQUIRE(machine.rename("/d/f", "/closed/f") == Code::ok);
  machine.act_as(1000);
  REQUIRE(machine.append() == Code::ok);
  SUBCASE("no permit") {
    machine.as.permit = {};
  }
  SUBCASE("another inode") {
    machine.as.permit.ino = machine.ino = other;
  }
  SUBCASE("a wrong proof") {
    machine.as.permit.proof.bytes[0] ^= 1;
  }
  SUBCASE("another user of the same name") {
    machine.who->uid = 1001;
  }
  SUBCASE("a ticket for reading") {
    machine.who->read_only = true;
  }
  SUBCASE("a later session") {
    machine.apply(ExpireMount{machine.session});
    machine.session = machine.open_session();
  }
  CHECK(machine.append() == Code::denied);
}

TEST_CASE("permits: one for reading does not write") {
  OpenedByUser machine;
  machine.who.reset();
  machine.ino = machine.make("/d/of-root");
  machine.act_as(1000);
  Rows rows(*machine.table);
  const LookUp opening{{machine.ino}, {}, kMayRead, machine.session};
  machine.as.permit = look_up(rows, opening, machine.asker())->permit;
  REQUIRE(machine.as.permit.mount == machine.session);
  CHECK(machine.append() == Code::denied);
  machine.as.permit.rights |= kMayWrite;
  CHECK(machine.append() == Code::denied);
}

TEST_CASE("callers: the heads check cached names, and tell nothing of a closed directory") {
  OpenedByUser machine;
  const Ino directory = machine.stat("/d")->ino;
  const Ino closed = machine.stat("/closed")->ino;
  machine.as.cached = {{kRootIno, "d", directory}, {closed, "guess", 77}};
  CHECK(machine.append() == Code::ok);
  machine.as.cached.push_back({directory, "f", machine.ino + 1});
  const auto refused = machine.ask(RemoveName{{directory, "/f"}, machine.as});
  REQUIRE(refused.code() == Code::conflict);
  CHECK(refused.error().cause.at("names") == "2");
  machine.as.cached.resize(kCachedNamesMax, {1, "a", 2});
  CHECK_FALSE(machine.as.invalid());
  machine.as.cached.push_back({1, "a", 2});
  CHECK(machine.as.invalid());
}

TEST_CASE("callers: a caller whom no kernel has checked gets only its own rights") {
  MountedMachine machine;
  const Ino ino = machine.make("/f");
  Caller as{true, 1000, 1000};
  CHECK(machine.commit({{ino}, as, Edit::resize, {{1, 0}}}).ok());
  as.checked = true;
  CHECK(machine.commit({{ino}, as, Edit::resize, {{1, 0}}}).code() == Code::denied);
}

TEST_CASE("callers: the heads check a claim by the present attributes") {
  MountedMachine machine;
  const Ino directory = machine.ask(MakeDir{"/d", false, 01777})->ino;
  const Ino file = machine.make("/d/f");
  REQUIRE(
      machine.ask(ChangeInode{{file}, {}, {.set_mode = true, .set_group = true, .gid = 5}, 04660})
          .ok());
  Caller as{true, 1000, 1000};
  const auto holds = [&](Claim claim) {
    as.claims = {std::move(claim)};
    const auto reply = machine.ask(ChangeInode{{kRootIno}, as});
    return reply.ok() || reply.error().cause.at("reason") != "claim";
  };
  CHECK_FALSE(holds({Deed::own, file}));
  CHECK_FALSE(holds({Deed::use, file, kMayRead}));
  CHECK_FALSE(holds({Deed::touch, file}));
  CHECK_FALSE(holds({Deed::take, directory, 0, "f"}));
  CHECK(holds({Deed::take, directory, 0, "free"}));
  CHECK(holds({Deed::set_mode, file, 0660}));
  CHECK_FALSE(holds({Deed::set_mode, file, 04777}));
  SUBCASE("with the group") {
    as.groups = {5};
  }
  SUBCASE("with unknown groups") {
    as.groups_unknown = true;
  }
  CHECK(holds({Deed::touch, file}));
  CHECK_FALSE(holds({Deed::own, file}));
  as.claims.resize(kClaimsMax);
  CHECK_FALSE(as.invalid());
  as.claims.emplace_back();
  CHECK(as.invalid());
}

TEST_CASE("levels: heads of level 3 and 4 make the same of an entry until all have level 4") {
  MountedMachine machine(3);
  REQUIRE(machine.put("/f", "old").ok());
  REQUIRE(machine.put("/f", "new").ok());
  CHECK(machine.stat("/f")->replaced == 0);
  const Caller as{.cached = {{kRootIno, "missing", 5}}};
  CHECK(machine.ask(MoveName{machine.at("/f"), machine.at("/g"), as, true, false, true}).ok());
  CHECK(machine.names("/") == std::vector<std::string>{"g"});
  machine.raise_level(4);
  REQUIRE(machine.put("/g", "third").ok());
  CHECK(machine.stat("/g")->replaced == 3);
}

TEST_CASE("inodes: a new file without a name counts once in its quota, and leaks nothing") {
  MountedMachine machine;
  REQUIRE(machine.make_dir("/q").ok());
  REQUIRE(machine.ask(SetQuota{.path = "/q", .set_bytes = true, .bytes = 4}).ok());
  machine.repeat(CountQuotas{256});
  const MakeInode request{.at = machine.at("/q"), .mount = machine.session, .nameless = true};
  const Ino ino = machine.ask(request)->inodes.front().ino;
  REQUIRE(machine.write(ino, 0, "abc") == Code::ok);
  CHECK(machine.put("/q/g", "12").code() == Code::over_quota);
  SUBCASE("it gets a name") {
    REQUIRE(machine.ask(AddName{{ino}, machine.at("/q/f")}).ok());
    REQUIRE(machine.ask(ReleaseFile{machine.session, ino}).ok());
    CHECK(machine.write(ino, 3, "d") == Code::ok);
    CHECK(machine.write(ino, 4, "e") == Code::over_quota);
    CHECK(machine.collect() == 2);
    CHECK(machine.tree().files == 1);
    REQUIRE(machine.remove("/q/f") == Code::ok);
    REQUIRE(machine.ask(KeepFile{machine.session, ino}).ok());
    CHECK(machine.ask(AddName{{ino}, machine.at("/q/again")}).code() == Code::not_found);
  }
  SUBCASE("it gets none") {}
  REQUIRE(machine.ask(ReleaseFile{machine.session, ino}).ok());
  CHECK(machine.collect() == 0);
  CHECK(machine.put("/q/g", "1234").ok());
}

}  // namespace
}  // namespace dfs
