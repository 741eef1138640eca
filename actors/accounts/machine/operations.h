// What a committed command does to the rows. An operation either changes rows and returns its
// reply, or returns an error, and then its changes are dropped. It depends on nothing but rows and
// command.
#pragma once

#include "actors/accounts/machine/commands.h"
#include "actors/accounts/machine/rows.h"
#include "actors/replica/perform.h"
#include "messages/feature_levels.h"
#include "messages/user_names.h"

namespace dfs::lock {

// A log-in that is extended again and again ends so long after it began. Service tokens have an end
// of their own.
inline constexpr int64_t kSessionMsMax = 30 * 24 * 3'600'000LL;

// The feature level of named groups, outside users, and e-mail addresses as names.
inline constexpr uint32_t kTeamsLevel = 8;
// Ids and numbers from outside, new names for users and imports need kServersLevel. The leader
// writes their fields only from then on.

// Users (users_machine.cc).
Result<Noted> found_users(PendingRows& rows, const FoundUsers& command);
Result<UserReply> create_user(PendingRows& rows, const CreateUser& command);
Result<Granted> enroll_user(PendingRows& rows, const EnrollUser& command);
Result<UserReply> edit_user(PendingRows& rows, const EditUser& command);
Result<UserReply> delete_user(PendingRows& rows, const DeleteUser& command);
Result<SetSignUpReply> open_sign_up(PendingRows& rows, const OpenSignUp& command);

// Groups and outside users (teams/).
Result<GroupReply> edit_group(PendingRows& rows, const EditGroup& command);
Result<Granted> admit_user(PendingRows& rows, const AdmitUser& command);
Result<Noted> follow_person(PendingRows& rows, const FollowPerson& command);
Result<PeopleImported> place_people(PendingRows& rows, const PlacePeople& command);
// Gives `user` the numbers that are wanted, and new ones for kNobodyUid. Errors: `exists`.
Result<void> number_outside_user(PendingRows& rows, UserRow& user, const Person& wanted);
// Makes the user that person, or with an empty `subject` the next one who has the name.
Result<void> bind_user(PendingRows& rows, const std::string& name, UserRow& user,
                       const std::string& subject);

// Sessions (sessions_machine.cc).
Result<Granted> begin_session(PendingRows& rows, const BeginSession& command);
Result<Granted> extend_session(PendingRows& rows, const ExtendSession& command);
Result<LogOutReply> finish_sessions(PendingRows& rows, const FinishSessions& command);
Result<Granted> replace_password(PendingRows& rows, const ReplacePassword& command);
Result<Granted> issue_token(PendingRows& rows, const IssueToken& command);
Result<AccessKeyReply> issue_access_key(PendingRows& rows, const IssueAccessKey& command);
Result<AccessKeyReply> replace_key_policy(PendingRows& rows, const ReplaceKeyPolicy& command);

// Shared links (shares_machine.cc).
Result<AccessKeyReply> issue_share(PendingRows& rows, const IssueShare& command);
Result<Noted> count_visit(PendingRows& rows, const CountVisit& command);
Error no_such_share();

// What was refused, and what is over (tidy_machine.cc).
Result<Noted> note_denials(PendingRows& rows, const NoteDenials& command);
Result<Tidied> tidy_users(PendingRows& rows, const TidyUsers& command);

// Keys that tickets are signed with (ticket_keys_machine.cc).
Result<RotateTicketKeyReply> add_ticket_key(PendingRows& rows, const AddTicketKey& command);
// Those whose tickets have all expired; how many they were.
Result<uint32_t> forget_ticket_keys(PendingRows& rows, int64_t before_ms);

Result<Noted> renumber_users(PendingRows& rows, const RenumberUsers& command);

// Questions, answered from the rows alone.
Result<UserList> list_users(Rows& rows, const ListUsers& request, const Ticket& asker);
Result<UserNames> user_names(Rows& rows, const GetUserNames& request);
Result<GroupList> list_groups(Rows& rows, const ListGroups& request, const Ticket& asker);
Result<std::vector<GroupName>> group_names(Rows& rows, const GetUserNames& request);
Result<FormerUids> former_uids(Rows& rows, const std::string& name);
Result<SessionList> list_sessions(Rows& rows, const ListSessions& request, const Ticket& asker);
Result<TicketKeys> ticket_keys(Rows& rows);
Ticket session_ticket(const UsersRow& all, const UserRow& user, uint64_t number,
                      const SessionRow& session, int64_t issued_ms);
// A ticket of an access key or a shared link. It lasts a day at most.
Result<TicketReply> short_ticket(Rows& rows, uint64_t number, const SessionRow& session,
                                 int64_t now_ms);
// The ticket as its holder gets it.
Result<TicketReply> signed_ticket(Rows& rows, const Granted& granted);

// Whether TidyUsers of that time would find something.
Result<bool> anything_over(Rows& rows, int64_t before_ms);
Result<bool> any_ticket_key_over(Rows& rows, int64_t before_ms);

// What several of them share (sessions_machine.cc).

// What a command's `now_ms` says, which is never later than the log's time.
int64_t time_of(const PendingRows& rows, int64_t now_ms);
// When the last ticket of a session expires. An access key without an end has short tickets.
inline int64_t end_of_tickets(const PendingRows& rows, int64_t expires_ms) {
  return expires_ms == kNoEndMs ? rows.time_ms() + 2 * kAccessTicketMs : expires_ms;
}
// How long a session is to last, from when, and what it has for a number.
struct SessionStart {
  uint64_t session = 0;
  int64_t now_ms = 0;
  int64_t lasts_ms = 0;
};
// Begins a session of `user`, whose row it changes too. Errors: `no_space`.
Result<Granted> begin(PendingRows& rows, const std::string& name, UserRow& user,
                      const SessionStart& start, SessionRow session);
void erase_session(PendingRows& rows, uint64_t number, const SessionRow& session);
// All sessions of the user end, and so do their tickets. Errors: `busy`, when very many ended.
enum class By { user, admin };
Result<void> end_all(PendingRows& rows, const std::string& name, UserRow& user, By by);
// Likewise for the log-ins. Service tokens end only if very many sessions have ended lately.
Result<void> end_log_ins(PendingRows& rows, const std::string& name, UserRow& user, By by);
// The user has a new name. Access keys and shared links go on under it; all other sessions end.
Result<void> rename_sessions(PendingRows& rows, const EditUser& command, UserRow& user);
// What end_all() would end now, without the log-ins (sessions_reads.cc).
Result<std::vector<SessionView>> tokens_of(Rows& rows, const std::string& name, By by);

// Whether users and sessions of others are shown: to administrators, but not by a token of theirs
// that is for one directory.
bool sees_everybody(const Ticket& asker);
UserView view_of(Rows& rows, const std::string& name, const UserRow& user);
// Adds the rows of a user. With kNobodyUid the user gets the next number.
Result<UserRow> insert_user(PendingRows& rows, const std::string& name, UserRow user);
// The same in two steps, for a user who gets the numbers in between.
Result<void> check_new_user(PendingRows& rows, const std::string& name, const UserRow& user);
Result<UserRow> store_new_user(PendingRows& rows, const std::string& name, UserRow user);
Result<UserRow> existing_user(PendingRows& rows, const std::string& name);
// A number that no user and no group has had: `wanted`, or the next one for kNobodyUid.
Result<uint32_t> unused_number(PendingRows& rows, UsersRow& all, uint32_t wanted);
// The next such number. A far one is above those of directories and of images.
Result<uint32_t> fresh_number(PendingRows& rows, bool far);
Result<UserGroupRow> insert_group(PendingRows& rows, UserGroupRow group, const Origin& origin);
// The name of a named group or of a user's private group; empty if there is none.
Result<std::string> name_of_group(Rows& rows, uint32_t gid);
std::map<std::string, std::string> told(const std::string& user, const Origin& origin);

}  // namespace dfs::lock
