#include "actors/client/sealing_change.h"

#include "actors/client/ask.h"
#include "messages/cluster/sealing.h"
#include "messages/crypto/saved_keys.h"

namespace dfs {

namespace {

constexpr Duration kSealingAskedAgain = std::chrono::milliseconds(100);
constexpr Duration kHeadsTriedWithin = std::chrono::seconds(5);
constexpr Duration kSealingChangedWithin = std::chrono::seconds(60);

Task<Result<void>> ask_all_heads(Client& client, SealingKeys keys, Duration patience) {
  const ChangeSealingKey request{{keys.present()}, keys.ring()};
  const Instant until = client.bus().now() + patience;
  while (true) {
    const Result<SealingKeyChanged> done = DFS_AWAIT(ask_monitor(client, request));
    if (done) co_return Result<void>();
    if (done.code() == Code::unsupported) {
      co_return Error{Code::unsupported,
                      "some heads are too old for this command; upgrade all heads first"};
    }
    const bool may_pass = done.code() == Code::conflict || is_retryable(done.code());
    if (!may_pass || client.bus().now() >= until) co_return done.error();
    DFS_AWAIT(sleep(client.bus(), kSealingAskedAgain));
  }
}

}  // namespace

Task<Result<SavedKeys>> plan_sealing_change(Client& client, std::string secret,
                                            SealingKeys earlier) {
  DFS_AWAIT_OK(ask_all_heads(client, SealingKeys(), kHeadsTriedWithin));
  DFS_AWAIT_VALUE(SavedKeys saved, ask_monitor(client, ExportKeys()));
  SealingKeys keys = sealing_keys_of(saved.keys);
  if (keys.has(earlier.first())) keys.learn(earlier);
  keys.use(secret);
  if (keys.all().size() > kSealingKeysMax) {
    co_return Error{Code::too_large,
                    "the cluster has had 64 sealing keys, and can have no more; copy its files to "
                    "a new cluster"};
  }
  set_sealing_keys(saved.keys, keys);
  co_return saved;
}

Task<Result<void>> change_sealing_key(Client& client, SealingKeys keys) {
  Result<void> done = DFS_AWAIT(ask_all_heads(client, keys, kSealingChangedWithin));
  if (!done) {
    done.error().text +=
        ". The change has not ended; keep the new copy of the keys, and run the command again";
  }
  co_return done;
}

}  // namespace dfs
