#include "actors/vault/store.h"

#include <doctest/doctest.h>

#include "actors/vault/points.h"
#include "tests/sim/vault/sim_bucket.h"

using namespace dfs;
using namespace dfs::vault;

namespace {

const std::string kOwnCluster(32, 'a');

struct StoreRig {
  Store store_of(const std::string& cluster, const SealingKeys& secret = "secret") {
    return {bucket.open({}), "s3://b", cluster, secret, true};
  }
  int64_t now_ms = 0;
  sim::SimBucket bucket{[this] { return now_ms; }, 1};
  Store store = store_of(kOwnCluster);
};

}  // namespace

TEST_SUITE("vault") {
  TEST_CASE("names of the vault sort like their numbers, and other names are nobody's") {
    CHECK(chunk_name({9, 255}) < chunk_name({10, 0}));
    CHECK(parse_chunk_name(chunk_name({7, 3}))->chunk == 3);
    CHECK(same(*parse_point_name(point_name({1, 2, 3})), VaultPoint{1, 2, 3}));
    const std::vector<std::string> names = names_of({2, 10, 99, 1, 0, {15, 20}});
    REQUIRE(names.size() == 3);
    CHECK(parse_table_name(names[0])->is_base);
    CHECK(parse_table_name(names[2])->index == 20);
    CHECK(names[2] == piece_name(2, 16, 20));
    CHECK_FALSE(parse_chunk_name(chunk_name({7, 3}) + "0"));
    CHECK_FALSE(parse_chunk_name("objects/notes-of-somebody-else-0000.txt"));
    CHECK(moment_text(86'400'005) == "1970-01-02T00:00:00.005Z");
  }

  TEST_CASE_FIXTURE(StoreRig, "a new sealing key opens old values, and the old one no new value") {
    REQUIRE(store.put_label().ok());
    REQUIRE(store.put("old", {"value"}).ok());
    SealingKeys ring = store.secret();
    ring.use("next");
    Store later = store_of(kOwnCluster, ring);
    CHECK(later.check_label().ok());
    CHECK(later.get("old")->view() == "value");
    REQUIRE(later.put("new", {"value"}).ok());
    CHECK(store.get("new").code() == Code::corrupt);
    bucket.habits.never_replaces = true;
    CHECK(later.put("old", {"value"}).ok());
    CHECK(later.put("old", {"other"}).code() == Code::conflict);
  }

  TEST_CASE_FIXTURE(StoreRig, "a value is sealed, bound to its name, and the same each time") {
    sim::Random random(1);
    std::string noise(200'000, '\0');
    for (char& byte : noise) byte = static_cast<char>(random.next());
    for (const std::string& value : {std::string(), std::string(200'000, 'x'), noise}) {
      REQUIRE(store.put("a", {value}).ok());
      const std::string sealed = bucket.keys["a"];
      CHECK(store.get("a")->view() == value);
      CHECK((sealed.size() < 1000) == (value != noise));
      CHECK(sealed.find(noise.substr(0, 16)) == std::string::npos);
      REQUIRE(store.put("a", {value}).ok());
      CHECK(bucket.keys["a"] == sealed);

      bucket.keys["b"] = sealed;
      CHECK(store.get("b").code() == Code::corrupt);
      CHECK(store_of(std::string(32, 'b')).get("a").code() == Code::corrupt);
      for (const size_t at : {size_t{0}, size_t{1}, size_t{5}, sealed.size() - 1}) {
        bucket.keys["a"] = sealed;
        bucket.keys["a"][at] ^= 1;
        CHECK(store.get("a").code() == Code::corrupt);
      }
    }
    bucket.keys["a"] = "short";
    CHECK(store.get("a").error().text == "the key a of the vault s3://b is damaged: it is cut off");
    CHECK(store.get("c").error().text == "the key c of the vault s3://b is missing");
    CHECK(Store(bucket.open({}), "s3://b", kOwnCluster, "secret", false).remove("a").code() ==
          Code::denied);
  }

  TEST_CASE_FIXTURE(StoreRig, "the label tells another cluster from another secret") {
    CHECK(store.check_label().code() == Code::not_found);
    REQUIRE(store.put_label().ok());
    CHECK(store.check_label().ok());
    CHECK(store_of(std::string(32, 'b')).check_label().error().text.find(kOwnCluster) !=
          std::string::npos);
    CHECK(store_of(kOwnCluster, "other").check_label().error().text.find("sealing.key") !=
          std::string::npos);
    bucket.keys[kLabelName] = "x";
    CHECK(store.check_label().code() == Code::corrupt);
  }

  TEST_CASE_FIXTURE(StoreRig, "the last claim counts, also while the list lacks it") {
    bucket.faults.list_lag_ms = 1'000'000'000;
    const vault::Claim first{0, 1};
    const vault::Claim restored{8, 2};
    CHECK(*store.take_over(first, 0) == 1);
    CHECK(*store.take_over(first, 0) == 1);
    CHECK(*store.confirm(1, first));
    CHECK(*store.take_over(restored, 0) == 2);
    CHECK(store.confirm(1, first).code() == Code::fenced);
    CHECK(store.take_over({1, 1}, 1).code() == Code::fenced);
    CHECK(store.confirm(2, {8, 3}).code() == Code::fenced);

    bucket.keys[claim_name(2)] = "damaged";
    CHECK(store.confirm(1, first).code() == Code::corrupt);
    CHECK(store.take_over({1, 1}, 1).code() == Code::corrupt);
    CHECK_FALSE(*store.confirm(2, restored));
    CHECK(*store.take_over(restored, 2) == 3);
  }

  TEST_CASE_FIXTURE(StoreRig, "a restore finds its point, or says which one will do") {
    PointReader reader(store, [](Duration, const Error&) {});
    CHECK(reader.find(INT64_MAX).error().text.starts_with("there is no vault at s3://b"));
    for (const VaultPoint& point : {VaultPoint{1, 10, 1000}, {1, 20, 2000}, {2, 90, 3000}}) {
      REQUIRE(store.put(point_name(point), {encode(Point())}).ok());
    }
    now_ms = 1;
    CHECK(reader.find(INT64_MAX)->name.index == 90);
    CHECK(reader.find(2999)->name.index == 20);
    CHECK(reader.find(999).error().text.find("is of 1970-01-01T00:00:01.000Z. ") !=
          std::string::npos);
    bucket.keys[point_name({2, 90, 3000})] = "damaged";
    CHECK(reader.find(INT64_MAX).error().text.ends_with("--at 1970-01-01T00:00:02.000Z"));
    bucket.refuses = [](const std::string&) { return true; };
    CHECK(reader.find(INT64_MAX).code() == Code::unavailable);
  }
}
