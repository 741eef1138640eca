// Carries users and groups to another cluster, page by page (messages/teams/people.h).
#pragma once

#include <vector>

#include "actors/client/client.h"
#include "messages/teams/people.h"

namespace dfs {

Task<Result<std::vector<PeopleRecord>>> export_records(Client& client);

// Gives one outcome for each record. After a failure the records of earlier pages stay, and the
// same call can finish the import. `records` must outlive the flow.
Task<Result<std::vector<RecordOutcome>>> import_records(Client& client,
                                                        const std::vector<PeopleRecord>& records,
                                                        bool dry_run);

}  // namespace dfs
