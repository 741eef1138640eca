#include "actors/monitor/buckets/key_events.h"

#include <doctest/doctest.h>

#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

struct NotifyingBucket : BucketMachine {
  NotifyingBucket() {
    Member head;
    head.id = 1;
    head.standing = Standing::voter;
    REQUIRE(tell(ChangeMembers{{head}, 1, kBucketRulesLevel}).ok());
    set_rules({{"all", "hook", {{"s3:*"}}}});
  }
  void set_rules(std::vector<EventRule> rules) {
    const std::string text = rules.empty() ? "" : encode(EventRules{std::move(rules)});
    must(ask(
        ChangeBucket{bucket, BucketAction::set_documents, {}, {{document::kNotification, text}}}));
  }

  // What the target has not got yet; with `listener`, what that user hears.
  Words news(std::optional<Requester> listener = {}) {
    Words told;
    for (bool more = true; more;) {
      Rows rows(*table);
      const LogEnd end{index, time_ms};
      const KeyEventPage page =
          must(listener ? read_key_events(rows, end, {bucket, {{"s3:*"}}, place}, *listener)
                        : read_target_events(rows, end, {"", {kBucketsRoot, "hook"}, place}));
      if (!page.lost.empty()) told.push_back("lost");
      for (const KeyEvent& event : page.events) {
        told.push_back(event.name.substr(event.name.rfind(':') + 1) + " " + event.place.key);
        last = event;
      }
      place = page.next;
      more = page.more;
    }
    return told;
  }

  EventPlace place;
  KeyEvent last;
};

}  // namespace

