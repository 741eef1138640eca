// What the heads make of the batches of a write-back mount.
#include "actors/monitor/mounts/streams.h"
#include "tests/actors/mount/batching_machine.h"

namespace dfs {
namespace {

TEST_CASE("batches: a file gets its name, bytes and the mount's time in one entry") {
  BatchingMachine machine;
  const int64_t time_ms = machine.time_ms;
  const Ino directory = machine.add(MakeInode{machine.at("/d"), {}, FileType::directory}).ino =
      machine.next_ino++;
  const Ino ino = machine.add_file("/tmp", directory);
  machine.add_write(ino, 0, "abc");
  machine.add(AddName{{ino}, {directory, "/f"}});
  QueuedChange& removal = machine.add(RemoveName{{directory, "/tmp"}});
  removal.victim = ino;
  removal.victim_version = 2;
  REQUIRE(machine.send() == Code::ok);
  CHECK(machine.names("/d") == std::vector<std::string>{"f"});
  CHECK(machine.read(ino) == "abc");
  CHECK(machine.stat("/d")->modified_ms == time_ms);
  CHECK(machine.versions_of(ino) == 0);
  CHECK(machine.collect() == 1);
}

TEST_CASE("batches: a refused change undoes the whole batch") {
  BatchingMachine machine;
  const Ino ino = machine.put("/f", "old")->ino;
  machine.add_file("/first");
  Code wanted = Code::conflict;
  SUBCASE("another version") {
    machine.add_removal("/f", ino, 7);
  }
  SUBCASE("another file") {
    machine.add_removal("/f", ino + 1, 1);
  }
  SUBCASE("a new name that another client has taken") {
    machine.add(MoveName{machine.at("/first"), machine.at("/f")}).ino = machine.next_ino - 1;
  }
  SUBCASE("a number that the stream has used") {
    machine.add(MakeInode{machine.at("/second")}).ino = machine.next_ino - 1;
    wanted = Code::invalid;
  }
  SUBCASE("a number of somebody else") {
    machine.add(MakeInode{machine.at("/second")}).ino = ino;
    wanted = Code::invalid;
  }
  SUBCASE("a request that no batch has") {
    machine.add(Remove{"/f"});
    wanted = Code::invalid;
  }
  SUBCASE("a quota") {
    REQUIRE(machine.ask(SetQuota{.path = {}, .uid = 0, .set_bytes = true, .bytes = 4}).ok());
    machine.repeat(CountQuotas{256});
    machine.add_write(machine.next_ino - 1, 0, "too much");
    wanted = Code::over_quota;
  }
  CHECK(machine.send() == wanted);
  CHECK(machine.names("/") == std::vector<std::string>{"f"});
}

TEST_CASE("batches: the removal of one name of a file does not lift the quotas") {
  BatchingMachine machine;
  const Ino ino = machine.put("/f", "old")->ino;
  REQUIRE(machine.link("/f", "/g") == Code::ok);
  REQUIRE(machine.ask(SetQuota{.path = {}, .uid = 0, .set_bytes = true, .bytes = 4}).ok());
  machine.repeat(CountQuotas{256});
  machine.add_removal("/g", ino, machine.stat("/g")->version);
  machine.add_write(machine.add_file("/large"), 0, "too much");
  CHECK(machine.send() == Code::over_quota);
}

TEST_CASE("batches: late attributes do not undo those of another client") {
  BatchingMachine machine;
  const Ino ino = machine.put("/f", "old")->ino;
  const LogIndex seen =
      machine.ask(ChangeInode{{ino}, {}, {.set_mode = true}, 0640})->receipt.index;
  machine.apply(ExpireMount{machine.session});
  machine.session = 0;
  machine.add(ChangeInode{{ino}, {}, {.set_mode = true}, 0666}).victim_version = seen;
  SUBCASE("nobody was there") {
    CHECK(machine.send() == Code::ok);
  }
  SUBCASE("another client was there") {
    REQUIRE(machine.give("/f", 0600, 0) == Code::ok);
    CHECK(machine.send() == Code::conflict);
  }
}

TEST_CASE("batches: attributes that tell what they have seen undo nothing, however late") {
  BatchingMachine machine;
  const Ino ino = machine.put("/f", "old")->ino;
  const InodeInfo info = *machine.stat("/f");
  ChangeInode change{{ino}, {}, {.set_mode = true, .set_modified = true, .modified_ns = 5}, 0666};
  change.seen = {{info.mode, info.uid, info.gid, checksum_of_lists(InodeRow()), true,
                  info.modified_ms, info.modified_ns, info.accessed_ns}};
  ChangeInode other{{ino}};
  Code wanted = Code::conflict;
  SUBCASE("another mode") {
    other.given.set_mode = true;
    other.mode = 0600;
  }
  SUBCASE("another owner") {
    other.given = {.set_owner = true, .uid = 7};
  }
  SUBCASE("another list") {
    other.given = {.set_acl = true,
                   .acl = {{AclTag::owner, 0, 6},
                           {AclTag::user, 7, 0},
                           {AclTag::owning_group, 0, 4},
                           {AclTag::mask, 0, 4},
                           {AclTag::others, 0, 4}}};
  }
  SUBCASE("another time") {
    other.given = {.set_modified = true, .modified_ns = 9};
  }
  SUBCASE("what the change does not set") {
    other.set_accessed = true;
    wanted = Code::ok;
  }
  REQUIRE(machine.ask(other).ok());
  machine.add_file("/in-an-earlier-batch");
  REQUIRE(machine.send() == Code::ok);
  machine.add(change);
  CHECK(machine.send() == wanted);
}

TEST_CASE("batches: the parts of a commit make one version, and must arrive together") {
  BatchingMachine machine;
  const Ino ino = machine.make("/f");
  const std::string part(kSmallWriteBytesMax, 'p');
  machine.add_write(ino, 0, part);
  machine.queued.back().is_part = true;
  SUBCASE("with the rest") {
    machine.add_write(ino, part.size(), "rest");
    REQUIRE(machine.send() == Code::ok);
    CHECK(machine.read(ino) == part + "rest");
    CHECK(machine.stat("/f")->version == 2);
    CHECK(machine.versions_of(ino) == 1);
    CHECK(machine.collect() == 2);
  }
  SUBCASE("alone") {
    CHECK(machine.send() == Code::invalid);
  }
  SUBCASE("with the bytes of another file") {
    machine.add_write(machine.make("/g"), 0, "rest");
    CHECK(machine.send() == Code::invalid);
  }
}

TEST_CASE("batches: the answer tells which form of a batch has applied") {
  BatchingMachine machine;
  machine.add_file("/a");
  machine.add_file("/b");
  REQUIRE(machine.ask(CommitChanges{{}, machine.stream, 1, machine.queued, {}, 8}).ok());
  machine.queued.pop_back();
  CHECK(machine.ask(CommitChanges{{}, machine.stream, 1, machine.queued, {}, 7})->last == 8);
}

TEST_CASE("batches: each ticket of the user that reaches the mounted directory continues them") {
  MountedMachine machine;
  REQUIRE(machine.make_dir("/top/volume/inner", true).ok());
  machine.who = superuser();
  const MountId mount = machine.ask(OpenMount{machine.at("/top/volume")})->mount;
  const StreamId stream = machine.ask(CommitChanges{{mount}})->stream;
  const auto send_with = [&](const char* below) {
    machine.who->below = below;
    return machine.ask(CommitChanges{{mount}, stream, 1}).code();
  };
  CHECK(send_with("/top/volume/inner") == Code::denied);
  CHECK(send_with("/other") == Code::denied);
  CHECK(send_with("/top/volume") == Code::ok);
  CHECK(machine.ask(ReturnLeases{mount}).ok());
  machine.who->user = "another";
  CHECK(send_with("") == Code::denied);
}

TEST_CASE("batches: each applies once and in order, also after the session") {
  BatchingMachine machine;
  const Ino ino = machine.make("/f");
  machine.apply(ExpireMount{machine.session});
  const CommitWrites append{{ino}, {}, Edit::append, {{0, 1}}, {"x"}};
  const auto send = [&](uint64_t number) {
    return machine.ask(CommitChanges{{}, machine.stream, number, {machine.add(append)}}).code();
  };
  CHECK(send(1) == Code::ok);
  CHECK(send(1) == Code::ok);
  CHECK(send(3) == Code::expired);
  CHECK(machine.read(ino) == "x");
  machine.act_as(1000);
  CHECK(send(2) == Code::denied);
  machine.who.reset();
  machine.time_ms += kStreamKeptMs;
  REQUIRE(machine.ask(CommitChanges{{machine.open_session()}}).ok());
  CHECK(send(2) == Code::expired);
}

// Each digit of `steps` is one change of a file that an unfinished commit has left.
TEST_CASE("batches: history and the counts of objects are right for any order of changes") {
  for (uint32_t steps = 0; steps < 4 * 4 * 4; ++steps) {
    CAPTURE(steps);
    BatchingMachine machine;
    const Ino ino = machine.make("/f");
    REQUIRE(machine.write(ino, 0, "old") == Code::ok);
    const size_t before = machine.versions_of(ino);
    uint64_t version = machine.last_version;
    bool exists = true;
    for (uint32_t rest = steps, i = 0; i < 3 && exists; ++i, rest /= 4) {
      CommitWrites write{{ino}, {}, Edit::write, {{0, 3}}, {"new"}};
      write.mount = machine.session;
      write.unfinished = true;
      write.amends = rest % 4 == 0 ? version : 0;
      if (rest % 4 < 2) {
        machine.add(write);
        ++version;
      }
      if (rest % 4 == 2) machine.add(ChangeInode{{ino}, {}, {.set_mode = true}, 0600 + i});
      if (rest % 4 == 3) machine.add_removal("/f", ino, version);
      exists = rest % 4 != 3;
    }
    REQUIRE(machine.send() == Code::ok);
    CHECK(machine.versions_of(ino) <= before + 1);
    CHECK(sim::audit(*machine.table) == "");
    CHECK(machine.collect() == (exists ? 1 : 0));
  }
}

TEST_CASE("batches: the stream never runs out of inode numbers, and no other file gets them") {
  BatchingMachine machine;
  machine.next_ino += kInodeRangeSize - 1;
  const Ino last = machine.add_file("/last");
  const auto reply = machine.ask(CommitChanges{{}, machine.stream, 1, machine.queued});
  REQUIRE(reply.ok());
  const InodeRange next = reply->numbers.back();
  CHECK(next.first > last);
  CHECK(next.end - next.first == kInodeRangeSize);
  CHECK(machine.make("/other") >= next.end);
}

TEST_CASE("batches: their changes, their paths and the streams have limits") {
  BatchingMachine machine;
  for (size_t i = 0; i < kBatchChangesMax; ++i) machine.add_file("/" + std::to_string(i));
  SUBCASE("changes") {
    CHECK(machine.send() == Code::ok);
    machine.queued.resize(kBatchChangesMax + 1);
    CHECK(machine.send() == Code::malformed);
  }
  SUBCASE("paths") {
    std::string path;
    for (int depth = 0; depth < 8; ++depth) path += "/" + std::string(kNameBytesMax, 'd');
    const Ino deep = machine.make_dir(path, true)->ino;
    machine.queued.clear();
    for (size_t i = 0; i < kBatchChangesMax; ++i) machine.add_file("/" + std::to_string(i), deep);
    CHECK(machine.send() == Code::too_large);
  }
  SUBCASE("streams of one user") {
    machine.act_as(1000);
    const MountId own = machine.open_session();
    for (size_t i = 0; i < kUserStreamsMax; ++i) REQUIRE(machine.ask(CommitChanges{{own}}).ok());
    CHECK(machine.ask(CommitChanges{{own}}).code() == Code::too_large);
    machine.act_as(1001);
    CHECK(machine.ask(CommitChanges{{machine.open_session()}}).ok());
  }
  SUBCASE("streams") {
    Batch others;
    for (size_t i = 2; i < kStreamsMax; ++i) {
      others.put(keys::with_u64(keys::kStream, 1'000'000 + i),
                 encode(StreamRow{{}, {}, 0, machine.time_ms}));
    }
    REQUIRE(machine.table->write(others, Durability::later).ok());
    CHECK(machine.ask(CommitChanges{{machine.session}}).ok());
    CHECK(machine.ask(CommitChanges{{machine.session}}).code() == Code::too_large);
  }
}

TEST_CASE("commits: attributes that travel with one make no version of their own") {
  BatchingMachine machine;
  MakeInode make{machine.at("/f")};
  make.unfinished = true;
  const Ino ino = machine.ask(make)->inodes.front().ino;
  machine.last_version = 1;
  CommitWrites commit{{ino}, {}, Edit::write, {{0, 1}}, {"x"}};
  commit.then = {{{}, {}, {.set_modified = true, .modified_ns = 5}},
                 {{}, {}, {.set_mode = true}, 0640}};
  const InodeInfo info = machine.commit(commit)->info;
  CHECK(info.mode == 0640);
  CHECK(info.modified_ns == 5);
  CHECK(same(info, *machine.stat("/f")));
  CHECK(machine.versions_of(ino) == 0);
  commit.then.resize(kAttributeChangesMax + 1);
  CHECK(machine.commit(commit).code() == Code::malformed);
}

}  // namespace
}  // namespace dfs
