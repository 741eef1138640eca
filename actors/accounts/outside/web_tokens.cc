#include "actors/accounts/outside/web_tokens.h"

#include "messages/reasons.h"

namespace dfs::lock {

Task<Result<std::string>> WebTokens::subject_of(Shown shown) {
  const std::string source = shown.judge->source_of_keys();
  if (source.empty()) {
    DFS_CO_VALUE(const std::string own, shown.judge->fetch_keys());
    co_return DFS_AWAIT(check(shown, own));
  }
  const std::shared_ptr<Issuer> issuer = issuer_at(source);
  if (bus_.now() - issuer->fetched >= kKeysKept) issuer->keys.clear();
  if (issuer->keys.empty() || bus_.now() - issuer->fetched >= kKeysFresh) {
    // The issuer may have withdrawn a key. But no token waits for one that has just failed.
    const bool is_failing = issuer->failure && bus_.now() < issuer->next_question + kKeysFresh;
    begin_refresh(issuer, shown);
    if (issuer->keys.empty() || !is_failing) DFS_AWAIT_OK(await_refresh(issuer, shown.role));
    if (issuer->keys.empty()) co_return issuer->failure.value();
  }
  const std::string keys = issuer->keys;
  const Result<std::string> subject = DFS_AWAIT(check(shown, keys));
  if (subject || !subject.error().has_reason(reason::kAnswer)) co_return subject;
  // The issuer may have a new key.
  begin_refresh(issuer, shown);
  DFS_AWAIT_OK(await_refresh(issuer, shown.role));
  if (issuer->keys == keys || issuer->keys.empty()) co_return subject;
  co_return DFS_AWAIT(check(shown, issuer->keys));
}

std::shared_ptr<WebTokens::Issuer> WebTokens::issuer_at(const std::string& source) {
  if (const auto* known = issuers_.find(source)) return *known;
  return *issuers_.remember(source, std::make_shared<Issuer>());
}

void WebTokens::begin_refresh(const std::shared_ptr<Issuer>& issuer, const Shown& shown) {
  if (bus_.now() < issuer->next_question || std::exchange(issuer->is_asked, true)) return;
  refreshes_.spawn(refresh(issuer, shown.judge));
}

// The question hides its failure from `fetches_`, which would give it to the other issuers too.
Task<void> WebTokens::refresh(std::shared_ptr<Issuer> issuer,
                              std::shared_ptr<const WebTokenJudge> judge) {
  const auto keys = std::make_shared<Result<std::string>>(std::string());
  const std::function<Result<void>()> question = [keys, judge] {
    *keys = judge->fetch_keys();
    return Result<void>();
  };
  const Result<void> asked = DFS_AWAIT(fetches_.ask(question));
  if (asked && *keys) {
    issuer->keys = **keys;
    issuer->fetched = bus_.now();
    issuer->failure.reset();
  } else {
    issuer->failure = asked ? keys->error() : asked.error();
    bus_.log(Level::warn, "a log-in server is away", {{"error", issuer->failure->text}});
  }
  issuer->next_question = bus_.now() + kAskedEach;
  issuer->is_asked = false;
  issuer->answered.notify();
}

Task<Result<void>> WebTokens::await_refresh(std::shared_ptr<Issuer> issuer, std::string role) {
  if (!issuer->is_asked) co_return Result<void>();
  const FairShares::Seat seat = issuer->waiting.take(role, kWaitingMax);
  if (!seat)
    co_return Error{Code::busy, "many jobs wait for the issuer of this role; ask again", {}, 500};
  DFS_AWAIT(issuer->answered.wait());
  co_return Result<void>();
}

Task<Result<std::string>> WebTokens::check(Shown shown, std::string keys) {
  const auto subject = std::make_shared<std::string>();
  const std::function<Result<void>()> question = [subject, shown, keys]() -> Result<void> {
    DFS_VALUE(*subject, shown.judge->subject_of(shown.token, keys, shown.now_ms));
    return {};
  };
  DFS_AWAIT_OK(checks_.ask(question, shown.role));
  co_return *subject;
}

}  // namespace dfs::lock
