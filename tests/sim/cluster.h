// A whole ZDFS in the world: heads, storage nodes and clients. A head has two processes on one
// machine: its broker, and its monitor with the lock actor.
#pragma once

#include <vector>

#include "actors/client/client.h"
#include "actors/replica/replica.h"
#include "actors/vault/settings.h"
#include "tests/sim/options.h"
#include "tests/sim/prober.h"
#include "tests/sim/process.h"
#include "tests/sim/world.h"

namespace dfs {
struct MonitorSettings;
}

namespace dfs::sim {

class Cluster {
 public:
  Cluster(World& world, const Options& options);

  // Of a storage node's blocks; the first holds its identity too.
  static std::string storage_directory(size_t number);
  static constexpr const char* kMonitorDirectory = "/monitor";

  void start_all();        // those that do not run and are in service
  bool all_ready() const;  // of those in service
  size_t storages_in_service() const;
  // Restarts whoever died of something that may pass. Returns why somebody cannot ever start, or
  // nothing.
  std::string revive();

  const std::vector<Process*>& monitors() const { return monitors_; }
  // The replica of a monitor, or nullptr where none runs.
  static const Replica* replica(const Process& monitor);
  bool is_monitor(const Process& process) const;
  Process* leader() const;  // the monitor that leads the highest term, or nullptr
  // All heads are voters, for all that the leader knows.
  bool heads_settled() const;
  // The disk of a head was lost. Its monitor does not run afterwards.
  void replace_disk(Process& monitor);
  // Each head has these sealing keys at its next start, and after each loss of its disk.
  void hand_out(const SealingKeys& keys);
  // Not empty: the first head starts with --restore, for the cluster of this id.
  std::string restores;
  std::string restores_from;   // likewise with --restore-from, for this file on its disk
  std::string rebuilds;        // likewise with --rebuild
  std::string first_password;  // of the administrator, once the cluster is founded
  dfs::vault::Settings vault;  // of the heads that start from now on
  uint64_t added_bytes = 0;    // to the capacity of the nodes that start from now on
  const std::vector<Process*>& brokers() const { return brokers_; }
  const std::vector<Process*>& storages() const { return storages_; }
  const std::vector<Process*>& clients() const { return clients_; }
  const std::vector<Process*>& lockers() const { return lockers_; }  // clients that take locks
  const std::vector<Process*>& mounts() const { return mounts_; }
  const std::vector<Process*>& gateways() const { return gateways_; }
  // Clients that no fault touches, and an actor that asks nodes directly; for checks.
  Process& checker() { return *checker_; }
  Process& operator_process() { return *operator_; }
  Process& prober() { return *prober_; }

  static Client& client(Process& process) { return static_cast<Client&>(process.actor()); }
  static Prober& prober(Process& process) { return static_cast<Prober&>(process.actor()); }

 private:
  ProcessSettings settings(const std::string& name, const std::string& machine) const;
  Process& add_client(const std::string& name);
  void add_head(uint32_t number);
  void add_storage(uint32_t number);
  void give_sealing_keys(Process& monitor, MonitorSettings& settings) const;
  bool founds(const Process& monitor, uint32_t number) const;

  World& world_;
  const Options& options_;
  std::vector<std::string> broker_endpoints_;
  std::vector<Process*> brokers_;
  std::vector<Process*> storages_;
  std::vector<Process*> clients_;
  std::vector<Process*> lockers_;
  std::vector<Process*> mounts_;
  std::vector<Process*> gateways_;
  std::vector<Process*> monitors_;
  Process* checker_ = nullptr;
  Process* operator_ = nullptr;
  Process* prober_ = nullptr;
  SealingKeys given_keys_;
  std::string key_file_ = "/sealing";  // of the keys that a head has stored since
  bool first_lost_ = false;            // the disk of the head that founded the cluster was replaced
};

}  // namespace dfs::sim
