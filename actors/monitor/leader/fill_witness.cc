#include "actors/monitor/leader/fill_witness.h"

namespace dfs {

namespace {

constexpr Duration kWitnessAnswer = std::chrono::seconds(3);

bool is_unharmed(const FillWitness& witness, const DigestList& told) {
  const bool is_old_node = told.boot == 0;  // it cannot tell
  return is_old_node || (told.boot == witness.boot && told.losses <= witness.losses);
}

}  // namespace

std::vector<FillWitness> witnesses_among(const std::vector<FillSource>& sources, GroupId band,
                                         Table& table, const Members& members) {
  std::vector<FillWitness> witnesses;
  for (const FillSource& source : sources) {
    if (!source.complete) continue;
    FillWitness witness{source, band + source.slot};
    if (const Heartbeat* const beat = members.last(source.node)) witness.boot = beat->boot;
    const auto row = Rows(table).get<NodeRow>(keys::node(source.node));
    if (row && *row && (*row)->boot == witness.boot) witness.losses = (*row)->losses;
    witnesses.push_back(std::move(witness));
  }
  return witnesses;
}

Task<bool> is_any_unharmed(Calls& calls, std::vector<FillWitness> witnesses) {
  for (const FillWitness& witness : witnesses) {
    const std::string address = "storage/" + std::to_string(witness.source.node);
    GetDigests request;
    request.groups = {witness.group};
    CallOptions options;
    options.deadline = kWitnessAnswer;
    const Result<Answer<GetDigests>> answer =
        DFS_AWAIT(calls.call(witness.source.endpoint, address, request, std::move(options)));
    if (answer && is_unharmed(witness, answer->message)) co_return true;
  }
  co_return false;
}

}  // namespace dfs
