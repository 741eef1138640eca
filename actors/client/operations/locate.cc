// Where a file's blocks are, as the nodes themselves say.
#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/operations/client_state.h"
#include "actors/client/operations/following.h"
#include "actors/client/operations/locate.h"

namespace dfs {

namespace {

// Of a sliced file, the request gets the path without links, for the questions that follow.
Task<Result<OpenFileReply>> open_real(Client& client, OpenFile& request) {
  DFS_AWAIT_VALUE(OpenFileReply opened, ask_monitor(client, request));
  if (opened.info.sliced) {
    DFS_AWAIT_VALUE(request.path, client.resolve(ResolvePath{request.path, request.stale}));
  }
  co_return opened;
}

}  // namespace

Task<Result<FileSurvey>> Client::survey(std::string path, bool stale) {
  DFS_AWAIT_OK(state_->take_pass());
  DFS_AWAIT_VALUE(const ClusterMap cluster, map());
  Following following;
  if (!stale && cluster.pools.size() > 1) {
    DFS_AWAIT_VALUE(const std::string real, resolve(ResolvePath{path}));
    DFS_AWAIT_VALUE(following, ask_following(&state_->calls, real, state_->settings.deadline));
  }
  OpenFile request = open_to_locate(std::move(path), stale);
  DFS_AWAIT_VALUE(OpenFileReply opened, open_real(*this, request));
  DFS_AWAIT_VALUE(FileSurvey file,
                  dfs::survey(&state_->bus, &state_->calls, &cluster, std::move(opened), request));
  want_copies_of(following, file);
  co_return std::move(file);
}

// The map tells no more than how many copies are wanted, which nobody asks for here.
Task<Result<std::vector<BlockLocation>>> Client::locate(std::string path, bool stale) {
  DFS_AWAIT_OK(state_->take_pass());
  OpenFile request = open_to_locate(std::move(path), stale);
  DFS_AWAIT_VALUE(OpenFileReply opened, open_real(*this, request));
  const ClusterMap nothing;
  DFS_AWAIT_VALUE(const FileSurvey file,
                  dfs::survey(&state_->bus, &state_->calls, &nothing, std::move(opened), request));
  std::vector<BlockLocation> locations;
  for (const BlockSurvey& block : file.blocks) {
    std::vector<NodeId> nodes = block.nodes_with(CopyState::good);
    std::sort(nodes.begin(), nodes.end());
    locations.push_back({block.index, block.group, block.length, std::move(nodes),
                         block.packed ? block.object : 0, block.code, block.good(),
                         block.stored_length()});
  }
  co_return std::move(locations);
}

}  // namespace dfs
