// The leader asks the directory about its users again: in rounds, and before it makes a token.
// Only news go into the log. An answer that is missing or in doubt changes nothing.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/accounts/account_part.h"
#include "actors/accounts/machine/commands.h"
#include "actors/accounts/monitor_facts.h"
#include "actors/accounts/outside/questions.h"

namespace dfs::lock {

class DirectoryFollower : private AccountPart {
 public:
  DirectoryFollower(const AccountContext& context, const MonitorFacts& host)
      : AccountPart(context), host_(host) {}
  ~DirectoryFollower() { cancel_timer(); }

  void cancel_timer() { bus_.cancel(follow_timer_); }
  // Forgets what this head knew as the leader.
  void reset();

  // Begins the rounds.
  void follow_directory_after(Duration pause);
  Task<void> follow_leaver(Person person);
  // Asks the directory about these users, if they are its people. An absent one refuses nobody.
  Task<Result<void>> confirm_users(std::vector<std::string> names);
  // Calls `then` unless the directory speaks against the maker or the owner of the token.
  void when_confirmed(const Envelope& envelope, const IssueToken& token,
                      std::function<void(const Envelope&)> then);

  void add_witness(const std::string& user) { witnesses_.add(user); }
  // Log-ins wait in the same queue as the rounds.
  OutsideServer& server() { return server_; }

 private:
  bool may_follow() const;
  Task<void> follow_directory();
  Task<Result<void>> follow_users(std::vector<std::string> names);
  Task<Result<void>> log_if_news(FollowPerson command);

  const MonitorFacts& host_;
  OutsideServer server_{bus_};
  Witnesses witnesses_;
  Bus::TimerId follow_timer_ = 0;
};

}  // namespace dfs::lock
