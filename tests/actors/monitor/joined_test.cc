// Several changes in one log entry: each is judged by itself, and told of by itself.
#include "messages/doors/joined.h"

#include "actors/monitor/buckets/key_events.h"
#include "actors/monitor/joined_entry.h"
#include "actors/monitor/rows/pack_rows.h"
#include "messages/grant_keys.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"
#include "tests/actors/monitor/guarded_monitor.h"

namespace dfs {
namespace {

template <class... R>
JoinChanges joining(const R&... requests) {
  return {{JoinedChange{R::kType, {encode(requests)}}...}};
}

// "y" for each change that was applied, and "n" for the others.
std::string applied_of(const Result<ChangesJoined>& joined) {
  if (!joined) return joined.error().describe();
  std::string marks;
  for (const JoinedReply& reply : joined->replies) marks += reply.type == Type::None ? 'n' : 'y';
  return marks;
}

CommitFile inline_file(const std::string& path, const std::string& bytes) {
  CommitFile commit;
  commit.path = path;
  commit.content.bytes = bytes;
  commit.size = bytes.size();
  commit.crc32c = crc32c(bytes);
  return commit;
}

struct JoiningMachine : BucketMachine {
  JoiningMachine() : BucketMachine(kJoinedLevel) { as(kOwner); }
  template <class... R>
  std::string join(const R&... requests) {
    return applied_of(ask(joining(requests...)));
  }
};

constexpr size_t kJoinedMember = 1000;

// Its storage nodes have no bytes of packs.
struct PackJoiningMachine : JoiningMachine {
  PackJoiningMachine() {
    who.reset();
    must(ask(StartPacking{}));
    as(kOwner);
  }
  CommitPack pack_for(const Words& keys) {
    const CommitFile upload = content("pack", std::string(keys.size() * 2 * kJoinedMember, 'p'));
    CommitPack pack{{{upload.layout, upload.writes}, upload.size, 0, {std::string(kKeyBytes, 0)}}};
    for (const std::string& key : keys) {
      pack.files.push_back(
          {path(key), 8 + pack.files.size() * 2 * kJoinedMember, kJoinedMember, 7});
    }
    return pack;
  }
  // "packs members to_rewrite"
  std::string counts() {
    Rows rows(*table);
    const Packing state = must(packing_of(rows)).state;
    return std::to_string(state.packs) + " " + std::to_string(state.members) + " " +
           std::to_string(state.to_rewrite);
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("joined changes: each has its own answer and its own events") {
    JoiningMachine s3;
    s3.write("old", "former");
    const LogIndex entry = s3.index + 1;
    const PutKey first = s3.put_of("d/a", "first");
    const ChangesJoined joined = s3.must(s3.ask(joining(
        first, s3.put_of("d/b", "2"), DeleteKey{s3.name("old")}, s3.content("d/c", "third"))));
    REQUIRE(applied_of(joined) == "yyyy");
    const KeyChanged changed = s3.must(decode<KeyChanged>(joined.replies[0].reply.bytes));
    CHECK(changed.entry.etag == first.etag);
    CHECK(changed.receipt.index == entry);
    CHECK(s3.must(decode<CommitFileReply>(joined.replies[3].reply.bytes)).created);
    CHECK(s3.all_keys() == BucketMachine::Words{"d/a", "d/b", "d/c"});
    CHECK(s3.read(s3.name("d/a")) + s3.read(s3.name("d/b")) + s3.read(s3.name("d/c")) ==
          "first2third");

    Rows rows(*s3.table);
    const KeyEventPage page = s3.must(read_key_events(
        rows, {s3.index, s3.time_ms}, {s3.bucket, {{"s3:*"}}, {entry}}, s3.asker()));
    std::string told;
    for (const KeyEvent& event : page.events) told += event.name + " " + event.place.key + "; ";
    CHECK(told ==
          "s3:ObjectCreated:Put d/a; s3:ObjectCreated:Put d/b; s3:ObjectRemoved:Delete old; "
          "s3:ObjectCreated:Put d/c; ");
    s3.age();
  }

  TEST_CASE("joined changes: rights, conditions and quotas refuse only their own change") {
    JoiningMachine s3;
    s3.write("there", "abc");
    PutKey conditional = s3.put_of("there", "other");
    conditional.conditions.none_match = {"*"};
    CHECK(s3.join(conditional, inline_file("/closed", "x"), s3.put_of("a", "1")) == "nny");
    CHECK(s3.read(s3.name("there")) == "abc");
    CHECK(s3.stat("/closed").code() == Code::not_found);

    s3.who.reset();
    s3.must(s3.ask(SetQuota{s3.bucket, 0, false, true, 14}));
    while (sim::count_rows(*s3.table, {keys::kUncounted}) > 0) {
      s3.must(s3.tell<Pruned>(CountQuotas()));
    }
    s3.as(s3.kOwner);
    CHECK(s3.join(s3.put_of("b", "123456"), s3.put_of("new/c", "123456"), s3.put_of("d", "1234"),
                  s3.put_of("e", "1")) == "ynyn");
    CHECK(s3.all_keys() == BucketMachine::Words{"a", "b", "d", "there"});
    s3.age();
  }

  TEST_CASE("joined changes: an entry changes a file, a name and an object only once") {
    JoiningMachine s3;
    s3.write("d/a", "abc");
    CHECK(s3.join(s3.put_of("d/a", "one"), s3.put_of("d/a", "two")) == "yn");
    CHECK(s3.read(s3.name("d/a")) == "one");
    // The removal takes the empty directory along.
    CHECK(s3.join(DeleteKey{s3.name("d/a")}, s3.put_of("d/b", "b")) == "yn");
    const PutKey large = s3.put_of("x", "an object");
    PutKey same_object = large;
    same_object.name = s3.name("y");
    CHECK(s3.join(large, same_object) == "yn");
    s3.age();
  }

  TEST_CASE("joined changes: the past has the directory as it was before all of them") {
    JoiningMachine s3;
    s3.write("d/a", "abc");
    const LogIndex before = s3.index;
    const InodeInfo directory = s3.must(s3.stat(s3.path("d")));
    const auto entries_at = [&](LogIndex index) {
      PastRows then(*s3.table, Moment{index}, s3.index);
      return s3.must(then.require<InodeRow>(keys::inode(directory.ino))).entries;
    };
    REQUIRE(s3.join(s3.put_of("d/b", "b"), s3.put_of("d/c", "c"), s3.put_of("d/d", "d")) == "yyy");
    s3.write("d/e", "e");
    CHECK(entries_at(before) == 1);
    CHECK(entries_at(before + 1) == 4);
  }

  TEST_CASE("joined changes: each key gets a version of its own") {
    JoiningMachine s3;
    REQUIRE(s3.set_versioning(Versioning::enabled) == Code::ok);
    const KeyName a = s3.write("a", "first a");
    const KeyName b = s3.write("b", "first b");
    CHECK(s3.join(s3.put_of("a", "second"), DeleteKey{s3.name("b")}, s3.put_of("b", "x")) == "yyn");
    CHECK(s3.read(a) + s3.read(b) + s3.read(s3.name("a")) == "first afirst bsecond");
    CHECK(s3.view(s3.name("b")).code() == Code::not_found);
    s3.age();
  }

  TEST_CASE("joined changes: a put without content takes the member of its path") {
    PackJoiningMachine s3;
    const CommitPack pack = s3.pack_for({"d/a", "b"});
    REQUIRE(s3.join(s3.content("b", ""), s3.put_of("c", "own"), s3.put_of("d/a", ""), pack) ==
            "yyyn");
    CHECK(s3.counts() == "1 2 0");
    CHECK(s3.read(s3.name("c")) == "own");
    for (const PackedFile& file : pack.files) {
      Rows rows(*s3.table);
      const ReadSlices request{.file = {kRootIno, file.path}, .range = {0, 9}, .packs = true};
      const SliceList list =
          s3.must(read_slices(rows, s3.machine.cluster(), request, s3.asker(), {}));
      CHECK(list.info.size == kJoinedMember);
      CHECK(list.info.crc32c == file.crc32c);
      CHECK(list.slices.at(0).member.offset == file.pack_offset);
    }
    for (const char* key : {"d/a", "b", "c"}) REQUIRE(s3.erase(key) == Code::ok);
    s3.check_nothing_stays();
    CHECK(s3.counts() == "0 0 0");
  }

  TEST_CASE("joined changes: the member of a refused put dies, and must leave its pack") {
    PackJoiningMachine s3;
    s3.write("there", "abc");
    PutKey conditional = s3.put_of("there", "");
    conditional.conditions.none_match = {"*"};
    CHECK(s3.join(conditional, s3.pack_for({"there"})) == "nn");
    CHECK(s3.join(s3.put_of("twice", "own"), s3.pack_for({"twice"})) == "nn");
    CHECK(s3.counts() == "0 0 0");
    CHECK(s3.join(s3.put_of("a", ""), conditional, s3.put_of("b", ""),
                  s3.pack_for({"a", "there", "b"})) == "ynyn");
    CHECK(s3.counts() == "1 2 1");
    CHECK(s3.read(s3.name("there")) == "abc");
    s3.age();
  }

  TEST_CASE("joined changes: a member stays out of a directory of another pool") {
    PackJoiningMachine s3;
    s3.write("other/a", "abc");
    s3.who.reset();
    s3.must(s3.ask(SetPool{.name = "other", .create = true}));
    s3.must(s3.ask(SetAttributes{.path = s3.path("other"), .set_pool = true, .pool = "other"}));
    CHECK(s3.join(s3.put_of("other/new/b", ""), s3.content("other/c", ""), s3.put_of("d", ""),
                  s3.pack_for({"other/new/b", "other/c", "d"})) == "nnyn");
  }

  TEST_CASE("joined changes: none is applied if their pack is refused") {
    PackJoiningMachine s3;
    CommitPack unwritten = s3.pack_for({"a"});
    unwritten.pack.object.writes.front().nodes = {99};
    CHECK(s3.join(s3.put_of("a", ""), unwritten) == "nn");
    CHECK(s3.join(s3.put_of("a", ""), s3.pack_for({"a", "a"})) == "nn");
    CHECK(s3.all_keys().empty());
    CHECK(s3.counts() == "0 0 0");

    TestMonitor without_packs;
    const JoinChanges request = joining(inline_file("/a", ""), s3.pack_for({"a"}));
    CHECK(applied_of(without_packs.ask(request)) == "nn");
  }

  TEST_CASE("joined changes: a scan sees the rows of the earlier ones") {
    MemTable table;
    Batch stored;
    for (const char* key : {"k1", "k3", "k5"}) stored.put(key, "old");
    REQUIRE(table.write(stored, Durability::later).ok());
    Batch changes;
    for (const char* key : {"k0", "k3", "k4", "k6", "k9"}) changes.put(key, "new");
    changes.erase("k1");
    JoinedEntry entry(table);
    REQUIRE(entry.take(changes, {}));
    const auto scanned = [&](const char* from, const char* until, size_t limit) {
      std::string seen;
      const auto note = [&](std::string_view key, std::string_view value) {
        seen += std::string(key) + value.front() + " ";
        return --limit > 0;
      };
      REQUIRE(entry.scan(from, until, note).ok());
      return seen;
    };
    CHECK(scanned("k", "", 9) == "k0n k3n k4n k5o k6n k9n ");
    CHECK(scanned("k1", "k9", 9) == "k3n k4n k5o k6n ");
    CHECK(scanned("k", "", 3) == "k0n k3n k4n ");
    Event large;
    large.fields["path"].assign(kBatchEventBytesMax, 'p');
    CHECK_FALSE(entry.take(Batch(), {large}));
  }

  TEST_CASE("joined changes: a repeated request applies nothing again, also after a restart") {
    TestMonitor monitor;
    const JoinChanges request = joining(inline_file("/a", "1"), inline_file("/b", "2"));
    const auto first = monitor.ask(request, 77);
    REQUIRE(applied_of(first) == "yy");
    CHECK(monitor.events("file-committed").size() == 2);
    monitor.restart();
    const auto again = monitor.ask(request, 77);
    REQUIRE(again.ok());
    CHECK(encode(*again) == encode(*first));
    CHECK(monitor.ask(Stat{"/a"})->info.version == 1);
  }

  TEST_CASE("joined changes: the leader checks each as it checks a single request") {
    GuardedMonitor monitor;
    monitor.open_root();
    monitor.join_nodes(2);
    const PlanFile plan = plan_of("/f", 1);
    const auto planned = monitor.as_ada().ask(plan);
    REQUIRE(planned.ok());
    CommitFile upload = commit_of(plan, *planned);
    upload.grant = planned->grant;
    CommitFile fenced = inline_file("/fenced", "x");
    fenced.fence = 5;
    CHECK(applied_of(monitor.as_bob().ask(joining(upload, fenced, RotateGrantKey(), MakeDir{"/d"},
                                                  inline_file("/b", "x")))) == "nnnny");
    CHECK(monitor.ask(Stat{"/b"})->info.uid == 2);
    CHECK(applied_of(monitor.as_ada().ask(joining(upload, inline_file("/b", "y")))) == "yn");
  }

  TEST_CASE("joined changes: their pack is planned before the directories of a key exist") {
    GuardedMonitor monitor;
    monitor.join_nodes(2);
    PlanFile plan = plan_of("/new/prefix/key", 1);
    plan.pack = true;
    CHECK(monitor.as_admin().ask(plan).code() == Code::not_found);
    plan.parents = true;
    CHECK(monitor.as_admin().ask(plan).code() == Code::ok);
  }

  TEST_CASE("joined changes: they need their feature level") {
    MonitorSettings settings;
    settings.replica.level = kJoinedLevel - 1;
    TestMonitor monitor(settings);
    CHECK(monitor.ask(joining(inline_file("/a", "1"))).code() == Code::unsupported);
    CHECK(monitor.ask(Stat{"/a"}).code() == Code::not_found);
  }

  TEST_CASE("joined changes: a head with a full disk takes only removals") {
    MonitorSettings settings;
    settings.replica.room_bytes = 64 << 20;
    TestMonitor monitor(settings);
    REQUIRE(monitor.ask(MakeDir{kBucketsRoot}).ok());
    REQUIRE(monitor.ask(ChangeBucket{"/s3/bucket"}).ok());
    REQUIRE(monitor.ask(inline_file("/s3/bucket/a", "1")).ok());
    monitor.disk.capacity_bytes = monitor.disk.used_bytes() / 32 * 33;
    monitor.pass(60s);
    const DeleteKey removal{{"/s3/bucket", "a"}};
    JoinChanges mixed = joining(removal, inline_file("/b", "2"));
    mixed.removes = true;  // the leader does not believe it
    CHECK(monitor.ask(mixed).code() == Code::no_space);
    CHECK(applied_of(monitor.ask(joining(removal))) == "y");
  }

  TEST_CASE("joined changes: their number and their bytes have limits") {
    TestMonitor monitor;
    JoinChanges request;
    CHECK(monitor.ask(request).code() == Code::malformed);
    for (size_t i = 0; i < kJoinedChangesMax; ++i) {
      request.changes.push_back(joining(inline_file("/" + std::to_string(i), "x")).changes[0]);
    }
    CHECK(applied_of(monitor.ask(request)) == std::string(kJoinedChangesMax, 'y'));
    request.changes.push_back({Type::CommitPack});
    CHECK(applied_of(monitor.ask(request)) == std::string(kJoinedChangesMax + 1, 'n'));
    request.changes.back() = request.changes.front();
    CHECK(monitor.ask(request).code() == Code::malformed);

    request.changes = {{Type::PutKey, {std::string(kJoinedBytesMax, 'x')}}};
    CHECK(applied_of(monitor.ask(request)) == "n");
    request.changes.push_back({Type::PutKey, {"x"}});
    CHECK(monitor.ask(request).code() == Code::too_large);
  }
}

}  // namespace dfs
