// The policy of a bucket, and its rules for lifecycle, CORS and events, in the formats of S3.
#include "actors/gateway/rest/bucket_door.h"
#include "messages/encoding/crc32c.h"
#include "messages/reasons.h"

namespace dfs::gateway {

namespace {

// It is a part of the lifecycle, although S3 has it in a header.
constexpr const char* kMinimumSizeHeader = "x-amz-transition-default-minimum-object-size";

Result<std::string> subresource_in(const Call& call) {
  const std::string name = call.path.substr(1);
  if (name == "events") return std::string("notification");
  if (is_among(name, "policy lifecycle cors")) return name;
  return Error{Code::not_found, "a bucket has the documents policy, lifecycle, cors and events"};
}

// A missing document is empty, so it has an entity tag too.
Answered present_document(const s3::OwnerDoor& door, std::string subresource) {
  const s3::OwnerOrder order{"GET", std::move(subresource)};
  Result<HttpResponse> found = DFS_AWAIT(door.perform(order));
  if (found.code() == Code::not_found && found.error().cause.contains("s3")) {
    found = HttpResponse{200, {{"Content-Type", "text/plain"}}};
  }
  if (!found) co_return found;
  found->headers.emplace_back("ETag", s3::in_quotes(std::to_string(crc32c(found->body))));
  found->headers.emplace_back("Cache-Control", "no-store");
  co_return found;
}

HttpResponse changed_meanwhile() {
  HttpResponse refusal = error_response(
      {Code::conflict, "somebody has changed this setting meanwhile; load it again"});
  refusal.status = 412;
  return refusal;
}

Answered replace_document(Call call, s3::OwnerOrder order) {
  const s3::OwnerDoor door = door_to_bucket(call);
  const std::string expected = call.request->header("if-match");
  const bool has_condition = !expected.empty() && expected != "*";
  if (has_condition) {
    // This look comes first. So the heads refuse each change that the entity tag does not cover.
    DFS_AWAIT_VALUE(BucketView bucket, door.describe());
    order.expected = std::move(bucket.documents);
  }
  DFS_AWAIT_VALUE(HttpResponse before, present_document(door, order.subresource));
  if (has_condition && !expected.contains(*before.header("ETag"))) co_return changed_meanwhile();
  if (const std::string* kept = before.header(kMinimumSizeHeader)) {
    order.headers[kMinimumSizeHeader] = *kept;
  }
  const Result<HttpResponse> done = DFS_AWAIT(door.perform(order));
  if (!done && done.error().has_reason(reason::kCondition)) co_return changed_meanwhile();
  if (!done) co_return done.error();
  co_return HttpResponse{204};
}

}  // namespace

Answered show_bucket_document(Call call) {
  DFS_CO_VALUE(const std::string subresource, subresource_in(call));
  const s3::OwnerDoor door = door_to_bucket(call);
  co_return DFS_AWAIT(present_document(door, subresource));
}

Answered store_bucket_document(Call call) {
  s3::OwnerOrder order{"PUT"};
  DFS_CO_VALUE(order.subresource, subresource_in(call));
  DFS_AWAIT_VALUE(order.body, small_body(call, kBucketDocumentBytesMax));
  co_return DFS_AWAIT(replace_document(call, std::move(order)));
}

Answered remove_bucket_document(Call call) {
  s3::OwnerOrder order{"DELETE"};
  DFS_CO_VALUE(order.subresource, subresource_in(call));
  if (order.subresource == "notification") {
    order.method = "PUT";
    order.body = "<NotificationConfiguration/>";
  }
  co_return DFS_AWAIT(replace_document(call, std::move(order)));
}

}  // namespace dfs::gateway
