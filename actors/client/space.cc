#include "actors/client/space.h"

namespace dfs {

namespace {

constexpr Duration kDeadline = std::chrono::seconds(30);

template <Request R>
Task<Result<typename R::Reply>> ask(Client& client, R request) {
  CallOptions options;
  options.deadline = kDeadline;
  options.trace = client.bus().random();
  DFS_AWAIT_VALUE(Answer<R> answer,
                  client.calls().ask<R>("monitor", std::move(request), std::move(options)));
  co_return std::move(answer.message);
}

}  // namespace

Task<Result<SpaceReport>> ask_space(Client& client) {
  return ask(client, GetSpace());
}

Task<Result<ForgetHistoryReply>> forget_history(Client& client, ForgetHistory request) {
  Result<ForgetHistoryReply> reply = DFS_AWAIT(ask(client, request));
  const size_t slash = request.path.rfind('/');
  if (reply.code() != Code::is_link || slash == 0 || slash == std::string::npos) co_return reply;
  DFS_AWAIT_VALUE(const std::string above,
                  client.resolve(ResolvePath{request.path.substr(0, slash), false, request.at}));
  request.path = (above == "/" ? "" : above) + request.path.substr(slash);
  reply = DFS_AWAIT(ask(client, std::move(request)));
  co_return reply;
}

}  // namespace dfs
