// The lock actor: users, sessions and locks. It lives with the monitor of its head, on the same
// thread, bus, log and table. The one beside the leading monitor serves "lock", all of them serve
// "lock-replica".
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/accounts/outside/outside.h"
#include "actors/lock/lock_machine.h"
#include "actors/replica/replica.h"
#include "actors/table.h"
#include "broker/actor.h"
#include "messages/crypto/password.h"
#include "messages/doors/bucket_rules.h"
#include "messages/doors/key_events.h"
#include "messages/endings.h"
#include "messages/secure_random.h"

namespace dfs {

struct LockSettings {
  Duration announce_period = std::chrono::milliseconds(500);
  Duration publish_period = std::chrono::milliseconds(500);  // of what judges tickets
  Duration tidy_period = std::chrono::seconds(10);
  Duration ticket_lasts = std::chrono::hours(12);
  // Whoever is silent for so long loses the locks it holds.
  Duration lock_lease = std::chrono::seconds(10);
  PasswordCost password_cost;
  size_t password_checks_max = 2;  // at a time; each takes the memory of its cost
  size_t password_waits_max = 64;  // beyond those; more are refused as `busy`
  // Used when the users are founded, by the first head of a cluster:
  bool sign_up = false;
  // Gets the one-time password of the first administrator, before the log has taken it, on the
  // actor's thread. It is known to nobody else.
  std::function<void(const std::string& password)> founding;
  // Older events than these, by time or by number, are forgotten. The leader's count.
  int64_t events_ms_max = 90 * 24 * 3600 * int64_t{1000};
  uint64_t events_entries_max = 500'000;
  // Chance that nobody can guess, for keys and passwords.
  RandomBytes random_bytes = secure_random;
  // With which fences are proved to the monitor (fence_proof.h); the same on every head. Empty:
  // they are not.
  std::string fence_key = {};
  std::string key_of_keys = {};  // wraps the secrets of access keys; the same on every head
  lock::OutsideLogIns outside = {};
};

// `invalid` when they make no sense.
Result<void> check(const LockSettings& settings);

// What the monitor tells.
struct MonitorFacts {
  std::function<bool()> needs_ticket;  // whether everybody has to log in
  // Whether the cluster is new. The users of an older one come from its earlier lock actors.
  std::function<bool()> is_new;
  std::function<std::string()> cluster;                                 // its id
  std::function<Result<OpenedBucket>(const std::string& path)> bucket;  // without a ticket
  std::function<Result<KeyEventPage>(const ReadTargetEvents&)> target_events;
  std::function<bool(const std::string& key)> is_server_gateway = {};  // by its s3-ticket
  // Called before a log-in makes a user. It makes /home, or says why the cluster takes no changes.
  std::function<Result<void>()> prepare_user;
  std::function<bool()> is_recovering = {};  // then the users stay as they are
};

class Lock : public Actor {
 public:
  // `rows`: those of the machine. All of it must outlive the actor.
  Lock(Bus& bus, Replica& replica, lock::LockMachine& machine, Table& rows, LockSettings settings,
       MonitorFacts host);
  ~Lock() override;

  // When the replica is open.
  void start(std::function<void(Result<void>)> ready) override;
  // As the replica's watcher was told.
  void lead();
  void follow();
  // Calls `then` when the first password that was told is in the log, or the attempt has failed.
  // Calls it at once when no password is on its way.
  void after_founding(std::function<void()> then);
  void receive(Envelope envelope) override;
  // Tokens, access keys and certificates that end soon.
  Result<std::vector<Ending>> endings();
  // Whether an envelope is for this actor.
  static bool is_addressed(const Envelope& envelope);
  void stop(std::function<void()> stopped) override;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs
