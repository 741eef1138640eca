// One thing that a part of the head knows against the health. health/findings.h joins them.
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"

namespace dfs {

// finding_texts.cc has the name, the severity and the sentences of each.
enum class Ailment : uint8_t {
  no_leader,
  recovering,
  no_nodes,
  files_lost,
  files_unreadable,
  machine_down,
  maintenance,
  head_silent,
  head_behind,
  head_full,
  table_damaged,
  table_differed,
  files_rescued,
  rescue_fails,
  clock_wrong,
  node_down,
  node_unreachable,
  disk_hangs,
  disk_failed,
  disk_slow,
  disk_filling,
  disk_full,
  blocks_damaged,
  too_few_machines,
  copies_missing,
  writes_refused,
  repair_lacks_room,
  repair_would_not_fit,
  gateway_silent,
  gateway_refuses,
  gateway_unknown,
  door_closed,
  probe_fails,
  certificate_ends,
  certificate_ended,
  certificate_unloadable,
  plain_http,
  token_ends,
  keys_unsaved,
  job_fails,
  webhook_fails,
  archive_old,
  vault_behind,
  vault_in_doubt,
  kit_outdated,
  vault_damaged,
  vault_fetch_fails,
  vault_restoring,
};

// Which of the other fields of the status has the text of a symptom.
enum class ToldAs : uint8_t {
  reason,  // so the health is not ok
  warning,
  finding_only,
};

struct Symptom {
  Ailment ailment;
  std::string text;  // a clause, as in ClusterStatus::reason
  ToldAs told_as = ToldAs::reason;
  NodeId node = 0;  // one of these three names its machine
  MemberId head = 0;
  std::string gateway = {};
  std::string subject = {};  // the pool, the job or the door that it is about
  uint64_t age_ms = 0;       // it has lasted at least so long
};
using SymptomList = std::vector<Symptom>;

inline SymptomList& operator+=(SymptomList& all, const SymptomList& more) {
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

}  // namespace dfs
