// Locks, mounts, streams and nameless files stay with the uid of their user. They follow a new
// name. Those of a removed user get NAME~UID, which no user can have.
#pragma once

#include "actors/lock/lock_machine.h"
#include "actors/table.h"

namespace dfs {

// `of_lock`: what a command changes in the rows of the lock actor. It gets the new rows of locks,
// and `batch` gets the others.
Result<void> follow_renamed_users(Table& table, lock::LockMachine& locks, Batch& of_lock,
                                  Batch& batch);

}  // namespace dfs
