// The rows of the accounts: their formats and their keys (drawn in ../README.md). Their keys begin
// with a small letter, those of locks with a capital. The targets of events have `t`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/accounts/machine/actor_name.h"
#include "actors/replica/event_rows.h"
#include "actors/replica/rows.h"
#include "messages/crypto/password.h"
#include "messages/doors/anchor.h"
#include "messages/ticket.h"

namespace dfs::lock {

struct UserRow {
  uint32_t uid = kNobodyUid;
  uint32_t gid = kNobodyUid;
  std::vector<uint32_t> groups;
  Role role = Role::user;
  bool locked = false;
  bool must_change = false;
  int64_t created_ms = 0;
  int64_t login_ms = 0;
  uint64_t failures = 0;  // since then
  uint32_t sessions = 0;  // that have a row
  PasswordHash password;
  LogIndex password_index = 0;  // of the entry that set it
  std::string source = {};      // these two as in Person; empty: a local user
  std::string subject = {};
  std::vector<uint32_t> outside_groups = {};  // those of `groups` that the source gave
  std::vector<uint64_t> answers = {};         // of the latest log-ins
  bool awaited = false;     // an administrator has given this user to the next person with the name
  bool left = false;        // as in Person
  LogIndex told_index = 0;  // of the last entry that took the word of the source, from level 11 on
  std::string outside_name = {};  // these two as in OutsideUser
  uint32_t outside_uid = kNobodyUid;
  DFS_FIELDS(uid, gid, groups, role, locked, must_change, created_ms, login_ms, failures, sessions,
             password, password_index, source, subject, outside_groups, answers, awaited, left,
             told_index, outside_name, outside_uid)
};

// The user whom a directory or a provider knows by the subject in the key.
struct SubjectRow {
  std::string user;
  DFS_FIELDS(user)
};

// A group with a name. The key has that name in small letters.
struct UserGroupRow {
  std::string name;
  uint32_t gid = 0;
  std::string source;
  int64_t created_ms = 0;
  std::vector<std::string> ids = {};  // at most one of each kind (outside/person.h)
  bool exclusive = false;             // it was made for its ids; no other group joins it by name
  bool outside_gid = false;           // as in GidRow
  std::string outside_name = {};      // in the directory, when the heads last looked
  DFS_FIELDS(name, gid, source, created_ms, ids, exclusive, outside_gid, outside_name)
};

// The group that has the id in the key.
struct GroupIdRow {
  uint32_t gid = 0;
  DFS_FIELDS(gid)
};

// A number that a group has, unless that is a private one. It stays, without the name, when the
// group is removed.
struct GidRow {
  std::string group;
  bool outside_gid = false;  // a source gave it, and may give it to users as their first group
  std::vector<std::string> ids = {};  // of the removed group, which alone may have it again
  DFS_FIELDS(group, outside_gid, ids)
};

// A uid that was given out. Nobody else ever gets it.
struct UidRow {
  std::string user;
  bool without_group = false;  // no private group has this number
  std::string subject = {};    // of the removed user, who alone may have it again
  DFS_FIELDS(user, without_group, subject)
};

// What a shared link has besides its token.
struct ShareTerms {
  PasswordHash password;  // empty: none
  uint32_t visits_max = 0;
  uint32_t visits = 0;
  DFS_FIELDS(password, visits_max, visits)
};

struct SessionRow {
  std::string user;
  bool token = false;  // a service token: it cannot go on
  std::string label;
  std::string source;
  std::string below;
  bool read_only = false;
  int64_t began_ms = 0;
  int64_t expires_ms = 0;  // of the ticket that lasts longest
  int64_t issued_ms = 0;   // of the latest ticket; 0: of an earlier version
  ForOthers others = ForOthers::none;
  std::string access_key = {};  // these three as in IssueAccessKey
  Blob secret = {};
  bool gateway = false;
  // Of a shared link. Then `access_key` is the name of its code, and `secret` the wrapped code.
  std::vector<ShareTerms> share = {};
  int64_t renewed_ms = 0;           // as in AdmitUser; 0: kSessionMsMax
  std::string policy = {};          // of an access key
  std::vector<Anchor> anchor = {};  // of `below`; at most one (monitor/tree/anchors.h)
  DFS_FIELDS(user, token, label, source, below, read_only, began_ms, expires_ms, issued_ms, others,
             access_key, secret, gateway, share, renewed_ms, policy, anchor)
};

// The session of the access key whose name is in the key.
struct AccessKeyRow {
  uint64_t session = 0;
  DFS_FIELDS(session)
};

// See Revocation; user and session are in the key.
struct RevocationRow {
  int64_t before_ms = 0;
  int64_t until_ms = 0;  // then the last ticket that it ends has expired
  DFS_FIELDS(before_ms, until_ms)
};

struct KeyRow {
  Blob secret;
  Blob verify_key;
  int64_t made_ms = 0;
  int64_t ends_ms = 0;  // the last ticket it signed expires then; 0: it signs those of today
  DFS_FIELDS(secret, verify_key, made_ms, ends_ms)
};

// Of all users.
struct UsersRow {
  std::string cluster;
  LogIndex version = 0;  // entry of the last change of keys or revocations
  uint32_t key = 0;      // that tickets are signed with
  uint32_t next_uid = 0;
  uint32_t users = 0;
  uint32_t admins = 0;  // local ones that are not locked
  uint32_t revocations = 0;
  bool sign_up = false;
  uint32_t groups = 0;
  uint64_t version_lead = 0;  // so much higher is the version that others hear (monitor/rescue.md)
  uint64_t told_version() const { return version + version_lead; }
  DFS_FIELDS(cluster, version, key, next_uid, users, admins, revocations, sign_up, groups,
             version_lead)
};

// Numbers of locks, fences, events and versions are those of the log entries, and so much more:
// they go on where a lock actor with a log of its own left off. The row is there from the moment on
// when nothing more is to come from such a log.
struct NumbersRow {
  LogIndex ahead = 0;
  DFS_FIELDS(ahead)
};

// A row that says all in its key.
struct MarkRow {
  DFS_FIELDS()
};

namespace keys {

inline constexpr char kUser = 'u';
inline constexpr char kUid = 'i';
inline constexpr char kSession = 's';
inline constexpr char kSessionOfUser = 'o';
inline constexpr char kExpiry = 'x';
inline constexpr char kRevocation = 'y';
inline constexpr char kTicketKey = 'k';
inline constexpr char kAccessKey = 'c';
inline constexpr char kUserGroup = 'g';
inline constexpr char kGid = 'd';
inline constexpr char kSubject = 'b';
inline constexpr char kGroupId = 'e';
inline constexpr char kFactor = 'f';

std::string user(std::string_view name);
std::string uid(uint32_t uid);
std::string user_group(const std::string& name);
std::string gid(uint32_t gid);
std::string subject(std::string_view subject);
std::string group_id(std::string_view id);
std::string session(uint64_t session);
std::string sessions_of(std::string_view user);  // the prefix of their marks
std::string session_of(std::string_view user, uint64_t session);
std::string expiry(int64_t expires_ms, uint64_t session);
std::string revocations_of(std::string_view user);  // the prefix
std::string revocation(std::string_view user, uint64_t session);
std::string ticket_key(uint32_t number);
std::string access_key(std::string_view name);
std::string factor(uint32_t uid);
std::string users();
std::string numbers();

}  // namespace keys

}  // namespace dfs::lock
