// The JSON of the routes for administrators.
#pragma once

#include <string>
#include <vector>

#include "actors/client/capacity.h"
#include "actors/client/cluster_settings.h"
#include "messages/cluster/log_in_trial.h"
#include "messages/cluster/maintenance.h"
#include "messages/cluster/moves.h"
#include "messages/cluster/vault.h"
#include "messages/events.h"

namespace dfs::gateway {

struct TrendsView {
  int64_t time_ms = 0;  // now, by the clock of the heads
  int64_t span_ms = 0;
  int64_t step_ms = 0;
  TrendPoints points;
  SpaceForecast forecast;
  DFS_FIELDS(time_ms, span_ms, step_ms, points, forecast)
};

struct InvitationOrder {
  uint32_t uses = 1;
  uint32_t lasts_ms = 3'600'000;
  bool allows_head = true;
  DFS_FIELDS(uses, lasts_ms, allows_head)
};
struct InvitationView {
  std::string invitation;
  std::string command;        // for the new machine
  std::string setup_command;  // the same with the packages
  int64_t expires_ms = 0;
  DFS_FIELDS(invitation, command, setup_command, expires_ms)
};

struct MaintenanceOrder {
  std::string action;  // "ask", "begin" or "end"
  uint64_t lasts_ms = MaintainNode().lasts_ms;
  bool force = false;
  DFS_FIELDS(action, lasts_ms, force)
};

struct DiskOrder {
  std::string action;  // "drain", "undrain" or "remove"
  std::string path;
  DFS_FIELDS(action, path)
};
struct ListedDisk {
  std::string path;
  std::string state;  // "in use", "draining", "drained", "removed" or "failed"
  std::string disk_class;
  uint64_t total_bytes = 0;
  uint64_t used_bytes = 0;
  uint64_t blocks = 0;
  std::string trouble;
  DFS_FIELDS(path, state, disk_class, total_bytes, used_bytes, blocks, trouble)
};
struct DisksView {
  std::vector<ListedDisk> disks;
  std::vector<std::string> steps;  // after a removal: what the operator must do
  DFS_FIELDS(disks, steps)
};

struct NewPoolOrder {
  uint32_t replicas = 0;   // 0: two, or as the code says
  std::string code;        // "4+2"; empty: copies
  std::string disk_class;  // empty: every disk
  bool encrypted = false;
  std::string compress = {};  // "on" or "off"; empty: off
  std::string frames = {};    // likewise; empty: on if it encrypts or compresses
  DFS_FIELDS(replicas, code, disk_class, encrypted, compress, frames)
};

// What a folder itself says about pools.
struct PlacementView {
  std::string pool;  // for new files; empty: as the folder above says
  std::string rule;  // for cold files: "inherit", "never" or "move"
  std::string move_to;
  uint64_t move_after_ms = 0;
  DFS_FIELDS(pool, rule, move_to, move_after_ms)
};
struct PlacementOrder {
  bool set_pool = false;
  std::string pool;
  std::string rule;  // empty: as it is
  std::string move_to;
  uint64_t move_after_ms = 0;
  bool move_now = false;  // the files that are there go to the pool for new files
  const char* invalid() const {
    if (!rule.empty() && rule != "inherit" && rule != "never" && rule != "move") {
      return "rule is none of inherit, never, move";
    }
    if (!set_pool && !pool.empty()) return "pool needs set_pool";
    return (rule == "move") == move_to.empty() ? "the rule move and move_to go together" : nullptr;
  }
  DFS_FIELDS(set_pool, pool, rule, move_to, move_after_ms, move_now)
};

struct ImportedUserView {
  std::string user;
  std::string action;  // "add" or "change"
  std::string role;
  std::vector<std::string> joins;
  std::string password;  // a first one that the gateway has made up
  std::string remark;
  DFS_FIELDS(user, action, role, joins, password, remark)
};
struct ImportProblemView {
  uint64_t row = 0;
  std::string text;
  DFS_FIELDS(row, text)
};
struct ImportView {
  std::vector<ImportProblemView> problems;  // with one of them nothing has changed
  std::vector<std::string> ignored;         // columns
  std::vector<ImportedUserView> users;
  std::vector<std::string> new_groups;
  bool more = false;    // send the same file again
  std::string trouble;  // why it has stopped early
  DFS_FIELDS(problems, ignored, users, new_groups, more, trouble)
};

struct SettingsView {
  std::vector<SettingState> settings;
  std::vector<std::string> lists = {};  // the settings that take several values
  std::vector<std::string> named = {};  // those whose values are NAME=VALUE
  DFS_FIELDS(settings, lists, named)
};
struct SettingsOrder {
  std::vector<SettingChange> changes;
  DFS_FIELDS(changes)
};
struct SettingsTakenView {
  std::vector<std::string> remarks;  // about daemons that do not use the change
  DFS_FIELDS(remarks)
};
struct LogInTrialOrder {
  std::vector<SettingChange> changes;
  std::string user;
  std::string password;
  DFS_FIELDS(changes, user, password)
};

struct VaultKitOrder {
  std::string address;
  std::string endpoint;
  std::string region;
  std::string authorities;
  std::string access_key;
  std::string secret_key;
  std::string passphrase;
  std::string proxy;
  AddVault request() const {
    return {{address, endpoint, region, authorities, proxy}, {access_key, {secret_key}}};
  }
  const char* invalid() const { return request().invalid(); }
  DFS_FIELDS(address, endpoint, region, authorities, access_key, secret_key, passphrase, proxy)
};
struct VaultOrder {
  std::string kit;  // the content of the file
  std::string passphrase;
  uint64_t keep_ms = 0;  // these four are as in AddVault
  uint64_t every_ms = 0;
  uint64_t patience_ms = 0;
  bool history = false;
  DFS_FIELDS(kit, passphrase, keep_ms, every_ms, patience_ms, history)
};

struct KeyCopyOrder {
  std::string copy;  // the content of the file
  DFS_FIELDS(copy)
};

struct DiagnosisView {
  std::string topic;
  std::string severity;  // "ok", "warning" or "problem"
  std::string text;
  std::string remedy;
  DFS_FIELDS(topic, severity, text, remedy)
};
struct DoctorView {
  std::vector<DiagnosisView> findings;
  DFS_FIELDS(findings)
};

struct AuditView {
  std::vector<Event> events;  // the newest first
  int64_t next_ms = 0;        // `until_ms` of the next page; 0: that was all
  DFS_FIELDS(events, next_ms)
};

}  // namespace dfs::gateway
