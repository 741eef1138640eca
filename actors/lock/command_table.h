// Says which operation applies which command of the lock actor.
#pragma once

#include <tuple>

#include "actors/accounts/machine/factor_machine.h"
#include "actors/accounts/machine/health_machine.h"
#include "actors/accounts/machine/lost_sessions.h"
#include "actors/accounts/machine/operations.h"
#include "actors/accounts/machine/policy_machine.h"
#include "actors/accounts/machine/role_stamps.h"
#include "actors/accounts/machine/settings_machine.h"
#include "actors/targets/target_machine.h"
#include "messages/crypto/hand_over.h"

namespace dfs::lock {

// What lock actors with a log of their own had (take_over.cc).
Result<HandOverReply> take_over(PendingRows& rows, const HandOver& part);

// The commands of the lock actor, but for those about locks (lock_operations.h).
// clang-format off
inline constexpr auto kCommands = std::tuple(
    Applied<FoundUsers, found_users>(),
    Applied<CreateUser, create_user>(),
    Applied<EnrollUser, enroll_user>(),
    Applied<EditUser, edit_user>(),
    Applied<DeleteUser, delete_user>(),
    Applied<OpenSignUp, open_sign_up>(),
    Applied<BeginSession, begin_session>(),
    Applied<ExtendSession, extend_session>(),
    Applied<FinishSessions, finish_sessions>(),
    Applied<ReplacePassword, replace_password>(),
    Applied<IssueToken, issue_token>(),
    Applied<IssueAccessKey, issue_access_key, 3>(),
    Applied<ReplaceKeyPolicy, replace_key_policy, kServersLevel>(),
    Applied<IssueShare, issue_share, 3>(),
    Applied<CountVisit, count_visit, 3>(),
    Applied<KeepTarget, keep_target, 7>(),
    Applied<EditGroup, edit_group, kTeamsLevel>(),
    Applied<AdmitUser, admit_user, kTeamsLevel>(),
    Applied<FollowPerson, follow_person, kServersLevel>(),
    Applied<PlacePeople, place_people, kServersLevel>(),
    Applied<KeepSettings, keep_settings, kServersLevel>(),
    Applied<KeepHealth, keep_health, kServersLevel>(),
    Applied<KeepFindings, keep_findings, kFencingLevel>(),
    Applied<KeepMute, keep_mute, kFencingLevel>(),
    Applied<RevokeLostSessions, revoke_lost_sessions, kSafeDefaultsLevel>(),
    Applied<KeepFactor, keep_factor, kFencingLevel>(),
    Applied<KeepOwnRoles, keep_own_roles, kFencingLevel>(),
    Applied<KeepPolicy, keep_policy, kFencingLevel>(),
    Applied<KeepHolder, keep_holder, kFencingLevel>(),
    Applied<NoteDenials, note_denials>(),
    Applied<AddTicketKey, add_ticket_key>(),
    Applied<TidyUsers, tidy_users>(),
    Applied<RenumberUsers, renumber_users, 5>(),
    Applied<HandOver, take_over>());
// clang-format on

}  // namespace dfs::lock
