// Former rows that are read many at a time: they are the same, and the table is searched seldom.
#include <random>

#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

constexpr size_t kFiles = 1000;

struct CountingTable : MemTable {
  Result<void> scan(std::string_view from, std::string_view until, const Visit& visit) override {
    ++scans;
    return MemTable::scan(from, until, [&](auto key, auto value) {
      ++rows;
      return visit(key, value);
    });
  }
  size_t scans = 0;
  size_t rows = 0;  // that they saw
};

struct CountedMachine : TestMachine {
  CountedMachine() : TestMachine(std::make_unique<CountingTable>()) {}
  CountingTable& counts() { return static_cast<CountingTable&>(*table); }
  template <class Step>
  size_t scans_of(const Step& step) {
    const size_t before = counts().scans;
    step();
    return counts().scans - before;
  }
  Result<ListReply> list_at(const Moment& moment, const std::string& path) {
    Rows rows(*table);
    return answer_at(rows, moment, path, index, [&](Rows& then) {
      return dfs::list(then, List{path, "", kListEntriesMax}, superuser());
    });
  }
};

std::string file(size_t number) {
  return "/d/" + std::to_string(kFiles + number);
}

// The row as it was, found by itself.
template <Fielded R>
std::string alone(TestMachine& machine, const Moment& moment, const std::string& key) {
  PastRows then(*machine.table, moment, machine.index);
  const auto row = then.get<R>(key);
  REQUIRE(row.ok());
  return *row ? encode_row(**row) : "";
}

template <Fielded R>
void compare(TestMachine& machine, PastRows& then, const Moment& moment, const std::string& key) {
  CAPTURE(key);
  const auto row = then.get<R>(key);
  REQUIRE(row.ok());
  REQUIRE((*row ? encode_row(**row) : "") == alone<R>(machine, moment, key));
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("to list and copy a removed directory the table is not searched for each file") {
    CountedMachine machine;
    REQUIRE(machine.make_dir("/d").ok());
    for (size_t i = 0; i < kFiles; ++i) REQUIRE(machine.put(file(i), std::to_string(i)).ok());
    const std::vector<Moment> moments = {after(machine.index), of(machine.time_ms)};
    REQUIRE(machine.remove("/d", true) == Code::ok);
    machine.prune();
    REQUIRE(machine.make_dir("/d").ok());
    for (const Moment& moment : moments) {
      CAPTURE(moment.index);
      const size_t listing = machine.scans_of([&] {
        const auto page = machine.list_at(moment, "/d");
        REQUIRE(page.ok());
        CHECK(page->entries.size() == kFiles);
      });
      CHECK(listing < 50);
      const size_t copying = machine.scans_of([&] {
        CopyFiles request;
        request.at = moment;
        for (size_t i = 0; i < 128; ++i) request.copies.push_back({file(i), file(i)});
        REQUIRE(machine.ask(request).ok());
      });
      CHECK(copying < 50);
      CHECK(machine.open(file(127))->content.bytes == "127");
    }
  }

  TEST_CASE("to list what was, attributes that files got later are not read") {
    CountedMachine machine;
    REQUIRE(machine.make_dir("/d").ok());
    REQUIRE(machine.put("/d/f", "x").ok());
    REQUIRE(machine.ask(SetXattr{"/d/f", "user.a", {"1"}}).ok());
    REQUIRE(machine.make_dir("/later").ok());
    const Moment then = after(machine.index);
    for (size_t i = 0; i < kFiles; ++i) {
      const std::string path = "/later/" + std::to_string(i);
      REQUIRE(machine.put(path, "x").ok());
      REQUIRE(machine.ask(SetXattr{path, "user.a", {"1"}}).ok());
    }
    REQUIRE(machine.remove("/d", true) == Code::ok);
    machine.prune();
    const size_t before = machine.counts().rows;
    const auto page = machine.list_at(then, "/d");
    REQUIRE(page.ok());
    REQUIRE(page->entries.size() == 1);
    CHECK(page->entries[0].info.has_xattrs);
    CHECK(machine.counts().rows - before < 50);
  }

  TEST_CASE("rows asked for in any order are those that each of them is by itself") {
    std::mt19937_64 random(1);
    TestMachine machine;
    REQUIRE(machine.make_dir("/d").ok());
    std::vector<Moment> moments;
    for (int i = 0; i < 3000; ++i) {
      const std::string path = file(random() % 200);
      const auto kind = random() % 20;
      if (kind < 12) {
        REQUIRE(machine.put(path, std::to_string(i)).ok());
      } else if (kind < 15) {
        (void)machine.remove(path);
      } else if (kind < 19) {
        (void)machine.ask(SetXattr{path, "user.a", {std::to_string(i)}});
      } else if (random() % 20 == 0) {
        REQUIRE(machine.remove("/d", true) == Code::ok);
        machine.prune();
        REQUIRE(machine.make_dir("/d").ok());
      }
      if (i % 300 != 299) continue;
      moments.push_back(after(machine.index));
      moments.push_back(of(machine.time_ms + 500));
    }
    REQUIRE(machine.remove("/d", true) == Code::ok);
    machine.prune();
    const Ino last = machine.tree().last_ino;
    for (const Moment& moment : moments) {
      CAPTURE(moment.index);
      CAPTURE(moment.time_ms);
      PastRows then(*machine.table, moment, machine.index);
      const auto directory = then.require<EntryRow>(keys::entry(kRootIno, "d"));
      REQUIRE(directory.ok());
      for (Ino ino = kRootIno; ino <= last; ino += random() % 8 == 0 ? random() % 40 : 1) {
        if (random() % 50 == 0) ino -= std::min<Ino>(ino - kRootIno, random() % 30);
        compare<InodeRow>(machine, then, moment, keys::inode(ino));
        compare<XattrRow>(machine, then, moment, keys::xattrs(ino));
        const std::string name = file(ino % 200).substr(3);
        compare<EntryRow>(machine, then, moment, keys::entry(directory->ino, name));
      }
    }
  }
}

}  // namespace dfs
