#include "actors/accounts/passwords/log_in_limits.h"

#include "messages/reasons.h"

namespace dfs::lock {

Error wrong_password() {
  return Error{Code::denied,
               "the user and the password do not fit, or the user is locked",
               {{"reason", reason::kPassword}}};
}

Error must_wait(Duration wait) {
  const auto ms = std::chrono::ceil<std::chrono::milliseconds>(wait).count();
  return Error{
      Code::busy,
      "too many log-ins failed; the next one may be tried in " + std::to_string(ms) + " ms",
      {{"reason", reason::kThrottled}},
      static_cast<uint32_t>(ms)};
}

Error relayed_must_wait(Duration wait) {
  Error error = must_wait(wait);
  error.code = Code::denied;
  return error;
}

}  // namespace dfs::lock
