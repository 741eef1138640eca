// The event lists: a user reads few rows, and hears the same as from all events.
#include "actors/monitor/rows/audiences.h"

#include <random>

#include "actors/monitor/history/operations.h"
#include "tests/actors/monitor/counting_table.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

using ToldEvents = std::vector<std::string>;

// Users 1 and 2 have closed homes. Everybody may read /public, and write /tmp.
struct Hamlet : TestMachine {
  explicit Hamlet(uint32_t level) : TestMachine(std::make_unique<ScanCountingTable>()) {
    reach(level);
    REQUIRE(make_dir("/home").ok());
    add_directory("/home/1", 1, 0700);
    add_directory("/home/2", 2, 0700);
    add_directory("/public", 2, 0755);
    add_directory("/tmp", 0, 0777);
  }
  void reach(uint32_t level) {
    who.reset();
    REQUIRE(tell(ChangeMembers{{}, 0, level}).ok());
  }
  void add_directory(const std::string& path, uint32_t uid, uint32_t mode) {
    MakeDir request{path, false, mode};
    request.given.set_owner = request.given.set_group = request.given.set_mode = true;
    request.given.uid = request.given.gid = uid;
    REQUIRE(ask(request).ok());
  }
  void put_and_remove(uint32_t uid, const std::string& path) {
    who = user(uid);
    REQUIRE(put(path, "x").ok());
    REQUIRE(remove(path) == Code::ok);
  }

  // All pages, as "topic path from to".
  ToldEvents told(const Requester& reader, ReadChanges request) {
    ToldEvents all;
    for (bool more = true; more;) {
      Rows rows(*table);
      Result<ReadEventsReply> page = read_changes(rows, index, request, reader);
      REQUIRE(page.ok());
      for (Event& event : page->events) {
        all.push_back(event.topic);
        for (const char* name : {"path", "from", "to"}) {
          if (event.fields.contains(name)) all.back() += " " + event.fields[name];
        }
      }
      request.since = page->next;
      more = page->more;
    }
    return all;
  }
  size_t rows_read(const Requester& reader, const ReadChanges& request) {
    size_t& scanned = static_cast<ScanCountingTable&>(*table).scanned;
    scanned = 0;
    told(reader, request);
    return scanned;
  }
  size_t list_rows() {
    Rows rows(*table);
    return rows.first_keys({keys::kEventList}, SIZE_MAX)->size();
  }
};

const ReadChanges kOwnRemovals{.own = true, .removals = true};

// The same seed gives the same changes of names and rights.
void change_at_random(Hamlet& hamlet, uint32_t seed, int steps) {
  std::mt19937 random(seed);
  const auto path = [&] {
    std::string made = "/tmp";
    for (auto depth = random() % 3 + 1; depth > 0; --depth) made += random() % 2 == 0 ? "/a" : "/b";
    return made;
  };
  const auto below = [&](uint32_t end) { return static_cast<uint32_t>(random() % end); };
  hamlet.who.reset();
  for (int step = 0; step < steps; ++step) {
    const std::string place = path();
    SetAttributes rights{.path = place, .set_mode = true, .mode = below(01000)};
    rights.set_owner = rights.set_group = true;
    rights.uid = below(4);
    rights.gid = below(4);
    SetAttributes list{place};
    list.set_acl = true;
    list.acl = {{AclTag::owner, 0, below(8)},        {AclTag::user, below(4), below(8)},
                {AclTag::owning_group, 0, below(8)}, {AclTag::group, below(4), below(8)},
                {AclTag::mask, 0, below(8)},         {AclTag::others, 0, below(8)}};
    const uint32_t choice = below(12);
    if (choice < 3) (void)hamlet.make_dir(place, true);
    if (choice == 3 || choice == 4) (void)hamlet.put(place + "/f", "x");
    if (choice == 5) hamlet.remove(below(2) == 0 ? place : place + "/f", true);
    if (choice == 6) hamlet.rename(place, path());
    if (choice == 7 || choice == 8) (void)hamlet.ask(rights);
    if (choice > 8) (void)hamlet.ask(list);
  }
}

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("what others do adds no rows to those that a user reads") {
  Hamlet hamlet(kAudiencesLevel);
  hamlet.put_and_remove(1, "/home/1/letter");
  const auto costs = [&](std::vector<ReadChanges> requests) {
    size_t rows = 0;
    for (const ReadChanges& request : requests) rows += hamlet.rows_read(user(1), request);
    return rows;
  };
  const std::vector<ReadChanges> own = {kOwnRemovals, {.own = true}, {"/home/1"}};
  const auto others_work_in = [&](const std::string& directory) {
    for (int i = 0; i < 50; ++i) hamlet.put_and_remove(2, directory + "/" + std::to_string(i));
  };
  // The rights of then come from history once a directory has changed.
  for (const char* directory : {"/home/2", "/public", "/tmp"}) others_work_in(directory);
  const size_t of_all = costs({ReadChanges()});
  others_work_in("/home/2");
  CHECK(costs({ReadChanges()}) == of_all);
  const size_t of_own = costs(own);
  for (const char* directory : {"/home/2", "/public", "/tmp"}) others_work_in(directory);
  CHECK(costs(own) == of_own);
  CHECK(hamlet.told(user(1), kOwnRemovals) == ToldEvents{"removed /home/1/letter"});

  const size_t of_administrator = hamlet.rows_read(superuser(), kOwnRemovals);
  for (int i = 0; i < 50; ++i) REQUIRE(hamlet.put("/public/" + std::to_string(i), "x").ok());
  CHECK(hamlet.rows_read(superuser(), kOwnRemovals) == of_administrator);
}

