// GetObject and HeadObject.
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/http/http_time.h"
#include "actors/gateway/http/ranges.h"
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/key_content.h"
#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

constexpr uint64_t kFirstSlicesBytes = 16 << 20;

// The range whose slices the first question should bring, before the size is known.
FileRange first_range(const HttpRequest& request) {
  if (request.method == "HEAD") return {};
  const Selection wanted = selection_of(request.header("range"), kFileBytesMax);
  const ByteRange range = wanted.ranges.size() == 1 ? wanted.ranges.front() : ByteRange();
  return {range.offset, std::min(range.length, kFirstSlicesBytes)};
}

// Like Amazon, it answers several ranges with the whole object.
Result<std::optional<ByteRange>> range_of(const HttpRequest& request, const KeyEntry& entry) {
  const std::string begun = request.header("if-range");
  const bool same = begun.empty() || begun == in_quotes(entry.etag);
  const Selection wanted = selection_of(same ? request.header("range") : "", entry.size);
  if (wanted.kind == RangeKind::unsatisfied) {
    return fault("InvalidRange", "the object has only " + std::to_string(entry.size) + " bytes");
  }
  return wanted.ranges.size() == 1 ? std::optional(wanted.ranges.front()) : std::nullopt;
}

// Users can write the metadata as extended attributes, so only known names become headers.
Result<Metadata> headers_of(const HttpRequest& request, const KeyView& view) {
  Metadata headers = {{"content-type", media_type(view.entry.key)}};
  for (const auto& [name, value] : view.metadata) {
    if (!is_among(name, kContentHeaders) && !name.starts_with("x-amz-meta-")) continue;
    headers[name] = value.empty() ? " " : value;  // libmicrohttpd sends no empty value
  }
  for (const auto& [parameter, value] : request.query) {
    if (!parameter.starts_with("response-") || value.empty()) continue;
    const std::string name(cut_at(parameter, '-').second);
    if (!is_among(name, kContentHeaders) || !is_plain_text(value)) {
      return fault("InvalidArgument", encoded(parameter) + " is not a header that a URL may set");
    }
    headers[name] = value;
  }
  const size_t tags = items_of(value_in(view.metadata, kTagsMetadata), '&').size();
  if (tags > 0) headers["x-amz-tagging-count"] = std::to_string(tags);
  if (view.lock.legal_hold) headers["x-amz-object-lock-legal-hold"] = "ON";
  if (view.lock.mode != RetentionMode::none) {
    headers["x-amz-object-lock-mode"] = mode_word(view.lock.mode);
    headers["x-amz-object-lock-retain-until-date"] = iso_time(view.lock.until_ms);
  }
  // Cookies ignore ports, so a stored page could reach those of the console. A sandbox would keep
  // browsers from showing a PDF.
  if (headers["content-type"] != "application/pdf") headers["Content-Security-Policy"] = "sandbox";
  headers["ETag"] = in_quotes(view.entry.etag);
  headers["Last-Modified"] = http_date(view.entry.modified_ms);
  headers["Accept-Ranges"] = "bytes";
  return headers;
}

}  // namespace

Reply get_object(Call& call) {
  const HttpRequest& request = call.request;
  const FileRange first = first_range(request);
  DFS_AWAIT_VALUE(KeyView view, open_key(call, call.name, first));
  DFS_CO_VALUE(const Verdict verdict, judge_reading(call, "", view.entry));
  DFS_CO_VALUE(const Metadata headers, headers_of(request, view));
  HttpResponse response = changed_response({view.entry, view.content.info.encrypted});
  response.headers.insert(response.headers.end(), headers.begin(), headers.end());
  response.content_size = view.entry.size;
  if (verdict == Verdict::not_modified) {
    response.status = 304;
    co_return response;
  }
  DFS_CO_VALUE(const std::optional<ByteRange> part, range_of(request, view.entry));
  const ByteRange range = part.value_or(ByteRange{0, view.entry.size});
  if (part) {
    response.status = 206;
    response.headers.emplace_back("Content-Range", content_range(range, view.entry.size));
  } else if (lower_case(request.header("x-amz-checksum-mode")) == "enabled") {
    add_checksums(response, view.metadata);
  }
  std::vector<SliceView>& slices = view.content.slices;
  if (!part && slices.size() == 1 && slices[0].bytes.bytes.size() == range.length) {
    response.body = std::move(slices[0].bytes.bytes);
    co_return response;
  }
  response.content_size = range.length;
  response.content =
      std::make_shared<KeyContent>(call, call.name, std::move(view), first.offset, range);
  co_return response;
}

}  // namespace dfs::gateway::s3
