// What a file lacks until it has followed its directory (messages/cluster/following.h).
#pragma once

#include <string>

#include "actors/client/survey.h"
#include "messages/cluster/following.h"

namespace dfs {

// Ask before the survey. A file that follows between the two then counts as complete.
Task<Result<Following>> ask_following(Calls* calls, std::string path, Duration deadline);
// Each block of the file wants the copies of the pool that the file goes to.
void want_copies_of(const Following& following, FileSurvey& file);

}  // namespace dfs
