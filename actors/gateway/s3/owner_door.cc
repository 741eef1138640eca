#include "actors/gateway/s3/owner_door.h"

#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/operations.h"
#include "messages/doors/rights.h"

namespace dfs::gateway::s3 {

namespace {

Error with_code_of_cluster(Error error) {
  const auto name = error.cause.find("s3");
  if (name == error.cause.end()) return error;
  const int status = error_status(name->second);
  if (status == 403) error.code = Code::denied;
  if (status == 404) error.code = Code::not_found;
  if (status == 409) error.code = Code::conflict;
  return error;
}

HttpRequest request_of_owner(const HttpRequest& origin, OwnerOrder order) {
  HttpRequest request;
  request.method = std::move(order.method);
  request.source = origin.source;
  request.secure = origin.secure;
  request.headers = std::move(order.headers);
  request.query = std::move(order.query);
  for (const char* name : {"referer", "user-agent"}) request.headers[name] = origin.header(name);
  if (!order.subresource.empty()) request.query[order.subresource] = "";
  if (!order.version.empty()) request.query["versionId"] = order.version;
  request.body = std::make_shared<RequestBody>(order.body.size());
  request.body->take(order.body);
  request.body->end();
  return request;
}

Task<Result<std::vector<uint32_t>>> groups_of_asker(std::shared_ptr<Session> asker) {
  const ListUsers request{"", 1, asker->user};
  DFS_AWAIT_VALUE(const UserList own, ask_monitor(asker->client, request));
  if (own.users.empty()) co_return Error{Code::denied, "the heads do not know this user"};
  std::vector<uint32_t> gids = own.users.front().groups;
  gids.push_back(own.users.front().gid);
  co_return gids;
}

}  // namespace

std::string OwnerDoor::path() const {
  const std::string& root = front_.settings().root;
  return (root == "/" ? "" : root) + "/" + bucket_;
}

// The gateway does not verify a ticket. It believes the session only after the heads have answered.
Task<Result<BucketView>> OwnerDoor::describe() const {
  if (const char* why = bad_bucket(bucket_)) co_return Error{Code::bad_name, why};
  const GetBucket request{path()};
  DFS_AWAIT_VALUE(BucketView view, ask_monitor(asker_->client, request));
  const bool owns = asker_->user.empty() || asker_->admin || asker_->uid == view.uid;
  if (owns && (asker_->below.empty() || is_within(path(), asker_->below))) co_return view;
  co_return Error{Code::denied, "this is only for the owner of the bucket " + bucket_};
}

Task<Result<void>> OwnerDoor::create(bool object_lock) const {
  const Result<BucketView> known = DFS_AWAIT(describe());
  if (known) co_return Error{Code::exists, "the bucket " + bucket_ + " exists already"};
  if (known.code() != Code::not_found && known.code() != Code::denied) co_return known.error();
  OwnerOrder order{"PUT"};
  if (object_lock) order.headers["x-amz-bucket-object-lock-enabled"] = "true";
  const Flow usual;
  const Result<HttpResponse> made = DFS_AWAIT(carry_out(order, no_rules(), usual));
  if (!made) co_return with_code_of_cluster(made.error());
  co_return Result<void>();
}

Reply OwnerDoor::perform(OwnerOrder order, Flow flow) const {
  DFS_AWAIT_OK(front_.await_settings());
  DFS_AWAIT_VALUE(const BucketView view, describe());
  const SharedRules rules = front_.buckets().read(path(), {view.uid, view.documents});
  Result<HttpResponse> response = DFS_AWAIT(carry_out(std::move(order), rules, std::move(flow)));
  if (!response) co_return with_code_of_cluster(response.error());
  co_return response;
}

Reply OwnerDoor::carry_out(OwnerOrder order, SharedRules rules, Flow flow) const {
  const std::string key = order.key;
  std::optional<BucketDocuments> expected = std::exchange(order.expected, std::nullopt);
  HttpRequest request = request_of_owner(*origin_, std::move(order));
  Call call = front_.call_for(request);
  call.by_owner_door = true;
  call.expected = std::move(expected);
  call.signer = {asker_, {}, false, asker_->below, asker_->read_only};
  call.rules = std::move(rules);
  call.bucket = bucket_;
  DFS_CO_VALUE(call.name, call.key_name(bucket_, key));
  call.name.version = request.parameter("versionId");
  const char* const why = key.empty() ? nullptr : call.name.invalid();
  if (why != nullptr) co_return Error{Code::invalid, why};
  call.operation = find_operation(request, key.empty() ? Target::bucket : Target::object);
  DFS_ASSERT(call.operation != nullptr);
  if (call.rules->names_groups() && !asker_->user.empty()) {
    DFS_AWAIT_VALUE(call.signer.gids, groups_of_asker(asker_));
  }
  const Operation& operation = *call.operation;
  if (operation.action != kByFlow) {
    const std::string action(operation.action == kOwnName ? operation.name : operation.action);
    DFS_AWAIT_OK(authorize(call, action));
  }
  if (!flow) flow = operation.answer;
  co_return DFS_AWAIT(flow(call));
}

}  // namespace dfs::gateway::s3
