#include "actors/client/trees/local/sync_plan.h"

#include <doctest/doctest.h>

#include <map>

#include "tests/actors/client/trees/fake_tree.h"

using namespace dfs;
using namespace dfs::trees;

namespace {

// A tree in memory; the checksum of a file is that of its text.
class FakeSide : public SyncSide {
 public:
  struct File {
    std::string content;
    int64_t modified_ns = 0;
    uint32_t mode = 0644;
  };

  FakeSide() : SyncSide("/") {}

  FakeSide& add(const std::string& path, const std::string& content = "x", int64_t modified_ns = 0,
                uint32_t mode = 0644) {
    entries_[path] = File{content, modified_ns, mode};
    return *this;
  }
  FakeSide& add_directory(const std::string& path) {
    entries_[path] = std::nullopt;
    return *this;
  }
  FakeSide& add_link(const std::string& path) {
    links_.push_back(path);
    return add(path);
  }
  FakeSide& add_symlink(const std::string& path, const std::string& target) {
    targets_[path] = target;
    return add(path);
  }
  void fail(const std::string& directory, Code code) { failing_[directory] = code; }
  void keep_whole(int64_t step) { time_step_ = step; }

  Task<Result<InodeInfo>> look_at_root() override {
    co_return InodeInfo{.type = FileType::directory};
  }
  Task<bool> keeps_as(std::string, int64_t wanted, int64_t kept) override {
    co_return wanted - wanted % time_step_ == kept;
  }
  Lister lister() override {
    return [this](const std::string& directory, const std::string& after) {
      return list(directory.substr(1), after);
    };
  }
  // `accessed_ns` carries the time, which may be any number here.
  Task<SyncEntry> describe(InodeInfo info) override {
    SyncEntry entry{info.type, info.size, info.accessed_ns};
    entry.target = info.target;
    if (!entry.directory()) {
      entry.mode = info.mode;
      entry.owner = owner;
    }
    co_return entry;
  }
  Task<Result<uint32_t>> crc32c(std::string file) override {
    ++read;
    co_return static_cast<uint32_t>(std::hash<std::string>{}(entries_.at(file)->content));
  }
  Task<Result<std::string>> more(std::string) override { co_return std::string(); }

  int read = 0;
  std::string owner;  // of all files

 private:
  // Two entries make a page. A directory fails at its first page, and "d/b" at the page after b.
  Task<Result<ListReply>> list(std::string directory, std::string after) {
    const auto failing = failing_.find(after.empty() ? directory : directory + "/" + after);
    if (failing != failing_.end()) co_return Error{failing->second, "made to fail"};
    ListReply page;
    for (const auto& [path, file] : entries_) {
      if (parent_path("/" + path) != "/" + directory || base_name(path) <= after) continue;
      page.more = page.entries.size() == 2;
      if (page.more) break;
      InodeInfo info{.type = file ? FileType::file : FileType::directory};
      if (std::count(links_.begin(), links_.end(), path) > 0) info.type = FileType::fifo;
      if (targets_.contains(path)) {
        info.type = FileType::link;
        info.target = targets_.at(path);
      }
      if (file) {
        info.size = file->content.size();
        info.accessed_ns = file->modified_ns;
        info.mode = file->mode;
      }
      page.entries.push_back({base_name(path), std::move(info)});
    }
    co_return page;
  }

