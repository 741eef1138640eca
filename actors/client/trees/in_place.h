// Changes that follow no symbolic link, for copies and restores of trees. The heads refuse each
// link on the way, so a link that appears meanwhile leads nothing out of the tree.
#pragma once

#include <string>

#include "actors/client/client.h"

namespace dfs {

// The path without the links above its last name, as they are or were at `at`.
Task<Result<std::string>> real_place_at(Client& client, std::string path, Moment at);

// Where the thing that was at `path` comes back, as a path without links above its last name.
// `is_link` if a link above it leads to another place than the path led to at `at`.
Task<Result<std::string>> place_to_restore(Client& client, std::string path, Moment at);

// As Client::copy_files(), but a copy replaces a link that has its name. Every other link on the
// way of a source or a copy is `is_link`.
Task<Result<CopyFilesReply>> copy_files_in_place(Client& client, CopyFiles request,
                                                 LockOptions lock);

}  // namespace dfs
