// The conversation "people": users and groups travel to another cluster, with their numbers.
//
//   admin → lock:  ExportPeople → PeoplePage;  ImportPeople → PeopleImported
//
// Files have only numbers. So the numbers of removed users and groups travel too, and the other
// cluster gives them to nobody. Passwords and sessions do not travel.
#pragma once

#include <string>
#include <vector>

#include "messages/teams/groups.h"

namespace dfs {

inline constexpr size_t kRecordsMax = 100;  // of one message
inline constexpr size_t kRecordIdsMax = 3;
inline constexpr size_t kRecordIdBytesMax = 1024;

enum class RecordKind : uint8_t {
  user = 1,
  removed_user = 2,
  group = 3,
  unnamed_group = 4,  // a removed group, or the first group of outside users
};

struct PeopleRecord {
  RecordKind kind = RecordKind::user;
  std::string name = {};
  uint32_t uid = kNobodyUid;
  uint32_t gid = kNobodyUid;
  Role role = Role::user;
  bool locked = false;
  bool left = false;                  // as in OutsideUser
  bool outside_gid = false;           // of a group: a directory or a provider gave its number
  std::string source = {};            // as in UserView
  std::vector<std::string> ids = {};  // what the sources know it by; a user has one at most
  std::vector<uint32_t> groups = {};  // that an administrator gave
  std::vector<uint32_t> outside_groups = {};

  bool is_of_user() const { return kind == RecordKind::user || kind == RecordKind::removed_user; }
  const char* invalid() const;
  DFS_FIELDS(kind, name, uid, gid, role, locked, left, outside_gid, source, ids, groups,
             outside_groups)
};

struct PeoplePage {
  std::vector<PeopleRecord> records;  // all groups by number, then all users
  Blob next = {};                     // `after` of the next page; empty: that was all
  DFS_MESSAGE(PeoplePage, records, next)
};
// Tells administrators all users and groups, with their numbers and sources.
struct ExportPeople {
  Blob after = {};
  using Reply = PeoplePage;
  const char* invalid() const {
    return after.bytes.size() > kUserBytesMax ? "after is not that of a page" : nullptr;
  }
  DFS_MESSAGE(ExportPeople, after)
};

struct RecordOutcome {
  bool added = false;
  bool changed = false;         // it was there, and has joined groups
  bool needs_password = false;  // a local user who has none yet
  std::string problem = {};     // why it cannot come in
  DFS_FIELDS(added, changed, needs_password, problem)
};
struct PeopleImported {
  std::vector<RecordOutcome> outcomes;  // one for each record
  DFS_MESSAGE(PeopleImported, outcomes)
};
// Adds the records that are missing. A dry run tells each problem, and changes nothing. Errors:
// `exists`, a record has a problem.
struct ImportPeople {
  std::vector<PeopleRecord> records;  // groups come before their members
  bool dry_run = false;
  using Reply = PeopleImported;
  const char* invalid() const;
  DFS_MESSAGE(ImportPeople, records, dry_run)
};

}  // namespace dfs
