// The operations of the REST interface, one flow each, and what they have in common.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/gateway/common/file_content.h"
#include "actors/gateway/common/sessions.h"
#include "actors/gateway/common/transfer_memory.h"
#include "actors/gateway/http/http.h"
#include "actors/gateway/rest/json.h"

namespace dfs::gateway {

// Locks that others hold are waited for as long as a person would.
LockOptions lock_options();

// Of one request. Handlers take it by value, so that all of it lives as long as they do.
struct Call {
  std::shared_ptr<HttpRequest> request;
  std::shared_ptr<Session> session;
  std::string path;  // what the request's path has in place of {path}
  std::string name;  // and in place of any other word in braces
  LockOptions lock = lock_options();
  Sessions* sessions = nullptr;
  TransferMemory* uploads = nullptr;
  Downloads* downloads = nullptr;                          // under way
  std::function<Task<std::string>(Client&)> read_metrics;  // as far as that client may see them
  bool secure = false;                                     // it came over TLS
  bool visitor = false;                                    // it came by a shared link

  Client& client() const { return session->client; }
};
using Handler = Task<HttpResponse> (*)(Call);

// Of the name of a file that is not complete yet.
inline constexpr std::string_view kPartialSuffix = ".zdfs-part";
// "/a/film.mkv.1f2e….zdfs-part": beside `path`, and within the limit of a name.
std::string partial_path(const std::string& path, const std::string& id);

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

// The body of a request, as bytes or as a T. `too_large` beyond the limit.
Task<Result<std::string>> small_body(Call call, size_t bytes_max = kJsonBytesMax);
template <Fielded T>
Task<Result<T>> body_as(Call call) {
  DFS_AWAIT_VALUE(const std::string text, small_body(std::move(call)));
  co_return from_json<T>(text);
}

template <Fielded T>
HttpResponse answer_of(const Result<T>& reply, int status = 200) {
  return reply ? json_response(*reply, status) : error_response(reply.error());
}
inline HttpResponse answer_of(Result<HttpResponse> response) {
  return response ? std::move(*response) : error_response(response.error());
}

// Makes the directories above the path, if the request has `?parents=1`.
Task<Result<void>> make_parents(Call call);

// What `?at=` says: a log entry, a time as "…ms" of Unix time, or "snapshot:NAME"; now when it is
// not there.
Result<Moment> moment_of(const HttpRequest& request);
// A whole number in decimal. The error calls it `what`.
Result<uint64_t> number_in(const std::string& text, std::string_view what, uint64_t max);
// A number in the query, within the limits.
Result<uint64_t> number_of(const HttpRequest& request, std::string_view name, uint64_t otherwise,
                           uint64_t max);

// sessions
Task<HttpResponse> log_in(Call call);
Task<HttpResponse> show_session(Call call);
Task<HttpResponse> change_password(Call call);
Task<HttpResponse> log_out(Call call);
Task<HttpResponse> sign_up(Call call);
Task<HttpResponse> show_welcome(Call call);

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
Task<HttpResponse> get_zip(Call call);

// uploads that can be continued
Task<HttpResponse> describe_uploads(Call call);
Task<HttpResponse> begin_upload(Call call);
Task<HttpResponse> show_upload(Call call);
Task<HttpResponse> continue_upload(Call call);
Task<HttpResponse> cancel_upload(Call call);

// sharing: with users, by a link, and by a link that is a ticket
Task<HttpResponse> show_access(Call call);
Task<HttpResponse> change_access(Call call);
Task<HttpResponse> make_link(Call call);
Task<HttpResponse> list_links(Call call);
Task<HttpResponse> end_link(Call call);
Task<HttpResponse> visit_link(Call call);
Task<HttpResponse> list_in_link(Call call);
Task<HttpResponse> get_file_in_link(Call call);
Task<HttpResponse> get_zip_in_link(Call call);
Task<HttpResponse> share_entry(Call call);
Task<HttpResponse> get_shared(Call call);

// the past
Task<HttpResponse> show_history(Call call);
Task<HttpResponse> restore_entry(Call call);
Task<HttpResponse> list_trash(Call call);
Task<HttpResponse> forget_entry(Call call);
Task<HttpResponse> follow_events(Call call);

// the cluster
Task<HttpResponse> show_cluster(Call call);
Task<HttpResponse> list_nodes(Call call);
Task<HttpResponse> list_heads(Call call);
Task<HttpResponse> list_tasks(Call call);
Task<HttpResponse> list_locks(Call call);
Task<HttpResponse> list_agents(Call call);
Task<HttpResponse> create_node(Call call);
Task<HttpResponse> drain_node(Call call);
Task<HttpResponse> undrain_node(Call call);
Task<HttpResponse> remove_node(Call call);
Task<HttpResponse> control_task(Call call);
Task<HttpResponse> change_pool(Call call);
Task<HttpResponse> break_lock(Call call);

// users and their quotas
Task<HttpResponse> list_users(Call call);
Task<HttpResponse> name_users(Call call);
Task<HttpResponse> add_user(Call call);
Task<HttpResponse> change_user(Call call);
Task<HttpResponse> remove_user(Call call);
Task<HttpResponse> set_sign_up(Call call);
Task<HttpResponse> list_quotas(Call call);
Task<HttpResponse> set_quota(Call call);

// for other programs
Task<HttpResponse> describe_interface(Call call);
Task<HttpResponse> show_metrics(Call call);
Task<HttpResponse> show_alive(Call call);
Task<HttpResponse> show_ready(Call call);

}  // namespace dfs::gateway
