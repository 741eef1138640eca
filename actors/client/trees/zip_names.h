// Names for a ZIP archive that every reader takes, and that stay in the target on Windows too.
#pragma once

#include <string>
#include <string_view>

namespace dfs {

// A relative path, with %XX in place of each of these bytes:
//
//   a backslash, a colon, a control character, or a byte that is not UTF-8
//   a dot or a space at the end of a name, because Windows drops it
//   the first letter of a device of Windows, such as "nul" or "COM1.txt"
//
// A name that changes also gets %25 for each %. So does a name that looks like a changed one, which
// keeps the two apart. A name that grows over 255 bytes is cut, and ends with its checksum.
std::string zip_path(std::string_view path);

}  // namespace dfs
