// From a command in the log to the operation that carries it out.
#pragma once

#include <cstddef>
#include <tuple>
#include <type_traits>
#include <vector>

#include "actors/replica/rows.h"
#include "messages/envelope.h"

namespace dfs {

inline Outcome refusal_of(const Error& error) {
  return {Type::Error, encode(ErrorReply::of(error))};
}

// Of an entry that no operation applies.
inline Outcome not_understood(const Command& command) {
  return refusal_of({Code::unsupported, "log entry of type " +
                                            std::to_string(static_cast<int>(command.type)) +
                                            " is not understood by this version"});
}

template <Fielded Reply>
Outcome outcome_of(const Reply& reply) {
  if constexpr (Message<Reply>) {
    return {Reply::kType, encode(reply)};
  } else {
    return {Type::None, encode(reply)};
  }
}

// Decodes the command, lets `operation` change `rows`, and adds the changes to `batch`, with the
// events to `events`; when the operation fails, or what follows from it, neither.
template <class View, Message Request, Fielded Reply>
Outcome perform(Result<Reply> (*operation)(View&, const Request&), const Command& command,
                View& rows, Batch& batch, std::vector<Event>& events) {
  auto request = decode<Request>(command.body);
  if (!request) return refusal_of(request.error());
  Result<Reply> reply = operation(rows, *request);
  if (reply) {
    if (Result<void> settled = rows.settle(); !settled) reply = std::move(settled).error();
  }
  if (rows.broken()) return {Type::Error, encode(ErrorReply::of(*rows.broken())), rows.broken()};
  if (!reply) return refusal_of(reply.error());
  rows.commit(batch);
  events = rows.take_events();
  return outcome_of(*reply);
}

// A row of a state machine's table: a command, the operation that applies it (nullptr: none), and
// the feature level that came with this kind of entry (messages/raft.h).
template <Message M, auto Apply, uint32_t Level = 1>
struct Applied {
  using Command = M;
  static constexpr auto kApply = Apply;
  static constexpr uint32_t kLevel = Level;
};

// The feature level of a command; 0 if none of the rows has it.
template <class... Row>
constexpr uint32_t level_in(const std::tuple<Row...>&, Type type) {
  uint32_t level = 0;
  ((Row::Command::kType == type ? void(level = Row::kLevel) : void()), ...);
  return level;
}

// Calls `act` with the operation of that type, if one of the rows has it.
template <class... Row, class Act>
constexpr bool find_operation(const std::tuple<Row...>& rows, Type type, Act&& act) {
  const auto is_it = [&](const auto& row) {
    using Each = std::decay_t<decltype(row)>;
    if constexpr (std::is_same_v<decltype(Each::kApply), const std::nullptr_t>) {
      return false;
    } else {
      if (Each::Command::kType != type) return false;
      act(Each::kApply);
      return true;
    }
  };
  return std::apply([&](const auto&... each) { return (is_it(each) || ...); }, rows);
}

}  // namespace dfs
