// A bucket with lifecycle rules, and the passes of the leader.
#pragma once

#include "actors/monitor/buckets/expiry.h"
#include "messages/raft.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {

struct ExpiringBucket : BucketMachine {
  explicit ExpiringBucket(uint32_t level = kServersLevel) : BucketMachine(level) {}

  void set_rule(LifecycleRule rule, const std::string& at = {}) {
    rule.enabled = true;
    const BucketDocuments documents = {{document::kLifecycle, encode(Lifecycle{{rule}})}};
    must(ask(ChangeBucket{at.empty() ? bucket : at, BucketAction::set_documents, {}, documents}));
  }
  bool has_rule(const std::string& at) {
    Rows rows(*table);
    return must(find_bucket(rows, at, superuser())).documents.contains(document::kLifecycle);
  }
  // What a pass finds so many days after `from_ms`.
  std::vector<ExpireKey> due(int64_t from_ms, int64_t days) {
    std::vector<ExpireKey> all;
    Rows rows(*table);
    for (ExpiryPass pass; !pass.has_ended();) {
      const auto page = must(pass.next_page(rows, {from_ms + days * kDayMs}));
      CHECK(page.size() <= ExpiryPass::kPageEntries);
      all.insert(all.end(), page.begin(), page.end());
    }
    return all;
  }
  // How many versions the transitions want to move now.
  size_t cold_files() {
    Rows rows(*table);
    ExpiryPass pass = ExpiryPass::for_transitions();
    while (!pass.has_ended()) must(pass.next_page(rows, {time_ms}));
    return pass.take_cold_files().size();
  }
  bool deletes(const ExpireKey& command) {
    return !must(tell<KeyChanged>(command)).entry.key.empty();
  }
  void wait(int64_t days) { time_ms += days * kDayMs; }
  // Waits, and makes a pass. Returns the key of each version that the pass has deleted.
  Words expire_after(int64_t days) {
    wait(days);
    Words deleted;
    for (const ExpireKey& command : due(time_ms, 0)) {
      if (deletes(command)) deleted.push_back(command.key);
    }
    return deleted;
  }
  int64_t time_of(const KeyName& key) { return must(view(key)).entry.modified_ms; }
  void move(const std::string& from, const std::string& to) { must(ask(Rename{from, to, true})); }
  void exchange(const std::string& first, const std::string& second) {
    must(ask(MoveName{.from = {kRootIno, first}, .to = {kRootIno, second}, .exchange = true}));
  }
  void keep_versions() { REQUIRE(set_versioning(Versioning::enabled) == Code::ok); }
};

}  // namespace dfs
