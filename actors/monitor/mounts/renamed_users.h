// Keeps the sessions, streams and nameless files of a user who gets another name.
#pragma once

#include "actors/table.h"

namespace dfs {

// `of_lock`: what a command changes in the rows of the lock actor. `batch` gets the new rows.
Result<void> follow_renamed_users(Table& table, const Batch& of_lock, Batch& batch);

}  // namespace dfs
