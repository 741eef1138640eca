// Copies of several files in one log entry.
#include <doctest/doctest.h>

#include "messages/quotas.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

constexpr int64_t kOriginalNs = 1'600'000'000'123'456'789;

struct Copier : Past {
  Copier() { REQUIRE(give("/", 0777, 0) == Code::ok); }
  Result<CopyFilesReply> copy_all(std::vector<FileCopy> copies, bool whole = false,
                                  Moment at = {}) {
    CopyFiles request;
    request.copies = std::move(copies);
    request.whole = whole;
    request.at = at;
    return ask(request);
  }
  int64_t time_of(const std::string& path) { return facts_of(*stat(path)).modified_ns; }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("256 files are copied in one log entry, all or none") {
    Copier machine;
    REQUIRE(machine.put_block("/block", 0, {1}).ok());
    REQUIRE(machine.put("/small", "content").ok());
    REQUIRE(machine.put("/to/none", "x").code() == Code::not_found);
    REQUIRE(machine.make_dir("/to").ok());
    REQUIRE(machine.put("/to/0", "old").ok());
    std::vector<FileCopy> copies;
    for (size_t i = 0; i < kCopiesPerCommitMax; ++i) {
      copies.push_back({i % 2 == 0 ? "/small" : "/block", "/to/" + std::to_string(i)});
    }
    const LogIndex before = machine.index;
    const auto made = machine.copy_all(copies);
    REQUIRE(made.ok());
    CHECK(machine.index == before + 1);
    REQUIRE(made->files.size() == kCopiesPerCommitMax);
    CHECK_FALSE(made->files[0].created);
    CHECK(made->files[0].version == 2);
    CHECK(made->files[1].created);
    CHECK(made->files[1].size == kBlockBytesMin);
    CHECK(machine.open("/to/254")->content.bytes == "content");
    CHECK(machine.open("/to/255")->info.object == machine.stat("/block")->object);
    CHECK(machine.live() == 1);

    copies = {{"/small", "/to/new"}, {"/none", "/to/newer"}};
    const auto refused = machine.copy_all(copies);
    REQUIRE(refused.code() == Code::not_found);
    CHECK(refused.error().cause.at("path") == "/none");
    CHECK(machine.changes == 0);
    machine.forget_everything();
    CHECK(machine.live() == 0);
  }

  TEST_CASE("rows that are read ahead are those that single copies find") {
    Copier machine;
    REQUIRE(machine.make_dir("/from").ok());
    std::vector<std::string> names;
    for (int i = 100; i < 200; ++i) {
      names.push_back(std::to_string(i));
      REQUIRE(machine.put("/from/" + names.back(), names.back()).ok());
      SetXattr label;
      label.path = "/from/" + names.back();
      label.name = "user.label";
      if (i % 10 == 9) REQUIRE(machine.ask(label).ok());
    }
    Moment at;
    SUBCASE("of now") {}
    SUBCASE("of files that were removed or replaced since") {
      at.index = machine.index;
      for (const std::string& name : names) {
        REQUIRE(machine.put("/from/" + name, "later").ok());
        if (name.back() != '5') REQUIRE(machine.remove("/from/" + name) == Code::ok);
      }
    }
    // With every fifth name, the scans reach their limit before the last one.
    for (const size_t step : {1, 5}) {
      const std::string to = "/to-" + std::to_string(step);
      REQUIRE(machine.make_dir(to).ok());
      REQUIRE(machine.put(to + "/199", "old").ok());
      std::vector<FileCopy> copies;
      for (size_t i = step - 1; i < names.size(); i += step) {
        copies.push_back({"/from/" + names[i], to + "/" + names[i]});
      }
      const auto made = machine.copy_all(copies, true, at);
      REQUIRE_MESSAGE(made.ok(), made.error().text);
      CHECK_FALSE(made->files.back().created);
      const auto listed = machine.list_at({}, to, "", kListEntriesMax);
      REQUIRE(listed->entries.size() == copies.size());
      for (const ListEntry& entry : listed->entries) {
        CHECK(machine.open(to + "/" + entry.name)->content.bytes == entry.name);
        CHECK(entry.info.has_xattrs == (entry.name.back() == '9'));
      }
    }
  }

