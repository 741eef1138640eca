// Quotas: what is counted, what is refused, and that both stay right whatever happens.
#include "actors/monitor/tree/quotas.h"

#include "tests/actors/monitor/past_walk.h"
#include "tests/histories.h"

using namespace dfs;

namespace {

struct Quotas : Past {
  SetQuota limit_of(const std::string& path, uint64_t bytes, uint64_t files) {
    SetQuota request;
    request.path = path;
    request.set_bytes = request.set_files = true;
    request.bytes = bytes;
    request.files = files;
    return request;
  }
  Code limit(const std::string& path, uint64_t bytes, uint64_t files) {
    return ask(limit_of(path, bytes, files)).code();
  }
  Code limit_user(uint32_t uid, uint64_t bytes, uint64_t files) {
    SetQuota request = limit_of("", bytes, files);
    request.uid = uid;
    return ask(request).code();
  }
  bool any_uncounted() {
    bool any = false;
    const std::string prefix(1, keys::kUncounted);
    (void)table->scan(prefix, after_prefix(prefix), [&](auto, auto) { return !(any = true); });
    return any;
  }
  void count_all(uint32_t limit = 256) {
    while (any_uncounted()) REQUIRE(tell<Pruned>(CountQuotas{limit}).ok());
  }
  std::vector<QuotaView> all() {
    Rows rows(*table);
    const auto list = list_quotas(rows, ListQuotas(), superuser());
    REQUIRE(list.ok());
    return list->quotas;
  }
  QuotaView of_path(const std::string& path) {
    for (const QuotaView& quota : all()) {
      if (quota.path == path) return quota;
    }
    FAIL("no quota of " << path);
    return {};
  }
  Code chown(const std::string& path, uint32_t uid) {
    SetAttributes request;
    request.path = path;
    request.set_owner = true;
    request.uid = uid;
    return ask(request).code();
  }

  // What there is, as one who lists everything sees it.
  struct Thing {
    std::string path;
    InodeInfo info;
  };
  std::vector<Thing> things(const std::string& directory = "/") {
    std::vector<Thing> found;
    const auto listed = list(directory);
    REQUIRE(listed.ok());
    for (const ListEntry& entry : listed->entries) {
      const std::string path = TreeModel::below(directory) + entry.name;
      found.push_back({path, entry.info});
      if (entry.info.type != FileType::directory) continue;
      for (Thing& below : things(path)) found.push_back(std::move(below));
    }
    return found;
  }
  void compare(const std::vector<Thing>& all_things) {
    for (const QuotaView& quota : all()) {
      CAPTURE(quota.path);
      CAPTURE(quota.uid);
      uint64_t bytes = 0;
      uint64_t files = 0;
      for (const Thing& thing : all_things) {
        const bool counts = quota.path.empty() ? thing.info.uid == quota.uid
                                               : is_strictly_within(thing.path, quota.path);
        if (!counts) continue;
        bytes += thing.info.type == FileType::file ? thing.info.size : 0;
        ++files;
      }
      REQUIRE_FALSE(quota.counting);
      REQUIRE(quota.bytes_used == bytes);
      REQUIRE(quota.files_used == files);
    }
  }
};

// Random changes; quotas come, are counted in small steps while all goes on, and go again.
class QuotaWalk {
 public:
  explicit QuotaWalk(uint64_t seed) : random_(seed) {}

  void step() {
    const std::string path = some_path();
    const std::string other = some_path();
    const bool flag = random_() % 2 == 0;
    switch (random_() % 14) {
      case 0:
      case 1:
        return note(machine.make_dir(path, flag).code());
      case 2:
      case 3:
      case 4:
        return note(machine.put(path, std::string(random_() % 50, 'x')).code());
      case 5:
        return note(machine.remove(path, flag));
      case 6:
      case 7:
        return note(machine.rename(path, other, flag));
      case 8:
        return note(machine.copy(path, other).code());
      case 9:
        return note(machine.chown(path, random_() % 3));
      case 10:
        return set_quota(path);
      case 11:
        REQUIRE(machine.tell<Pruned>(PruneOrphans{static_cast<uint32_t>(random_() % 4 + 1)}).ok());
        return;
      case 12:
        machine.expire(INT64_MAX, 16);
        return;
      default:
        REQUIRE(machine.tell<Pruned>(CountQuotas{static_cast<uint32_t>(random_() % 4 + 1)}).ok());
    }
  }

  void check() {
    machine.prune();
    machine.count_all(3);
    machine.compare(machine.things());
  }

  Quotas machine;
  std::map<Code, int> outcomes;

 private:
  void note(Code code) { ++outcomes[code]; }

  void set_quota(const std::string& path) {
    const bool user = random_() % 4 == 0;
    SetQuota request = machine.limit_of(user ? "" : path, random_() % 2 * (random_() % 400),
                                        random_() % 2 * (random_() % 20));
    request.uid = user ? random_() % 3 : 0;
    request.remove = random_() % 3 == 0;
    note(machine.ask(request).code());
  }

  std::string some_path() {
    std::string path;
    const size_t depth = random_() % 4;
    for (size_t i = 0; i < depth; ++i) path += "/" + std::string(1, "abc"[random_() % 3]);
    return path.empty() ? "/" : path;
  }

