// Finds out which name of a program's path the kernel looks up. The request does not say it, and a
// path may have the same name several times.
#pragma once

#include <string>

#include "actors/mount/kernel.h"

namespace dfs::mount {

struct ProgramPath {
  std::string start;  // the directory where a relative path begins
  std::string text;
};

// For a call that makes the name `made`; link(2) has the path `linked` too. Returns makes_name if
// the look-up is for the last name of `made`, other if it is not, and unknown if both may be true.
SystemCall place_look_up(const Trail& trail, const ProgramPath& made, const ProgramPath& linked);

// Whether the first `count` names of the trail lead to the directory of the path's last name.
bool ends_below(const Trail& trail, size_t count, const ProgramPath& path);

}  // namespace dfs::mount
