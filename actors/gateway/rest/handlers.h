// The operations of the REST interface, one flow each, and what they have in common.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/client/paths.h"
#include "actors/gateway/common/file_content.h"
#include "actors/gateway/common/heads_link.h"
#include "actors/gateway/common/sessions.h"
#include "actors/gateway/common/transfer_memory.h"
#include "actors/gateway/http/http.h"
#include "actors/gateway/rest/client_settings.h"
#include "actors/gateway/rest/json.h"

namespace dfs::gateway {

namespace s3 {
class Front;
}  // namespace s3
class FsckRun;

// Locks that others hold are waited for as long as a person would.
LockOptions lock_options();

// Of one request. Handlers take it by value, so that all of it lives as long as they do.
struct Call {
  std::shared_ptr<HttpRequest> request;
  std::shared_ptr<Session> session;
  std::string path;  // what the request's path has in place of {path}
  std::string name;  // and in place of any other word in braces
  std::string buckets_root;
  LockOptions lock = lock_options();
  Sessions* sessions = nullptr;
  HeadsLink* heads = nullptr;
  FsckRun* fsck = nullptr;
  s3::Front* s3 = nullptr;
  const Listening* listening = nullptr;
  TransferMemory* uploads = nullptr;
  Downloads* downloads = nullptr;                          // under way
  std::function<Task<std::string>(Client&)> read_metrics;  // as far as that client may see them
  bool secure = false;                                     // it came over TLS
  bool visitor = false;                                    // it came by a shared link

  Client& client() const { return client_of(*session); }
  Client& guest() const { return client_of(*sessions->guest()); }  // it shows no ticket
  Client& client_of(Session& asking) const {
    asking.bus.speak_for(request->source);
    return asking.client;
  }
};
// A handler returns its errors. The front turns them into responses.
using Answered = Task<Result<HttpResponse>>;
using Handler = Answered (*)(Call);

inline constexpr size_t kJsonBytesMax = 64 * 1024;  // of a request

template <Fielded T>
HttpResponse json_response(const T& view, int status = 200) {
  HttpResponse response;
  response.status = status;
  response.headers = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}};
  response.body = to_json(view) + "\n";
  return response;
}
// The same for a reply that may be an error.
template <Fielded T>
Result<HttpResponse> answer_of(const Result<T>& reply) {
  if (!reply) return reply.error();
  return json_response(*reply);
}

// The status, the JSON and the headers of an error. A handler calls it only to change one of them.
HttpResponse error_response(const Error& error);
inline HttpResponse response_of(Result<HttpResponse> answer) {
  return answer ? std::move(*answer) : error_response(answer.error());
}

