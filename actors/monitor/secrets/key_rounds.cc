#include "actors/monitor/secrets/key_rounds.h"

#include <algorithm>
#include <set>
#include <utility>

#include "messages/crypto/succession.h"

namespace dfs {

KeyOrder KeyRounds::hear(MemberId head, std::vector<std::string> keys, std::string unsettled,
                         Instant now) {
  Word& word = words_[head];
  if (word.keys != keys || !unsettled.empty()) is_safe_ = false;
  word = {std::move(keys), std::move(unsettled), now};
  const bool is_due = is_safe_ && is_audited_ && head == step_.head && now - asked_ < kWordLasts;
  return is_due ? order_ : KeyOrder();
}

Result<void> KeyRounds::check_settled(MemberId head, Instant now) const {
  const std::string name = "the server of head " + std::to_string(head);
  const auto word = words_.find(head);
  if (word == words_.end() || word->second.at <= first_asked_ ||
      now - word->second.at >= kWordLasts || word->second.keys.empty()) {
    return {Code::conflict,
            name + " is away; start it, or remove a lost head with: dfsctl head remove " +
                std::to_string(head)};
  }
  if (word->second.unsettled.empty()) return {};
  return {Code::conflict, name + " is not ready: " + word->second.unsettled};
}

// The new key, and each with which a head serves. An interrupted change may have left several.
std::vector<std::string> KeyRounds::needed_keys(const std::string& first) const {
  std::set<std::string> others = {key_};
  for (const auto& [head, word] : words_) others.insert(word.keys.front());
  others.erase(first);
  std::vector<std::string> keys = {first};
  keys.insert(keys.end(), others.begin(), others.end());
  return keys;
}

// Each leader chooses the same head, also while the order of the former leader is on its way.
KeyChange KeyRounds::next_step() const {
  for (const auto& [head, word] : words_) {
    if (!std::ranges::contains(word.keys, key_)) return {kLearnKeyRound, head};
  }
  for (const auto& [head, word] : words_) {
    if (word.keys.front() != key_) return {kServeKeyRound, head};
  }
  for (const auto& [head, word] : words_) {
    if (word.keys.size() > 1) return {kForgetKeysRound, head};
  }
  return {};
}

Result<KeyChange> KeyRounds::advance(const Blob& secret, const std::vector<MemberId>& heads,
                                     Instant now) {
  DFS_VALUE(const std::string key, public_key_of(secret.bytes));
  if (key != key_ && !key_.empty() && now - asked_ < kWordLasts)
    return Error{Code::conflict, "another change of the keys runs; wait for its end"};
  if (std::exchange(key_, key) != key) {
    step_ = {};
    first_asked_ = now;
  }
  asked_ = now;
  is_safe_ = false;
  std::erase_if(words_,
                [&](const auto& word) { return !std::ranges::contains(heads, word.first); });
  for (const MemberId head : heads) DFS_CHECK(check_settled(head, now));
  if (const KeyChange step = next_step(); step != step_) {
    step_ = step;
    step_since_ = now;
    is_audited_ = false;
  }
  if (step_.round == 0) return step_;
  const bool serves = step_.round == kServeKeyRound;
  order_ = {needed_keys(serves ? key_ : words_.at(step_.head).keys.front()),
            serves ? secret : Blob()};
  const bool is_first_use = serves && step_.head == words_.begin()->first;
  // A head that died a moment ago still looks well. So each must speak once more.
  const Instant from = step_since_ + (is_first_use ? kClientsLearn : Duration::zero());
  is_safe_ = std::ranges::all_of(words_, [&](const auto& word) { return word.second.at > from; });
  return step_;
}

void KeyRounds::audited(const KeyChange& step, const std::string& key) {
  if (step == step_ && key == key_) is_audited_ = true;
}

}  // namespace dfs
