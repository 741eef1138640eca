#include "actors/monitor/tree/former_rules.h"

#include "actors/monitor/tree/bucket_rows.h"

namespace dfs {

namespace {

constexpr size_t kFormerRulesErasedMax = 1024;  // by one command

struct FormerRulesRow {
  static constexpr bool kVersioned = false;
  Blob document;
  DFS_FIELDS(document)
};

const std::string kRulesByBucket = {keys::kFormerRules, 'b'};
const std::string kRulesByEnd = {keys::kFormerRules, 'e'};

std::string former_rules_key(const std::string& bucket, LogIndex ended) {
  std::string key = kRulesByBucket + bucket + '\0';
  append_u64(key, ended);
  return key;
}

Result<std::string> present_rules(Rows& rows, const std::string& bucket) {
  DFS_VALUE(auto row, rows.get<BucketRow>(bucket_key(bucket)));
  return row ? std::move(row->documents[document::kNotification]) : std::string();
}

}  // namespace

Result<void> keep_former_rules(VersionedRows& rows, const std::string& bucket) {
  Rows before(rows.table());
  DFS_VALUE(std::string former, present_rules(before, bucket));
  rows.put(former_rules_key(bucket, rows.index()), FormerRulesRow{{std::move(former)}});
  std::string by_end = kRulesByEnd;
  append_u64(by_end, rows.index());
  rows.put(by_end + bucket, MarkRow());
  return {};
}

Result<void> forget_former_rules(VersionedRows& rows, LogIndex before) {
  std::string until = kRulesByEnd;
  append_u64(until, before);
  std::vector<std::string> marks;
  DFS_CHECK(rows.scan(kRulesByEnd, until, [&](std::string_view key, std::string_view) {
    marks.emplace_back(key);
    return marks.size() < kFormerRulesErasedMax;
  }));
  for (const std::string& mark : marks) {
    const LogIndex ended = read_u64(mark, kRulesByEnd.size());
    rows.erase<FormerRulesRow>(former_rules_key(mark.substr(until.size()), ended));
    rows.erase<MarkRow>(mark);
  }
  return {};
}

Result<RulesOfThen> rules_after(Rows& rows, const std::string& bucket, LogIndex entry) {
  std::string first;
  DFS_CHECK(rows.scan(former_rules_key(bucket, entry + 1), former_rules_key(bucket, UINT64_MAX),
                      [&](std::string_view key, std::string_view) {
                        first = key;
                        return false;
                      }));
  if (first.empty()) {
    DFS_VALUE(std::string present, present_rules(rows, bucket));
    return RulesOfThen{std::move(present)};
  }
  DFS_VALUE(FormerRulesRow row, rows.require<FormerRulesRow>(first));
  return RulesOfThen{std::move(row.document.bytes), read_u64(first, first.size() - sizeof entry)};
}

}  // namespace dfs
