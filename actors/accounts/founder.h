// Makes the first ticket key and the first administrator of a new cluster. In an older cluster it
// waits for the users of the earlier version.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/accounts/account_part.h"
#include "actors/accounts/monitor_facts.h"
#include "actors/accounts/password_checks.h"

namespace dfs::lock {

class Founder : private AccountPart {
 public:
  Founder(const AccountContext& context, const MonitorFacts& host, PasswordChecks& passwords,
          std::function<bool()> has_taken_over, std::function<void()> serve)
      : AccountPart(context),
        host_(host),
        passwords_(passwords),
        has_taken_over_(std::move(has_taken_over)),
        serve_(std::move(serve)) {}
  ~Founder() { cancel_timer(); }

  void cancel_timer() { bus_.cancel(timer_); }
  // Forgets what this head knew as the leader.
  void reset();

  // This head leads. Calls `serve` as soon as there are users.
  void begin();
  // As Lock::after_founding().
  void after_founding(std::function<void()> then);
  // Calls all who wait for that.
  void end_founding();

 private:
  Task<void> found();
  void found_later(const Error& why);

  const MonitorFacts& host_;
  PasswordChecks& passwords_;
  const std::function<bool()> has_taken_over_;
  const std::function<void()> serve_;
  std::string first_password_;  // of the first administrator, while that is made
  bool founding_ = false;       // that password is on its way into the log
  std::vector<std::function<void()>> after_founding_;
  std::optional<Instant> told_waiting_;  // that the users are still to come
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::lock
