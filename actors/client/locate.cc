// Where a file's blocks are, as the nodes themselves say.
#include <algorithm>

#include "actors/client/client_state.h"

namespace dfs {

Task<Result<FileSurvey>> Client::survey(std::string path, bool stale) {
  DFS_AWAIT_OK(state_->take_pass());
  DFS_AWAIT_VALUE(const ClusterMap cluster, map());
  DFS_AWAIT_VALUE(OpenFileReply opened, open(OpenFile{std::move(path), stale}));
  Result<FileSurvey> file =
      DFS_AWAIT(dfs::survey(&state_->bus, &state_->calls, &cluster, std::move(opened)));
  co_return std::move(file);
}

// The map tells no more than how many copies are wanted, which nobody asks for here.
Task<Result<std::vector<BlockLocation>>> Client::locate(std::string path, bool stale) {
  DFS_AWAIT_OK(state_->take_pass());
  DFS_AWAIT_VALUE(OpenFileReply opened, open(OpenFile{std::move(path), stale}));
  const ClusterMap nothing;
  DFS_AWAIT_VALUE(const FileSurvey file,
                  dfs::survey(&state_->bus, &state_->calls, &nothing, std::move(opened)));
  std::vector<BlockLocation> locations;
  for (const BlockSurvey& block : file.blocks) {
    std::vector<NodeId> nodes = block.nodes_with(CopyState::good);
    std::sort(nodes.begin(), nodes.end());
    locations.push_back({block.index, block.group, block.length, std::move(nodes)});
  }
  co_return std::move(locations);
}

}  // namespace dfs
