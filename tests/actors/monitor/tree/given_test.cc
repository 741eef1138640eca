// What a writer gives a file, a directory or a link besides its content.
#include <doctest/doctest.h>

#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

constexpr int64_t kMoment = 1'600'000'000'123'456'789;

const Requester ida = user(1, {10});
const Requester ben = user(2);

int64_t time_of(const InodeInfo& info) {
  return info.modified_ms * 1'000'000 + info.modified_ns;
}

std::vector<AclEntry> list_for(uint32_t uid, uint32_t rights, uint32_t others = 0) {
  return {{AclTag::owner, 0, 7},
          {AclTag::user, uid, rights},
          {AclTag::owning_group, 0, 5},
          {AclTag::mask, 0, 7},
          {AclTag::others, 0, others}};
}

CommitFile file(const std::string& path, const std::string& content = "x") {
  CommitFile commit;
  commit.path = path;
  commit.content.bytes = content;
  commit.size = content.size();
  return commit;
}

GivenAttributes everything() {
  GivenAttributes given;
  given.set_mode = given.set_modified = given.set_owner = given.set_group = true;
  given.set_acl = given.set_xattrs = true;
  given.modified_ns = kMoment;
  given.uid = 7;
  given.gid = 8;
  given.acl = list_for(9, 4);
  given.xattrs = {{"user.colour", {"blue"}}};
  return given;
}

struct Village : Past {
  Village() { REQUIRE(give("/", 0777, kMoment) == Code::ok); }
  Village& as(Requester requester) {
    who = std::move(requester);
    return *this;
  }
  Village& as_admin() {
    who.reset();
    return *this;
  }
  StatReply facts(const std::string& path) {
    Rows rows(*table);
    auto reply = dfs::stat(rows, Stat{path}, superuser());
    REQUIRE(reply.ok());
    return std::move(*reply);
  }
  void set_default_acl(const std::string& path, const std::vector<AclEntry>& acl) {
    SetAttributes request;
    request.path = path;
    request.set_default_acl = true;
    request.default_acl = acl;
    REQUIRE(ask(request).ok());
  }
  Code set_time(const std::string& path, int64_t modified_ns, bool of_link = false) {
    SetAttributes request;
    request.path = path;
    request.set_modified = true;
    request.modified_ns = modified_ns;
    request.of_link = of_link;
    return ask(request).code();
  }
};

