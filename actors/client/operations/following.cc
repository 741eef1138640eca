#include "actors/client/operations/following.h"

#include <algorithm>

#include "actors/client/deep_paths.h"

namespace dfs {

// Heads that do not know the question let no file follow.
Task<Result<Following>> ask_following(Calls* calls, std::string path, Duration deadline) {
  if (is_deep(path)) co_return Following{true};
  CallOptions options;
  options.deadline = deadline;
  const GetFollowing request{std::move(path)};
  Result<Answer<GetFollowing>> answer = DFS_AWAIT(calls->ask("monitor", request, options));
  if (answer) co_return std::move(answer->message);
  if (answer.code() == Code::unsupported) co_return Following();
  co_return answer.error();
}

void want_copies_of(const Following& following, FileSurvey& file) {
  for (BlockSurvey& block : file.blocks) block.wanted = std::max(block.wanted, following.copies);
}

}  // namespace dfs