  std::map<std::string, std::optional<File>> entries_;  // a directory has none
  std::map<std::string, Code> failing_;
  std::vector<std::string> links_;  // and devices, which nobody copies
  std::map<std::string, std::string> targets_;
  int64_t time_step_ = 1;
};

// The plan as text: what is made, copied and why, and removed.
struct Planned {
  std::string steps;
  std::vector<std::string> failed;
  SyncPlan plan;
};

Task<void> one_by_one(size_t count, std::function<Task<void>(size_t)> step) {
  for (size_t i = 0; i < count; ++i) DFS_AWAIT(step(i));
}

Planned plan(FakeSide& source, FakeSide& target, const SyncRules& rules = {}, bool exists = true) {
  Planned planned;
  const auto failed = [&](const std::string& path, const Error& error) {
    planned.failed.push_back(path + ": " + name_of(error.code));
    return error.code != Code::unavailable;
  };
  TaskScope scope;
  planned.plan = at_once(plan_sync(source, target, exists, rules, {scope, {}, failed, one_by_one}));
  for (const SyncStep& step : planned.plan.clears) {
    planned.steps += "!" + step.path + (step.whole ? "/** " : step.directory ? "/ " : " ");
  }
  for (const SyncStep& step : planned.plan.directories) planned.steps += "+" + step.path + " ";
  for (const SyncStep& step : planned.plan.copies) {
    planned.steps += step.path + ":" + step.why + " ";
  }
  for (const SyncStep& step : planned.plan.links) {
    planned.steps += step.path + "->" + step.target + ":" + step.why + " ";
  }
  for (const SyncStep& step : planned.plan.attributes) {
    planned.steps += step.path + "=" + step.why + " ";
  }
  for (const SyncStep& step : planned.plan.removals) {
    planned.steps += "-" + step.path + (step.whole ? "/** " : step.directory ? "/ " : " ");
  }
  return planned;
}

SyncRules removing() {
  SyncRules rules;
  rules.remove = true;
  return rules;
}

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("sync copies what is new or differs in size or time, whichever is newer") {
    FakeSide source;
    FakeSide target;
    source.add("same", "abc", 5).add("new").add("longer", "abcd", 1).add("newer", "abc", 9);
    source.add("older", "abc", 1).add_directory("d").add("d/x").add_directory("e");
    target.add("same", "abc", 5).add("longer", "abc", 9).add("newer", "xyz", 5);
    target.add("older", "xyz", 5).add("extra").add_directory("e");
    const Planned planned = plan(source, target);
    CHECK(planned.steps == "+d d/x:new longer:size new:new newer:newer older:older ");
    CHECK(planned.plan.unchanged == 1);
    CHECK(planned.failed.empty());
    SyncRules rules;
    rules.newer = true;
    CHECK(plan(source, target, rules).steps == "+d d/x:new new:new newer:newer ");
  }

  TEST_CASE("sync removes nothing of the part of a directory that it could not list") {
    FakeSide source;
    FakeSide target;
    for (FakeSide* side : {&source, &target}) {
      side->add_directory("d").add("d/a").add("d/b").add("d/c").add("d/e");
    }
    source.add("z").fail("d/b", Code::not_found);
    const Planned planned = plan(source, target, removing());
    CHECK(planned.steps == "z:new ");
    CHECK(planned.failed == std::vector<std::string>{"d: not_found"});
  }

  TEST_CASE("what has the content already gets time and mode without it") {
    FakeSide source;
    FakeSide target;
    source.add("time", "abc", 5).add("mode", "abc", 5, 0600).add("same", "abc", 5);
    target.add("time", "abc", 9).add("mode", "abc", 5, 0644).add("same", "abc", 5);
    CHECK(plan(source, target).steps == "mode=attributes time=time ");
    CHECK(source.read == 1);  // contents are compared where the time differs
  }

  TEST_CASE("an owner that cannot be given is no change, nor are the rights meant for that one") {
    FakeSide source;
    FakeSide target;
    source.owner = "0:0";
    target.owner = "1000:1000";
    source.add("a", "x", 0, 04755).add("b", "x", 0, 0600).add_symlink("l", "a");
    target.add("a", "x", 0, 0755).add("b", "x", 0, 0644).add_symlink("l", "a");
    CHECK(plan(source, target).steps == "l->a:attributes a=attributes b=attributes ");
    SyncRules rules;
    rules.gives_owners = false;
    CHECK(plan(source, target, rules).steps == "b=attributes ");
    target.owner = source.owner;
    CHECK(plan(source, target, rules).steps == "a=attributes b=attributes ");
  }

