// The versions in a bucket: their list, their content, their end, and what rules would delete.
#include <array>

#include "actors/client/expiry_preview.h"
#include "actors/client/trees/remove.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/bucket_door.h"
#include "actors/gateway/rest/team_views.h"
#include "actors/gateway/s3/at_once.h"
#include "actors/gateway/s3/formats/lifecycle.h"
#include "messages/encoding/hex.h"
#include "messages/encoding/sparse.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr uint32_t kEmptiedAtOnce = 250;
constexpr uint64_t kUsualJudged = 10'000;
constexpr uint64_t kJudgedMax = 100'000;

ObjectView object_view(const KeyEntry& entry, bool is_upload = false) {
  const char* kind = entry.latest ? "object" : "version";
  if (entry.kind == KeyKind::marker) kind = "marker";
  if (entry.kind == KeyKind::prefix) kind = "prefix";
  if (is_upload) kind = "upload";
  return {entry.key, kind, entry.version, entry.latest, entry.size, entry.modified_ms};
}

// The form "bytes:/KEY" can name each key.
Result<std::string> key_in_query(const Call& call, const char* parameter) {
  DFS_VALUE(const std::string key, path_of_text(call.request->parameter(parameter)));
  return s3::without_slashes(key);
}

Result<s3::OwnerOrder> order_for_version(const Call& call, const char* method) {
  s3::OwnerOrder order{.method = method, .version = call.request->parameter("version")};
  DFS_VALUE(order.key, key_in_query(call, "key"));
  if (order.key.empty() || order.version.empty()) {
    return Error{Code::invalid, "?key= or ?version= is missing"};
  }
  return order;
}

// `after` is a key in hex, a dot, and a version in hex.
Result<ListKeys> versions_after(const Call& call, const s3::OwnerDoor& door) {
  const std::string after = call.request->parameter("after");
  const std::optional<std::string> from = from_hex(cut_at(after, '.').first);
  const std::optional<std::string> version = from_hex(cut_at(after, '.').second);
  if (!from || !version) return Error{Code::invalid, "?after= is not the `next` of an answer"};
  return ListKeys{door.path(), Listed::versions, "", "", *from, *version};
}

s3::Reply ask_for_versions(ListKeys request, KeyList* page, s3::Call& call) {
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(*page, call.ask(request));
  co_return HttpResponse();
}

Task<Result<KeyList>> page_of_versions(const s3::OwnerDoor& door, ListKeys request) {
  KeyList page;
  s3::OwnerOrder order{"GET", "versions"};
  order.query = {{"prefix", request.prefix}, {"max-keys", std::to_string(request.limit)}};
  if (!request.delimiter.empty()) order.query["delimiter"] = request.delimiter;
  const s3::OwnerDoor::Flow flow = std::bind_front(ask_for_versions, request, &page);
  DFS_AWAIT_OK(door.perform(order, flow));
  co_return page;
}

Task<Result<void>> delete_listed(const s3::OwnerDoor& door, KeyEntry entry) {
  const s3::OwnerOrder order{"DELETE", "", "", entry.key, entry.version};
  DFS_AWAIT_OK(door.perform(order));
  co_return Result<void>();
}

// No key is left, but directories and symbolic links may be.
Task<Result<void>> remove_what_is_no_key(Call call, std::string bucket) {
  for (ListReply page{{}, true}; page.more;) {
    const List request{bucket, page.entries.empty() ? "" : page.entries.back().name};
    DFS_AWAIT_VALUE(page, call.client().list(request));
    for (const ListEntry& entry : page.entries) {
      if (entry.name == kUploadsDirectory) continue;
      const Remove removal{join_path(bucket, entry.name), true};
      DFS_AWAIT_OK(trees::remove(call.client(), removal, call.lock));
    }
  }
  co_return Result<void>();
}

s3::Reply answer_with_preview(uint32_t days, uint64_t judged_max, s3::Call& call) {
  Lifecycle lifecycle = call.rules->lifecycle;
  if (call.request.body->size() > 0) {
    DFS_AWAIT_VALUE(const s3::Element wanted,
                    call.read_xml("LifecycleConfiguration BucketLifecycleConfiguration"));
    DFS_CO_VALUE(lifecycle, s3::lifecycle_in(wanted));
  }
  const PreviewExpiry request{call.name.bucket, {sparse_bytes_of(lifecycle)}, days};
  DFS_AWAIT_VALUE(const DueSummary due, summarize_expiry(call.client(), request, judged_max));
  DueView view{{}, due.count, due.bytes, due.judged, due.complete, due.trouble};
  for (const DueEntry& each : due.first) {
    view.entries.push_back(object_view(each.entry, each.is_upload));
  }
  co_return json_response(view);
}

}  // namespace