void check_all(const StatReply& there) {
  CHECK(time_of(there.info) == kMoment);
  CHECK(there.info.uid == 7);
  CHECK(there.info.gid == 8);
  CHECK(there.acl == list_for(9, 4));
  CHECK(there.xattrs == std::vector<std::string>{"user.colour"});
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("an administrator gives all there is, in one log entry with the content") {
    Village village;
    CommitFile commit = file("/f");
    commit.mode = 06770;
    commit.given = everything();
    CommitFiles small;
    small.files = {{.path = "/small", .mode = 0770, .content = {"y"}, .given = everything()}};
    MakeDir make{.path = "/d", .mode = 01770, .given = everything()};
    make.given.set_default_acl = true;
    make.given.default_acl = list_for(2, 5);
    const auto made = village.ask(commit);
    REQUIRE(made.ok());
    CHECK(made->left_out == 0);
    REQUIRE(village.ask(small).ok());
    REQUIRE(village.ask(make).ok());
    for (const char* path : {"/f", "/small", "/d"}) {
      CAPTURE(path);
      check_all(village.facts(path));
    }
    CHECK(village.stat("/f")->mode == 06770);
    CHECK(village.stat("/f")->changed_ms == village.time_ms - 2000);
    CHECK(village.facts("/d").default_acl == list_for(2, 5));

    MakeLink link{"/l", "f", everything()};
    REQUIRE(village.ask(link).ok());
    const InodeInfo info = *village.stat("/l");
    CHECK(time_of(info) == kMoment);
    CHECK(info.uid == 7);
    CHECK(info.gid == 8);
    CHECK(info.mode == 0777);
    CHECK_FALSE(info.has_acl);
  }

  TEST_CASE("new content keeps mode, owner, lists and attributes, and has a new time") {
    Village village;
    CommitFile commit = file("/f");
    commit.mode = 0770;
    commit.given = everything();
    REQUIRE(village.ask(commit).ok());
    REQUIRE(village.put("/f", "new").ok());
    StatReply there = village.facts("/f");
    CHECK(time_of(there.info) == village.time_ms * 1'000'000);
    CHECK(there.info.mode == 0770);
    CHECK(there.info.uid == 7);
    CHECK(there.acl == list_for(9, 4));
    CHECK(there.xattrs.size() == 1);
    // A mode that is asked for is that of a new file, unless it is given.
    commit = file("/f", "newer");
    commit.mode = 0600;
    commit.given.set_modified = true;
    commit.given.modified_ns = -1;
    REQUIRE(village.ask(commit).ok());
    CHECK(village.stat("/f")->mode == 0770);
    CHECK(village.stat("/f")->modified_ms == -1);
    CHECK(village.stat("/f")->modified_ns == 999'999);
    commit.given.set_mode = commit.given.set_acl = commit.given.set_xattrs = true;
    REQUIRE(village.ask(commit).ok());
    there = village.facts("/f");
    CHECK(there.info.mode == 0600);
    CHECK(there.acl.empty());
    CHECK(there.xattrs.empty());
  }

  TEST_CASE("what is not a user's to give is left out, and the reply says so") {
    Village village;
    CommitFile commit = file("/f");
    commit.mode = 04770;
    commit.given = everything();
    const auto made = village.as(ida).ask(commit);
    REQUIRE(made.ok());
    CHECK(made->left_out == (kOwnerLeftOut | kGroupLeftOut));
    StatReply there = village.facts("/f");
    CHECK(there.info.uid == 1);
    CHECK(there.info.gid == 1);
    CHECK(time_of(there.info) == kMoment);
    CHECK(there.acl == list_for(9, 4));
    CHECK((there.info.mode & kSetUid) == 0);  // it was to run as another
    // A group that she is in is hers to give, and what changes nothing is not left out.
    commit.given.uid = 1;
    commit.given.gid = 10;
    CHECK(village.ask(commit)->left_out == 0);
    CHECK(village.stat("/f")->gid == 10);
  }

  TEST_CASE("who may write to a file and does not own it changes its content alone") {
    Village village;
    CommitFile commit = file("/f");
    commit.mode = 06766;
    REQUIRE(village.as(ida).ask(commit).ok());
    REQUIRE(village.stat("/f")->mode == 06766);
    REQUIRE(village.put("/f", "hers").ok());
    CHECK(village.stat("/f")->mode == 06766);
    commit.content.bytes = "y";
    commit.mode = 0777;
    commit.given.set_mode = commit.given.set_modified = true;
    commit.given.modified_ns = kMoment;
    const auto made = village.as(ben).ask(commit);
    REQUIRE(made.ok());
    CHECK(made->left_out == (kModeLeftOut | kTimeLeftOut));
    const InodeInfo info = *village.stat("/f");
    CHECK(info.mode == 0766);  // it does not run his content as her
    CHECK(info.uid == 1);
    CHECK(time_of(info) == village.time_ms * 1'000'000);
    commit.mode = info.mode;
    commit.given.modified_ns = kTimeOfChange;
    CHECK(village.ask(commit)->left_out == 0);
  }

  TEST_CASE("an entry of a release without these rules is judged as it was then") {
    Village village;
    Requester old = ida;
    old.rules = 0;
    CommitFile commit = file("/f");
    commit.mode = 06766;
    REQUIRE(village.as(old).ask(commit).ok());
    old = ben;
    old.rules = 0;
    REQUIRE(village.as(old).put("/f", "y").ok());
    CHECK(village.stat("/f")->mode == 06766);
    REQUIRE(village.as_admin().make_dir("/home").ok());
    REQUIRE(village.give("/home", 01777, 0) == Code::ok);
    CHECK(village.as(old).make_dir("/home/user1").ok());
  }

  TEST_CASE("a row of an earlier release stays as it is, byte by byte") {
    Village village;
    REQUIRE(village.put("/f", "x").ok());
    Rows rows(*village.table);
    const std::string row =
        encode_row(*rows.require<InodeRow>(keys::inode(village.stat("/f")->ino)));
    CHECK(row.find("times_ns") == row.npos);
    CHECK(row.find("mode_known") == row.npos);
    CHECK_FALSE(village.stat("/f")->mode_known);
    CHECK(village.put_given("/f", "x", 0644, kMoment)->left_out == 0);
    CHECK(village.stat("/f")->mode_known);
    REQUIRE(village.put("/old", "x").ok());
    for (const bool whole : {false, true}) {
      CopyFiles copies;
      copies.whole = whole;
      copies.copies = {{"/f", "/g"}, {"/old", "/h"}};
      REQUIRE(village.ask(copies).ok());
      CHECK(village.stat("/g")->mode_known);
      CHECK_FALSE(village.stat("/h")->mode_known);
    }
  }

  TEST_CASE("the umask holds, unless a default access list says who may do what") {
    Village village;
    REQUIRE(village.make_dir("/plain").ok());
    REQUIRE(village.make_dir("/shared").ok());
    village.set_default_acl("/shared", list_for(2, 7, 5));
    for (const std::string directory : {"/plain", "/shared"}) {
      CAPTURE(directory);
      const bool plain = directory == "/plain";
      CommitFile commit = file(directory + "/f");
      commit.mode = 0666;
      commit.given.umask = 077;
      REQUIRE(village.ask(commit).ok());
      CHECK(village.stat(directory + "/f")->mode == (plain ? 0600 : 0664));
      MakeDir make{.path = directory + "/a/b", .parents = true, .mode = 0777};
      make.given.umask = 077;
      REQUIRE(village.ask(make).ok());
      CHECK(village.stat(directory + "/a")->mode == (plain ? 0700 : 0775));
      CHECK(village.stat(directory + "/a/b")->mode == (plain ? 0700 : 0775));
    }
    // An old client takes the umask off by itself, and names none.
    CommitFile old = file("/shared/old");
    old.mode = 0600;
    REQUIRE(village.ask(old).ok());
    CHECK(village.stat("/shared/old")->mode == 0600);
    // A list that is given, or none, is had in place of the inherited one.
    CommitFile commit = file("/shared/g");
    commit.mode = 0664;
    commit.given.set_acl = true;
    REQUIRE(village.ask(commit).ok());
    CHECK(village.facts("/shared/g").acl.empty());
    CHECK(village.stat("/shared/g")->mode == 0664);
  }

  TEST_CASE("times are set as utimensat(2) has it") {
    Village village;
    CommitFile commit = file("/f");
    commit.mode = 0666;
    REQUIRE(village.as(ida).ask(commit).ok());
    CHECK(village.set_time("/f", kMoment) == Code::ok);
    CHECK(time_of(*village.stat("/f")) == kMoment);
    CHECK(village.stat("/f")->changed_ms == village.time_ms);
    CHECK(village.as(ben).set_time("/f", kMoment + 1) == Code::denied);
    CHECK(village.set_time("/f", kTimeOfChange) == Code::ok);
    CHECK(time_of(*village.stat("/f")) == village.time_ms * 1'000'000);
    REQUIRE(village.as(ida).give("/f", 0644, kMoment) == Code::ok);
    CHECK(village.as(ben).set_time("/f", kTimeOfChange) == Code::denied);

    REQUIRE(village.as(ida).ask(MakeLink{"/l", "f"}).ok());
    CHECK(village.set_time("/l", kMoment) == Code::is_link);
    CHECK(village.set_time("/l", kMoment, true) == Code::ok);
    CHECK(time_of(*village.stat("/l")) == kMoment);
    SetAttributes mode;
    mode.path = "/l";
    mode.of_link = mode.set_mode = true;
    CHECK(village.ask(mode).code() == Code::invalid);
  }

  TEST_CASE("extended attributes are set together") {
    Village village;
    REQUIRE(village.as(ida).put("/f", "x").ok());
    SetAttributes request;
    request.path = "/f";
    request.set_xattrs = true;
    request.xattrs = {{"user.a", {"1"}}, {"user.b", {"2"}}};
    REQUIRE(village.ask(request).ok());
    CHECK(village.facts("/f").xattrs == std::vector<std::string>{"user.a", "user.b"});
    REQUIRE(village.ask(request).ok());
    CHECK(village.changes == 0);
    CHECK(village.as(ben).ask(request).code() == Code::denied);
    request.xattrs = {};
    REQUIRE(village.as(ida).ask(request).ok());
    CHECK(village.facts("/f").xattrs.empty());
  }

  TEST_CASE("the past has the times, modes and attributes of then") {
    Village village;
    REQUIRE(village.put_given("/f", "x", 0600, kMoment).ok());
    const Moment then = after(village.index);
    REQUIRE(village.put_given("/f", "y", 0755, kMoment + 1).ok());
    const auto info = village.stat_at(then, "/f");
    REQUIRE(info.ok());
    CHECK(time_of(*info) == kMoment);
    CHECK(info->mode == 0600);
    const auto versions = village.history("/f");
    REQUIRE(versions.ok());
    REQUIRE(versions->versions.size() == 2);
    CHECK(time_of(versions->versions[0].info) == kMoment);
    CHECK(versions->versions[1].since_ms == village.time_ms);  // the cluster's own time
  }
}

}  // namespace dfs
