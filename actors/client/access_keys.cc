#include "actors/client/access_keys.h"

#include "actors/client/ask.h"

namespace dfs {

Task<Result<AccessKeyReply>> add_access_key(Client& client, AddAccessKey request) {
  if (!request.policy.empty()) {
    const SetKeyPolicy of_no_key{"none-" + std::to_string(client.bus().random())};
    const Result<AccessKeyReply> probe = DFS_AWAIT(ask_monitor(client, of_no_key));
    if (probe.code() == Code::unsupported) {
      co_return Error{Code::unsupported,
                      "a key with a policy needs a newer version on all heads; upgrade them first"};
    }
    if (is_retryable(probe.code())) co_return probe;
  }
  co_return DFS_AWAIT(ask_monitor(client, std::move(request)));
}

}  // namespace dfs
