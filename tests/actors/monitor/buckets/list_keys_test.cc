// Listings of buckets, compared with a sorted list.
#include "tests/actors/monitor/buckets/bucket_machine.h"
#include "tests/histories.h"
#include "tests/sim/random.h"

namespace dfs {
namespace {

class RandomBucket : BucketMachine {
 public:
  RandomBucket(uint64_t seed, bool versioned) : random_(seed), versioned_(versioned) {
    if (versioned) REQUIRE(set_versioning(Versioning::enabled) == Code::ok);
    for (int i = 0; i < 150; ++i) change();
  }

  void compare(Listed listed) {
    ListKeys request{bucket, listed, some_start(3), random_.chance(0.4) ? "/" : some_text(2)};
    request.limit = static_cast<uint32_t>(random_.between(1, random_.chance(0.7) ? 4 : 100));
    if (random_.chance(0.6)) request.from = some_start(6) + some_text(1);
    // A gateway never starts in the middle of a common prefix.
    const std::string common = common_prefix(request.from, request.prefix, request.delimiter);
    if (!common.empty()) request.from = random_.chance(0.5) ? common : after_prefix(common);
    CAPTURE(to_json(request));
    std::string found;
    for (const KeyEntry& entry : pages(request)) {
      found += entry.key + (entry.kind == KeyKind::prefix ? "* " : "@" + entry.version + " ");
    }
    REQUIRE(found == expected(request));
  }

 private:
  // The letters lie on both sides of the slash, and at both ends of all bytes.
  std::string some_text(size_t size_max) {
    const std::string letters = "aaaa///--.0\x01\xff";
    std::string text(random_.between(0, size_max), 'a');
    for (char& letter : text) letter = random_.pick(letters);
    return text;
  }
  std::string some_start(size_t size_max) {
    const std::string key = random_.pick(used_);
    return key.substr(0, random_.between(0, size_max));
  }

  void change() {
    std::string key = some_start(6);
    key += some_text(3);
    if (random_.chance(0.3)) key = random_.pick(used_);
    if (bad_key(key) != nullptr) return;
    auto& files = ids_[Listed::keys];
    const bool blocked = std::any_of(files.begin(), files.end(), [&](const auto& other) {
      return key.starts_with(other.first + "/") || other.first.starts_with(key + "/");
    });
    if (blocked) {
      REQUIRE_FALSE(ask(put_of(key, "")).ok());
      return;
    }
    used_.push_back(key);
    if (!key.ends_with('/') && random_.chance(0.2)) {
      return ids_[Listed::uploads][key].push_back(upload(key, {}).upload);
    }
    const bool deletes = random_.chance(0.25);
    const KeyChanged changed = must(deletes ? ask(DeleteKey{name(key)}) : ask(put_of(key, "")));
    files[key] = {""};
    if (deletes) files.erase(key);
    Words& versions = ids_[Listed::versions][key];
    versions.insert(versions.begin(), changed.entry.version);
    if (!versioned_ || key.ends_with('/')) versions.assign(deletes ? 0 : 1, kNullVersion);
  }

  std::string expected(const ListKeys& request) {
    std::string text;
    std::set<std::string> prefixes;
    const std::string& delimiter = request.delimiter;
    for (const auto& [key, ids] : ids_[request.listed]) {
      if (ids.empty() || key < request.from || !key.starts_with(request.prefix)) continue;
      const size_t at = delimiter.empty() ? key.npos : key.find(delimiter, request.prefix.size());
      if (at == key.npos) {
        for (const std::string& id : ids) text += key + "@" + id + " ";
        continue;
      }
      const std::string prefix = key.substr(0, at) + delimiter;
      if (prefixes.insert(prefix).second) text += prefix + "* ";
    }
    return text;
  }

  sim::Random random_;
  const bool versioned_;
  Words used_ = {"a"};
  std::map<Listed, std::map<std::string, Words>> ids_;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("buckets: pages of keys, versions and uploads equal a sorted list") {
    for (uint64_t seed = 1; seed <= histories(40); ++seed) {
      CAPTURE(seed);
      RandomBucket bucket(seed, seed % 3 != 0);
      for (int i = 0; i < 40; ++i) {
        bucket.compare(Listed::keys);
        if (i % 2 == 0) bucket.compare(Listed::versions);
        if (i % 8 == 0) bucket.compare(Listed::uploads);
      }
    }
  }

  TEST_CASE("buckets: a listing reaches the deepest directory that a path can name") {
    BucketMachine s3;
    std::string key;
    while (key.size() < 4080) key += "d/";
    REQUIRE(s3.make_dir(s3.path(key), true).ok());
    CHECK(s3.all_keys() == BucketMachine::Words{key});
  }

  TEST_CASE("buckets: a page ends early among many links, and the next one goes on") {
    BucketMachine s3;
    s3.write("a/x", "");
    s3.write("b", "");
    const Ino directory = s3.stat(s3.bucket)->ino;
    const Ino link = s3.must(s3.ask(MakeLink{s3.path("a-"), "b"})).ino;
    const std::string row = encode_row(EntryRow{link, FileType::link, 0, 0});
    Batch links;
    for (int i = 0; i < 17'000; ++i) links.put(keys::entry(directory, "a-" + part_name(i)), row);
    REQUIRE(s3.table->write(links, Durability::later).ok());
    const KeyList first = s3.must(s3.page({s3.bucket}));
    CHECK(first.more);
    CHECK(first.entries.empty());
    CHECK(s3.pages({.bucket = s3.bucket, .from = first.from}).size() == 2);
  }
}

}  // namespace dfs