  TEST_CASE("a whole copy, of now or of the past, has the time, owner, mode and lists too") {
    Copier machine;
    machine.who = user(1);
    REQUIRE(machine.put_given("/f", "then", 04750, kOriginalNs).ok());
    SetAttributes list;
    list.path = "/f";
    list.set_acl = list.set_xattrs = true;
    list.acl = {{AclTag::owner, 0, 7},
                {AclTag::user, 2, 4},
                {AclTag::owning_group, 0, 5},
                {AclTag::mask, 0, 5},
                {AclTag::others, 0, 0}};
    list.xattrs = {{"user.colour", {"blue"}}};
    REQUIRE(machine.ask(list).ok());
    const Moment then = after(machine.index);
    REQUIRE(machine.remove("/f") == Code::ok);

    REQUIRE(machine.copy_all({{"/f", "/plain"}}, false, then).ok());
    CHECK(machine.time_of("/plain") == machine.time_ms * 1'000'000);
    CHECK(machine.stat("/plain")->mode == 0750);

    const auto back = machine.copy_all({{"/f", "/f"}}, true, then);
    REQUIRE(back.ok());
    CHECK(back->files[0].left_out == 0);
    CHECK(machine.time_of("/f") == kOriginalNs);
    CHECK(machine.stat("/f")->mode == 04750);
    Rows rows(*machine.table);
    const auto facts = dfs::stat(rows, Stat{"/f"}, superuser());
    CHECK(facts->acl == list.acl);
    CHECK(facts->xattrs.size() == 1);

    // Another may read it. What he copies is his, and does not run with his rights.
    machine.who = user(2);
    const auto his = machine.copy_all({{"/f", "/his"}}, true);
    REQUIRE(his.ok());
    CHECK(his->files[0].left_out == (kOwnerLeftOut | kGroupLeftOut));
    CHECK(machine.stat("/his")->uid == 2);
    CHECK(machine.stat("/his")->mode == 0750);
    CHECK(machine.time_of("/his") == kOriginalNs);
    machine.who.reset();
    REQUIRE(machine.copy_all({{"/f", "/admins"}}, true).ok());
    CHECK(machine.stat("/admins")->uid == 1);
  }

  TEST_CASE("copies need the rights that one by one they would need") {
    Copier machine;
    machine.who = user(1);
    REQUIRE(machine.put_given("/secret", "x", 0600, kOriginalNs).ok());
    REQUIRE(machine.put_given("/open", "x", 0644, kOriginalNs).ok());
    machine.who = user(2);
    CHECK(machine.copy_all({{"/open", "/a"}, {"/secret", "/b"}}).code() == Code::denied);
    CHECK(machine.copy_all({{"/open", "/a"}, {"/open", "/secret"}}).code() == Code::denied);
    CHECK(machine.stat("/a").code() == Code::not_found);
    machine.who->below = "/elsewhere";
    CHECK(machine.copy_all({{"/open", "/a"}}).code() == Code::denied);
  }

  TEST_CASE("copies count for quotas together") {
    Copier machine;
    REQUIRE(machine.make_dir("/q").ok());
    SetQuota quota;
    quota.path = "/q";
    quota.set_files = true;
    quota.files = 2;
    REQUIRE(machine.ask(quota).ok());
    REQUIRE(machine.put("/f", "x").ok());
    CHECK(machine.copy_all({{"/f", "/q/a"}, {"/f", "/q/b"}, {"/f", "/q/c"}}).code() ==
          Code::over_quota);
    CHECK(machine.names("/q").empty());
    CHECK(machine.copy_all({{"/f", "/q/a"}, {"/f", "/q/b"}}).ok());
  }

  TEST_CASE("what is not encrypted is not copied into an encrypted pool") {
    Copier machine;
    SetPool pool;
    pool.name = "safe";
    pool.create = pool.encrypted = true;
    pool.kept.id = 1;
    REQUIRE(machine.ask(pool).ok());
    REQUIRE(machine.make_dir("/safe").ok());
    REQUIRE(machine.ask(SetAttributes{"/safe", true, "safe"}).ok());
    REQUIRE(machine.put("/f", "x").ok());
    CHECK(machine.copy_all({{"/f", "/g"}, {"/f", "/safe/f"}}).code() == Code::conflict);
  }

  TEST_CASE("who was overtaken by another lock copies nothing") {
    Copier machine;
    REQUIRE(machine.put("/f", "x").ok());
    REQUIRE(machine.ask(ShowFence{"/to", true, 8}).ok());
    REQUIRE(machine.make_dir("/to").ok());
    CopyFiles request;
    request.copies = {{"/f", "/to/a"}};
    request.fence = 7;
    CHECK(machine.ask(request).code() == Code::fenced);
    request.fence = 8;
    CHECK(machine.ask(request).ok());
  }
}

}  // namespace dfs
