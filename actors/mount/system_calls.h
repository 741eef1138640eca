// What the number and the arguments of a system call mean to a mount.
#pragma once

#include <array>
#include <optional>

#include "actors/mount/kernel.h"

namespace dfs::mount {

using Arguments = std::array<uint64_t, 6>;

// Of a call that makes a name: which arguments are its paths.
struct PathArguments {
  size_t made;
  std::optional<size_t> linked = {};
  bool after_directory = false;  // the argument before each path is the directory where it begins
};

std::optional<PathArguments> paths_of(long number);
// Of a call that makes its name only if that is free.
std::optional<PathArguments> paths_if_free(long number, const Arguments& arguments);
SystemCall kind_of(long number, const Arguments& arguments);
CallEffect effect_of(long number, const Arguments& arguments);

}  // namespace dfs::mount
