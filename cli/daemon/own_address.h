// What a server must know of this machine before it starts. These calls block.
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::cli {

std::string machine_name();

// The address at which other machines probably reach this one. That is the source address of the
// route to one of `peers`, or else of the default route, or else the first address of an interface.
std::string own_address(const std::vector<std::string>& peers);

// `unavailable` if a listener cannot have tcp://HOST:PORT. The text names `setting`.
Result<void> check_port_free(const std::string& endpoint, const std::string& setting);

// Listens on `endpoint` for a moment, and says whether a connection to `announced` succeeds then.
bool reaches_itself(const std::string& endpoint, const std::string& announced);

}  // namespace dfs::cli
