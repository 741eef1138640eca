// Asks the heads whether a mount can work. The token of a node may ask only about mounts.
#pragma once

#include "actors/client/ask.h"
#include "messages/doors/mounts.h"

namespace dfs::kube {

inline Task<Result<bool>> has_session(Client& client, MountId mount) {
  DFS_AWAIT_VALUE(const MountList list, ask_monitor(client, ListMounts{mount - 1}));
  co_return !list.mounts.empty() && list.mounts.front().mount == mount;
}

// Opens a session, and ends it at once. The reply has the directory at `path`, and the feature
// level of the heads.
inline Task<Result<OpenMountReply>> try_mount(Client& client, std::string path) {
  while (true) {
    DFS_AWAIT_VALUE(const OpenMountReply opened,
                    ask_monitor(client, OpenMount{{kRootIno, path}, "zdfs-kube"}));
    if (opened.mount == 0) {  // the heads index the names for the first mount of the cluster
      DFS_AWAIT(sleep(client.bus(), std::chrono::milliseconds(100)));
      continue;
    }
    DFS_AWAIT_OK(ask_monitor(client, CloseMount{opened.mount}));
    co_return opened;
  }
}

}  // namespace dfs::kube
