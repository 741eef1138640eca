// Removes sessions, revocations, ticket keys and events whose time is over.
#pragma once

#include <functional>
#include <utility>

#include "actors/accounts/account_part.h"

namespace dfs::lock {

class Tidier : private AccountPart {
 public:
  Tidier(const AccountContext& context, std::function<LogIndex()> last_number)
      : AccountPart(context), last_number_(std::move(last_number)) {}
  ~Tidier() { cancel_timer(); }

  void cancel_timer() { bus_.cancel(tidy_timer_); }
  // Forgets what this head knew as the leader.
  void reset();

  // Tidies now, and then once in each period.
  void tidy();

 private:
  const std::function<LogIndex()> last_number_;
  bool tidying_ = false;  // TidyUsers is on its way into the log
  Bus::TimerId tidy_timer_ = 0;
};

}  // namespace dfs::lock
