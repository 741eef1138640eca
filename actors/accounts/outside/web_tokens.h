// Checks the tokens for roles, and remembers the public keys of their issuers. Each issuer gets one
// question at a time, and only its own tokens wait for the answer.
#pragma once

#include "actors/accounts/outside/questions.h"
#include "actors/accounts/outside/web_role.h"

namespace dfs::lock {

class WebTokens {
 public:
  static constexpr Duration kKeysFresh = std::chrono::minutes(5);
  static constexpr Duration kKeysKept = std::chrono::hours(24);  // while the issuer fails
  // Strangers can send tokens, so the issuer is not asked for each one that fails.
  static constexpr Duration kAskedEach = std::chrono::seconds(5);
  static constexpr size_t kWaitingMax = 64;   // tokens, for the keys of one issuer
  static constexpr size_t kIssuersMax = 256;  // more than the setting has room for

  struct Shown {
    std::string role;
    std::shared_ptr<const WebTokenJudge> judge;
    std::string token;
    int64_t now_ms = 0;
  };

  explicit WebTokens(Bus& bus) : bus_(bus) {}

  // Errors: those of WebTokenJudge, and `busy` if too many tokens of this role wait.
  Task<Result<std::string>> subject_of(Shown shown);

 private:
  struct Issuer {
    std::string keys;  // empty: none are known
    Instant fetched;
    Instant next_question = Instant::min();
    std::optional<Error> failure;  // of the last question
    bool is_asked = false;
    FairShares waiting;  // by role
    Signal answered;
  };

  std::shared_ptr<Issuer> issuer_at(const std::string& source);
  void begin_refresh(const std::shared_ptr<Issuer>& issuer, const Shown& shown);
  Task<void> refresh(std::shared_ptr<Issuer> issuer, std::shared_ptr<const WebTokenJudge> judge);
  static Task<Result<void>> await_refresh(std::shared_ptr<Issuer> issuer, std::string role);
  Task<Result<std::string>> check(Shown shown, std::string keys);

  Bus& bus_;
  OutsideServer checks_{bus_};  // they only compute
  OutsideServer fetches_{bus_};
  Remembered<std::shared_ptr<Issuer>> issuers_{kIssuersMax};
  TaskScope refreshes_;  // last: its flows use all of the above
};

}  // namespace dfs::lock
