// Extended attributes: who sets them, how much they hold, and what becomes of them.
#include "actors/monitor/history/operations.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

struct Attributes : TestMachine {
  Attributes() { REQUIRE(put("/f", "x").ok()); }

  Code set(const std::string& path, const std::string& name, std::string value) {
    return ask(SetXattr{path, name, {std::move(value)}}).code();
  }
  Code unset(const std::string& path, const std::string& name) {
    return ask(SetXattr{path, name, {}, true}).code();
  }
  Result<XattrList> read(const std::string& path, const std::string& name = {}, Moment at = {}) {
    Rows rows(*table);
    const GetXattrs request{path, name};
    return answer_at(rows, at, path, index,
                     [&](Rows& then) { return get_xattrs(then, request, asker()); });
  }
  // "user.a=1 user.b=2"
  std::string all(const std::string& path, Moment at = {}) {
    const auto list = read(path, {}, at);
    if (!list) return name_of(list.code());
    std::string text;
    for (const Xattr& xattr : list->xattrs) {
      text += (text.empty() ? "" : " ") + xattr.name + "=" + xattr.value.bytes;
    }
    return text;
  }
  std::vector<std::string> names_of(const std::string& path) {
    Rows rows(*table);
    return dfs::stat(rows, Stat{path}, asker())->xattrs;
  }
  bool has_row(Ino ino) {
    Rows rows(*table);
    return rows.get<XattrRow>(keys::xattrs(ino))->has_value();
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("extended attributes are set, replaced, read by name and removed") {
    Attributes machine;
    CHECK(machine.all("/f") == "");
    CHECK(machine.set("/f", "user.b", "2") == Code::ok);
    CHECK(machine.set("/f", "user.a", "1") == Code::ok);
    CHECK(machine.set("/f", "user.b", std::string("\0", 1)) == Code::ok);
    CHECK(machine.names_of("/f") == std::vector<std::string>{"user.a", "user.b"});
    CHECK(machine.read("/f", "user.b")->xattrs.size() == 1);
    CHECK(machine.read("/f", "user.b")->xattrs[0].value.bytes == std::string("\0", 1));
    CHECK(machine.read("/f", "user.c").code() == Code::not_found);
    CHECK(machine.unset("/f", "user.c") == Code::not_found);
    CHECK(machine.set("/none", "user.a", "1") == Code::not_found);
    CHECK(machine.unset("/f", "user.b") == Code::ok);
    CHECK(machine.all("/f") == "user.a=1");
    CHECK(machine.set("/", "user.a", "of the root") == Code::ok);
    CHECK(machine.all("/") == "user.a=of the root");
  }

  TEST_CASE("the values of a file have 64 KiB together, and there are 256 of them") {
    Attributes machine;
    CHECK(machine.set("/f", "user.a", std::string(kXattrBytesMax - 1, 'x')) == Code::ok);
    CHECK(machine.set("/f", "user.b", "12") == Code::too_large);
    CHECK(machine.set("/f", "user.b", "1") == Code::ok);
    CHECK(machine.set("/f", "user.b", "") == Code::ok);
    CHECK(machine.set("/f", "user.a", std::string(kXattrBytesMax, 'x')) == Code::ok);
    Attributes many;
    for (size_t i = 0; i < kXattrsMax; ++i) {
      const std::string name = "user." + std::to_string(1000 + i) + std::string(246, 'n');
      REQUIRE(many.set("/f", name, std::string(kXattrBytesMax / kXattrsMax, 'x')) == Code::ok);
    }
    CHECK(many.set("/f", "user.more", "") == Code::too_large);
    CHECK(encode(*many.read("/f")).size() <= kBodyBytesMax);
  }

  TEST_CASE("whoever may write sets them, and whoever may read reads them") {
    Attributes machine;
    const auto make = [&](const std::string& path, uint32_t mode) {
      machine.who = superuser();
      REQUIRE(machine.ask(MakeDir{path}).ok());
      SetAttributes request;
      request.path = path;
      request.set_mode = true;
      request.mode = mode;
      request.set_owner = request.set_group = true;
      request.uid = request.gid = 1;
      REQUIRE(machine.ask(request).ok());
    };
    make("/readable", 0755);
    make("/writable", 0733);
    make("/shared", kSticky | 0777);
    machine.who = user(1);
    REQUIRE(machine.set("/readable", "user.a", "1") == Code::ok);
    REQUIRE(machine.set("/shared", "user.a", "1") == Code::ok);
    machine.who = user(2);
    CHECK(machine.set("/readable", "user.a", "2") == Code::denied);
    CHECK(machine.unset("/readable", "user.a") == Code::denied);
    CHECK(machine.all("/readable") == "user.a=1");
    CHECK(machine.set("/writable", "user.a", "2") == Code::ok);
    CHECK(machine.all("/writable") == "denied");
    CHECK(machine.names_of("/writable") == std::vector<std::string>{"user.a"});
    CHECK(machine.set("/shared", "user.a", "2") == Code::denied);  // the sticky bit
    machine.who->read_only = true;
    CHECK(machine.set("/writable", "user.a", "3") == Code::denied);
  }

  TEST_CASE("a change of them is a new version of the inode, and the past has those of then") {
    Attributes machine;
    REQUIRE(machine.set("/f", "user.a", "1") == Code::ok);
    const Moment then{machine.index, 0};
    REQUIRE(machine.set("/f", "user.a", "1") == Code::ok);
    CHECK(machine.changes == 0);
    REQUIRE(machine.set("/f", "user.a", "2") == Code::ok);
    REQUIRE(machine.unset("/f", "user.a") == Code::ok);
    CHECK(machine.all("/f") == "");
    CHECK(machine.all("/f", then) == "user.a=1");
    CHECK(machine.all("/f", Moment{then.index - 1, 0}) == "");
    Rows rows(*machine.table);
    CHECK(history(rows, rows, GetHistory{"/f"}, superuser())->versions.size() == 4);
    CHECK(machine.stat("/f")->version == 1);  // of the content
  }

  TEST_CASE("a copy has them, also of the past, and new content leaves them alone") {
    Attributes machine;
    REQUIRE(machine.set("/f", "user.a", "1") == Code::ok);
    const Moment then{machine.index, 0};
    REQUIRE(machine.put("/f", "y").ok());
    CHECK(machine.all("/f") == "user.a=1");
    REQUIRE(machine.put("/g", "x").ok());
    REQUIRE(machine.set("/g", "user.b", "2") == Code::ok);
    REQUIRE(machine.ask(CopyFile{"/f", "/g"}).ok());
    CHECK(machine.all("/g") == "user.a=1");
    REQUIRE(machine.unset("/f", "user.a") == Code::ok);
    REQUIRE(machine.ask(CopyFile{"/f", "/g"}).ok());
    CHECK(machine.all("/g") == "");
    REQUIRE(machine.ask(CopyFile{"/f", "/f", then}).ok());
    CHECK(machine.all("/f") == "user.a=1");
  }

  TEST_CASE("they go with what they are of, whichever way it goes") {
    Attributes machine;
    REQUIRE(machine.make_dir("/d/e", true).ok());
    std::vector<Ino> inos;
    for (const std::string path : {"/f", "/d", "/d/e", "/d/e/g", "/h"}) {
      if (path == "/d/e/g" || path == "/h") REQUIRE(machine.put(path, "x").ok());
      REQUIRE(machine.set(path, "user.a", "1") == Code::ok);
      inos.push_back(machine.stat(path)->ino);
    }
    const Moment then{machine.index, 0};
    REQUIRE(machine.put("/i", "x").ok());
    REQUIRE(machine.rename("/i", "/h") == Code::ok);
    REQUIRE(machine.remove("/f") == Code::ok);
    REQUIRE(machine.remove("/d", true) == Code::ok);
    machine.prune();
    for (const Ino ino : inos) CHECK(!machine.has_row(ino));
    CHECK(machine.all("/h") == "");
    for (const std::string path : {"/f", "/d", "/d/e", "/d/e/g", "/h"}) {
      CHECK(machine.all(path, then) == "user.a=1");
    }
  }
}

}  // namespace dfs
