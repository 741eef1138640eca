#include "actors/mount/heads/errors.h"
#include "messages/reasons.h"

#include <cstdlib>
#include <system_error>

namespace dfs::mount {

namespace {

std::string cause_in(const Error& error, const char* name) {
  const auto found = error.cause.find(name);
  return found == error.cause.end() ? "" : found->second;
}

}  // namespace

Error posix_error(int number) {
  return {
      Code::usage, std::generic_category().message(number), {{"errno", std::to_string(number)}}};
}

int errno_of(const Error& error) {
  switch (error.code) {
    case Code::usage: {
      const long number = std::strtol(cause_in(error, "errno").c_str(), nullptr, 10);
      return number > 0 ? static_cast<int>(number) : EIO;
    }
    case Code::not_found:
      if (error.cause.contains("key")) return ENOKEY;
      if (error.cause.contains("xattr")) return ENODATA;
      return error.has_reason(reason::kStale) ? ESTALE : ENOENT;
    case Code::conflict:
      return error.has_reason(reason::kReplaced) ? ESTALE : EIO;
    case Code::exists:
      return EEXIST;
    case Code::not_directory:
      return ENOTDIR;
    case Code::is_directory:
      return EISDIR;
    case Code::not_empty:
      return ENOTEMPTY;
    case Code::bad_name:
      return ENAMETOOLONG;
    case Code::loop:
    case Code::malformed:
      return EINVAL;
    case Code::invalid:
      return error.has_reason(reason::kQuota) ? EXDEV : EINVAL;  // mv(1) copies then
    case Code::is_link:
    case Code::unsupported:
      return EOPNOTSUPP;
    case Code::too_large:
      if (error.has_reason(reason::kLinks)) return EMLINK;
      return error.has_reason(reason::kLocks) ? ENOLCK : ENOSPC;
    case Code::no_space:
      return ENOSPC;
    case Code::over_quota:
      return EDQUOT;
    case Code::denied: {
      if (error.has_reason(reason::kCustomerKey)) return ENOKEY;
      const std::string right = cause_in(error, "right");
      return right == "owner" || right == "administrator" ? EPERM : EACCES;
    }
    case Code::login_needed:
      return EKEYEXPIRED;
    default:
      return EIO;
  }
}

}  // namespace dfs::mount
