// Sends any request to the heads. So a new operation needs no method of Client.
#pragma once

#include "actors/client/client.h"
#include "messages/doors/joined.h"

namespace dfs {

// Who is asked: the head that leads, or any when the answer may be stale.
template <Request R>
std::string service_of(const R& request) {
  if constexpr (requires { R::kService; }) return R::kService;
  if constexpr (R::kType >= Type::SignUp && R::kType <= Type::LockList) return "lock";
  if constexpr (R::kType >= Type::ResetPassword && R::kType <= Type::ImportPeople) return "lock";
  if constexpr (requires { request.stale; }) {
    if (request.stale) return "monitor-replica";
  }
  return "monitor";
}

// A request and the place for its reply, without their types. So one flow serves all requests.
struct Question {
  std::string service;
  Type type = Type::None;
  void* request = nullptr;
  detail::ListFields fields = nullptr;
  Result<void> (*read_reply)(const Envelope& from, void* reply) = nullptr;
  void* reply = nullptr;
  const LogIndex* changed_at = nullptr;  // in the reply, if it has a receipt
  Duration deadline = Duration::zero();  // 0: that of the client
  // The path in the request, if the client shall follow symbolic links on the way to it.
  std::string* path = nullptr;
  bool stale = false;
  Moment at = {};
  std::string (*joinable)(const void* request) = nullptr;  // its joinable_path(), if it has one
};

namespace detail {

template <Message T>
Result<void> read_reply(const Envelope& from, void* reply) {
  DFS_VALUE(*static_cast<T*>(reply), reply_as<T>(from));
  return {};
}

template <Request R>
Task<Result<typename R::Reply>> ask(Client& client, std::string service, R request, Links links,
                                    Duration deadline) {
  typename R::Reply reply;
  Question question{std::move(service),
                    R::kType,
                    &request,
                    list_fields<R>,
                    read_reply<typename R::Reply>,
                    &reply};
  question.deadline = deadline;
  if constexpr (requires { joinable_path(request); }) {
    question.joinable = [](const void* own) { return joinable_path(*static_cast<const R*>(own)); };
  }
  if constexpr (requires { reply.receipt.index; }) question.changed_at = &reply.receipt.index;
  if constexpr (requires { question.path = &request.path; }) {
    if (links == Links::followed) question.path = &request.path;
    if constexpr (requires { request.stale; }) question.stale = request.stale;
    if constexpr (requires { question.at = request.at; }) question.at = request.at;
  }
  DFS_AWAIT_OK(client.ask(question));
  co_return std::move(reply);
}

}  // namespace detail

// Uses the ticket and the deadline of the client. For a request with a `path`, it follows the
// symbolic links that the monitor finds in the way, unless `links` refuses them.
template <Request R>
Task<Result<typename R::Reply>> ask_monitor(Client& client, R request,
                                            Links links = Links::followed) {
  std::string service = service_of(request);
  return detail::ask(client, std::move(service), std::move(request), links, Duration::zero());
}

// Sends the request as it is, with a deadline of its own; 0 means that of the client.
template <Request R>
Task<Result<typename R::Reply>> ask_within(Client& client, R request, Duration deadline) {
  std::string service = service_of(request);
  return detail::ask(client, std::move(service), std::move(request), Links::refused, deadline);
}

}  // namespace dfs