TEST_CASE("a removal in a public directory belongs to the remover, the owners and the writers") {
  Hamlet hamlet(kAudiencesLevel);
  hamlet.add_directory("/team", 7, 0775);
  hamlet.who = user(1);
  REQUIRE(hamlet.put("/tmp/of-1", "x").ok());
  hamlet.who = user(2);
  REQUIRE(hamlet.remove("/tmp/of-1") == Code::ok);
  hamlet.put_and_remove(7, "/team/plan");
  hamlet.who.reset();
  REQUIRE(hamlet.put("/public/f", "x").ok());
  REQUIRE(hamlet.remove("/public/f") == Code::ok);
  CHECK(hamlet.told(user(1), kOwnRemovals) == ToldEvents{"removed /tmp/of-1"});
  CHECK(hamlet.told(user(2), kOwnRemovals) == ToldEvents{"removed /tmp/of-1", "removed /public/f"});
  CHECK(hamlet.told(user(3, {7}), kOwnRemovals) == ToldEvents{"removed /team/plan"});
  CHECK(hamlet.told(user(3), kOwnRemovals).empty());
  CHECK(hamlet.told(user(3), {.removals = true}).size() == 3);
  CHECK(hamlet.told(superuser(), kOwnRemovals).size() == 3);
}

TEST_CASE("users hear the same with event lists as without, also across an upgrade") {
  for (uint32_t seed = 1; seed <= 4; ++seed) {
    CAPTURE(seed);
    Hamlet without(kOpenFilesLevel);
    Hamlet with(kOpenFilesLevel);
    for (Hamlet* hamlet : {&without, &with}) {
      change_at_random(*hamlet, seed, 40);
      hamlet->reach(hamlet == &with ? kAudiencesLevel : kOpenFilesLevel);
      change_at_random(*hamlet, seed + 100, 200);
    }
    CHECK(without.list_rows() == 0);  // older heads write none, and all tables must be equal
    CHECK(with.list_rows() > 0);
    for (const Requester& reader : {user(1), user(2, {3}), user(9), superuser()}) {
      for (const char* path : {"/", "/tmp/a", "/tmp/b/a/f"}) {
        for (const bool removals : {false, true}) {
          const ReadChanges request{.path = path, .limit = 7, .removals = removals};
          CHECK(with.told(reader, request) == without.told(reader, request));
        }
      }
    }
  }
}

TEST_CASE("a long event list is read in pages, and ends with its events") {
  Hamlet hamlet(kAudiencesLevel);
  hamlet.put_and_remove(1, "/tmp/first");
  const size_t before = hamlet.list_rows();
  constexpr size_t kFiles = 1100;
  for (size_t i = 0; i < kFiles; ++i) REQUIRE(hamlet.put("/home/1/" + std::to_string(i), "").ok());
  CHECK(hamlet.list_rows() == before + kFiles);
  hamlet.put_and_remove(1, "/home/1/last");
  hamlet.put_and_remove(2, "/tmp/last");
  CHECK(hamlet.told(user(1), {"/home/1/last"}) ==
        ToldEvents{"file-committed /home/1/last", "removed /home/1/last"});
  CHECK(hamlet.told(user(1), {"/tmp"}).size() == 5);

  hamlet.who.reset();
  const LogIndex end = hamlet.index + 1;
  while (hamlet.tell<Pruned>(TrimEvents{end, 100})->more) continue;
  CHECK(hamlet.list_rows() == 0);
  CHECK(hamlet.told(user(1), {.since = 1, .removals = true}).empty());
}

TEST_SUITE_END();

}  // namespace dfs
