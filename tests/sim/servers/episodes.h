// What happens to a site. Each episode begins with a settled cluster, and leaves all members on.
// It costs at most the data of one machine, which the cluster promises to survive. An error is a
// fault.
#pragma once

#include "tests/sim/servers/users.h"

namespace dfs::sim::servers {

// accidents.cc
// The cluster says that it is whole, so any other machine than this one may fail.
Result<void> check_can_carry(Site& site, Users& users, const Machine& machine);
Result<void> hang_disk(Site& site, Users& users);
Result<void> start_clone(Site& site, Users& users);
Result<void> miss_disks(Site& site, Users& users);
Result<void> replace_disk(Site& site, Users& users);
Result<void> cut_power(Site& site, Users& users);
Result<void> stay_away(Site& site, Users& users);
Result<void> change_address(Site& site, Users& users);

// timelines.cc
Result<void> return_to_past(Site& site, Users& users);
Result<void> return_to_founding(Site& site, Users& users);
Result<void> change_row(Site& site, Users& users);
Result<void> change_row_at_work(Site& site, Users& users);
Result<void> check_tables_agree(Site& site);

// operations.cc
Result<void> found_cluster(Site& site, Users& users);
Result<void> maintain(Site& site, Users& users);
Result<void> exchange_server(Site& site, Users& users);
Result<void> join_at_used_address(Site& site, Users& users);
Result<void> change_keys(Site& site, Users& users);
Result<void> restore_archive(Site& site, Users& users);
Result<void> restore_without_leader(Site& site, Users& users);
Result<void> restore_vault(Site& site, Users& users);

}  // namespace dfs::sim::servers