Answered list_bucket_versions(Call call) {
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_CO_VALUE(ListKeys request, versions_after(call, door));
  DFS_CO_VALUE(request.prefix, key_in_query(call, "prefix"));
  DFS_CO_VALUE(const uint64_t limit,
               number_of(*call.request, "limit", kListEntriesMax, kListEntriesMax));
  request.limit = static_cast<uint32_t>(limit);
  if (!call.request->flag("recursive")) request.delimiter = "/";
  DFS_AWAIT_VALUE(const KeyList page, page_of_versions(door, request));
  ObjectsView view;
  for (const KeyEntry& entry : page.entries) view.entries.push_back(object_view(entry));
  if (page.more) view.next = to_hex(page.from) + "." + to_hex(page.after_version);
  co_return json_response(view);
}

// No stored header passes, because the content must not run on the site of the console.
Answered get_bucket_version(Call call) {
  DFS_CO_VALUE(const s3::OwnerOrder order, order_for_version(call, "GET"));
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_AWAIT_VALUE(HttpResponse response, door.perform(order));
  response.headers = {{"Content-Type", "application/octet-stream"},
                      {"Content-Disposition", disposition("attachment", name_in("/" + order.key))},
                      {"Content-Security-Policy", "sandbox"},
                      {"Cache-Control", "no-store"}};
  co_return response;
}

Answered restore_bucket_version(Call call) {
  DFS_CO_VALUE(s3::OwnerOrder order, order_for_version(call, "PUT"));
  order.headers["x-amz-copy-source"] = encoded_path("/" + call.name + "/" + order.key) +
                                       "?versionId=" + encoded(std::exchange(order.version, ""));
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_AWAIT_OK(door.perform(order));
  co_return HttpResponse{204};
}

Answered delete_bucket_version(Call call) {
  DFS_CO_VALUE(s3::OwnerOrder order, order_for_version(call, "DELETE"));
  if (call.request->flag("bypass_governance")) {
    order.headers["x-amz-bypass-governance-retention"] = "true";
  }
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_AWAIT_OK(door.perform(order));
  co_return HttpResponse{204};
}

// The next request begins with all versions of a key again, because those before it are gone.
Answered empty_bucket(Call call) {
  const s3::OwnerDoor door = door_to_bucket(call);
  DFS_CO_VALUE(ListKeys request, versions_after(call, door));
  request.limit = kEmptiedAtOnce;
  DFS_AWAIT_VALUE(const KeyList page, page_of_versions(door, request));
  // The markers go last. Else a deleted object would come back if a lock keeps its version.
  std::array<std::vector<KeyEntry>, 2> rounds;
  for (const KeyEntry& entry : page.entries) {
    rounds[entry.kind == KeyKind::marker ? 1 : 0].push_back(entry);
  }
  for (const std::vector<KeyEntry>& round : rounds) {
    const s3::NumberedStep step = [&](size_t i) { return delete_listed(door, round[i]); };
    DFS_AWAIT_OK(s3::each_at_once(call.session->bus, round.size(), step));
  }
  // Only a page with the whole bucket proves that each key has passed the checks of S3. After any
  // other last page, it begins again.
  const bool is_whole = !page.more && request.from.empty() && request.after_version.empty();
  if (is_whole) DFS_AWAIT_OK(remove_what_is_no_key(call, door.path()));
  const std::string next = is_whole ? "" : to_hex(page.more ? page.from : "") + ".";
  co_return json_response(EmptiedView{page.entries.size(), next});
}

Answered preview_lifecycle(Call call) {
  DFS_CO_VALUE(const uint64_t days, number_of(*call.request, "days", 0, kPreviewDaysMax));
  DFS_CO_VALUE(const uint64_t limit, number_of(*call.request, "limit", kUsualJudged, kJudgedMax));
  s3::OwnerOrder order{"GET", "versions"};
  DFS_AWAIT_VALUE(order.body, small_body(call, kBucketDocumentBytesMax));
  const s3::OwnerDoor door = door_to_bucket(call);
  const s3::OwnerDoor::Flow flow =
      std::bind_front(answer_with_preview, static_cast<uint32_t>(days), limit);
  co_return DFS_AWAIT(door.perform(std::move(order), flow));
}

}  // namespace dfs::gateway
