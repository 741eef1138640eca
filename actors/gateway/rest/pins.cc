#include "actors/gateway/rest/pins.h"

#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/http/conditions.h"

namespace dfs::gateway {

namespace {

Selected selected(const InodeInfo& info) {
  return {info.type == FileType::file ? etag_of(info) : "", info.modified_ms};
}

}  // namespace

Task<Result<InodeInfo>> look_at(Call call) {
  Result<InodeInfo> info = DFS_AWAIT(call.client().stat(call.path));
  if (!info || info->type != FileType::link) co_return info;
  DFS_AWAIT_VALUE(const std::string path, call.client().resolve(ResolvePath{call.path}));
  co_return DFS_AWAIT(call.client().stat(path));
}

Error unmet(const std::string& path, const std::string& etag) {
  Error error{Code::conflict, path + " is not what the request wants it to be"};
  if (etag.empty()) return error;
  error.text += "; its entity tag is " + etag + " now";
  error.cause["etag"] = etag;
  return error;
}

Task<Result<Pin>> pin_target(Call call) {
  if (!is_conditional(*call.request)) co_return Pin();
  const Result<InodeInfo> target = DFS_AWAIT(look_at(call));
  if (!target && target.code() != Code::not_found) co_return target.error();
  Result<InodeInfo> entry = target;  // the link, where there is one
  if (call.request->method == "DELETE") {
    entry = DFS_AWAIT(call.client().stat(call.path));
    // Conditions are for requests that could succeed (RFC 9110, 13.2.1).
    if (!entry) co_return entry.error();
  }
  const std::optional<Selected> there =
      target ? std::optional(selected(*target)) : std::optional<Selected>();
  const Result<Verdict> verdict =
      judge_conditions(*call.request, there, call.session->bus.wall_ms());
  if (!verdict) co_return verdict.error();
  if (*verdict != Verdict::holds) co_return unmet(call.path, there ? there->etag : "");
  Pin pin;
  pin.conditional = true;
  if (!target) {
    pin.version = 0;
    co_return pin;
  }
  pin.ino = target->ino;
  if (target->type == FileType::file && call.request->header("if-match") != "*") {
    pin.version = target->version;
  }
  // A DELETE takes the link, which leads where it led as long as it is there.
  if (entry && entry->type == FileType::link) pin = {UINT64_MAX, entry->ino, true};
  co_return pin;
}

HttpResponse refusal(const Error& error, const Pin& pin) {
  HttpResponse response = error_response(error);
  const bool changed = error.code == Code::conflict || error.code == Code::exists ||
                       (error.code == Code::not_found && pin.version != 0);
  if (!pin.conditional || !changed) return response;
  response.status = 412;
  const auto etag = error.cause.find("etag");
  if (etag != error.cause.end()) response.headers.emplace_back("ETag", etag->second);
  return response;
}

}  // namespace dfs::gateway
