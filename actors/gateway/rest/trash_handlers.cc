// Lists the trash, and removes from it for good.
#include "actors/client/ask.h"
#include "actors/client/trees/trash.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/cluster/space.h"

namespace dfs::gateway {

Answered list_trash(Call call) {
  DFS_AWAIT_VALUE(const FindEntryReply now, call.client().find_entry({}));
  DFS_CO_VALUE(const uint64_t until, number_of(*call.request, "until", now.index, now.index));
  DFS_AWAIT_VALUE(const TrashPage page, read_trash(call.client(), call.path, until));
  TrashView view{{}, page.next};
  for (const TrashedEntry& entry : page.entries) {
    view.entries.push_back(
        {entry.path, type_word(entry.info.type), entry.info.size, entry.removed_ms, entry.at});
  }
  co_return json_response(view);
}

Answered forget_entry(Call call) {
  DFS_CO_VALUE(const Moment at, moment_of(*call.request));
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), ForgetHistory{call.path, at})));
}

}  // namespace dfs::gateway
