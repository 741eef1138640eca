// The leader turns the answer of a directory or a provider into a command for the log.
#pragma once

#include "actors/accounts/outside/outside.h"
#include "actors/accounts/teams/team_rows.h"
#include "broker/bus.h"

namespace dfs::lock {

// Gives the names the form that they have here. A group loses a name that none can have here.
Person normal_person(Person person, const char* source, const OutsideLogIns& settings);

// Says in the log of the head what a log-in leaves out, or does not know.
void log_gaps(Bus& bus, const Person& person);

// These fill in what a command says about the person. The errors are `denied`.
Result<AdmitUser> admission_of(Rows& rows, Person person);
// For heads below kServersLevel.
Result<AdmitUser> admission_by_name(Rows& rows, const Person& person);

// What the source says about this user, without a log-in.
Result<FollowPerson> news_of(Rows& rows, const std::string& name, const UserRow& user,
                             Person person);

}  // namespace dfs::lock
