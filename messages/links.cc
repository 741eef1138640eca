#include "messages/links.h"

#include "messages/xattrs.h"

namespace dfs {

const char* bad_target(const std::string& target) {
  if (target.empty()) return "a link needs a target";
  if (target.size() > kTargetBytesMax) return "the target of a link is longer than 4096 bytes";
  if (target.find('\0') != std::string::npos) return "the target of a link contains a NUL byte";
  return nullptr;
}

bool is_privileged_xattr(const std::string& name) {
  return name.starts_with("security.") || name.starts_with("trusted.");
}

const char* bad_xattr(const std::string& name) {
  if (!name.starts_with(kXattrPrefix) && !is_privileged_xattr(name)) {
    return "the name of an extended attribute does not begin with 'user.', 'security.' or "
           "'trusted.'";
  }
  if (name.find('.') + 1 == name.size()) return "there is no name behind the prefix";
  if (name.size() > kNameBytesMax) {
    return "the name of an extended attribute is longer than 255 bytes";
  }
  if (name.find('\0') != std::string::npos) {
    return "the name of an extended attribute contains a NUL byte";
  }
  return nullptr;
}

}  // namespace dfs
