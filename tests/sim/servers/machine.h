// A machine that runs `dfsd server` as systemd does: it boots it, and starts it again after an
// error that may pass.
#pragma once

#include "tests/sim/servers/server_roles.h"

namespace dfs::sim::servers {

HeadKeys draw_keys(World& world);

class Machine {
 public:
  Machine(World& world, const Scenario& scenario, SimBucket& bucket, const std::string& its_name);

  void power_on();
  void power_off();
  bool is_on() const { return is_on_; }
  Disks& disks() { return roles.disks(); }

  const std::string name;
  ServerRoles roles;
  server::Flags flags;  // --join and --replace stay in its command
  server::VaultPoint point;
  std::function<Result<void>()> load_point;
  std::optional<Error> ended;  // for good, since the last power_on()
  std::vector<MachineImage> snapshots;

 private:
  void boot(std::optional<Result<ClusterCard>> inviter = {});
  Result<void> begin(server::BootPlan plan, const server::DiskFacts& facts);
  void ask_inviter();
  void on_stop();
  void end(const Error& why);
  void later(Duration delay, std::function<void()> act);

  World& world_;
  std::unique_ptr<server::Life> life_;
  bool is_on_ = false;
  uint64_t cuts_ = 0;
};

}  // namespace dfs::sim::servers
