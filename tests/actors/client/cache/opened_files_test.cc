#include "actors/client/cache/opened_files.h"

#include <doctest/doctest.h>

#include "actors/client/client.h"
#include "actors/client/memory_files.h"
#include "messages/encoding/crc32c.h"
#include "tests/broker/fake_bus.h"

namespace dfs {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

Event change(std::map<std::string, std::string> fields) {
  Event event;
  event.topic = "file-committed";
  event.fields = std::move(fields);
  return event;
}

ReadEventsReply page_up_to(LogIndex next) {
  ReadEventsReply page;
  page.next = next;
  return page;
}

// Files that were opened, by a client that has heard of all changes up to entry 10.
struct Opened {
  Opened() {
    files.hear(page_up_to(10));
    for (const char* path : {"/a", "/d/b", "/d/e/c", "/dd"}) open(path);
  }
  void open(const std::string& path) { files.keep(path, files.asks(path), {}); }
  std::vector<std::string> known() const {
    std::vector<std::string> paths;
    for (const char* path : {"/a", "/d/b", "/d/e/c", "/dd"}) {
      if (files.find(path) != nullptr) paths.push_back(path);
    }
    return paths;
  }

  FakeBus bus{"client/1"};
  OpenedFiles files{bus};
};
using Paths = std::vector<std::string>;

// A head with one file, which tells of its changes when it is asked.
struct Head {
  Head() {
    bus.on_sent = [this](const FakeBus::Sent& sent) {
      bus.after(milliseconds(1), [this, sent] { client.receive(answer(sent)); });
    };
    client.start([](Result<void>) {});
    bus.advance(seconds(1));
  }

  Envelope answer(const FakeBus::Sent& sent) {
    switch (sent.envelope.header.type) {
      case Type::FindEntry:
        return FakeBus::answer(sent, FindEntryReply{applied, {}});
      case Type::ReadChanges:
        if (forgets) return FakeBus::answer(sent, Error{Code::expired, "those are gone", {}, 0});
        return FakeBus::answer(sent, page_up_to(applied));
      case Type::CommitFile:
        content = decode<CommitFile>(sent.envelope.body)->content.bytes;
        return FakeBus::answer(sent, CommitFileReply{7, 1, false, {++applied, 1, true, 1}});
      case Type::OpenFile: {
        ++opens;
        OpenFileReply file;
        file.info.size = content.size();
        file.info.crc32c = crc32c(content);
        file.content.bytes = content;
        return FakeBus::answer(sent, file);
      }
      default:
        return FakeBus::answer(sent, Error{Code::invalid, "unexpected", {}, 0});
    }
  }

  template <class T>
  static Task<void> keep(Task<T> task, std::optional<T>* outcome) {
    T result = co_await task;
    outcome->emplace(std::move(result));
  }
  void run(Task<Result<TransferReport>> task) {
    std::optional<Result<TransferReport>> outcome;
    client.scope().spawn(keep(std::move(task), &outcome));
    for (int i = 0; i < 1000 && !outcome; ++i) bus.advance(milliseconds(1));
    REQUIRE(outcome.has_value());
    REQUIRE_MESSAGE(outcome->ok(), outcome->error().text);
  }
  std::string get() {
    auto sink = std::make_shared<MemorySink>();
    run(client.get("/f", sink, {}));
    return sink->bytes();
  }
  void put(const std::string& bytes) {
    TransferOptions options;
    options.lock.take = false;
    run(client.put(std::make_shared<MemorySource>(bytes), "/f", options));
  }

  std::string content = "one";
  LogIndex applied = 5;
  int opens = 0;
  bool forgets = false;  // its events
  FakeBus bus{"client/1"};
  Client client{bus, ClientSettings{.trusts_events = true}};
};

TEST_SUITE("client") {
  TEST_CASE("a change lets go of what is at its path and below it") {
    Opened opened;
    CHECK(opened.known() == Paths{"/a", "/d/b", "/d/e/c", "/dd"});
    opened.files.hear(change({{"path", "/d/b"}}));
    CHECK(opened.known() == Paths{"/a", "/d/e/c", "/dd"});
    opened.files.hear(change({{"from", "/d"}, {"to", "/a"}}));
    CHECK(opened.known() == Paths{"/dd"});
  }

  TEST_CASE("an event without a path may be about any") {
    Opened opened;
    opened.files.hear(change({{"node", "3"}}));
    CHECK(opened.known().empty());
  }

  TEST_CASE("an answer is not kept when a change was heard of after the question") {
    Opened opened;
    const uint64_t question = opened.files.asks("/a");
    opened.files.hear(change({{"path", "/a"}}));
    opened.files.keep("/a", question, {});
    CHECK(opened.files.find("/a") == nullptr);
    const uint64_t first = opened.files.asks("/a");
    const uint64_t second = opened.files.asks("/a");
    opened.files.keep("/a", first, {});
    CHECK(opened.files.find("/a") == nullptr);
    opened.files.keep("/a", second, {});
    CHECK(opened.files.find("/a") != nullptr);
  }

  TEST_CASE("after a change of its own a client knows nothing until it heard of that") {
    Opened opened;
    opened.files.changed(12);
    CHECK(opened.known().empty());
    opened.files.hear(page_up_to(11));
    CHECK(opened.known().empty());
    opened.files.hear(page_up_to(12));
    CHECK(opened.known().size() == 4);
  }

  TEST_CASE("nothing is known without a word for long, nor for ever") {
    Opened opened;
    opened.bus.advance(OpenedFiles::kSilenceMax + milliseconds(1));
    CHECK(opened.known().empty());
    opened.files.hear(page_up_to(10));
    CHECK(opened.known().size() == 4);
    opened.bus.advance(OpenedFiles::kKeptFor);
    opened.files.hear(page_up_to(10));
    CHECK(opened.known().empty());
  }

  TEST_CASE("the number of files that are remembered is limited") {
    Opened opened;
    for (size_t i = 4; i < OpenedFiles::kFilesMax; ++i) opened.open("/n/" + std::to_string(i));
    CHECK(opened.known().size() == 4);
    opened.open("/one/more");
    CHECK(opened.known().empty());
    CHECK(opened.files.find("/one/more") != nullptr);
  }

  TEST_CASE("a client that trusts events asks once for a file, and again when it changed") {
    Head head;
    for (int i = 0; i < 3; ++i) CHECK(head.get() == "one");
    CHECK(head.opens == 1);
    head.content = "two";
    ++head.applied;
    Event event = change({{"path", "/f"}});
    event.index = head.applied;
    event.actor = kLogActor;
    head.client.observe("event/file-committed", envelope_of(event, std::string("monitor")));
    CHECK(head.get() == "two");
    CHECK(head.opens == 2);
    head.put("three");
    CHECK(head.get() == "three");
  }

  TEST_CASE("what changed while events were missed is asked for again") {
    Head head;
    CHECK(head.get() == "one");
    head.forgets = true;
    head.content = "two";
    ++head.applied;
    head.bus.advance(seconds(1) + milliseconds(100));
    head.forgets = false;
    head.bus.advance(seconds(2));
    CHECK(head.get() == "two");
  }

  TEST_CASE("whoever logs in is not shown what somebody else opened") {
    Head head;
    CHECK(head.get() == "one");
    head.client.set_ticket("");
    CHECK(head.get() == "one");
    CHECK(head.opens == 2);
  }
}

}  // namespace
}  // namespace dfs
