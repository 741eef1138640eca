// Versions of keys beside operations on their files, and object lock.
#include "messages/cluster/space.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"
#include "tests/histories.h"
#include "tests/sim/random.h"

namespace dfs {
namespace {

class VersionWalk : BucketMachine {
 public:
  explicit VersionWalk(uint64_t seed) : random_(seed) {}

  void step() {
    Key& key = random_.pick(keys_);
    Key& other = random_.pick(keys_);
    const std::string bytes = std::to_string(random_.below(random_.chance(0.2) ? 1000 : 1 << 30));
    const uint64_t kind = random_.below(10);
    if (kind < 6) change_key(key, other, bytes);
    if (kind >= 6 && kind < 9) change_file(key, other, bytes);
    if (kind == 9) change_cluster();
    compare(key);
    compare(other);
  }

  void finish() {
    if (has_snapshot_) must(ask(DeleteSnapshot{"kept"}));
    for (Key& key : keys_) {
      age();
      for (compare(key); !key.all.empty(); compare(key)) delete_version(key);
    }
    remove(path("d"), true);
    check_nothing_stays();
  }

 private:
  struct Version {
    uint64_t stamp = 0;  // tells one write from all others; 0: no content
    std::string bytes = {};
    std::string id = {};
  };
  struct Key {
    std::string key;
    Version file = {};
    std::vector<Version> kept = {};  // the oldest first
    std::vector<Version> all = {};   // those, and the state of the file if that is another one
  };

  Version fresh(std::string bytes) { return {++stamps_, std::move(bytes)}; }

  void add(Key& key, Result<KeyChanged> reply, Version version) {
    key.file = version;
    version.id = must(std::move(reply)).entry.version;
    REQUIRE(version.id.empty() == (versioning_ == Versioning::off));
    REQUIRE((version.id == kNullVersion) == (versioning_ == Versioning::suspended));
    if (version.id.empty()) return;
    key.kept = key.all;
    if (version.id == kNullVersion) drop(key, version.id);
    key.kept.push_back(version);
  }
  static void drop(Key& key, const std::string& id) {
    std::erase_if(key.kept, [&](const Version& each) { return each.id == id; });
  }

  void delete_version(Key& key) {
    const std::string id = random_.pick(key.all).id;
    must(ask(DeleteKey{name(key.key, id)}));
    if (key.file.stamp != 0) key.kept = key.all;
    drop(key, id);
    if (id != key.all.back().id) return;
    key.file = {};
    if (key.kept.empty() || key.kept.back().stamp == 0) return;
    key.file = fresh(key.kept.back().bytes);
    key.kept.back().stamp = key.file.stamp;
  }

  void change_key(Key& key, Key& other, const std::string& bytes) {
    const uint64_t kind = random_.below(9);
    if (kind < 4 && !key.all.empty()) return delete_version(key);
    if (kind == 4) return add(key, ask(DeleteKey{name(key.key)}), {});
    const Version source = other.all.empty() ? Version() : random_.pick(other.all);
    if (kind < 6 || source.stamp == 0) return add(key, ask(put_of(key.key, bytes)), fresh(bytes));
    const KeyName from = name(other.key, source.id);
    if (kind == 6) {
      must(ask(ChangeKey{from, KeyAction::set_tags, bytes}));
      REQUIRE(must(view(from)).metadata[kTagsMetadata] == bytes);
      if (versioning_ != Versioning::off && source.id == other.all.back().id)
        other.kept = other.all;
      return;
    }
    const uint64_t offset = kind == 7 ? 0 : random_.below(source.bytes.size());
    const std::string cut = source.bytes.substr(offset);
    const PutKey copied = copy_of(from, key.key, {offset, cut.size()});
    if (kind == 7) return add(key, ask(copied), fresh(cut));
    add(key, ask(upload(key.key, {copied, put_of(key.key, bytes)})), fresh(cut + bytes));
  }

