// The short form of a ticket, for people who paste a token where a password belongs. It has the
// values and the signature of the ticket, without the names of the fields.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace dfs {

// Some WebDAV clients, such as those built on neon, take no longer password.
inline constexpr size_t kShortTokenCharactersMax = 255;

// The short form of `ticket`, or `ticket` itself if it has none.
std::string shortened_ticket(const std::string& ticket);
// The ticket as it was signed. Nothing if `bytes` are no short form.
std::optional<std::string> expanded_ticket(std::string_view bytes);

}  // namespace dfs
