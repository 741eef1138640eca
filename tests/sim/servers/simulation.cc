#include "tests/sim/servers/simulation.h"

#include "tests/sim/servers/episodes.h"

namespace dfs::sim::servers {

namespace {

// The accidents that have more forms come twice.
constexpr std::array kEpisodes = {hang_disk,
                                  hang_disk,
                                  return_to_past,
                                  return_to_past,
                                  cut_power,
                                  cut_power,
                                  start_clone,
                                  miss_disks,
                                  replace_disk,
                                  stay_away,
                                  change_address,
                                  maintain,
                                  exchange_server,
                                  join_at_used_address,
                                  change_keys,
                                  restore_archive,
                                  restore_vault,
                                  return_to_founding,
                                  return_to_founding,
                                  change_row,
                                  change_row,
                                  change_row_at_work,
                                  restore_without_leader};

Result<void> stop_machines(Site& site, Users& users) {
  site.tell("machines stop as the cluster allows");
  std::vector<JudgedMachine> machines;
  machines.reserve(site.members.size());
  for (Machine* each : site.members) {
    machines.push_back({each->disks().node_id(),
                        [each] { return each->disks().head_files().has_keys; },
                        [each] { each->power_off(); }});
  }
  return users.judge().try_promises(std::move(machines));
}

Result<void> live(Site& site, Users& users) {
  DFS_CHECK(found_cluster(site, users));
  DFS_CHECK(site.settle());
  if (site.scenario.is_nearly_full) DFS_CHECK(users.fill_three_quarters());
  for (size_t i = 0; i < site.scenario.episodes; ++i) {
    users.work();
    site.pass(std::chrono::seconds(3), std::chrono::seconds(10));
    site.take_snapshots();
    DFS_CHECK(site.settle());
    const bool needs_repair = i == 0 && site.scenario.is_nearly_full;
    DFS_CHECK((needs_repair ? stay_away : site.random.pick(kEpisodes))(site, users));
    DFS_CHECK(site.settle());
    DFS_CHECK(check_tables_agree(site));
    DFS_CHECK(users.judge().check_no_finding());
    DFS_CHECK(users.check_health_is_true());
    DFS_CHECK(users.check_changes_go_on());
  }
  DFS_CHECK(users.check_files());
  return stop_machines(site, users);
}

}  // namespace

SiteReport simulate(const Scenario& scenario, bool verbose) {
  Site site(scenario);
  site.world.verbose = verbose;
  Users users(site);
  if (const Result<void> lived = live(site, users); !lived)
    site.findings.fault("after \"" + site.last_event + "\": " + lived.error().describe());
  return {site.findings, site.world.trace_hash(), site.world.now()};
}

}  // namespace dfs::sim::servers
