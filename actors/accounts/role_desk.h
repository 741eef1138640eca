// Gives temporary keys for the tokens of other providers (AssumeWebRole). It writes no row.
#pragma once

#include "actors/accounts/access_key_desk.h"
#include "actors/accounts/outside/web_tokens.h"

namespace dfs::lock {

class RoleDesk : private AccountPart {
 public:
  RoleDesk(const AccountContext& context, Audit& audit, AccessKeyDesk& access_keys)
      : AccountPart(context), audit_(audit), access_keys_(access_keys) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const AssumeWebRole& request);

 private:
  Task<void> answer(Envelope origin, AssumeWebRole request);
  Task<Result<TemporaryKey>> issue(std::string source, AssumeWebRole request);

  Audit& audit_;
  AccessKeyDesk& access_keys_;
  WebTokens tokens_{bus_};
};

}  // namespace dfs::lock
