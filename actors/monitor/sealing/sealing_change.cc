#include "actors/monitor/sealing/sealing_change.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/sealing_row.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

constexpr Duration kOwnKeyLoggedAgain = std::chrono::milliseconds(250);

Error head_takes_no_key(MemberId head, const Error& why) {
  const std::string number = std::to_string(head);
  if (!is_retryable(why.code)) {
    return {Code::invalid, "head " + number + " cannot store a sealing key: " + why.text};
  }
  return {Code::conflict,
          "head " + number + " is away; start it, or remove a lost head with: dfsctl head remove " +
              number};
}

}  // namespace

void SealingChange::lead() {
  if (ring_.can_change()) scope_.spawn(log_own_key());
}

void SealingChange::stop() {
  scope_.clear();
  is_changing_ = false;
}

Result<bool> SealingChange::is_in_log(const std::string& key) const {
  DFS_VALUE(const auto row, Rows(head_.table).get<SealingRow>(keys::kSealing));
  return row ? row->id == sealing_id_of(key) : key == ring_.keys().first();
}

// A restore may give a table from before the change. Its pools have the keys that a thief knows.
Task<void> SealingChange::log_own_key() {
  while (true) {
    const std::string key = ring_.keys().present();
    const Result<bool> is_logged = is_in_log(key);
    if (!is_logged || *is_logged) co_return;
    if (head_.cluster.recovery() == Recovery::none && head_.cluster.level() >= kFencingLevel &&
        !std::exchange(is_changing_, true)) {
      (void)DFS_AWAIT(change(ring_.keys(), std::string()));
      is_changing_ = false;
    }
    DFS_AWAIT(sleep(head_.bus, kOwnKeyLoggedAgain));
  }
}

Result<void> SealingChange::check(const SealingKeys& wanted) const {
  if (!ring_.can_change())
    return {Code::invalid, "the heads have no sealing.key, so there is nothing to change"};
  if (head_.cluster.level() < kFencingLevel)
    return {Code::unsupported, "some heads are too old; upgrade all heads first"};
  if (is_changing_) return Error{Code::busy, "a change of the sealing key is under way", {}, 100};
  if (wanted.empty()) return {};
  const auto is_good = [&](const auto& key) { return ring_.keys().has(key) || is_public_key(key); };
  if (!std::ranges::all_of(wanted.all(), is_good))
    return {Code::invalid, "a sealing key must have 64 hex digits"};
  // The saved copy must open all that the cluster has sealed.
  if (wanted.has(ring_.keys().present())) return {};
  return {Code::invalid, "another command has changed the sealing key meanwhile"};
}

void SealingChange::on(const Envelope& envelope, const ChangeSealingKey& request) {
  SealingKeys wanted;
  if (!request.secret.bytes.empty()) wanted = {request.secret.bytes, request.ring};
  if (const Result<void> good = check(wanted); !good)
    return head_.service.refuse(envelope, good.error());
  is_changing_ = true;
  scope_.spawn(answer(origin_of(envelope), std::move(wanted), asker_()));
}

Task<void> SealingChange::answer(Envelope origin, SealingKeys wanted, std::string user) {
  const Result<void> changed = DFS_AWAIT(change(wanted, user));
  is_changing_ = false;
  if (!changed) co_return head_.service.refuse(origin, changed.error());
  head_.service.answer_with(origin, Result<SealingKeyChanged>(SealingKeyChanged()));
}

Task<Result<void>> SealingChange::change(SealingKeys wanted, std::string user) {
  DFS_AWAIT_OK(spread(wanted, false));
  if (wanted.empty()) co_return Result<void>();
  DFS_CO_VALUE(const bool is_logged, is_in_log(wanted.present()));
  if (!is_logged) DFS_AWAIT_OK(log_key(wanted.present(), user));
  co_return DFS_AWAIT(spread(wanted, true));
}

Task<Result<void>> SealingChange::spread(SealingKeys keys, bool must_be_in_use) {
  const Result<void> own = DFS_AWAIT(ring_.learn(keys));
  if (!own) co_return head_takes_no_key(head_.replica.id(), own.error());
  for (const MemberId head : ring_.other_heads()) {
    const Result<std::string> in_use = DFS_AWAIT(ring_.share_with(head));
    if (!in_use) co_return head_takes_no_key(head, in_use.error());
    if (!must_be_in_use || *in_use == keys.present()) continue;
    co_return Error{Code::conflict, "head " + std::to_string(head) + " lags behind the log"};
  }
  co_return Result<void>();
}

Task<Result<void>> SealingChange::log_key(std::string key, std::string user) {
  SealingKeys next = ring_.keys();
  next.use(key);
  UseSealingKey command{.id = sealing_id_of(key), .by = user};
  for (const std::string& other : next.others()) command.others.push_back(sealing_id_of(other));
  const std::vector<std::string>& cluster_keys = head_.settings.head_keys.cluster_keys;
  if (!cluster_keys.empty()) command.cluster_key = cluster_keys.front();
  const PoolKeys maker(head_.table, head_.cluster, next, head_.settings.random_bytes);
  for (const PoolView& pool : head_.cluster.map().pools) {
    if (pool.encrypted) command.pool_keys.push_back(maker.make_pool_key());
  }
  co_return DFS_AWAIT(apply_command(head_, command));
}

}  // namespace dfs
