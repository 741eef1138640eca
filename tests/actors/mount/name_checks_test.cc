#include "actors/mount/name_checks.h"

#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"
#include "tests/sim/mounts/page_cache.h"

namespace dfs::mount {
namespace {

struct ExpiringKernel : sim::PageCache {
  using PageCache::PageCache;
  Task<void> expire_names(std::vector<CachedName> names) override {
    expired.insert(expired.end(), names.begin(), names.end());
    if (is_slow) DFS_AWAIT(finishes.wait());
  }
  std::vector<CachedName> expired;
  bool is_slow = false;
  Signal finishes;
};

TEST_CASE_FIXTURE(FakeCluster, "name checks: the kernel must lose a name that the mount forgets") {
  ExpiringKernel kernel(bus);
  MountCommon common(client, kernel, {});
  KernelNames names(bus);
  NameChecks checks(common, names);
  names.add(kRootIno, "target", {7, FileType::file}, std::chrono::hours(1));
  checks.note_missing({kRootIno, "/source"});
  checks.note_missing({kRootIno, "/target"});
  CHECK_FALSE(names.is_cached(7));
  REQUIRE(kernel.expired.size() == 1);
  CHECK(kernel.expired.front().name == "target");
}

Task<void> refuse_way_to(Ino ino, NameChecks& checks, int& answer) {
  const Subjects subjects{ino};
  const Error refusal{Code::conflict, "outdated"};
  const auto judged = DFS_AWAIT(checks.judge(1, subjects, checks.way_of(1, subjects), refusal));
  answer = judged ? 0 : errno_of(judged.error());
}

TEST_CASE_FIXTURE(FakeCluster, "name checks: a successor refuses the first try, not the second") {
  std::vector<char> memory((1 << 20) + 4 * Notebook::kSlabBytes);
  Notebook notebook;
  notebook.open(memory);
  KernelNames names(bus, &notebook);
  ExpiringKernel kernel(bus);
  MountCommon common(client, kernel, {});
  NameChecks checks(common, names);
  const auto checked_by_successor = [&](uint32_t pid) {
    notebook.commit();
    std::vector<char> left = memory;
    Notebook inherited;
    inherited.open(left);
    KernelNames successor(bus, &inherited);
    successor.inherit();
    return NameChecks(common, successor).way_of(pid, {3}).size();
  };
  names.add(kRootIno, "d", {2, FileType::directory}, std::chrono::hours(1));
  names.add(2, "f", {3, FileType::file}, std::chrono::hours(1));
  bus.advance(std::chrono::seconds(1));  // an expiry counts only for older names

  int answer = -1;
  kernel.is_slow = true;
  common.background.spawn(refuse_way_to(3, checks, answer));
  SUBCASE("the kernel expires the names") {
    for (int name = 0; name < 2; ++name) {
      bus.advance();
      REQUIRE(answer == -1);
      CHECK(checked_by_successor(1) == 2);
      kernel.finishes.notify();
    }
    bus.advance();
    CHECK(checked_by_successor(1) == 0);
  }
  SUBCASE("the kernel still has the names") {
    bus.advance(std::chrono::seconds(1));
    CHECK(checked_by_successor(1) == 2);
  }
  CHECK(answer == ESTALE);
  CHECK(checked_by_successor(2) == 2);
}

Task<void> end_second_try(Ino ino, NameChecks& checks, bool& has_ended) {
  DFS_AWAIT(checks.expire_spared(1, ino));
  has_ended = true;
}

TEST_CASE_FIXTURE(FakeCluster, "name checks: a second try waits until an unchecked name is gone") {
  ExpiringKernel kernel(bus);
  MountCommon common(client, kernel, {});
  KernelNames names(bus);
  NameChecks checks(common, names);
  names.add(kRootIno, "f", {2, FileType::file}, std::chrono::hours(1));
  names.add(kRootIno, "next", {3, FileType::file}, std::chrono::hours(1));
  bus.advance(std::chrono::seconds(1));

  // Another machine has renamed "next" to "f".
  int answer = -1;
  common.background.spawn(refuse_way_to(2, checks, answer));
  bus.advance();
  REQUIRE(answer == ESTALE);
  kernel.is_slow = true;
  checks.looked_up(1, {kRootIno, "f", 3});
  REQUIRE(checks.way_of(1, {3}).empty());

  bool has_ended = false;
  common.background.spawn(end_second_try(3, checks, has_ended));
  bus.advance();
  CHECK_FALSE(has_ended);
  kernel.finishes.notify();
  bus.advance();
  CHECK(has_ended);
  CHECK_FALSE(names.is_cached(3));
}

}  // namespace
}  // namespace dfs::mount
