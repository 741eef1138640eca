#include "actors/client/transfers/change_joiner.h"

#include <algorithm>
#include <utility>

namespace dfs {

namespace {

Envelope envelope_with(JoinedReply reply) {
  Envelope envelope;
  envelope.header.type = reply.type;
  envelope.body = std::move(reply.reply.bytes);
  return envelope;
}

}  // namespace

ChangeJoiner::~ChangeJoiner() {
  for (const auto& [turn, timer] : turns_) bus_.cancel(timer);
}

ChangeJoiner::Waiting& ChangeJoiner::waiting_with(const Envelope& request) {
  return request.header.type == Type::DeleteKey ? removals_ : puts_;
}

bool ChangeJoiner::may_wait(const Envelope& request, const std::string& path) {
  if (refused_ && bus_.now() - *refused_ < kAskAgain) return false;
  const Waiting& queue = waiting_with(request);
  const bool is_busy = turns_.size() >= kUnderWayMax || (&queue == &puts_ && !large_turns_.empty());
  return is_busy && request.body.size() <= kJoinedBytesMax && !queue.paths.contains(path);
}

Task<Result<Envelope>> ChangeJoiner::ask(Envelope request, std::string path, CallOptions options) {
  if (!joins_ || path.empty()) return calls_.ask(std::move(request), std::move(options));
  return ask_joined(std::move(request), std::move(path), std::move(options));
}

Task<Result<Envelope>> ChangeJoiner::ask_joined(Envelope request, std::string path,
                                                CallOptions options) {
  if (may_wait(request, path)) {
    Waiting& queue = waiting_with(request);
    if (queue.bytes + request.body.size() > kJoinedBytesMax) send_waiting(queue);
    Completion<Joined> answered;
    queue.request.changes.push_back({request.header.type, {request.body}, options.trace});
    queue.answers.push_back(answered.fire());
    queue.paths.insert(std::move(path));
    queue.bytes += request.body.size();
    queue.deadline = std::max(queue.deadline, options.deadline);
    const bool all_are_back = &queue == &puts_ && queue.answers.size() == expected_puts_;
    if (queue.answers.size() == kJoinedChangesMax || all_are_back) send_waiting(queue);
    Joined joined = co_await answered;
    if (joined) co_return std::move(*joined);
  }
  co_return DFS_AWAIT(ask_in_turn(std::move(request), std::move(options)));
}

Task<Result<Envelope>> ChangeJoiner::ask_in_turn(Envelope request, CallOptions options) {
  const uint64_t turn = begin_turn(false);
  Result<Envelope> reply = DFS_AWAIT(calls_.ask(std::move(request), std::move(options)));
  end_turn(turn);
  co_return reply;
}

// The timer also ends the turn of a flow that was destroyed.
uint64_t ChangeJoiner::begin_turn(bool is_large) {
  const uint64_t turn = ++last_turn_;
  if (is_large) large_turns_.insert(turn);
  const Duration lasts = is_large ? kLargeWaitMax : kWaitMax;
  turns_.emplace(turn, bus_.after(lasts, [this, turn] { end_turn(turn); }));
  return turn;
}

void ChangeJoiner::end_turn(uint64_t turn) {
  const auto ended = turns_.extract(turn);
  if (!ended) return;
  bus_.cancel(ended.mapped());
  large_turns_.erase(turn);
  if (large_turns_.empty()) send_waiting(puts_);
  send_waiting(removals_);
}

void ChangeJoiner::send_waiting(Waiting& queue) {
  Waiting waiting = std::exchange(queue, {});
  if (&queue == &puts_) expected_puts_ = 0;
  if (waiting.answers.size() == 1) waiting.answers.front()(std::nullopt);
  if (waiting.answers.size() > 1) scope_.spawn(send(std::move(waiting)));
}

Task<void> ChangeJoiner::send(Waiting waiting) {
  CallOptions options;
  options.deadline = waiting.deadline;
  options.trace = waiting.request.changes.front().trace;
  const bool is_large = waiting.bytes >= kLargeBytes;
  const uint64_t turn = begin_turn(is_large);
  if (pack_) waiting.request = DFS_AWAIT(pack_(std::move(waiting.request)));
  Envelope request = envelope_of(waiting.request, "monitor");
  const Result<Envelope> answer = DFS_AWAIT(calls_.ask(std::move(request), std::move(options)));
  if (is_large) expected_puts_ = puts_.answers.size() + waiting.answers.size();
  if (!is_large) end_turn(turn);
  answer_each(waiting, answer);
  if (!is_large) co_return;
  DFS_AWAIT(gather_puts());
  end_turn(turn);
}

Task<void> ChangeJoiner::gather_puts() {
  for (int step = 0; step < kGatherStepsMax && expected_puts_ != 0; ++step) {
    const size_t before = puts_.answers.size();
    DFS_AWAIT(sleep(bus_, kGatherStep));
    if (puts_.answers.size() <= before) break;
  }
  expected_puts_ = 0;
}

void ChangeJoiner::answer_each(Waiting& waiting, const Result<Envelope>& answer) {
  Result<ChangesJoined> joined = answer ? reply_as<ChangesJoined>(*answer) : answer.error();
  if (joined && joined->replies.size() != waiting.request.changes.size()) {
    joined = Error{Code::malformed, "the heads have not answered each of the joined changes"};
  }
  // After any other error, the heads may have applied all. So no change may go again.
  const bool cannot_join = joined.code() == Code::unsupported;
  if (cannot_join) refused_ = bus_.now();
  for (size_t i = 0; i < waiting.answers.size(); ++i) {
    Joined own;
    if (!joined && !cannot_join) {
      own.emplace(joined.error());
    } else if (joined && joined->replies[i].type != Type::None) {
      own.emplace(envelope_with(std::move(joined->replies[i])));
    }
    waiting.answers[i](std::move(own));
  }
}

}  // namespace dfs
