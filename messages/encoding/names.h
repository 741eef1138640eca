// Messages by name, for people.
#pragma once

#include <string>

#include "messages/types.h"

namespace dfs {

// "ReadBlock"; "message 4711" for an unknown number.
std::string name_of(Type type);

}  // namespace dfs
