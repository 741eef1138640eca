// The operations of the REST interface, one flow each, and what they have in common.
#pragma once

#include <memory>
#include <string>

#include "actors/gateway/file_content.h"
#include "actors/gateway/http.h"
#include "actors/gateway/json.h"
#include "actors/gateway/sessions.h"
#include "actors/gateway/traffic.h"
#include "actors/gateway/transfer_memory.h"

namespace dfs::gateway {

// Of one request. Handlers take it by value, so that all of it lives as long as they do.
struct Call {
  std::shared_ptr<HttpRequest> request;
  std::shared_ptr<Session> session;
  std::string path;  // what the request's path has in place of {path} or {name}
  Sessions* sessions = nullptr;
  TransferMemory* uploads = nullptr;
  Downloads* downloads = nullptr;    // under way
  const Traffic* traffic = nullptr;  // of the gateway, for metrics
  bool secure = false;               // it came over TLS

  Client& client() const { return session->client; }
};
using Handler = Task<HttpResponse> (*)(Call);

inline constexpr size_t kJsonBytesMax = 64 * 1024;  // of a request

template <Fielded T>
HttpResponse json_response(const T& view, int status = 200) {
  HttpResponse response;
  response.status = status;
  response.headers = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}};
  response.body = to_json(view) + "\n";
  return response;
}
HttpResponse error_response(const Error& error);
int status_of(Code code);

// The body of a request as a T. `too_large` beyond kJsonBytesMax.
Task<Result<std::string>> json_body(Call call);
template <Fielded T>
Task<Result<T>> body_as(Call call) {
  DFS_AWAIT_VALUE(const std::string text, json_body(std::move(call)));
  co_return from_json<T>(text);
}

// Locks that others hold are waited for as long as a person would.
LockOptions lock_options();

// What `?at=` says: a log entry, a time as "…ms" of Unix time, or "snapshot:NAME"; now when it is
// not there.
Result<Moment> moment_of(const HttpRequest& request);
// A number in the query, within the limits.
Result<uint64_t> number_of(const HttpRequest& request, std::string_view name, uint64_t otherwise,
                           uint64_t max);

// sessions
Task<HttpResponse> log_in(Call call);
Task<HttpResponse> show_session(Call call);
Task<HttpResponse> change_password(Call call);
Task<HttpResponse> log_out(Call call);
Task<HttpResponse> sign_up(Call call);

// names
Task<HttpResponse> stat_entry(Call call);
Task<HttpResponse> list_directory(Call call);
Task<HttpResponse> find_entries(Call call);
Task<HttpResponse> make_directory(Call call);
Task<HttpResponse> move_entry(Call call);
Task<HttpResponse> copy_entry(Call call);
Task<HttpResponse> remove_entry(Call call);

// content
Task<HttpResponse> get_file(Call call);
Task<HttpResponse> put_file(Call call);
Task<HttpResponse> show_blocks(Call call);
Task<HttpResponse> share_entry(Call call);
Task<HttpResponse> get_shared(Call call);

// the past
Task<HttpResponse> show_history(Call call);
Task<HttpResponse> restore_entry(Call call);
Task<HttpResponse> follow_events(Call call);

// the cluster
Task<HttpResponse> show_cluster(Call call);
Task<HttpResponse> list_nodes(Call call);
Task<HttpResponse> list_heads(Call call);
Task<HttpResponse> list_tasks(Call call);
Task<HttpResponse> list_locks(Call call);
Task<HttpResponse> list_agents(Call call);
Task<HttpResponse> list_users(Call call);
Task<HttpResponse> create_node(Call call);
Task<HttpResponse> drain_node(Call call);
Task<HttpResponse> undrain_node(Call call);
Task<HttpResponse> remove_node(Call call);
Task<HttpResponse> control_task(Call call);

// for other programs
Task<HttpResponse> describe_interface(Call call);
Task<HttpResponse> show_metrics(Call call);
Task<HttpResponse> show_alive(Call call);
Task<HttpResponse> show_ready(Call call);

}  // namespace dfs::gateway
