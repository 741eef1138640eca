// What happened at a path, who is told of it, and where the log was at a time.
#include "actors/monitor/history/operations.h"
#include "tests/actors/monitor/guarded_monitor.h"
#include "tests/actors/monitor/machine.h"

using namespace dfs;

namespace {

using Topics = std::vector<std::string>;

struct Changes {
  explicit Changes(TestMachine& its_machine) : machine(its_machine) {}

  // All pages, of at most `limit` events.
  std::vector<Event> of(const std::string& path, LogIndex since = 0, uint32_t limit = kEventsMax) {
    std::vector<Event> events;
    for (bool more = true; more;) {
      Rows rows(*machine.table);
      const auto page = read_changes(rows, machine.index, ReadChanges{path, since, limit, false},
                                     machine.asker());
      REQUIRE(page.ok());
      CHECK((page->next > since || !page->more));
      events.insert(events.end(), page->events.begin(), page->events.end());
      since = page->next;
      more = page->more;
    }
    CHECK(since == machine.index);
    return events;
  }

  TestMachine& machine;
};

Result<FindEntryReply> entry_at(TestMachine& machine, int64_t time_ms) {
  Rows rows(*machine.table);
  return find_entry(rows, machine.index, FindEntry{time_ms, false});
}

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("the changes of a path are those at it, below it, and of directories above it") {
  TestMachine machine;
  Changes changes(machine);
  REQUIRE(machine.make_dir("/a/b", true).ok());
  REQUIRE(machine.put("/a/b/f", "1").ok());
  REQUIRE(machine.put("/a/bc", "2").ok());  // no more than begins like it
  REQUIRE(machine.put("/x", "3").ok());
  machine.join('1', "tcp://n:1");
  CHECK(machine.rename("/x", "/a/b/x") == Code::ok);
  CHECK(machine.rename("/a/b/x", "/y") == Code::ok);
  CHECK(machine.rename("/a", "/c") == Code::ok);
  CHECK(machine.rename("/c", "/a") == Code::ok);
  CHECK(machine.remove("/a", true) == Code::ok);
  const Topics expected = {"directory-made", "file-committed", "file-renamed", "file-renamed",
                           "file-renamed",   "file-renamed",   "removed"};
  CHECK(topics_of(changes.of("/a/b")) == expected);
  for (uint32_t limit = 1; limit < 9; ++limit) {
    CHECK(topics_of(changes.of("/a/b", 0, limit)) == expected);
  }
  CHECK(topics_of(changes.of("/y")) == Topics{"file-renamed"});
  CHECK(changes.of("/").size() == 9);  // a node has no path
  CHECK(changes.of("/nowhere").empty());
}

TEST_CASE("people are told what they could have seen when it happened") {
  TestMachine machine;
  Changes changes(machine);
  SetAttributes open_root;
  open_root.path = "/";
  open_root.set_mode = true;
  open_root.mode = 0777;
  REQUIRE(machine.ask(open_root).ok());
  machine.who = user(1);
  MakeDir hidden{"/hidden"};
  hidden.mode = 0700;
  REQUIRE(machine.ask(hidden).ok());
  REQUIRE(machine.put("/hidden/f", "1").ok());
  CHECK(machine.rename("/hidden/f", "/f") == Code::ok);
  CHECK(machine.rename("/f", "/hidden/g") == Code::ok);
  REQUIRE(machine.make_dir("/open").ok());
  REQUIRE(machine.put("/open/f", "2").ok());
  const auto own = changes.of("/");
  CHECK(own.size() == 7);
  for (const Event& event : own) CHECK(event.trace == 0);
  CHECK(own.back().fields.at("by") == "user1");

  machine.who = user(2);
  const auto seen = changes.of("/");
  CHECK(topics_of(seen) == Topics{"attributes-set", "directory-made", "file-renamed",
                                  "file-renamed", "directory-made", "file-committed"});
  CHECK(seen[2].fields == std::map<std::string, std::string>{{"to", "/f"}});
  CHECK(seen[3].fields == std::map<std::string, std::string>{{"from", "/f"}});
  CHECK(changes.of("/hidden/f").empty());
  // Rights that came later tell nothing of what was before.
  machine.who = user(1);
  SetAttributes show;
  show.path = "/hidden";
  show.set_mode = true;
  show.mode = 0755;
  REQUIRE(machine.ask(show).ok());
  REQUIRE(machine.put("/hidden/h", "3").ok());
  machine.who = user(2);
  CHECK(topics_of(changes.of("/hidden")) ==
        Topics{"directory-made", "attributes-set", "file-committed"});
}

TEST_CASE("whose way to a path is closed to reading hears of what they can find") {
  TestMachine machine;
  Changes changes(machine);
  MakeDir home{"/home"};
  home.mode = 0711;
  REQUIRE(machine.ask(home).ok());
  REQUIRE(machine.make_dir("/home/ada").ok());
  REQUIRE(machine.make_dir("/home/bob").ok());
  machine.who = user(1);
  CHECK(topics_of(changes.of("/home/ada")) == Topics{"directory-made"});
  CHECK(topics_of(changes.of("/home")) == Topics{"directory-made"});  // of /home itself
}

TEST_CASE("a ticket for a directory tells of that alone") {
  TestMachine machine;
  Changes changes(machine);
  REQUIRE(machine.make_dir("/in").ok());
  REQUIRE(machine.put("/in/f", "1").ok());
  REQUIRE(machine.put("/out", "1").ok());
  machine.who = superuser();
  machine.who->below = "/in";
  CHECK(topics_of(changes.of("/in")) == Topics{"directory-made", "file-committed"});
  Rows rows(*machine.table);
  for (const char* path : {"/out", "/"}) {
    const ReadChanges request{path, 0, kEventsMax, false};
    CHECK(read_changes(rows, machine.index, request, *machine.who).code() == Code::denied);
  }
}

TEST_CASE("a time is found in the log, and one that is forgotten is told") {
  TestMachine machine;
  const int64_t founded_ms = machine.time_ms;
  std::map<int64_t, LogIndex> made;
  for (int i = 0; i < 20; ++i) {
    if (i % 3 == 0) CHECK(machine.make_dir("/0/x/y").code() == Code::not_found);  // no event
    REQUIRE(machine.make_dir("/" + std::to_string(i)).ok());
    made[machine.time_ms] = machine.index;
  }
  for (const auto& [time_ms, index] : made) {
    const auto found = entry_at(machine, time_ms);
    REQUIRE(found.ok());
    // The next event is that one, wherever between it and the last one reading begins.
    CHECK(found->index < index);
    Rows rows(*machine.table);
    const auto page = read_events(rows, machine.index, ReadEvents{found->index, 1, "", false});
    CHECK(page->events.at(0).index == index);
    CHECK(entry_at(machine, time_ms + 1)->index >= index);
  }
  CHECK(entry_at(machine, 1)->index == 0);
  CHECK(entry_at(machine, machine.time_ms + 1)->index == machine.index);
  CHECK(entry_at(machine, 0)->index == machine.index);
  REQUIRE(machine.tell<Pruned>(TrimEvents{machine.index - 3, 1000}).ok());
  CHECK(entry_at(machine, founded_ms).code() == Code::expired);
  CHECK(entry_at(machine, machine.time_ms).ok());
}

TEST_CASE("whoever is logged in may ask for changes, and nobody else") {
  GuardedMonitor monitor;
  monitor.open_root();
  REQUIRE(monitor.as_ada().ask(MakeDir{"/d"}).ok());
  const auto page = monitor.as_bob().ask(ReadChanges{"/d", 0, kEventsMax, false});
  REQUIRE(page.ok());
  CHECK(topics_of(page->events) == Topics{"directory-made"});
  CHECK(monitor.ask(FindEntry{}).ok());
  CHECK(monitor.as_nobody().code(ReadChanges{"/d", 0, kEventsMax, false}) == Code::login_needed);
  CHECK(monitor.code(FindEntry{}) == Code::login_needed);
}

TEST_SUITE_END();
