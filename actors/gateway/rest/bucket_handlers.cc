// The buckets of S3: their list, their beginning and end, and their plain settings.
#include "actors/client/list_buckets.h"
#include "actors/gateway/rest/bucket_door.h"
#include "actors/gateway/rest/strict_body.h"
#include "actors/gateway/rest/team_views.h"
#include "actors/gateway/rest/views.h"
#include "messages/doors/bucket_owners.h"

namespace dfs::gateway {

namespace {

Answered answer_with_bucket(Call call, int status) {
  constexpr const char* kVersionings[] = {"off", "enabled", "suspended"};
  constexpr const char* kModes[] = {"none", "governance", "compliance"};
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_AWAIT_VALUE(const BucketView bucket, door.describe());
  const ListQuotas request{door.path(), {}};
  DFS_AWAIT_VALUE(const QuotaList quotas, call.client().quotas(request));
  const BucketSettings& settings = bucket.settings;
  const s3::Settings& gateway = call.s3->settings();
  const bool by_default = bucket.documents.contains(document::kEncryption);
  const BucketDetails view{
      .path = door.path(),
      .uid = bucket.uid,
      .versioning = kVersionings[static_cast<size_t>(settings.versioning) % 3],
      .lock = settings.object_lock ? kModes[static_cast<size_t>(settings.mode) % 3] : "off",
      .days = settings.days,
      .years = settings.years,
      .encryption = by_default         ? "on"
                    : bucket.encrypted ? "pool"
                                       : "off",
      .publicity = bucket.publicity.empty() ? "no" : bucket.publicity,
      .may_be_public = gateway.may_be_public,
      .quotas = quotas.quotas,
      .webhooks = {gateway.targets.begin(), gateway.targets.end()},
      .s3 = s3_address_of(call)};
  co_return json_response(view, status);
}

s3::OwnerOrder order_for_versioning(bool enabled) {
  s3::Xml xml("VersioningConfiguration");
  return {"PUT", "versioning", xml.add("Status", enabled ? "Enabled" : "Suspended").finish()};
}

s3::OwnerOrder order_for_lock(const BucketOrder& order) {
  s3::Xml xml("ObjectLockConfiguration");
  xml.add("ObjectLockEnabled", "Enabled");
  if (order.lock != "none") {
    xml.open("Rule").open("DefaultRetention");
    xml.add("Mode", order.lock == "compliance" ? "COMPLIANCE" : "GOVERNANCE");
    if (order.days != 0) xml.add("Days", order.days);
    if (order.years != 0) xml.add("Years", order.years);
  }
  return {"PUT", "object-lock", xml.finish()};
}

s3::OwnerOrder order_for_encryption(bool on) {
  if (!on) return {"DELETE", "encryption"};
  s3::Xml xml("ServerSideEncryptionConfiguration");
  xml.open("Rule").open("ApplyServerSideEncryptionByDefault").add("SSEAlgorithm", "AES256");
  return {"PUT", "encryption", xml.finish()};
}

}  // namespace

Answered add_bucket(Call call) {
  DFS_AWAIT_VALUE(const NewBucketOrder order, strict_body_as<NewBucketOrder>(call));
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_AWAIT_OK(door.create(order.object_lock));
  const s3::OwnerOrder versioning = order_for_versioning(true);
  if (order.versioning && !order.object_lock) {
    const Result<HttpResponse> kept = DFS_AWAIT(door.perform(versioning));
    if (!kept)
      co_return Error{kept.code(),
                      "the bucket exists now, but without versioning: " + kept.error().text};
  }
  co_return DFS_AWAIT(answer_with_bucket(call, 201));
}

Answered show_bucket(Call call) {
  return answer_with_bucket(std::move(call), 200);
}

Answered configure_bucket(Call call) {
  DFS_AWAIT_VALUE(const BucketOrder order, strict_body_as<BucketOrder>(call, "bytes files"));
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_AWAIT_OK(door.describe());
  const SetBucketQuota quota{door.path(), order.bytes, order.files};
  if (const char* why = quota.invalid()) co_return Error{Code::invalid, why};
  std::vector<s3::OwnerOrder> steps;
  if (!order.versioning.empty())
    steps.push_back(order_for_versioning(order.versioning == "enabled"));
  if (!order.lock.empty()) steps.push_back(order_for_lock(order));
  if (!order.encryption.empty()) steps.push_back(order_for_encryption(order.encryption == "on"));
  for (const s3::OwnerOrder& step : steps) DFS_AWAIT_OK(door.perform(step));
  if (order.set_quota) DFS_AWAIT_OK(ask_monitor(call.client(), quota));
  co_return DFS_AWAIT(answer_with_bucket(call, 200));
}

Answered drop_bucket(Call call) {
  const s3::OwnerDoor door = door_to_bucket(call);
  const s3::OwnerOrder order{"DELETE"};
  co_return DFS_AWAIT(door.perform(order));
}

Answered show_buckets(Call call) {
  const HttpRequest& request = *call.request;
  DFS_CO_VALUE(const uint64_t limit, number_of(request, "limit", kListEntriesMax, kListEntriesMax));
  if (limit == 0) co_return Error{Code::invalid, "limit is at least 1"};
  BucketQuery query{call.buckets_root, request.parameter("prefix"), request.parameter("after"),
                    limit};
  if (call.request->flag("own")) query.owner = call.session->uid;
  DFS_AWAIT_VALUE(const ListReply page, list_buckets(call.client(), query));
  BucketsView view{query.root, {}, page.more ? page.entries.back().name : ""};
  DFS_AWAIT_VALUE(const auto facts, facts_for_listing(call.client(), query.root, page.entries));
  for (size_t i = 0; i < facts.size(); ++i) {
    const ListEntry& entry = page.entries[i];
    view.buckets.push_back(
        {entry.name, entry.info.uid, entry.info.created_ms, facts[i].publicity, "", facts[i].use});
  }
  OwnerNames names = call.session->owner_names();
  for (const ListedBucket& entry : view.buckets) names.want_user(entry.uid);
  DFS_AWAIT(names.learn());
  for (ListedBucket& entry : view.buckets) entry.owner = names.user(entry.uid);
  co_return json_response(view);
}

}  // namespace dfs::gateway
