// All commands that the lock actor's leader writes into the log.
#pragma once

#include "actors/accounts/machine/commands.h"
#include "actors/lock/lock_commands.h"
#include "actors/targets/target_machine.h"
