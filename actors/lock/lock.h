// The lock actor: users, sessions and locks. It lives with the monitor of its head, on the same
// thread, bus, log and table. The one beside the leading monitor serves "lock", all of them serve
// "lock-replica".
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/accounts/account_settings.h"
#include "actors/accounts/monitor_facts.h"
#include "actors/lock/lock_machine.h"
#include "actors/replica/replica.h"
#include "actors/replica/rows.h"
#include "actors/table.h"
#include "broker/actor.h"
#include "messages/endings.h"

namespace dfs {

struct LockSettings : lock::AccountSettings {
  Duration announce_period = std::chrono::milliseconds(500);
  // Whoever is silent for so long loses the locks it holds.
  Duration lock_lease = std::chrono::seconds(10);
  // With which fences are proved to the monitor (fence_proof.h); the same on every head. Empty:
  // they are not.
  std::string fence_key = {};
};

// `invalid` when they make no sense.
Result<void> check(const LockSettings& settings);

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
  void tickets_changed();  // by an operation of the monitor
  // Calls `then` when the first password that was told is in the log, or the attempt has failed.
  // Calls it at once when no password is on its way.
  void after_founding(std::function<void()> then);
  void receive(Envelope envelope) override;
  // Tokens, access keys and certificates that end soon.
  Result<std::vector<Ending>> endings();
  // `denied` unless `shown` is the s3-ticket of a gateway. `rows`: those of the machine.
  Result<void> check_gateway_key(Rows& rows, const std::string& shown);
  // The stored settings change these while the actor runs.
  LockSettings& settings();
  void use(lock::OutsideLogIns outside);
  // Whether an envelope is for this actor.
  static bool is_addressed(const Envelope& envelope);
  void stop(std::function<void()> stopped) override;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs
