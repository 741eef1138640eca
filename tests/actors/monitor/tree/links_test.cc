// Symbolic links: who passes them, and where they lead.
#include "actors/monitor/history/operations.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

struct Links : TestMachine {
  Code link(const std::string& path, const std::string& target) {
    return ask(MakeLink{path, target}).code();
  }
  Result<ResolvePathReply> resolve(const std::string& path, Moment at = {}) {
    Rows rows(*table);
    const ResolvePath request{path, false, at};
    return answer_at(rows, at, path, index,
                     [&](Rows& then) { return resolve_path(then, request, asker()); });
  }
  std::string leads(const std::string& path) {
    const auto reply = resolve(path);
    return reply ? reply->path : name_of(reply.code());
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("a symbolic link is made once, is counted as a file, and tells its target") {
    Links machine;
    REQUIRE(machine.make_dir("/d").ok());
    REQUIRE(machine.link("/d/l", "../nowhere") == Code::ok);
    const auto info = machine.stat("/d/l");
    REQUIRE(info.ok());
    CHECK(info->type == FileType::link);
    CHECK(info->target == "../nowhere");
    CHECK(info->size == 10);
    CHECK(info->mode == 0777);
    CHECK(info->object == 0);
    CHECK(machine.list("/d")->entries[0].info.target == "../nowhere");
    CHECK(machine.tree().files == 1);
    CHECK(machine.link("/d/l", "other") == Code::exists);
    CHECK(machine.link("/d", "other") == Code::exists);
    CHECK(machine.link("/x/l", "other") == Code::not_found);
    CHECK(machine.remove("/d/l") == Code::ok);
    CHECK(machine.tree().files == 0);
  }

  TEST_CASE("no operation passes a link, and each says where it is") {
    Links machine;
    REQUIRE(machine.make_dir("/d").ok());
    REQUIRE(machine.put("/d/f", "x").ok());
    REQUIRE(machine.link("/l", "d") == Code::ok);
    const auto on_the_way = machine.stat("/l/f");
    REQUIRE(on_the_way.code() == Code::is_link);
    CHECK(on_the_way.error().cause.at("at") == "/l");
    CHECK(on_the_way.error().cause.at("path") == "/l/f");
    CHECK(machine.put("/l/g", "x").code() == Code::is_link);
    CHECK(machine.make_dir("/l/e").code() == Code::is_link);
    CHECK(machine.make_dir("/l/e/f", true).code() == Code::is_link);
    CHECK(machine.make_dir("/l/e/f", true).error().cause.at("at") == "/l");
    CHECK(machine.make_dir("/l/e/f", true).error().cause.at("path") == "/l/e/f");
    CHECK(machine.rename("/l/f", "/f") == Code::is_link);
    CHECK(machine.rename("/d/f", "/l/f") == Code::is_link);
    CHECK(machine.remove("/l/f") == Code::is_link);
    CHECK(machine.link("/l/m", "x") == Code::is_link);
  }

  TEST_CASE("at the end a link stands for itself where its name matters, else it is in the way") {
    Links machine;
    REQUIRE(machine.make_dir("/d").ok());
    REQUIRE(machine.put("/d/f", "x").ok());
    REQUIRE(machine.link("/l", "d") == Code::ok);
    CHECK(machine.stat("/l")->type == FileType::link);
    for (const Error& error :
         {machine.list("/l").error(), machine.open("/l").error(), machine.put("/l", "x").error(),
          machine.ask(CopyFile{"/l", "/g"}).error(), machine.ask(CopyFile{"/d/f", "/l"}).error(),
          machine.ask(SetAttributes{.path = "/l", .set_mode = true, .mode = 0700}).error(),
          machine.ask(SetXattr{"/l", "user.x", {"1"}}).error()}) {
      CHECK(error.code == Code::is_link);
      CHECK(error.cause.at("at") == "/l");
      CHECK(error.cause.at("path") == "/l");
    }
    CHECK(machine.rename("/l", "/m") == Code::ok);
    CHECK(machine.stat("/m")->target == "d");
    CHECK(machine.rename("/d/f", "/m") == Code::ok);  // in its place, and not into the directory
    CHECK(machine.stat("/m")->type == FileType::file);
    REQUIRE(machine.link("/d/up", "..") == Code::ok);
    CHECK(machine.remove("/d", true) == Code::ok);  // and nothing of what the link leads to
    machine.prune();
    CHECK(machine.names("/") == std::vector<std::string>{"m"});
  }

  TEST_CASE("a path is resolved as POSIX says") {
    Links machine;
    REQUIRE(machine.make_dir("/a/b/c", true).ok());
    REQUIRE(machine.make_dir("/x/y", true).ok());
    REQUIRE(machine.put("/x/f", "x").ok());
    REQUIRE(machine.link("/a/relative", "b/c") == Code::ok);
    REQUIRE(machine.link("/a/absolute", "/x/y") == Code::ok);
    REQUIRE(machine.link("/a/twice", "absolute/../f") == Code::ok);
    REQUIRE(machine.link("/a/b/above", "../../../../x//./") == Code::ok);
    REQUIRE(machine.link("/root", "/") == Code::ok);
    REQUIRE(machine.link("/a/new", "b/not-yet") == Code::ok);
    CHECK(machine.leads("/") == "/");
    CHECK(machine.leads("/a/b") == "/a/b");
    CHECK(machine.resolve("/a/b")->links == 0);
    CHECK(machine.leads("/a/relative") == "/a/b/c");
    CHECK(machine.leads("/a/absolute/z") == "/x/y/z");
    // ".." is that of where the link led, not that of its name.
    CHECK(machine.leads("/a/twice") == "/x/f");
    CHECK(machine.resolve("/a/twice")->links == 2);
    CHECK(machine.leads("/a/b/above") == "/x");  // above the root is the root
    CHECK(machine.leads("/root/a/b") == "/a/b");
    CHECK(machine.leads("/root") == "/");
    CHECK(machine.leads("/a/new") == "/a/b/not-yet");
    CHECK(machine.leads("/no/such/path") == "/no/such/path");
    REQUIRE(machine.link("/a/lost", "no/../b") == Code::ok);
    CHECK(machine.leads("/a/lost") == "not_found");
    REQUIRE(machine.link("/a/through", "../x/f/..") == Code::ok);
    CHECK(machine.leads("/a/through") == "not_directory");
    CHECK(machine.leads("/x/f/g") == "not_directory");
  }

  TEST_CASE("40 links may be followed, and not one more") {
    Links machine;
    REQUIRE(machine.link("/0", "end") == Code::ok);
    for (int i = 1; i <= 40; ++i) {
      REQUIRE(machine.link("/" + std::to_string(i), std::to_string(i - 1)) == Code::ok);
    }
    CHECK(machine.leads("/39") == "/end");
    CHECK(machine.resolve("/39")->links == kLinksMax);
    CHECK(machine.leads("/40") == "loop");
    REQUIRE(machine.link("/self", "self") == Code::ok);
    CHECK(machine.leads("/self") == "loop");
  }

  TEST_CASE("links make no path that is too long, and no way without an end") {
    Links machine;
    REQUIRE(machine.make_dir("/d").ok());
    std::string around;
    while (around.size() + 5 <= kTargetBytesMax) around += "d/../";
    REQUIRE(machine.link("/around", around) == Code::ok);
    CHECK(machine.leads("/around") == "/");
    REQUIRE(machine.link("/more", "around/around/around") == Code::ok);
    CHECK(machine.leads("/more") == "loop");
    std::string target = "x";
    while (target.size() + 201 <= kTargetBytesMax) target += "/" + std::string(200, 'x');
    REQUIRE(machine.link("/long", target) == Code::ok);
    CHECK(machine.leads("/long/" + std::string(255, 'y')) == "bad_name");
    REQUIRE(machine.link("/name", std::string(256, 'x')) == Code::ok);
    CHECK(machine.leads("/name") == "bad_name");
  }

  TEST_CASE("who may not search a directory learns nothing of what links in it lead to") {
    Links machine;
    machine.who = superuser();
    REQUIRE(machine.ask(MakeDir{"/private", false, 0700}).ok());
    REQUIRE(machine.link("/private/l", "/") == Code::ok);
    REQUIRE(machine.link("/l", "private/x") == Code::ok);
    machine.who = user(1);
    CHECK(machine.leads("/l") == "denied");
    CHECK(machine.leads("/private/l") == "denied");
    CHECK(machine.leads("/private") == "/private");
    CHECK(machine.link("/m", "private") == Code::denied);  // the root is not theirs
  }

  TEST_CASE("a ticket for a directory does not get out of it through a link") {
    Links machine;
    REQUIRE(machine.make_dir("/a/b", true).ok());
    REQUIRE(machine.put("/a/b/f", "x").ok());
    REQUIRE(machine.put("/secret", "x").ok());
    REQUIRE(machine.link("/a/b/out", "../../secret") == Code::ok);
    REQUIRE(machine.link("/a/b/nothing", "/not/there") == Code::ok);
    REQUIRE(machine.link("/a/b/in", "/a/b/f") == Code::ok);
    REQUIRE(machine.link("/a/b/around", "../../a/b/f") == Code::ok);
    machine.who = superuser();
    machine.who->admin = false;
    machine.who->below = "/a/b";
    CHECK(machine.leads("/a/b/in") == "/a/b/f");
    CHECK(machine.leads("/a/b/around") == "/a/b/f");
    // The same for what is there and what is not.
    CHECK(machine.leads("/a/b/out") == "denied");
    CHECK(machine.leads("/a/b/nothing") == "denied");
    CHECK(machine.leads("/secret") == "denied");
    CHECK(machine.open("/a/b/out").code() == Code::is_link);
    CHECK(machine.open("/secret").code() == Code::denied);
  }

  TEST_CASE("links of the past lead where they led then") {
    Links machine;
    REQUIRE(machine.link("/l", "a") == Code::ok);
    const Moment then{machine.index, 0};
    REQUIRE(machine.remove("/l") == Code::ok);
    REQUIRE(machine.link("/l", "b") == Code::ok);
    CHECK(machine.resolve("/l", then)->path == "/a");
    CHECK(machine.leads("/l") == "/b");
    Rows rows(*machine.table);
    const auto versions = history(rows, rows, GetHistory{"/l"}, superuser());
    REQUIRE(versions.ok());
    REQUIRE(versions->versions.size() == 2);
    CHECK(versions->versions[0].info.target == "a");
    CHECK(versions->versions[1].info.target == "b");
  }

  TEST_CASE("lists of links with the longest targets fit their messages") {
    Links machine;
    const std::string target(kTargetBytesMax, 't');
    for (int i = 0; i < 150; ++i) {
      REQUIRE(machine.link("/" + std::to_string(1000 + i), target) == Code::ok);
    }
    std::vector<std::string> names;
    for (bool more = true; more;) {
      const auto page = machine.list("/", names.empty() ? "" : names.back());
      REQUIRE(page.ok());
      CHECK(encode(*page).size() <= kBodyBytesMax);
      for (const ListEntry& entry : page->entries) names.push_back(entry.name);
      more = page->more;
    }
    CHECK(names.size() == 150);
    for (int i = 0; i < 150; ++i) {
      REQUIRE(machine.remove("/1000") == Code::ok);
      REQUIRE(machine.link("/1000", target) == Code::ok);
    }
    Rows rows(*machine.table);
    size_t versions = 0;
    for (LogIndex after = 0;;) {
      const auto page = history(rows, rows, GetHistory{"/1000", after}, superuser());
      REQUIRE(page.ok());
      CHECK(encode(*page).size() <= kBodyBytesMax);
      versions += page->versions.size();
      if (!page->more) break;
      REQUIRE(!page->versions.empty());
      after = page->versions.back().since;
    }
    CHECK(versions == 151);
  }
}

}  // namespace dfs
