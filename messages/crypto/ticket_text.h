// Tickets as text, for environments, files and HTTP: unpadded base64url (RFC 4648).
#pragma once

#include <string>
#include <string_view>

#include "messages/result.h"

namespace dfs {

std::string ticket_text(const std::string& ticket);
// `usage` when the text is none of a ticket. White space at its end is no part of it.
Result<std::string> ticket_of_text(std::string_view text);

}  // namespace dfs