  std::mt19937_64 random_;
};

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("after random changes every quota counts exactly what there is") {
  for (uint64_t seed = 1; seed <= histories(5); ++seed) {
    CAPTURE(seed);
    QuotaWalk walk(seed);
    for (int i = 0; i < 10'000; ++i) {
      walk.step();
      if (i % 20 == 19) walk.check();
    }
    CHECK(walk.outcomes[Code::ok] > 1000);
    CHECK(walk.outcomes[Code::over_quota] > 10);
  }
}

TEST_CASE("a quota lets in what just fits, and says what is used when more would not") {
  Quotas machine;
  REQUIRE(machine.make_dir("/q/sub", true).ok());
  REQUIRE(machine.limit("/q", 10, 3) == Code::ok);
  machine.count_all();
  REQUIRE(machine.put("/q/sub/a", std::string(10, 'x')).ok());
  const auto refused = machine.put("/q/b", "y");
  REQUIRE(refused.code() == Code::over_quota);
  CHECK(refused.error().cause.at("quota") == "bytes");
  CHECK(refused.error().cause.at("limit") == "10");
  CHECK(refused.error().cause.at("used") == "10");
  CHECK(refused.error().cause.at("at") == "/q");
  REQUIRE(machine.put("/q/b", "").ok());
  CHECK(machine.put("/q/c", "").error().cause.at("quota") == "files");
  CHECK(machine.make_dir("/q/d").code() == Code::over_quota);
  // Who is over a limit may still make things smaller, and change what takes no room.
  REQUIRE(machine.limit("/q", 5, 1) == Code::ok);
  CHECK(machine.put("/q/sub/a", std::string(9, 'x')).ok());
  CHECK(machine.chown("/q/sub/a", 7) == Code::ok);
  CHECK(machine.rename("/q/sub/a", "/q/a") == Code::ok);
  CHECK(machine.put("/q/a", std::string(10, 'x')).code() == Code::over_quota);
  CHECK(machine.remove("/q/a") == Code::ok);
  CHECK(machine.put("/q/b", "12345").ok());
}

TEST_CASE("what moves into a quota needs room there, and a tree with things in it stays out") {
  Quotas machine;
  REQUIRE(machine.make_dir("/q").ok());
  REQUIRE(machine.make_dir("/full/sub", true).ok());
  REQUIRE(machine.make_dir("/empty").ok());
  REQUIRE(machine.put("/file", "12345678").ok());
  REQUIRE(machine.limit("/q", 10, 0) == Code::ok);
  const auto refused = machine.ask(Rename{"/full", "/q/full"});
  REQUIRE(refused.code() == Code::invalid);
  CHECK(refused.error().cause.at("reason") == "quota");
  CHECK(refused.error().text.find("cp -r") != std::string::npos);
  CHECK(machine.rename("/empty", "/q/empty") == Code::ok);
  CHECK(machine.rename("/file", "/q/file") == Code::ok);
  REQUIRE(machine.put("/other", "123").ok());
  CHECK(machine.rename("/other", "/q/other") == Code::over_quota);
  CHECK(machine.copy("/other", "/q/other").code() == Code::over_quota);
  CHECK(machine.of_path("/q").bytes_used == 8);
  // With its directory a quota gets another name, and goes.
  REQUIRE(machine.rename("/q", "/renamed") == Code::ok);
  CHECK(machine.of_path("/renamed").files_used == 2);
  REQUIRE(machine.remove("/renamed", true) == Code::ok);
  machine.prune();
  CHECK(machine.all().empty());
  CHECK(machine.tree().quotas == 0);
}

TEST_CASE("a quota for what is there says that it counts, and forgets no history meanwhile") {
  Quotas machine;
  REQUIRE(machine.make_dir("/q/sub", true).ok());
  for (int i = 0; i < 20; ++i) REQUIRE(machine.put("/q/sub/" + std::to_string(i), "xx").ok());
  REQUIRE(machine.limit("/q", 0, 0) == Code::ok);
  CHECK(machine.of_path("/q").counting);
  REQUIRE(machine.remove("/q/sub/7") == Code::ok);
  REQUIRE(machine.put("/q/sub/8", "longer").ok());
  REQUIRE(machine.rename("/q/sub/9", "/outside") == Code::ok);
  machine.expire_all();
  uint32_t steps = 0;
  for (; machine.any_uncounted(); ++steps) REQUIRE(machine.tell<Pruned>(CountQuotas{5}).ok());
  CHECK(steps >= 4);
  const QuotaView counted = machine.of_path("/q");
  CHECK_FALSE(counted.counting);
  CHECK(counted.files_used == 19);
  CHECK(counted.bytes_used == 17 * 2 + 6);
}

TEST_CASE("there are as many quotas as the limit says") {
  Quotas machine;
  for (uint32_t uid = 0; uid < kFormerQuotasMax; ++uid)
    REQUIRE(machine.limit_user(uid, 1, 1) == Code::ok);
  CHECK(machine.limit_user(kFormerQuotasMax, 1, 1) == Code::too_large);
  SetQuota gone;
  gone.remove = true;
  REQUIRE(machine.ask(gone).ok());
  CHECK(machine.ask(gone).code() == Code::not_found);
  CHECK(machine.limit_user(kFormerQuotasMax, 1, 1) == Code::ok);
}

TEST_SUITE_END();
