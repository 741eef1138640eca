// Gathers refusals, and writes them into the log once a second.
#pragma once

#include <string>

#include "actors/accounts/account_part.h"
#include "actors/accounts/denials.h"

namespace dfs::lock {

class Audit : private AccountPart {
 public:
  explicit Audit(const AccountContext& context) : AccountPart(context) {}
  ~Audit() { cancel_timer(); }

  void cancel_timer() { bus_.cancel(denials_timer_); }
  // Forgets what this head knew as the leader.
  void reset();

  void deny(const Envelope& envelope, const std::string& user, const std::string& what);
  // `topic` is as in Denial.
  void note(std::string topic, std::string user, std::string source, std::string what);

 private:
  void note_denials();

  Denials denials_;
  bool noting_ = false;  // NoteDenials is on its way into the log
  Bus::TimerId denials_timer_ = 0;
};

}  // namespace dfs::lock
