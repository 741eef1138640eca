// Turns a value into the bytes of its key, and back (README.md). The bytes depend only on the
// secret, the name and the value. So a repeated write changes nothing in the bucket.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/payload.h"
#include "messages/result.h"

namespace dfs::vault {

std::string key_of_vault(std::string_view secret, const std::string& cluster);

// The value is the concatenation of `pieces`. It has at most kValueBytesMax.
std::string seal_value(std::string_view key, const std::string& name,
                       const std::vector<std::string_view>& pieces);
// `corrupt` if the bytes have changed, or belong to another name or key. `unsupported` if a newer
// version has sealed them.
Result<Payload> open_value(std::string_view key, const std::string& name, std::string sealed);

}  // namespace dfs::vault
