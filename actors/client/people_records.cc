#include "actors/client/people_records.h"

#include "actors/client/ask.h"

namespace dfs {

Task<Result<std::vector<PeopleRecord>>> export_records(Client& client) {
  std::vector<PeopleRecord> records;
  ExportPeople request;
  do {
    DFS_AWAIT_VALUE(const PeoplePage page, ask_monitor(client, request));
    records.insert(records.end(), page.records.begin(), page.records.end());
    request.after = page.next;
  } while (!request.after.bytes.empty());
  co_return records;
}

Task<Result<std::vector<RecordOutcome>>> import_records(Client& client,
                                                        const std::vector<PeopleRecord>& records,
                                                        bool dry_run) {
  std::vector<RecordOutcome> outcomes;
  for (size_t at = 0; at < records.size();) {
    ImportPeople request{{}, dry_run};
    while (at < records.size() && request.records.size() < kRecordsMax) {
      request.records.push_back(records[at++]);
    }
    DFS_AWAIT_VALUE(const PeopleImported page, ask_monitor(client, request));
    outcomes.insert(outcomes.end(), page.outcomes.begin(), page.outcomes.end());
    if (outcomes.size() != at) co_return Error{Code::malformed, "the heads have left records out"};
  }
  co_return outcomes;
}

}  // namespace dfs
