// From the errors of the cluster to those of system calls.
#pragma once

#include <cerrno>

#include "messages/result.h"

namespace dfs::mount {

Error posix_error(int number);
int errno_of(const Error& error);

}  // namespace dfs::mount