// The body of a request, as bytes or as a T. `too_large` beyond the limit.
Task<Result<std::string>> small_body(Call call, size_t bytes_max = kJsonBytesMax);
template <Fielded T>
Task<Result<T>> body_as(Call call) {
  DFS_AWAIT_VALUE(const std::string text, small_body(std::move(call)));
  co_return from_json<T>(text);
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

// For work whose rights the heads do not judge. They tell the status only to an administrator of
// the whole cluster. A token that only reads may send only GET and HEAD.
Task<Result<ClusterStatus>> admit_administrator(Call call);

S3Address s3_address_of(const Call& call);

// sessions
Answered log_in(Call call);
Answered show_session(Call call);
Answered change_password(Call call);
Answered log_out(Call call);
Answered sign_up(Call call);
Answered show_welcome(Call call);
Answered begin_oidc(Call call);
Answered finish_oidc(Call call);

// names
Answered stat_entry(Call call);
Answered list_directory(Call call);
Answered find_entries(Call call);
Answered make_directory(Call call);
Answered move_entry(Call call);
Answered copy_entry(Call call);
Answered remove_entry(Call call);

// content
Answered get_file(Call call);
Answered put_file(Call call);
Answered show_blocks(Call call);
Answered get_zip(Call call);

// uploads that can be continued
Answered describe_uploads(Call call);
Answered begin_upload(Call call);
Answered show_upload(Call call);
Answered continue_upload(Call call);
Answered cancel_upload(Call call);

// sharing: with users, by a link, and by a link that is a ticket
Answered show_access(Call call);
Answered change_access(Call call);
Answered list_shared_with_me(Call call);
Answered make_link(Call call);
Answered list_links(Call call);
Answered end_link(Call call);
Answered visit_link(Call call);
Answered list_in_link(Call call);
Answered get_file_in_link(Call call);
Answered get_zip_in_link(Call call);
Answered share_entry(Call call);
Answered get_shared(Call call);

// one's own keys and tokens
Answered list_own_keys(Call call);
Answered make_own_key(Call call);
Answered end_own_key(Call call);

// buckets, for their owners
Answered add_bucket(Call call);
Answered show_bucket(Call call);
Answered configure_bucket(Call call);
Answered drop_bucket(Call call);
Answered empty_bucket(Call call);
Answered show_bucket_document(Call call);
Answered store_bucket_document(Call call);
Answered remove_bucket_document(Call call);
Answered preview_lifecycle(Call call);
Answered list_bucket_versions(Call call);
Answered get_bucket_version(Call call);
Answered restore_bucket_version(Call call);
Answered delete_bucket_version(Call call);

// the past
Answered list_folder_snapshots(Call call);
Answered make_folder_snapshot(Call call);
Answered delete_folder_snapshot(Call call);
Answered list_folder_schedules(Call call);
Answered set_folder_schedule(Call call);
Answered show_history(Call call);
Answered restore_entry(Call call);
Answered list_trash(Call call);
Answered forget_entry(Call call);
Answered follow_events(Call call);
Answered list_activity(Call call);

// the cluster
Answered show_cluster(Call call);
Answered list_nodes(Call call);
Answered list_heads(Call call);
Answered list_tasks(Call call);
Answered list_locks(Call call);
Answered show_buckets(Call call);
Answered list_agents(Call call);
Answered create_node(Call call);
Answered drain_node(Call call);
Answered undrain_node(Call call);
Answered remove_node(Call call);
Answered control_task(Call call);
Answered change_pool(Call call);
Answered break_lock(Call call);

// its administration
Answered make_invitation(Call call);
Answered maintain_node(Call call);
Answered list_disks(Call call);
Answered control_disk(Call call);
Answered remove_head(Call call);
Answered list_pool_choices(Call call);
Answered create_pool(Call call);
Answered retire_pool(Call call);
Answered show_placement(Call call);
Answered change_placement(Call call);
Answered list_moves(Call call);
Answered import_users(Call call);
Answered show_settings(Call call);
Answered store_settings(Call call);
Answered test_log_ins(Call call);
Answered download_cluster_keys(Call call);
Answered check_cluster_keys(Call call);
Answered download_backup(Call call);

// its health, its checks and its use
Answered show_health(Call call);
Answered mute_finding(Call call);
Answered show_troubled_files(Call call);
Answered accept_lost_files(Call call);
Answered test_health_webhook(Call call);
Answered show_fsck(Call call);
Answered start_fsck(Call call);
Answered stop_fsck(Call call);
Answered show_scrub(Call call);
Answered control_scrub(Call call);
Answered list_jobs(Call call);
Answered show_pool_usage(Call call);
Answered show_user_usage(Call call);

// restore_handlers.cc
Answered list_vault_files(Call call);
Answered begin_vault_restore(Call call);
Answered list_vault_restores(Call call);
Answered cancel_vault_restore(Call call);

// vault_handlers.cc
Answered download_vault_kit(Call call);
Answered put_vault(Call call);
Answered resume_own_vault(Call call);
Answered delete_vault(Call call);
Answered show_trends(Call call);
Answered run_doctor(Call call);
Answered show_audit(Call call);

// users and their quotas
Answered list_users(Call call);
Answered name_users(Call call);
Answered add_user(Call call);
Answered change_user(Call call);
Answered remove_user(Call call);
Answered list_groups(Call call);
Answered add_group(Call call);
Answered change_group(Call call);
Answered remove_group(Call call);
Answered set_sign_up(Call call);
Answered list_quotas(Call call);
Answered set_quota(Call call);

// for other programs
Answered describe_interface(Call call);
Answered show_metrics(Call call);
Answered show_alive(Call call);
Answered show_ready(Call call);
Answered show_settled(Call call);

}  // namespace dfs::gateway
