// Times as HTTP writes them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "messages/result.h"

namespace dfs::gateway {

// "Sun, 06 Nov 1994 08:49:37 GMT": whole seconds, rounded down.
std::string http_date(int64_t unix_ms);
// Seconds since 1970 of a date in one of the three formats of RFC 9110, 5.6.7; nothing when it is
// none. `now_ms` tells the century of a year with two digits.
std::optional<int64_t> seconds_of_date(std::string_view text, int64_t now_ms);

// "1700000000.123456789": seconds since 1970, as X-OC-Mtime and X-ZDFS-Mtime have them.
std::string unix_time(int64_t ns);
// In nanoseconds. `invalid` when it is no number with up to nine digits after the point, or a time
// that nanoseconds in 64 bits cannot say (1677 to 2262).
Result<int64_t> ns_of_unix_time(std::string_view text);

// Rounded down, also before 1970.
int64_t seconds_of(int64_t unix_ms);

}  // namespace dfs::gateway