  void change_file(Key& key, Key& other, const std::string& bytes) {
    must(make_dir(path("d/e"), true));
    const uint64_t kind = key.file.stamp == 0 ? 0 : random_.below(6);
    if (kind == 0) {
      must(ask(content(key.key, bytes)));
      key.file = fresh(bytes);
    } else if (kind == 1) {
      must(ask(Remove{path(key.key)}));
      key.file = {};
    } else if (kind == 2) {
      must(ask(Rename{path(key.key), path(other.key), true}));
      other.file = std::exchange(key.file, {});
    } else if (kind == 3) {
      must(copy(path(key.key), path(other.key)));
      other.file = fresh(key.file.bytes);
    } else {
      write_as_mount(key, kind == 4 ? Edit::append : Edit::rewrite);
    }
  }

  void write_as_mount(Key& key, Edit edit) {
    const std::string bytes = edit == Edit::append ? "+" : key.file.bytes;
    CommitWrites request{{kRootIno, path(key.key)}, {}, edit, {{0, bytes.size()}}, {bytes}};
    request.crc32c = crc32c(bytes);
    request.version = request.amends = stat(path(key.key))->version;
    request.unfinished = true;
    must(ask(request));
    if (edit == Edit::append) key.file = fresh(key.file.bytes + bytes);
  }

  void change_cluster() {
    const uint64_t kind = random_.below(6);
    if (kind < 2) {
      versioning_ = random_.chance(0.6) ? Versioning::enabled : Versioning::suspended;
      REQUIRE(set_versioning(versioning_) == Code::ok);
    } else if (kind == 2) {
      has_snapshot_ = !has_snapshot_;
      if (has_snapshot_) must(ask(CreateSnapshot{"kept", bucket}));
      if (!has_snapshot_) must(ask(DeleteSnapshot{"kept"}));
    } else if (kind == 3) {
      must(ask(ForgetHistory{bucket}));
      prune();
      must(tell<Pruned>(ForgetFormer()));
    } else {
      age();
    }
  }

  void compare(Key& key) {
    CAPTURE(key.key);
    const std::vector<KeyEntry> listed = pages({bucket, Listed::versions, key.key});
    key.all = key.kept;
    if (key.file.stamp != (key.kept.empty() ? 0 : key.kept.back().stamp)) {
      key.all.push_back(key.file);
      key.all.back().id = key.kept.empty() ? kNullVersion : listed.at(0).version;
    }
    REQUIRE(listed.size() == key.all.size());
    auto version = key.all.rbegin();
    for (const KeyEntry& entry : listed) {
      REQUIRE(entry.version == version->id);
      REQUIRE(entry.latest == (version == key.all.rbegin()));
      REQUIRE((entry.kind == KeyKind::marker) == (version->stamp == 0));
      if (version->stamp != 0) REQUIRE(read(name(key.key, version->id)) == version->bytes);
      ++version;
    }
    REQUIRE(stat(path(key.key)).ok() == (key.file.stamp != 0));
  }