  TEST_CASE("a file system with coarse times is not copied to for ever") {
    FakeSide source;
    FakeSide target;
    source.add("a", "abc", 2'999).add("b", "abc", 4'001);
    target.add("a", "abc", 2'000).add("b", "abc", 2'000);
    target.keep_whole(2'000);
    CHECK(plan(source, target).steps == "b=time ");
    CHECK(source.read == 1);
  }

  TEST_CASE("with --delete a directory gives way to a link or a file, and the other way round") {
    FakeSide source;
    FakeSide target;
    source.add_symlink("a", "x").add("b").add_directory("c").add("c/x");
    target.add_directory("a").add("a/y").add_directory("b").add("c");
    const Planned planned = plan(source, target, removing());
    CHECK(planned.steps == "!a/** !b/** !c +c b:new c/x:new a->x:new ");
    CHECK(planned.failed.empty());
    SyncRules rules = removing();
    rules.filter.exclude = {"y"};  // which is not to go, and so the directory stays
    const Planned kept = plan(source, target, rules);
    CHECK(kept.steps == "!b/ !c +c b:new c/x:new ");
    CHECK(kept.failed == std::vector<std::string>{"a: is_directory"});
  }

  TEST_CASE("a directory in which something changes gets its time again") {
    FakeSide source;
    FakeSide target;
    source.add_directory("d").add("d/x").add_directory("e").add("e/same");
    target.add_directory("d").add_directory("e").add("e/same");
    const Planned planned = plan(source, target);
    std::vector<std::string> finished;
    for (const SyncStep& step : planned.plan.finished) finished.push_back(step.path);
    CHECK(finished == std::vector<std::string>{"d", ""});
  }

  TEST_CASE("sync keeps symbolic links, and takes none for what it leads to") {
    FakeSide source;
    FakeSide target;
    source.add_symlink("new", "x").add_symlink("same", "x").add_symlink("moved", "x");
    source.add_symlink("was a file", "x").add("was a link").add_directory("d");
    target.add_symlink("same", "x").add_symlink("moved", "y").add("was a file");
    target.add_symlink("was a link", "x").add_symlink("d", "elsewhere").add_symlink("old", "x");
    const Planned planned = plan(source, target, removing());
    CHECK(planned.steps ==
          "!d +d was a link:new moved->x:target new->x:new was a file->x:target -old ");
    CHECK(planned.plan.copies[0].replaces_other);
    CHECK(planned.plan.unchanged == 1);
    CHECK(planned.failed.empty());
    CHECK(plan(source, target).failed == std::vector<std::string>{"d: not_directory"});
  }

  TEST_CASE("sync into nothing lists nothing there") {
    FakeSide source;
    FakeSide target;
    source.add_directory("d").add("d/x");
    target.fail("", Code::not_found);
    CHECK(plan(source, target, {}, false).steps == "+ +d d/x:new ");
  }

  TEST_CASE("sync by checksum reads all files of the same size") {
    FakeSide source;
    FakeSide target;
    source.add("a", "abc", 1).add("b", "abc", 9).add("c", "abcd", 9);
    target.add("a", "xyz", 9).add("b", "abc", 1).add("c", "abc", 9);
    SyncRules rules;
    rules.by_checksum = true;
    CHECK(plan(source, target, rules).steps == "c:size a:content b=time ");
    CHECK(source.read == 2);
  }

  TEST_CASE("with --delete goes what the source does not have, and nothing else") {
    FakeSide source;
    FakeSide target;
    source.add("keep").add_directory("d").add("d/keep");
    target.add("keep").add("gone").add_directory("d").add("d/keep").add("d/gone");
    target.add_directory("old").add("old/a").add("zz");
    CHECK(plan(source, target).steps.empty());
    CHECK(plan(source, target, removing()).steps == "-d/gone -gone -old/** -zz ");
  }

  TEST_CASE("what is excluded is neither copied nor removed") {
    FakeSide source;
    FakeSide target;
    source.add("a").add("a.tmp").add_directory("cache").add("cache/x");
    target.add("b.tmp").add_directory("cache").add("cache/y");
    target.add_directory("old").add("old/keep.tmp").add("old/gone");
    target.add_directory("older").add("older/gone");
    SyncRules rules = removing();
    rules.filter.exclude = {"*.tmp", "cache/"};
    CHECK(plan(source, target, rules).steps == "a:new -old/gone -older/gone -older/ ");
  }

  TEST_CASE("with --include only such files matter, and directories that hold some") {
    FakeSide source;
    FakeSide target;
    source.add_directory("d").add("d/x.jpg").add("d/x.png").add_directory("idle").add("idle/y");
    target.add("z.png").add("z.jpg");
    SyncRules rules = removing();
    rules.filter.include = {"*.jpg"};
    CHECK(plan(source, target, rules).steps == "+d d/x.jpg:new -z.jpg ");
  }

  TEST_CASE("a file where a directory should be is told of and left alone") {
    FakeSide source;
    FakeSide target;
    source.add("a").add_directory("b").add("b/x").add("c");
    target.add_directory("a").add("a/y").add("b");
    const Planned planned = plan(source, target);
    CHECK(planned.steps == "c:new ");
    CHECK(planned.failed == std::vector<std::string>{"a: is_directory", "b: not_directory"});
  }

  TEST_CASE("links are not copied, and replaced by files only") {
    FakeSide source;
    FakeSide target;
    source.add_link("l").add("f").add_directory("d");
    target.add("l").add_link("f").add_link("d").add_link("stray");
    const Planned planned = plan(source, target, removing());
    CHECK(planned.steps == "!d +d f:new -stray ");
    CHECK(planned.plan.others == 1);
    CHECK(planned.failed.empty());
  }

  TEST_CASE("nothing is removed below what cannot be listed") {
    FakeSide source;
    FakeSide target;
    source.add_directory("d").add("d/x").add("f");
    target.add_directory("d").add("d/y");
    source.fail("d", Code::denied);
    const Planned planned = plan(source, target, removing());
    CHECK(planned.steps == "f:new ");
    CHECK(planned.failed == std::vector<std::string>{"d: denied"});
    source.fail("d", Code::unavailable);
    CHECK(plan(source, target, removing()).steps.empty());
  }
}
