// The findings, and the files in trouble. The heads judge who may ask.
#include "actors/client/ask.h"
#include "actors/client/machines/roll_call.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/health_views.h"
#include "messages/cluster/troubled_files.h"

namespace dfs::gateway {

Answered show_health(Call call) {
  DFS_AWAIT_VALUE(const StatusAnswer answer, status_in_any_case(call.client()));
  const ClusterStatus& status = answer.status;
  const HealthView view{status.health,   status.reason,   answer.led,
                        status.findings, status.machines, status.troubled_files};
  co_return json_response(view);
}

Answered mute_finding(Call call) {
  DFS_AWAIT_VALUE(const MuteFinding request, body_as<MuteFinding>(call));
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

Answered show_troubled_files(Call call) {
  DFS_CO_VALUE(const uint64_t limit,
               number_of(*call.request, "limit", kListEntriesMax, kListEntriesMax));
  const ListTroubledFiles request{call.request->parameter("after"), static_cast<uint32_t>(limit)};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

Answered accept_lost_files(Call call) {
  DFS_AWAIT_VALUE(const AcceptLoss request, body_as<AcceptLoss>(call));
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

Answered test_health_webhook(Call call) {
  const TestHealthWebhook request;
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

}  // namespace dfs::gateway
