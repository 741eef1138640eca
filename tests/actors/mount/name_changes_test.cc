// What the heads tell a mount of the changes of other clients.
#include "actors/monitor/mounts/name_changes.h"

#include <doctest/doctest.h>

#include <random>
#include <ranges>

#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

struct FollowedMachine : MountedMachine {
  Result<NameChanges> page(Ino top = kRootIno, uint64_t writer = 0) {
    Rows rows(*table);
    return read_name_changes(rows, index, {top, since, writer}, asker());
  }
  std::vector<NameChange> changes(Ino top = kRootIno, uint64_t writer = 0) {
    std::vector<NameChange> all;
    for (bool more = true; more;) {
      const Result<NameChanges> next = page(top, writer);
      REQUIRE(next.ok());
      all.append_range(next->changes);
      since = next->next;
      more = next->more;
    }
    return all;
  }
  // "from>to" for a move.
  std::vector<std::string> told(Ino top = kRootIno, uint64_t writer = 0) {
    std::vector<std::string> texts;
    for (const NameChange& change : changes(top, writer)) {
      texts.push_back(change.at.name + (change.deed == NameDeed::moved ? ">" : "") +
                      change.to.name);
    }
    return texts;
  }

  LogIndex since = index;
};

using NameTexts = std::vector<std::string>;
using InodesByName = std::map<std::pair<Ino, std::string>, Ino>;

void add_tree(FollowedMachine& machine, const std::string& path, Ino ino, InodesByName& tree) {
  const Result<ListReply> listed = machine.list(path.empty() ? "/" : path);
  for (const ListEntry& entry : listed->entries) {
    tree[{ino, entry.name}] = entry.info.ino;
    if (entry.info.type != FileType::directory) continue;
    add_tree(machine, path + "/" + entry.name, entry.info.ino, tree);
  }
}

void follow(const NameChange& change, InodesByName& tree) {
  const std::pair at(change.at.directory, change.at.name);
  const std::pair to(change.to.directory, change.to.name);
  if (change.deed == NameDeed::made) CHECK(tree.emplace(at, change.inode.ino).second);
  if (at.first != 0) CHECK(tree[at] == change.inode.ino);
  if (change.deed == NameDeed::removed || change.deed == NameDeed::moved) tree.erase(at);
  if (to.first != 0) CHECK(std::exchange(tree[to], change.inode.ino) == change.replaced.ino);
}

}  // namespace

TEST_SUITE("mount") {
  TEST_CASE("name changes: those of random work lead to the same tree") {
    FollowedMachine m;
    std::mt19937 random(1);
    const auto path = [&] {
      std::string text;
      for (size_t depth = 1 + random() % 3; depth > 0; --depth) text += {'/', "abc"[random() % 3]};
      return text;
    };
    for (int step = 0; step < 2000; ++step) {
      const std::string one = path();
      const std::string other = path();
      const std::array<std::function<void()>, 7> deeds = {
          [&] { (void)m.put(one, "content"); },
          [&] { (void)m.make_dir(one, true); },
          [&] { m.rename(one, other); },
          [&] { m.link(one, other); },
          [&] { m.remove(one, step % 4 == 0); },
          [&] { m.give(one, 0755, step); },
          [&] { (void)m.ask(MoveName{.from = m.at(one), .to = m.at(other), .exchange = true}); }};
      deeds[random() % deeds.size()]();
    }
    InodesByName followed;
    const std::vector<NameChange> all = m.changes();
    CHECK(all.size() > 500);
    for (const NameChange& change : all) follow(change, followed);
    InodesByName real;
    add_tree(m, "", kRootIno, real);
    std::set<Ino> directories = {kRootIno};
    for (const auto& [name, ino] : real) directories.insert(ino);
    std::erase_if(followed,
                  [&](const auto& each) { return !directories.contains(each.first.first); });
    CHECK(followed == real);
  }

  TEST_CASE("name changes: only an inode without names counts as ended") {
    FollowedMachine m;
    m.make("/f");
    REQUIRE(m.link("/f", "/g") == Code::ok);
    m.since = m.index;
    for (const char* path : {"/f", "/g"}) REQUIRE(m.remove(path) == Code::ok);
    const std::vector<NameChange> all = m.changes();
    REQUIRE(all.size() == 2);
    CHECK(all[0].inode.links == 1);
    CHECK(all[1].inode.links == 0);
  }

  TEST_CASE("name changes: a mount gets none of its own, and none from outside its top") {
    FollowedMachine m;
    const Ino top = m.make_dir("/a/top", true)->ino;
    m.since = m.index;
    MakeInode own{m.at("/a/top/own")};
    own.as.origin = {m.session, m.session, m.index};
    REQUIRE(m.ask(own).ok());
    m.make("/a/beside");
    REQUIRE(m.rename("/a", "/b") == Code::ok);
    REQUIRE(m.rename("/b/beside", "/b/top/inside") == Code::ok);
    REQUIRE(m.remove("/b/top/own") == Code::ok);
    CHECK(m.told(top, m.session) == NameTexts{">inside", "own"});
  }

  TEST_CASE("name changes: a user hears only names that they could list") {
    FollowedMachine m;
    for (const char* path : {"/open", "/passable", "/closed/open"})
      REQUIRE(m.make_dir(path, true).ok());
    REQUIRE(m.give("/passable", 0711, 0) == Code::ok);
    REQUIRE(m.give("/closed", 0744, 0) == Code::ok);
    m.since = m.index;
    for (const char* path : {"/open/a", "/passable/b", "/closed/open/c", "/closed/d"}) m.make(path);
    REQUIRE(m.rename("/passable/b", "/open/e") == Code::ok);
    const LogIndex begun = m.since;
    m.act_as(1001);
    CHECK(m.told() == NameTexts{"a", "d", ">e"});
    m.since = begun;
    CHECK(m.changes()[1].inode.changed_ms == 0);  // the directory may not be searched
    m.since = begun;
    m.who->below = "/open";
    CHECK(m.told() == NameTexts{"a", ">e"});
  }

  TEST_CASE("name changes: a moved directory has the names above it that a user could list") {
    FollowedMachine m;
    for (const char* path : {"/work", "/passable/home/done/old"})
      REQUIRE(m.make_dir(path, true).ok());
    REQUIRE(m.give("/passable", 0711, 0) == Code::ok);
    const LogIndex begun = m.index;
    REQUIRE(m.rename("/work", "/passable/home/done/old/work") == Code::ok);
    const auto above = [&] {
      m.since = begun;
      const std::vector<NameChange> all = m.changes();
      return all.at(0).above | std::views::transform(&ChangedName::name) |
             std::ranges::to<NameTexts>();
    };
    CHECK(above() == NameTexts{"old", "done", "home", "passable"});
    m.act_as(1001);
    CHECK(above() == NameTexts{"old", "done"});
  }

  TEST_CASE("name changes: they expire with the history") {
    FollowedMachine m;
    m.make("/f");
    REQUIRE(m.remove("/f") == Code::ok);
    m.collect();
    CHECK(m.page().code() == Code::expired);
  }
}

}  // namespace dfs
