// Questions about deep paths, one after the other.
#include <doctest/doctest.h>

#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

class WatchedTable : public MemTable {
 public:
  Result<std::optional<std::string>> get(std::string_view key) override {
    ++reads;
    return MemTable::get(key);
  }
  size_t reads = 0;
};

struct Deep : TestMachine {
  Deep() : TestMachine(std::make_unique<WatchedTable>()) {
    for (int i = 0; i < 500; ++i) path += "/d";
    REQUIRE(make_dir(path, true).ok());
    REQUIRE(put(path + "/f", "x").ok());
  }
  // As the monitor answers it.
  Code look(const std::string& at) {
    WalkedRows rows(*table, machine.ways());
    return dfs::stat(rows, Stat{at}, asker()).code();
  }
  size_t reads_of(const std::string& at) {
    size_t& reads = static_cast<WatchedTable&>(*table).reads;
    reads = 0;
    REQUIRE(look(at) == Code::ok);
    return reads;
  }
  Code chmod(const std::string& at, uint32_t mode) {
    SetAttributes request;
    request.path = at;
    request.set_mode = true;
    request.mode = mode;
    return ask(request).code();
  }

  std::string path;
};

Requester traveller(uint32_t uid) {
  Requester who;
  who.user = "user" + std::to_string(uid);
  who.uid = who.gid = uid;
  return who;
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("to go down a deep tree costs each level once") {
    Deep deep;
    size_t reads = 0;
    for (size_t end = 2; end <= deep.path.size(); end += 2) {
      reads += deep.reads_of(deep.path.substr(0, end));
    }
    CHECK(reads < 500 * 10);
    CHECK(deep.reads_of(deep.path + "/f") < 10);
    // What others add changes nothing on the way.
    REQUIRE(deep.put("/g", "x").ok());
    CHECK(deep.reads_of(deep.path + "/f") < 10);
  }

  TEST_CASE("a known way ends when a directory moves or goes, or its rights change") {
    Deep deep;
    deep.who = traveller(1);
    REQUIRE(deep.look(deep.path + "/f") == Code::ok);
    deep.who.reset();
    REQUIRE(deep.chmod("/d/d", 0700) == Code::ok);
    deep.who = traveller(1);
    CHECK(deep.look(deep.path + "/f") == Code::denied);
    deep.who.reset();
    REQUIRE(deep.look(deep.path + "/f") == Code::ok);
    deep.who = traveller(1);  // what an administrator found is not theirs
    CHECK(deep.look(deep.path + "/f") == Code::denied);
    deep.who.reset();
    REQUIRE(deep.rename("/d/d", "/d/e") == Code::ok);
    CHECK(deep.look(deep.path + "/f") == Code::not_found);
    REQUIRE(deep.rename("/d/e", "/d/d") == Code::ok);
    REQUIRE(deep.look(deep.path + "/f") == Code::ok);
    REQUIRE(deep.remove("/d", true) == Code::ok);
    CHECK(deep.look(deep.path + "/f") == Code::not_found);
  }

  TEST_CASE("a name that begins like a known directory is another") {
    Deep deep;
    REQUIRE(deep.make_dir("/a/b", true).ok());
    REQUIRE(deep.put("/a/b/f", "x").ok());
    REQUIRE(deep.look("/a/b/f") == Code::ok);
    CHECK(deep.look("/a/bc/f") == Code::not_found);
    CHECK(deep.look("/a/b") == Code::ok);
    CHECK(deep.look("/a") == Code::ok);
  }
}

}  // namespace dfs
