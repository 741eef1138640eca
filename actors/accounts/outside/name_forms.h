// The name that an outside person has here.
#pragma once

#include <string>

namespace dfs::lock {

// In small letters and composed (NFC), also beyond ASCII.
std::string normal_outside_name(const std::string& name);

}  // namespace dfs::lock
