// Symbolic links in the cluster.
#pragma once

#include <string>

#include "cli/commands.h"

namespace dfs::cli {

struct Link {
  std::string path;  // of the link, where it is to be
  std::string target;
};

// Makes the remote link, at once in the place of a file or link that is there. One that has this
// target already stays.
Result<void> place_link(Context& context, const Link& link);

// Where the remote `path` leads when all links are followed; what is missing stays as it is.
Result<std::string> real_path(Context& context, const std::string& path);

// The same of the directory that `path` is in, as it is now. The last name stays, even that of a
// link: for trees, which are made without following links that are in them.
Result<std::string> real_place(Context& context, const std::string& path);

// What --dry-run prints.
std::string pretended(const Context& context, const Link& link);

// A temporary name beside a link, so that a rename puts it in its place.
std::string name_for_now(const std::string& path);

}  // namespace dfs::cli