TEST_SUITE("monitor") {
  using EventWords = BucketMachine::Words;

  TEST_CASE("key events: each change of S3 is one event, and parts and directories are none") {
    NotifyingBucket s3;
    s3.write("d/a", "abc");
    CHECK(s3.news() == EventWords{"Put d/a"});
    CHECK(s3.last.etag == s3.etag("abc"));
    CHECK(s3.last.size == 3);
    CHECK(s3.last.bucket == "bucket");
    CHECK(s3.last.rule == "all");
    s3.must(s3.ask(s3.copy_of(s3.name("d/a"), "b", {0, 3})));
    s3.must(s3.ask(s3.upload("c", {s3.put_of("c", "part")})));
    s3.must(s3.ask(ChangeKey{s3.name("c"), KeyAction::set_tags, "a=b"}));
    s3.write("e/", "");
    for (const char* key : {"d/a", "e/", "missing"}) REQUIRE(s3.erase(key) == Code::ok);
    CHECK(s3.news() == EventWords{"Copy b", "CompleteMultipartUpload c", "Put c", "Put e/",
                                  "Delete d/a", "Delete e/"});
    CHECK(s3.news().empty());
  }

  TEST_CASE("key events: versions have their ids") {
    NotifyingBucket s3;
    REQUIRE(s3.set_versioning(Versioning::enabled) == Code::ok);
    const KeyName first = s3.write("a", "one");
    const std::string marker = s3.must(s3.ask(DeleteKey{s3.name("a")})).entry.version;
    CHECK(s3.news() == EventWords{"Put a", "DeleteMarkerCreated a"});
    CHECK(s3.last.version == marker);
    s3.must(s3.ask(DeleteKey{s3.name("a", marker)}));
    CHECK(s3.news() == EventWords{"Delete a", "Put a"});
    CHECK(s3.last.version == first.version);
    s3.must(s3.ask(DeleteKey{first}));
    CHECK(s3.news() == EventWords{"Delete a"});
    CHECK(s3.last.version == first.version);
  }

  TEST_CASE("key events: a directory stands for the files that it had then") {
    NotifyingBucket s3;
    EventWords puts;
    EventWords deletes;
    for (int number = 1000; number < 1250; ++number) {
      const std::string key = "d/" + std::to_string(number);
      s3.write(key, "x");
      puts.push_back("Put " + key);
      deletes.push_back("Delete " + key);
    }
    CHECK(s3.news() == puts);
    s3.must(s3.ask(Rename{s3.path("d"), "/outside"}));
    s3.must(s3.ask(Rename{"/outside", s3.path("d")}));
    s3.must(s3.ask(Remove{s3.bucket, true}));
    s3.prune();
    EventWords all = deletes;
    all.insert(all.end(), puts.begin(), puts.end());
    all.insert(all.end(), deletes.begin(), deletes.end());
    CHECK(s3.news() == all);
  }

  TEST_CASE("key events: a reader that goes on at an event gets it again, and none before it") {
    NotifyingBucket s3;
    s3.write("d/a", "x");
    s3.write("d/b", "x");
    s3.must(s3.ask(Rename{s3.path("d"), s3.path("e")}));
    CHECK(s3.news() ==
          EventWords{"Put d/a", "Put d/b", "Put e/a", "Put e/b", "Delete d/a", "Delete d/b"});
    s3.place = s3.last.place;
    CHECK(s3.news() == EventWords{"Delete d/b"});
  }

  TEST_CASE("key events: after an exchange of names, both keys exist") {
    NotifyingBucket s3;
    s3.write("a", "x");
    s3.write("b", "yy");
    s3.news();
    MoveName exchange{{kRootIno, s3.path("a")}, {kRootIno, s3.path("b")}};
    exchange.exchange = true;
    s3.must(s3.ask(exchange));
    CHECK(s3.news() == EventWords{"Delete a", "Delete b", "Put b", "Put a"});
    CHECK(s3.last.size == 2);
  }

  TEST_CASE("key events: an event follows the rules of its time") {
    NotifyingBucket s3;
    s3.write("first", "x");
    s3.set_rules({{"other", "other", {{"s3:*"}}},
                  {"some", "hook", {{"s3:ObjectCreated:*"}, "in/", ".jpg"}}});
    for (const char* key : {"in/a.jpg", "in/a.png", "out/a.jpg"}) s3.write(key, "x");
    REQUIRE(s3.erase("in/a.jpg") == Code::ok);
    s3.set_rules({});
    s3.write("in/b.jpg", "x");
    CHECK(s3.news() == EventWords{"Put first", "Put in/a.jpg"});
    CHECK(s3.last.rule == "some");
    s3.must(s3.tell<Pruned>(TrimEvents{s3.index, 1000}));
    CHECK(sim::count_rows(*s3.table, {keys::kFormerRules}) == 0);
  }

  TEST_CASE("key events: a new file of a mount waits for its first write, or for silence") {
    NotifyingBucket s3;
    const auto create = [&](const char* key) {
      MakeInode request{{kRootIno, s3.path(key)}};
      request.type = FileType::file;
      s3.must(s3.ask(request));
    };
    create("written");
    s3.write("other", "x");
    CHECK(s3.news().empty());
    s3.write("written", "x");
    CHECK(s3.news() == EventWords{"Put other", "Put written"});
    create("empty");
    CHECK(s3.news().empty());
    s3.time_ms += kWriterSilenceMs;
    s3.write("empty", "x");
    CHECK(s3.news() == EventWords{"Put empty", "Put empty"});
  }

  TEST_CASE("key events: a listener hears only of directories that it may list") {
    NotifyingBucket s3;
    s3.chmod(s3.bucket, 0755);
    s3.write("closed/first", "x");
    s3.chmod(s3.path("closed"), 0711);
    s3.news();
    s3.write("closed/a", "x");
    s3.as(s3.kOwner).write("open/b", "x");
    s3.who.reset();
    s3.must(s3.ask(Rename{s3.path("closed"), s3.path("moved")}));
    REQUIRE(s3.erase("open/b") == Code::ok);
    const EventPlace before = s3.place;
    CHECK(s3.news(user(s3.kGuest)) == EventWords{"Put open/b", "Delete open/b"});
    Requester narrow = superuser();
    narrow.below = s3.path("open");
    Rows rows(*s3.table);
    CHECK(read_key_events(rows, {s3.index, s3.time_ms}, {s3.bucket, {{"s3:*"}}, before}, narrow)
              .code() == Code::denied);
  }

  TEST_CASE("key events: a reader learns what the heads have forgotten, and goes on") {
    NotifyingBucket s3;
    s3.news();
    s3.write("d/a", "x");
    s3.write("d/b", "x");
    s3.must(s3.tell<Pruned>(TrimEvents{s3.index, 1000}));
    CHECK(s3.news() == EventWords{"lost", "Put d/b"});
    REQUIRE(s3.erase("d/a") == Code::ok);
    s3.must(s3.ask(Remove{s3.path("d"), true}));
    s3.write("c", "x");
    s3.age();
    CHECK(s3.news() == EventWords{"lost", "Delete d/a", "Put c"});
  }
}

}  // namespace dfs
