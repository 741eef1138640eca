// Keys and uploads: conditions, joins, directories, quotas, rights and limits.
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/history/space_count.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

// The bucket and its owner have the same quota.
struct LimitedBucket : BucketMachine {
  explicit LimitedBucket(uint64_t bytes) {
    must(ask(SetQuota{bucket, 0, false, true, bytes}));
    must(ask(SetQuota{"", kOwner, false, true, bytes}));
    while (sim::count_rows(*table, {keys::kUncounted}) > 0) must(tell<Pruned>(CountQuotas()));
    as(kOwner);
  }
  void check_used(uint64_t bytes, uint64_t files) {
    Rows rows(*table);
    const QuotaList list = must(list_quotas(rows, ListQuotas(), superuser()));
    REQUIRE(list.quotas.size() == 2);
    for (const QuotaView& quota : list.quotas) {
      CHECK(quota.bytes_used == bytes);
      CHECK(quota.files_used == files + (quota.path.empty() ? 1 : 0));  // the bucket itself
    }
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("buckets: a condition decides, and a refusal leaves nothing behind") {
    for (const bool versioned : {false, true}) {
      BucketMachine s3;
      if (versioned) s3.set_versioning(Versioning::enabled);
      const auto put_if = [&](const std::string& bytes, KeyConditions conditions) {
        PutKey put = s3.put_of("d/a", bytes);
        put.conditions = std::move(conditions);
        return s3.ask(put).code();
      };
      const KeyConditions absent{.none_match = {"*"}};
      const KeyConditions first{.match = {"0", s3.etag("first")}};
      CHECK(put_if("early", {.match = {"*"}}) == Code::conflict);
      CHECK(s3.names(s3.bucket).empty());
      CHECK(put_if("first", absent) == Code::ok);
      CHECK(put_if("late", absent) == Code::conflict);
      CHECK(put_if("second", first) == Code::ok);
      CHECK(put_if("late", first) == Code::conflict);
      CHECK(s3.live() == 2);
      CHECK(s3.reason(s3.ask(DeleteKey{s3.name("d/a"), first})) == "condition");
      PutKey join = s3.upload("d/a", {s3.put_of("d/a", "third")});
      join.conditions = absent;
      CHECK(s3.reason(s3.ask(join)) == "condition");
      CHECK(s3.erase("d/a") == Code::ok);
      CHECK(s3.ask(join).ok());
      CHECK(s3.read(join.name) == "third");
    }
  }

  TEST_CASE("buckets: entity tag and metadata end with their content") {
    BucketMachine s3;
    PutKey put = s3.put_of("a", "first");
    put.metadata = {{"type", "text"}};
    CHECK(s3.ask(put).ok());
    CHECK(s3.view(put.name)->metadata == put.metadata);
    const PutKey copy = s3.copy_of(put.name, "b", {0, 5});
    CHECK(s3.put(s3.path("a"), "other").ok());
    CHECK(s3.view(put.name)->metadata.empty());
    CHECK(s3.view(put.name)->entry.etag.ends_with("-1"));
    CHECK(s3.reason(s3.ask(copy)) == "source");
  }

  TEST_CASE("buckets: a joined key keeps its pieces alive, and a ranged copy only its own") {
    BucketMachine s3;
    std::vector<PutKey> parts;
    std::string all;
    for (uint32_t i = 0; i < 72; ++i) {
      const std::string bytes = i < 70 ? part_name(i) : i == 70 ? "end" : "";
      parts.push_back(s3.put_of("big", bytes));
      all += bytes;
    }
    CHECK(s3.ask(s3.upload("big", parts)).ok());
    s3.age();
    CHECK(s3.names(s3.bucket) == BucketMachine::Words{"big"});
    CHECK(s3.stat(s3.path("big"))->crc32c_known);
    const KeyName big = s3.name("big");
    CHECK(s3.read(big) == all);
    CHECK(s3.reason(s3.ask(s3.copy_of(big, "cut", {1, all.size()}))) == "source");
    parts = {s3.copy_of(big, "cut", {7, 5}), s3.copy_of(big, "cut", {12, 5})};
    CHECK(s3.ask(s3.upload("cut", parts)).ok());
    CHECK(s3.erase("big") == Code::ok);
    s3.age();
    CHECK(s3.read(s3.name("cut")) == all.substr(7, 10));
    CHECK(s3.view(s3.name("cut"))->content.slices.size() == 3);
    CHECK(s3.live() == 3);
    CHECK(s3.erase("cut") == Code::ok);
    s3.check_nothing_stays();
  }

  TEST_CASE("buckets: a join takes each part once, as the client knows it") {
    BucketMachine s3;
    PutKey join = s3.upload("a", {s3.put_of("a", "first"), s3.put_of("a", "second")});
    PutKey again = s3.put_of("a", "again");
    again.upload = join.upload;
    again.part = 2;
    CHECK(s3.ask(again).ok());
    Rows rows(*s3.table);
    CHECK(list_parts(rows, {join.name, join.upload, 0, 1}, superuser())->more);
    CHECK(list_parts(rows, {join.name, join.upload, 1}, superuser())->parts.at(0).size == 5);
    const std::string part = part_name(2) + again.etag;
    for (const std::string& list : {join.joined.bytes, part + part, part_name(3) + again.etag}) {
      join.joined.bytes = list;
      CHECK(s3.reason(s3.ask(join)) == "part");
    }
    CHECK(s3.reason(s3.ask(AbortUpload{s3.name("b"), join.upload})) == "upload");
    join.joined.bytes = part;
    CHECK(s3.ask(join).ok());
    CHECK(s3.reason(s3.ask(join)) == "upload");
    s3.age();
    CHECK(s3.read(join.name) == "again");
    CHECK(s3.live() == 1);
  }

  TEST_CASE("buckets: uploads of anybody end after a week, or with their bucket") {
    BucketMachine s3;
    s3.chmod(s3.bucket, 0777);
    const PutKey old = s3.as(s3.kGuest).upload("a", {s3.put_of("a", "first")});
    s3.time_ms += 7 * s3.kDayMs;
    s3.upload("b", {s3.put_of("b", "second")});
    CHECK(s3.reason(s3.ask(old)) == "upload");
    const std::string foreign = s3.path(".uploads/" + s3.upload("c", {}).upload + "/directory");
    CHECK(s3.make_dir(foreign).ok());
    const ChangeBucket removal{s3.bucket, BucketAction::remove};
    CHECK(s3.as(s3.kOwner).ask(removal).code() == Code::denied);
    CHECK(s3.as(s3.kGuest).remove(foreign) == Code::ok);
    s3.as(s3.kOwner).check_nothing_stays();
  }

  TEST_CASE("buckets: a deletion takes the directories along that only stood for a prefix") {
    LimitedBucket s3(100);
    for (const char* key : {"a/b/c/x", "a/y", "marked/d/x", "private/d/x"}) s3.write(key, "12345");
    s3.write("marked/", "");
    s3.chmod(s3.bucket, 0755);
    s3.chmod(s3.path("private"), 0700);
    s3.check_used(20, 11);
    CHECK(s3.erase("a/b/c/x") == Code::ok);
    s3.check_used(15, 8);
    for (const char* key : {"a/y/z", "a/y", "a/y", "marked/d/x", "private/d/x"}) {
      CHECK(s3.erase(key) == Code::ok);
    }
    CHECK(s3.all_keys() == BucketMachine::Words{"marked/", "private/"});
    CHECK(s3.ask(ChangeBucket{s3.bucket, BucketAction::remove}).code() == Code::not_empty);
    for (const std::string& key : s3.all_keys()) CHECK(s3.erase(key) == Code::ok);
    s3.check_used(0, 0);
  }

  TEST_CASE("buckets: a directory stays only if its rights differ from those above it") {
    BucketMachine s3;
    const auto share = [&](const std::string& path) {
      const std::vector<AclEntry> acl = {{AclTag::owner, 0, 7},
                                         {AclTag::user, s3.kGuest, 7},
                                         {AclTag::owning_group},
                                         {AclTag::mask, 0, 7},
                                         {AclTag::others}};
      s3.must(s3.ask(SetAttributes{.path = path, .set_acl = true, .acl = acl}));
    };
    for (const char* key : {"given/x", "listed/x", "open/x", "shared/x"}) s3.write(key, "");
    s3.must(s3.ask(SetAttributes{.path = s3.path("given"), .set_owner = true, .uid = s3.kGuest}));
    share(s3.path("listed"));
    s3.chmod(s3.path("open"), 0777);
    for (const char* key : {"given/x", "listed/x", "open/x"}) CHECK(s3.erase(key) == Code::ok);
    share(s3.bucket);
    share(s3.path("shared"));
    CHECK(s3.erase("shared/x") == Code::ok);
    CHECK(s3.all_keys() == BucketMachine::Words{"given/", "listed/", "open/"});
  }

  TEST_CASE("buckets: users start versioning only where an administrator lets them") {
    BucketMachine s3;
    s3.chmod(kBucketsRoot, 0755);
    CHECK(s3.as(s3.kOwner).set_versioning(Versioning::enabled) == Code::denied);
    const ChangeBucket inner{s3.path("inner"), BucketAction::create, {.object_lock = true}};
    CHECK(s3.ask(inner).code() == Code::denied);
    s3.who.reset();
    CHECK(s3.set_versioning(Versioning::enabled) == Code::ok);
    CHECK(s3.as(s3.kOwner).ask(ChangeBucket{s3.bucket, BucketAction::set_lock}).code() ==
          Code::denied);
    CHECK(s3.set_versioning(Versioning::suspended) == Code::ok);
  }

  TEST_CASE("buckets: the space of former versions counts for their bucket") {
    BucketMachine s3;
    s3.set_versioning(Versioning::enabled);
    s3.write("a", "12345");
    CHECK(s3.erase("a") == Code::ok);
    s3.write("a", "1234567");
    SpaceCount counting(*s3.table);
    REQUIRE(s3.must(counting.go_on(1000)));
    CHECK(counting.report().files == 12);
    CHECK(counting.report().former == 0);
    CHECK(counting.report().largest_directories.at(0).name == s3.bucket);
  }

  TEST_CASE("buckets: quotas count parts, and a join needs no more room") {
    LimitedBucket s3(10);
    const PutKey join = s3.upload("d/a", {s3.put_of("d/a", "12345"), s3.put_of("d/a", "67890")});
    s3.check_used(10, 4);
    CHECK(s3.ask(s3.put_of("e/b", "1")).code() == Code::over_quota);
    CHECK(s3.ask(join).ok());
    s3.age();
    s3.check_used(10, 2);
    CHECK(s3.ask(s3.copy_of(join.name, "b", {0, 10})).code() == Code::over_quota);
    CHECK(s3.erase("d/a") == Code::ok);
    CHECK(s3.ask(AbortUpload{s3.name("b"), s3.upload("b", {s3.put_of("b", "12345")}).upload}).ok());
    s3.age();
    s3.check_used(0, 0);
  }

  TEST_CASE("buckets: settings follow their directory, also inside another bucket") {
    BucketMachine s3;
    const std::string inner = s3.path("d/inner");
    CHECK(s3.ask(ChangeBucket{"/s3/inner", BucketAction::create, {.object_lock = true}}).ok());
    CHECK(s3.make_dir(s3.path("d")).ok());
    CHECK(s3.rename("/s3/inner", inner) == Code::ok);
    const std::string marker = s3.must(s3.ask(DeleteKey{{inner, "a"}})).entry.version;
    CHECK_FALSE(marker.empty());
    s3.write("d/inner/b", "");
    CHECK(s3.erase("d/inner/b") == Code::ok);
    CHECK(s3.erase("d/inner/") == Code::not_empty);
    CHECK(s3.ask(DeleteKey{{inner, "a", marker}}).ok());
    CHECK(s3.erase("d/inner/") == Code::ok);
    s3.check_nothing_stays();
  }

  TEST_CASE("buckets: the rights of the files and the ticket hold for every request") {
    BucketMachine s3;
    s3.as(s3.kOwner).set_versioning(Versioning::enabled);
    const KeyName former = s3.write("d/a", "first");
    const KeyName key = s3.name("d/a");
    s3.write("d/a", "second");
    s3.write("own/", "");
    CHECK(s3.ask(MakeLink{s3.path("own/link"), "../d/a"}).ok());
    CHECK(s3.read(s3.name("own/link")) == "second");
    const PutKey copy = s3.copy_of(key, "own/copy", {0, 6});
    const PutKey join = s3.upload("d/a", {s3.put_of("d/a", "third")});
    const auto check_changes_nothing = [&](Code reading) {
      for (const Code code :
           {s3.ask(s3.put_of("d/a", "x")).code(), s3.ask(s3.put_of("d/", "")).code(),
            s3.ask(s3.put_of("new/a", "x")).code(), s3.ask(copy).code(), s3.ask(join).code(),
            s3.erase("d/a"), s3.erase("no/key"), s3.ask(DeleteKey{former}).code(),
            s3.ask(ChangeKey{key}).code(), s3.ask(ChangeKey{former}).code(),
            s3.ask(BeginUpload{key}).code(), s3.ask(AbortUpload{key, join.upload}).code(),
            s3.set_versioning(Versioning::suspended)}) {
        CHECK(code == Code::denied);
      }
      CHECK(s3.view(key).code() == reading);
      CHECK(s3.view(s3.name("own/link")).code() == reading);
      CHECK(s3.page({s3.bucket}).code() == reading);
    };
    s3.who->read_only = true;
    check_changes_nothing(Code::ok);
    s3.as(s3.kOwner, s3.path("own"));
    check_changes_nothing(Code::denied);
    CHECK(s3.ask(s3.upload("own/a", {s3.put_of("own/a", "x")})).ok());
    CHECK(s3.pages({s3.bucket, Listed::keys, "own/"}).size() == 2);
    s3.as(s3.kGuest);
    check_changes_nothing(Code::denied);
    s3.as(s3.kOwner).chmod(s3.bucket, 0755);
    s3.as(s3.kGuest);
    check_changes_nothing(Code::ok);
    CHECK(s3.view(former).code() == Code::denied);
    CHECK(s3.page({s3.bucket, Listed::versions}).code() == Code::denied);
    CHECK(s3.pages({s3.bucket, Listed::uploads}).empty());
    s3.as(s3.kOwner).chmod(s3.path("d"), 0711);
    CHECK(s3.as(s3.kGuest).page({s3.bucket}).code() == Code::denied);
    CHECK(s3.pages({s3.bucket, Listed::keys, "", "/"}).size() == 2);
  }

  TEST_CASE("buckets: names, metadata, parts and slices have limits") {
    BucketMachine s3;
    for (const char* name : {"ab", "Abc", "a..b", "-ab", "a-.b", "1.2.3.4"}) {
      CHECK_MESSAGE(bad_bucket(name) != nullptr, name);
    }
    std::string longest = "ab";
    while (longest.size() < kKeyNameBytesMax) longest += "/a";
    CHECK(s3.put_of(longest, "").invalid() == nullptr);
    for (const std::string& key :
         BucketMachine::Words{"", "/a", "a//b", "a//", "../a", "a/.", ".uploads/a",
                              std::string(1, '\0'), std::string(256, 'a'), longest + "a"}) {
      CHECK_MESSAGE(s3.put_of(key, "").invalid() != nullptr, key);
    }
    CHECK(s3.ask(s3.put_of("d/", "content")).code() == Code::invalid);
    BeginUpload begin{s3.name("a"), {{"m", std::string(48 * 1024 - 1, 'x')}}};
    PutKey part = s3.put_of("a", "x");
    part.upload = s3.must(s3.ask(begin)).entry.version;
    part.part = kPartsMax;
    CHECK(s3.ask(part).ok());
    ++part.part;
    CHECK(part.invalid() != nullptr);
    begin.metadata["n"] = "";
    CHECK(begin.invalid() != nullptr);
    CHECK(s3.ask(BeginUpload{s3.name("a"), {}, {}, true}).code() == Code::unsupported);
    const KeyName key = s3.write("b", "x");
    for (uint64_t slices = 1; slices <= 1024; slices *= 4) {
      CHECK(s3.ask(s3.upload("b", std::vector(4, s3.copy_of(key, "b", {0, slices})))).ok());
    }
    CHECK(s3.reason(s3.ask(s3.copy_of(key, "c", {0, 1025}))) == "slices");
  }
}

}  // namespace dfs
