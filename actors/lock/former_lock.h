// Moves what the lock actors of an earlier version kept to the log of the monitors, once.
//
// Until feature level 2 (messages/raft.h) they were a group with a log of their own. That group
// runs again: so its leader knows every acknowledged change, whichever majority of the heads runs.
// The leader sends all rows in parts (messages/crypto/hand_over.h). After an interruption it starts
// again from the first part. When the monitors serve "lock", this actor has nothing more to do.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/disk.h"
#include "actors/replica/identity.h"
#include "actors/replica/replica.h"
#include "actors/table.h"
#include "broker/actor.h"
#include "messages/crypto/password.h"
#include "messages/secure_random.h"

namespace dfs {

struct FormerLockSettings {
  std::string directory;  // of the former log; the table has its own
  std::string broker;     // of this head
  // Who its head is: nothing as long as that is not known. Called on the pool, again and again.
  std::function<Result<std::optional<Identity>>()> identity;
  // Whether the users were founded from this head, and that they were; both are called on the pool.
  // If they were not and there are no data, the first head says that there is nothing to take over.
  std::function<Result<bool>()> was_founded;
  std::function<Result<void>()> note_founded;
  // Gets another first password for the administrator of a new cluster. Empty: that which the
  // monitor told stays.
  std::function<void(const std::string& password)> founding;
  PasswordCost password_cost;
  RandomBytes random_bytes = secure_random;
  ReplicaSettings replica;
};

class FormerLock : public Actor {
 public:
  FormerLock(Bus& bus, Disk& disk, Table& table, FormerLockSettings settings);
  ~FormerLock() override;

  void start(std::function<void(Result<void>)> ready) override;
  void receive(Envelope envelope) override;
  void link_down(const Link& link) override;
  void stop(std::function<void()> stopped) override;

  bool is_over() const;  // for tests

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs
