// Tags and grants end with their content.
#include <doctest/doctest.h>

#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

// Another door has written the key k, and S3 has given it tags and grants.
struct LabeledBucket : BucketMachine {
  explicit LabeledBucket(uint32_t level = kServersLevel) : BucketMachine(level) {
    must(ask(content("k", "old")));
    must(ask(SetXattr{path("k"), "user.s3.content-type", {"a/b"}}));
    label();
  }
  void label() {
    must(ask(ChangeKey{name("k"), KeyAction::set_tags, "a=b"}));
    must(ask(ChangeKey{name("k"), KeyAction::set_grants, "READ:everybody"}));
  }
  Words kept() {
    Words names;
    for (const auto& pair : must(view(name("k"))).metadata) names.push_back(pair.first);
    return names;
  }
  void edit(Edit how, FileRange range, const std::string& bytes) {
    CommitWrites write{{kRootIno, path("k")}, {}, how, {range}, {bytes}};
    write.crc32c = crc32c(bytes);
    must(ask(write));
  }
  // As an editor saves a file, or as `put -a` does.
  void replace_with_attributes(const std::string& bytes) {
    Rows rows(*table);
    CommitFile commit = content("k", bytes);
    commit.given.set_xattrs = true;
    commit.given.xattrs = must(get_xattrs(rows, {path("k"), ""}, superuser())).xattrs;
    must(ask(commit));
  }

  const Words all = {"content-type", kGrantsMetadata, kTagsMetadata};
  const Words no_labels = {"content-type"};
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("labels: each change of the content ends them, whichever door wrote it first") {
    LabeledBucket s3;
    s3.chmod(s3.path("k"), 0600);
    CHECK(s3.kept() == s3.all);
    SUBCASE("a put") {
      s3.must(s3.ask(s3.content("k", "new")));
    }
    SUBCASE("a write") {
      s3.edit(Edit::write, {0, 1}, "x");
    }
    SUBCASE("an append") {
      s3.edit(Edit::append, {0, 1}, "x");
    }
    SUBCASE("a truncation") {
      s3.edit(Edit::resize, {0, 0}, "");
    }
    CHECK(s3.kept() == s3.no_labels);
  }

  TEST_CASE("labels: copied attributes bring them only to the same content") {
    LabeledBucket s3;
    SUBCASE("from another door") {}
    SUBCASE("from a put of S3") {
      PutKey request = s3.put_of("k", "old");
      request.metadata = s3.must(s3.view(s3.name("k"))).metadata;
      s3.must(s3.ask(request));
    }
    s3.replace_with_attributes("old");
    CHECK(s3.kept() == s3.all);
    s3.replace_with_attributes("new");
    CHECK(s3.kept() == s3.no_labels);
    s3.must(s3.ask(ChangeKey{s3.name("k"), KeyAction::set_tags, "a=b"}));
    CHECK(s3.kept() == LabeledBucket::Words{"content-type", kTagsMetadata});
    s3.replace_with_attributes("longer");
    CHECK(s3.kept() == s3.no_labels);
    s3.must(s3.ask(SetXattr{s3.path("k"), "user.s3.tags", {"by=hand"}}));
    CHECK(s3.must(s3.view(s3.name("k"))).metadata[kTagsMetadata] == "by=hand");
  }

  TEST_CASE("labels: a version has them again when it becomes the file again") {
    LabeledBucket s3;
    REQUIRE(s3.set_versioning(Versioning::enabled) == Code::ok);
    const KeyName newer = s3.write("k", "new");
    CHECK(s3.kept().empty());
    s3.must(s3.ask(DeleteKey{newer}));
    CHECK(s3.kept() == s3.all);
  }

  TEST_CASE("labels: below their level, an entry gives the rows that older heads make") {
    LabeledBucket s3(kServersLevel - 1);
    s3.must(s3.ask(s3.content("k", "new")));
    Rows rows(*s3.table);
    CHECK(s3.must(get_xattrs(rows, {s3.path("k"), ""}, superuser())).xattrs.size() == 3);
    s3.raise_level(kServersLevel);
    CHECK(s3.kept() == s3.all);
    s3.must(s3.ask(s3.content("k", "3rd")));
    CHECK(s3.kept() == s3.no_labels);
  }
}

}  // namespace dfs
