// Keyboards and systems write the same password with different bytes. RFC 8265 picks one form.
#pragma once

#include <string>
#include <vector>

namespace dfs::lock {

// The rules of the profile OpaqueString: each kind of space becomes U+0020, then Unicode's NFC.
// It refuses no character, and bytes that are not UTF-8 stay as they are.
std::string normal_password(const std::string& password);

// What a stored hash of this password may have been made from, the normal form first. An earlier
// version hashed the bytes that it got. The forms differ from each other; ASCII has only one.
std::vector<std::string> password_forms(const std::string& password);

}  // namespace dfs::lock
