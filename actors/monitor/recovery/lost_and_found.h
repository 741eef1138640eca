// The directory /lost+found, and free names in it.
#pragma once

#include <functional>
#include <string>

#include "actors/monitor/tree/tree.h"

namespace dfs {

// Each user may reach what is theirs in it, and only administrators may list it.
inline constexpr uint32_t kLostAndFoundMode = 0711;

// The first of NAME, NAME.2, NAME.3 … in `parent` that is free, or has a directory that `suits`.
// A long name gets shorter, and a character of several bytes is cut off whole.
using SuitsDirectory = std::function<bool(const InodeRow&)>;
Result<Place> find_free_name(Rows& rows, Ino parent, std::string name,
                             const SuitsDirectory& suits = {});

}  // namespace dfs
