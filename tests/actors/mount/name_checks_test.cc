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
    co_return;
  }
  std::vector<CachedName> expired;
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

}  // namespace
}  // namespace dfs::mount
