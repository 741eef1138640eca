// The count of the files that cannot be read, and the acceptance of a loss.
#include "messages/cluster/troubled_files.h"
#include "messages/snapshots.h"
#include "tests/actors/monitor/storages.h"

namespace dfs {
namespace {

// Both nodes have each block. Three files are in group 0, and "/wide" is in all groups.
struct CountedCluster : TestStorages {
  explicit CountedCluster(const MonitorSettings& its_settings = small())
      : TestStorages(its_settings) {
    join_all(2);
    REQUIRE(ask(MakeDir{"/d"}).ok());
    for (const char* path : {"/d/a", "/d/b", "/d/c"}) use(path, 0, 1);
    use_all("/wide");
  }
  void lose_blocks() {
    bare = {1, 2};
    lose(1);
    lose(2);
    run(10s);
  }
  std::string counts() {
    const FileTroubles now = ask(GetStatus())->troubled_files;
    if (now.counting) return "counting";
    return std::to_string(now.unreadable) + " away, " + std::to_string(now.lost) + " lost";
  }
  std::string listed() {
    std::string text;
    ListTroubledFiles request{"", 2};
    do {
      const TroubledFileList page = *ask(request);
      CHECK(page.files.size() <= 2);
      for (const TroubledFile& file : page.files)
        text += file.path + (file.snapshot.empty() ? "" : "@" + file.snapshot) + " ";
      request.after = page.next;
    } while (!request.after.empty());
    return text;
  }
  bool becomes_ok() {
    return run_until([this] { return ask(GetStatus())->health == "ok"; });
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE_FIXTURE(CountedCluster, "census: no node is asked while each block has a good holder") {
    size_t lists = 0;
    bus.on_sent = [&lists](const FakeBus::Sent& sent) {
      lists += sent.envelope.header.type == Type::ListBlocks ? 1 : 0;
    };
    nodes[2].beats = false;
    run(8s);
    CHECK(counts() == "0 away, 0 lost");
    CHECK(lists == 0);
    bus.on_sent = [](const FakeBus::Sent&) {};
  }

  TEST_CASE_FIXTURE(CountedCluster, "census: files on nodes that are down are not lost") {
    nodes[1].beats = nodes[2].beats = false;
    run(30s);
    CHECK(listed() == "/wide /d/a /d/b /d/c ");
    CHECK(ask(AcceptLoss{4})->files == 0);
    run(2s);
    CHECK(counts() == "4 away, 0 lost");
    nodes[1].beats = nodes[2].beats = true;
    CHECK(becomes_ok());
    CHECK(listed() == "");
  }

  TEST_CASE_FIXTURE(CountedCluster,
                    "census: a loss stays until it is accepted, and the next one counts") {
    intact = {0};
    lose_blocks();
    restart();
    CHECK(counts() != "0 away, 0 lost");
    run(10s);
    CHECK(counts() == "0 away, 1 lost");
    CHECK(ask(AcceptLoss{2}).code() == Code::conflict);
    CHECK(ask(AcceptLoss{1})->files == 1);
    restart();
    CHECK(becomes_ok());
    CHECK(ask(Stat{"/wide"}).ok());
    intact.clear();
    lose_blocks();
    CHECK(listed() == "/d/a /d/b /d/c ");
  }

  TEST_CASE_FIXTURE(CountedCluster, "census: a loss stays although the holders count as complete") {
    unreadable = 1;
    lose(1);
    lose(2);
    run(2s);
    REQUIRE(run_until([this] { return whole(2); }));
    restart();
    run(10s);
    CHECK(counts() == "0 away, 4 lost");
    unreadable = 0;
    CHECK(becomes_ok());
  }

  TEST_CASE_FIXTURE(CountedCluster,
                    "census: a removed file counts only while a snapshot keeps it") {
    REQUIRE(ask(CreateSnapshot{.name = "s", .path = "/d"}).ok());
    lose_blocks();
    CHECK(counts() == "0 away, 4 lost");
    REQUIRE(ask(Remove{"/wide"}).ok());
    REQUIRE(ask(Remove{.path = "/d", .recursive = true}).ok());
    run(20s);
    CHECK(listed() == "/d/a@s /d/b@s /d/c@s ");
    REQUIRE(ask(DeleteSnapshot{"s"}).ok());
    run(20s);
    CHECK(counts() == "0 away, 0 lost");
  }

  TEST_CASE("census: the numbers stay exact beyond the limits of its memory") {
    MonitorSettings settings = TestStorages::small();
    settings.census = {.node_lists = 1, .verdicts = 2, .listed_bytes = 250};
    CountedCluster test(settings);
    for (int i = 0; i < 600; ++i) test.use("/f" + std::to_string(i), 0, 1);
    test.lose_blocks();
    CHECK(test.run_until([&] { return test.counts() == "0 away, 604 lost"; }));
    CHECK(test.ask(ListTroubledFiles())->unlisted == 602);
    CHECK(test.ask(ListTroubledFiles{"no cursor"}).code() == Code::invalid);
    CHECK(ListTroubledFiles{"", 0}.invalid() != nullptr);
    CHECK(ListTroubledFiles{"", kListEntriesMax + 1}.invalid() != nullptr);
    CHECK(ListTroubledFiles{std::string(kTroubleCursorBytesMax + 1, 'a')}.invalid() != nullptr);
  }
}

}  // namespace dfs
