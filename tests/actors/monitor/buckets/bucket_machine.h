// The monitor's state machine with one bucket, and the bytes that storage nodes would hold.
#pragma once

#include "actors/monitor/buckets/buckets.h"
#include "actors/monitor/buckets/operations.h"
#include "messages/encoding/crc32c.h"
#include "tests/actors/monitor/counting_table.h"
#include "tests/actors/monitor/past_walk.h"
#include "tests/sim/mounts/audit.h"

namespace dfs {

struct BucketMachine : Past {
  using Words = std::vector<std::string>;
  static constexpr int64_t kDayMs = 86'400'000;
  static constexpr uint32_t kOwner = 1;
  static constexpr uint32_t kGuest = 2;

  // The requests that follow are those of an administrator.
  explicit BucketMachine(uint32_t level = 0) : Past(std::make_unique<ReadCountingTable>()) {
    if (level != 0) raise_level(level);
    REQUIRE(ask(MakeDir{kBucketsRoot, false, 01777, {.set_mode = true}}).ok());
    REQUIRE(as(kOwner).ask(ChangeBucket{bucket}).ok());
    who.reset();
    next_object = tell<ObjectRange>(ReserveObjects{20'000})->first;
  }
  void raise_level(uint32_t level) {
    Member head;
    head.id = 1;
    head.standing = Standing::voter;
    REQUIRE(tell(ChangeMembers{{head}, 1, level}).ok());
  }
  // How many rows `work` reads.
  size_t rows_read_by(const std::function<void()>& work) {
    size_t& read = static_cast<ReadCountingTable&>(*table).scanned;
    const size_t before = read;
    work();
    return read - before;
  }
  BucketMachine& as(uint32_t uid, const std::string& below = {}) {
    who = user(uid);
    who->below = below;
    return *this;
  }
  KeyName name(const std::string& key, const std::string& version = {}) const {
    return {bucket, key, version};
  }
  std::string path(const std::string& key) const { return name(key).path(); }
  static std::string etag(const std::string& bytes) {
    const std::string digits = std::to_string(crc32c(bytes));
    return std::string(kPartEtagBytes - digits.size(), 'e') + digits;
  }
  template <class Reply>
  static Reply must(Result<Reply> reply) {
    if (!reply) FAIL(reply.error().describe());
    return std::move(*reply);
  }
  template <class Reply>
  static std::string reason(Result<Reply> reply) {
    return reply ? "it succeeded" : reply.error().cause["reason"];
  }

  // The heads keep up to three bytes. More become an object.
  CommitFile content(const std::string& key, const std::string& bytes) {
    CommitFile commit;
    commit.path = path(key);
    commit.size = bytes.size();
    commit.crc32c = crc32c(bytes);
    if (bytes.size() <= 3) {
      commit.content.bytes = bytes;
      return commit;
    }
    stored[next_object] = bytes;
    commit.layout = Layout{next_object++, kBlockBytesMin, {0}, {}};
    commit.writes.push_back({0, group(0).epoch, {1}});
    return commit;
  }
  PutKey put_of(const std::string& key, const std::string& bytes) {
    return {.name = name(key), .etag = etag(bytes), .stored = {content(key, bytes)}};
  }
  PutKey copy_of(const KeyName& from, const std::string& key, FileRange range) {
    const KeySource source{from, must(view(from)).entry.etag, range};
    const std::string bytes = read(from).substr(range.offset, range.length);
    return {.name = name(key), .etag = etag(bytes), .copied = {source}};
  }
  // Returns the name of the new version.
  KeyName write(const std::string& key, const std::string& bytes, ObjectLock lock = {}) {
    PutKey request = put_of(key, bytes);
    request.lock = lock;
    return name(key, must(ask(request)).entry.version);
  }
  // Begins an upload and sends its parts. Returns the request that joins them.
  PutKey upload(const std::string& key, std::vector<PutKey> parts) {
    PutKey all{name(key), "a-1"};
    all.upload = must(ask(BeginUpload{name(key)})).entry.version;
    uint32_t number = 0;
    for (PutKey& part : parts) {
      part.upload = all.upload;
      part.part = ++number;
      must(ask(part));
      all.joined.bytes += part_name(number) + part.etag;
    }
    return all;
  }
  Code erase(const std::string& key) { return ask(DeleteKey{name(key)}).code(); }
  Code set_versioning(Versioning versioning) {
    return ask(ChangeBucket{bucket, BucketAction::set_versioning, {versioning}}).code();
  }
  void enable_lock(BucketSettings settings = {}) {
    REQUIRE(set_versioning(Versioning::enabled) == Code::ok);
    must(ask(ChangeBucket{bucket, BucketAction::set_lock, settings}));
  }
  void chmod(const std::string& at, uint32_t mode) {
    must(ask(SetAttributes{.path = at, .set_mode = true, .mode = mode}));
  }

  Result<KeyView> view(const KeyName& key, uint64_t offset = 0) {
    Rows rows(*table);
    return open_key(rows, machine.cluster(), {key, {offset, kFileBytesMax}}, asker(), {});
  }
  // Every object of the version must be alive.
  std::string read(const KeyName& key) {
    std::string bytes;
    while (true) {
      const SliceList list = must(view(key, bytes.size())).content;
      for (const SliceView& slice : list.slices) {
        REQUIRE(slice.range.offset == bytes.size());
        bytes += slice.bytes.bytes;
        if (slice.object == 0) continue;
        REQUIRE(lives(slice.object));
        bytes += stored.at(slice.object).substr(slice.object_offset, slice.range.length);
      }
      if (list.until != UINT64_MAX) continue;
      REQUIRE(list.info.size == bytes.size());
      if (list.info.crc32c_known) REQUIRE(list.info.crc32c == crc32c(bytes));
      return bytes;
    }
  }
  Result<KeyList> page(const ListKeys& request) {
    Rows rows(*table);
    return list_keys(rows, request, asker());
  }
  std::vector<KeyEntry> pages(ListKeys request) {
    std::vector<KeyEntry> entries;
    while (true) {
      const KeyList list = must(page(request));
      REQUIRE(list.entries.size() <= request.limit);
      entries.insert(entries.end(), list.entries.begin(), list.entries.end());
      if (!list.more) return entries;
      REQUIRE(list.from >= request.from);
      REQUIRE((list.from != request.from || list.after_version != request.after_version));
      request.from = list.from;
      request.after_version = list.after_version;
    }
  }
  Words all_keys() {
    Words found;
    for (const KeyEntry& entry : pages({bucket})) found.push_back(entry.key);
    return found;
  }

  // Does all that the leader would do in time, and counts the reasons of objects again.
  void age() {
    const auto before = std::exchange(who, {});
    prune();
    expire_all();
    while (must(tell<Pruned>(ReleaseIndexes())).more) {
    }
    REQUIRE(sim::audit(*table) == "");
    who = before;
  }
  void check_nothing_stays() {
    must(ask(ChangeBucket{bucket, BucketAction::remove}));
    age();
    CHECK(live() == 0);
    CHECK(sim::count_rows(*table, {keys::kBucket, keys::kKeyVersion, keys::kNullKeyVersion,
                                   keys::kVersionUse, keys::kSmallBytes}) == 0);
  }

  const std::string bucket = "/s3/bucket";
  std::map<ObjectId, std::string> stored;
  ObjectId next_object = 0;
};

}  // namespace dfs
