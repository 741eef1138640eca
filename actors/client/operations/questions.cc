// The one flow behind all requests to the heads (ask.h).
#include "actors/client/operations/client_state.h"

namespace dfs {

Task<Result<void>> Client::State::ask_once(const Question& question) {
  Envelope request;
  request.header.type = question.type;
  request.header.to = question.service;
  request.body = detail::encode_fields(question.request, question.fields);
  CallOptions options;
  options.deadline = question.deadline != Duration::zero() ? question.deadline : settings.deadline;
  const uint64_t trace = options.trace = bus.random();
  const bool may_join = question.joinable != nullptr && question.deadline == Duration::zero();
  std::string path = may_join ? question.joinable(question.request) : std::string();
  const Result<Envelope> reply =
      DFS_AWAIT(joiner.ask(std::move(request), std::move(path), std::move(options)));
  if (!reply) co_return traced(reply.error(), trace);
  const Result<void> read = question.read_reply(*reply, question.reply);
  if (!read) co_return traced(read.error(), trace);
  // Locks and users are in a log of their own.
  if (opened && question.changed_at != nullptr && question.service != kLockService) {
    opened->changed(*question.changed_at);
  }
  co_return Result<void>();
}

Task<Result<void>> Client::ask(const Question& question) {
  if (question.path == nullptr) return state_->ask_once(question);
  return state_->through_links<void>({{question.path, question.stale, question.at}},
                                     [this, &question] { return state_->ask_once(question); });
}

}  // namespace dfs