  sim::Random random_;
  std::vector<Key> keys_ = {{"a"}, {"d/b"}, {"d/e/c"}};
  Versioning versioning_ = Versioning::off;
  bool has_snapshot_ = false;
  uint64_t stamps_ = 0;
};

ChangeKey retention_of(const KeyName& version, ObjectLock lock, bool bypass) {
  return {version, KeyAction::set_retention, "", lock, bypass};
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("buckets: versions equal a model, and objects live just as long as they do") {
    for (uint64_t seed = 1; seed <= histories(20); ++seed) {
      CAPTURE(seed);
      VersionWalk walk(seed);
      for (int step = 0; step < 150; ++step) {
        CAPTURE(step);
        walk.step();
      }
      walk.finish();
    }
  }

  TEST_CASE("buckets: a version stays behind a marker while a directory has its name") {
    BucketMachine s3;
    s3.set_versioning(Versioning::enabled);
    const KeyName old = s3.write("a", "first");
    const std::string marker = s3.must(s3.ask(DeleteKey{s3.name("a")})).entry.version;
    s3.write("a/b", "second");
    CHECK(s3.ask(DeleteKey{s3.name("a", marker)}).ok());
    CHECK(s3.reason(s3.view(s3.name("a"))) == "marker");
    CHECK(s3.read(old) == "first");
    CHECK(s3.read(s3.name("a/b")) == "second");
  }

  TEST_CASE("buckets: no administrator ends a retention of the mode compliance") {
    BucketMachine s3;
    s3.enable_lock({.mode = RetentionMode::compliance, .days = 1});
    const KeyName version = s3.write("d/a", "precious");
    const ObjectLock lock{RetentionMode::compliance, s3.time_ms + s3.kDayMs};
    CHECK(s3.view(version)->lock == lock);
    for (const ObjectLock weaker : {ObjectLock(), ObjectLock{lock.mode, lock.until_ms - 1},
                                    ObjectLock{RetentionMode::governance, lock.until_ms}}) {
      CHECK(s3.reason(s3.ask(retention_of(version, weaker, true))) == "retention");
    }
    CHECK(s3.ask(retention_of(version, {lock.mode, lock.until_ms + 1}, false)).ok());
    CHECK(s3.set_versioning(Versioning::suspended) == Code::conflict);
    CHECK(s3.put(s3.path("d/a"), "junk").ok());
    CHECK(s3.ask(ForgetHistory{s3.path("d/a")}).ok());
    CHECK(s3.remove(s3.path("d"), true) == Code::ok);
    CHECK(s3.make_dir("/other").ok());
    for (const std::string& above : {s3.bucket, std::string(kBucketsRoot)}) {
      CHECK(s3.remove(above, true) == Code::not_empty);
      CHECK(s3.rename(above, "/moved") == Code::not_empty);
      CHECK(s3.rename("/other", above) == Code::not_empty);
      const MoveName exchange{{kRootIno, "/other"}, {kRootIno, above}, {}, true, true};
      CHECK(s3.ask(exchange).code() == Code::not_empty);
    }
    s3.age();
    s3.time_ms = lock.until_ms - 1000;
    CHECK(s3.reason(s3.ask(DeleteKey{version, {}, true})) == "retention");
    CHECK(s3.read(version) == "precious");
    CHECK(s3.ask(DeleteKey{version}).ok());
    s3.check_nothing_stays();
  }

  TEST_CASE("buckets: attributes of the file neither change nor hide a locked version") {
    BucketMachine s3;
    s3.as(s3.kOwner).enable_lock({.mode = RetentionMode::compliance, .days = 1});
    PutKey put = s3.put_of("a", "precious");
    put.metadata = {{"key", "opens the content"}};
    const KeyEntry made = s3.must(s3.ask(put)).entry;
    SetXattr spoil;
    spoil.path = s3.path("a");
    spoil.name = "user.s3.key";
    CHECK(s3.ask(spoil).ok());
    CHECK(s3.give(s3.path("a"), 0, 0) == Code::ok);
    CHECK(s3.erase("a") == Code::ok);
    const KeyView view = s3.must(s3.view(s3.name("a", made.version)));
    CHECK(view.metadata == put.metadata);
    CHECK(view.entry.modified_ms == made.modified_ms);
  }

  TEST_CASE("buckets: only the owner with a full ticket lifts governance or a legal hold") {
    BucketMachine s3;
    const ObjectLock lock{RetentionMode::governance, s3.time_ms + s3.kDayMs, true};
    CHECK(s3.reason(s3.ask(BeginUpload{s3.name("a"), {}, lock})) == "no-lock");
    CHECK(s3.reason(s3.ask(ChangeBucket{s3.bucket, BucketAction::set_lock})) == "versioning");
    s3.enable_lock();
    s3.chmod(s3.bucket, 0777);
    const KeyName version = s3.as(s3.kGuest).write("a", "precious", lock);
    const ChangeKey lift{version, KeyAction::set_legal_hold};
    for (const ChangeKey& weakening : {lift, retention_of(version, {}, true)}) {
      CHECK(s3.as(s3.kGuest).ask(weakening).code() == Code::denied);
      CHECK(s3.as(s3.kOwner, s3.bucket).ask(weakening).code() == Code::denied);
    }
    const DeleteKey bypass{version, {}, true};
    CHECK(s3.reason(s3.as(s3.kOwner).ask(bypass)) == "retention");
    CHECK(s3.ask(lift).ok());
    CHECK(s3.reason(s3.ask(DeleteKey{version})) == "retention");
    CHECK(s3.as(s3.kGuest).ask(bypass).code() == Code::denied);
    CHECK(s3.as(s3.kOwner, s3.bucket).ask(bypass).code() == Code::denied);
    CHECK(s3.as(s3.kOwner).ask(bypass).ok());
    s3.check_nothing_stays();
  }
}

}  // namespace dfs
