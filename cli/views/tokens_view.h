// Words for tokens and certificates that have ended, or end soon.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/endings.h"
#include "messages/users.h"

namespace dfs::cli {

// One line for each token, access key and link that a change of its user has ended, and advice.
std::vector<std::string> ended_lines(const std::vector<SessionView>& ended);
// The same as an array of JSON.
std::string ended_json(const std::vector<SessionView>& ended);

// What ends when, and what to do.
std::string ending_text(const Ending& ending, int64_t now_ms);

// For --lasts and --expires: the token has no end.
inline constexpr std::string_view kNeverWord = "never";
// What follows "until": a time, or "removed".
std::string end_text(int64_t expires_ms);

}  // namespace dfs::cli
