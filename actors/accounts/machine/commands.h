// What the leader writes into the log about accounts. These commands never travel on a socket; like
// messages they evolve by adding fields with defaults. Whatever chance there is in them (session
// numbers, keys, hashes) the leader made.
#pragma once

#include <string>
#include <vector>

#include "actors/accounts/outside/person.h"
#include "messages/crypto/password.h"
#include "messages/doors/access_keys.h"
#include "messages/doors/shares.h"
#include "messages/message.h"
#include "messages/teams/groups.h"
#include "messages/teams/people.h"
#include "messages/ticket.h"
#include "messages/users.h"

namespace dfs::lock {

// Who asked, and from where.
struct Origin {
  std::string user;  // empty: nobody that is known
  std::string source;
  DFS_FIELDS(user, source)
};

// Which code of a second factor the leader has seen. The log decides whether it is still unused.
struct CodeProof {
  LogIndex factor = 0;    // the entry that stored the factor
  uint64_t step = 0;      // of TOTP; 0: a code for recovery
  uint32_t recovery = 0;  // the bit of that code
  DFS_FIELDS(factor, step, recovery)
};
using CodeProofs = std::vector<CodeProof>;  // at most one

// The first command of every log: the cluster, its first ticket key, its first administrator.
struct FoundUsers {
  std::string cluster;  // uuid, 32 hex digits
  Blob secret;
  Blob verify_key;
  PasswordHash password;  // of the administrator, to be changed at once
  bool sign_up = false;
  DFS_MESSAGE(FoundUsers, cluster, secret, verify_key, password, sign_up)
};

// Answered by UserReply.
struct CreateUser {
  std::string user;
  PasswordHash password;
  Role role = Role::user;
  bool must_change = true;
  uint32_t uid = kNobodyUid;  // kNobodyUid: the next one
  Origin origin;
  std::string source = {};  // these three as in Person, for an outside user
  std::string subject = {};
  bool far_numbers = false;  // from feature level 12 on, also for a local user
  DFS_MESSAGE(CreateUser, user, password, role, must_change, uid, origin, source, subject,
              far_numbers)
};

// What the leader signs a ticket from: the outcome of every command that begins a session or goes
// on with one.
struct Granted {
  Ticket ticket;
  Receipt receipt;
  DFS_FIELDS(ticket, receipt)
};

// Commands that begin a session, or go on with one, say what time it is by the leader's clock:
// `now_ms`, 0 in the log of an earlier version. The log's own time may stand still after a clock
// was wrong, so it must not decide how long tickets last.

// Somebody signed up, and is logged in. Answered by Granted.
struct EnrollUser {
  std::string user;
  PasswordHash password;
  uint64_t session = 0;
  int64_t lasts_ms = 0;
  Origin origin;
  int64_t now_ms = 0;
  bool far_numbers = false;  // as in CreateUser
  DFS_MESSAGE(EnrollUser, user, password, session, lasts_ms, origin, now_ms, far_numbers)
};

// Answered by UserReply.
struct EditUser {
  std::string user;
  bool set_role = false;
  Role role = Role::user;
  bool set_locked = false;
  bool locked = false;
  bool set_groups = false;
  std::vector<uint32_t> groups;
  PasswordHash password;  // empty: stays
  Origin origin;
  std::string new_name = {};  // these two as in ChangeUser
  bool moves_home = false;
  std::string source = {};  // these two as in Person
  std::string subject = {};
  bool by_heads = false;  // ResetPassword, from feature level 12 on: the second factor ends too
  static constexpr size_t kFieldsWrittenAlways = 13;
  DFS_MESSAGE(EditUser, user, set_role, role, set_locked, locked, set_groups, groups, password,
              origin, new_name, moves_home, source, subject, by_heads)
};

// Answered by UserReply.
struct DeleteUser {
  std::string user;
  Origin origin;
  DFS_MESSAGE(DeleteUser, user, origin)
};

// Answered by GroupReply.
struct EditGroup {
  ChangeGroup change;
  Origin origin;
  DFS_MESSAGE(EditGroup, change, origin)
};

// A directory or a provider has vouched for this person. The command makes the user and the groups
// that are missing, sets role and groups, and begins a session. Answered by Granted.
struct AdmitUser {
  std::string user;
  std::string source;   // kLdapSource or kOidcSource
  std::string subject;  // what the provider calls the person for ever; empty: the name counts
  std::vector<std::string> groups;
  Role role = Role::user;
  uint64_t answer = 0;  // stands for the provider's answer, which works once; 0: there is none
  uint64_t session = 0;
  int64_t lasts_ms = 0;
  int64_t renewed_ms = 0;  // for so long the session may go on
  std::string from;
  int64_t now_ms = 0;
  // From kServersLevel on it has one element, which takes the place of subject, groups and role.
  std::vector<Person> person = {};
  DFS_MESSAGE(AdmitUser, user, source, subject, groups, role, answer, session, lasts_ms, renewed_ms,
              from, now_ms, person)
};

// The source has said something new about a user, without a log-in. The command does nothing if
// the row has taken a later word meanwhile. Answered by Noted.
struct FollowPerson {
  std::string user;
  uint32_t uid = kNobodyUid;  // these two are those of the row, before the leader asked
  LogIndex told_index = 0;
  Person person;
  DFS_MESSAGE(FollowPerson, user, uid, told_index, person)
};

// Adds the records of an import. Answered by PeopleImported.
struct PlacePeople {
  std::vector<PeopleRecord> records;
  Origin origin;
  DFS_MESSAGE(PlacePeople, records, origin)
};

// Answered by SetSignUpReply.
struct OpenSignUp {
  bool open = false;
  Origin origin;
  DFS_MESSAGE(OpenSignUp, open, origin)
};

// The password was right, when it was the user's `password_index`-th. Answered by Granted.
struct BeginSession {
  std::string user;
  LogIndex password_index = 0;
  uint64_t session = 0;
  int64_t lasts_ms = 0;
  std::string source;
  int64_t now_ms = 0;
  CodeProofs code = {};
  static constexpr size_t kFieldsWrittenAlways = 6;
  DFS_MESSAGE(BeginSession, user, password_index, session, lasts_ms, source, now_ms, code)
};

// Answered by Granted.
struct ExtendSession {
  uint64_t session = 0;
  int64_t lasts_ms = 0;
  int64_t now_ms = 0;
  DFS_MESSAGE(ExtendSession, session, lasts_ms, now_ms)
};

// Ends one session, or with 0 all of the origin's user. Answered by LogOutReply.
struct FinishSessions {
  uint64_t session = 0;
  bool admin = false;  // anybody's may be ended
  Origin origin;
  DFS_MESSAGE(FinishSessions, session, admin, origin)
};

// All sessions of the user end and a new one begins. Answered by Granted.
struct ReplacePassword {
  std::string user;
  LogIndex password_index = 0;  // of the one that is replaced
  PasswordHash password;
  uint64_t session = 0;
  int64_t lasts_ms = 0;
  std::string source;
  int64_t now_ms = 0;
  CodeProofs code = {};
  bool is_first = false;  // the asker has logged in with this first password, and shown a code then
  static constexpr size_t kFieldsWrittenAlways = 7;
  DFS_MESSAGE(ReplacePassword, user, password_index, password, session, lasts_ms, source, now_ms,
              code, is_first)
};

// A service token of `user`, who is the origin's unless that is an administrator. Answered by
// Granted.
struct IssueToken {
  std::string user;
  std::string label;
  std::string below;
  bool read_only = false;
  uint64_t session = 0;
  int64_t lasts_ms = 0;
  uint64_t by_session = 0;  // of the asker
  Origin origin;
  int64_t now_ms = 0;
  ForOthers others = ForOthers::none;
  DFS_MESSAGE(IssueToken, user, label, below, read_only, session, lasts_ms, by_session, origin,
              now_ms, others)
};

// A service token with a name and a secret. Answered by AccessKeyReply.
struct IssueAccessKey {
  IssueToken token;
  std::string access_key;
  Blob secret;  // wrapped with the key of keys
  bool gateway = false;
  std::string policy = {};  // the leader writes it only from kServersLevel on
  DFS_MESSAGE(IssueAccessKey, token, access_key, secret, gateway, policy)
};

// SetKeyPolicy. Answered by AccessKeyReply.
struct ReplaceKeyPolicy {
  std::string access_key;
  std::string policy;
  uint64_t session = 0;     // the new one of the key
  uint64_t by_session = 0;  // of the asker
  bool admin = false;       // the key may be anybody's
  Origin origin;
  DFS_MESSAGE(ReplaceKeyPolicy, access_key, policy, session, by_session, admin, origin)
};

// A shared link: an access key that no signature opens. Answered by AccessKeyReply.
struct IssueShare {
  IssueAccessKey key;
  PasswordHash password;
  uint32_t visits_max = 0;
  DFS_MESSAGE(IssueShare, key, password, visits_max)
};

// A visitor opens a shared link. `expired` if it has had all its visits. Answered by Noted.
struct CountVisit {
  uint64_t session = 0;
  DFS_MESSAGE(CountVisit, session)
};

// What was refused in a short time, for whoever reads the events.
struct Denial {
  std::string user;
  std::string source;
  std::string topic;  // "login-failed" or "denied"
  std::string what;
  uint64_t count = 1;
  DFS_FIELDS(user, source, topic, what, count)
};
struct NoteDenials {
  std::vector<Denial> denials;
  uint64_t left_out = 0;
  DFS_MESSAGE(NoteDenials, denials, left_out)
};

// Tickets are signed with this pair from now on. Answered by RotateTicketKeyReply.
struct AddTicketKey {
  Blob secret;
  Blob verify_key;
  bool at_once = false;  // the pairs before it are forgotten, and their tickets void
  Origin origin;
  DFS_MESSAGE(AddTicketKey, secret, verify_key, at_once, origin)
};

// Forgets sessions, revocations and keys that ended before `before_ms`, and events of entries
// before `events_before`; at most `limit` rows of each. Answered by Tidied.
struct TidyUsers {
  int64_t before_ms = 0;
  LogIndex events_before = 0;
  uint32_t limit = 256;
  DFS_MESSAGE(TidyUsers, before_ms, events_before, limit)
};
struct Tidied {
  uint32_t rows = 0;
  bool more = false;
  DFS_FIELDS(rows, more)
};

// Part of a restore of the heads: the log has left out so many numbers before this entry.
struct RenumberUsers {
  LogIndex left_out = 0;
  uint64_t incarnations = 1;  // since the restored state
  std::string cluster = {};   // of the tickets from now on; empty: as it is
  DFS_MESSAGE(RenumberUsers, left_out, incarnations, cluster)
};

// The outcome of a command that has nothing to tell.
struct Noted {
  DFS_FIELDS()
};

}  // namespace dfs::lock
