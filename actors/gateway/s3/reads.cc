// GetObject, HeadObject and GetObjectAttributes.
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/http/http_time.h"
#include "actors/gateway/http/ranges.h"
#include "actors/gateway/s3/formats/parts.h"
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
    const std::string size = std::to_string(entry.size);
    Error error = fault("InvalidRange", "the object has only " + size + " bytes");
    error.cause["xml ActualObjectSize"] = size;
    error.cause["xml RangeRequested"] = request.header("range");
    return error;
  }
  return wanted.ranges.size() == 1 ? std::optional(wanted.ranges.front()) : std::nullopt;
}

// 0 if the request names no part. An object whose parts are not known is its own first part.
Result<uint32_t> part_number(const Call& call, const KeyView& view) {
  if (!call.request.query.contains("partNumber")) return 0u;
  if (call.request.headers.contains("range")) {
    return fault("InvalidRequest", "a request cannot have both Range and partNumber");
  }
  DFS_VALUE(const uint32_t number, call.limit("partNumber", kPartsMax + 1));
  if (number > 0 && number <= std::max<size_t>(parts_of(view).size(), 1)) return number;
  return fault("InvalidPart", "the object has no part " + std::to_string(number));
}

// Leaves the checksum of the part in the metadata, in place of that of the object.
Result<std::optional<ByteRange>> choose_part(uint32_t number, KeyView& view,
                                             HttpResponse& response) {
  const std::vector<ObjectPart> parts = parts_of(view);
  const ObjectPart part = parts.empty() ? ObjectPart{{0, view.entry.size}} : parts[number - 1];
  if (!parts.empty()) {
    response.headers.emplace_back("x-amz-mp-parts-count", std::to_string(parts.size()));
    for (const Algorithm& algorithm : kAlgorithms) {
      if (view.metadata.erase(algorithm.header) == 0 || !from_base64(part.checksum)) continue;
      if (!part.checksum.empty()) view.metadata[algorithm.header] = part.checksum;
    }
  }
  add_checksums(response, view.metadata);
  if (part.range.length == 0) return std::optional<ByteRange>();
  return std::optional(ByteRange{part.range.offset, part.range.length});
}

Result<void> add_parts(Xml& xml, const HttpRequest& request, const KeyView& view) {
  const std::vector<ObjectPart> parts = parts_of(view);
  if (parts.empty()) return {};
  const auto number = [&](const char* name, uint64_t usual) {
    return request.headers.contains(name) ? whole_number(request.header(name)) : usual;
  };
  const std::optional<uint64_t> after = number("x-amz-part-number-marker", 0);
  const std::optional<uint64_t> most = number("x-amz-max-parts", kListEntriesMax);
  if (!after || !most) return fault("InvalidArgument", "a limit of the parts is no number");
  const size_t begin = std::min<uint64_t>(*after, parts.size());
  const size_t end = begin + std::min<uint64_t>({*most, kListEntriesMax, parts.size() - begin});
  xml.open("ObjectParts").add("PartsCount", parts.size()).add("PartNumberMarker", *after);
  xml.add("NextPartNumberMarker", end)
      .add("MaxParts", *most)
      .flag("IsTruncated", end < parts.size());
  for (size_t i = begin; i < end; ++i) {
    xml.open("Part").add("PartNumber", i + 1).add("Size", parts[i].range.length);
    for (const Algorithm& each : kAlgorithms) {
      if (view.metadata.contains(each.header)) xml.unless_empty(each.element, parts[i].checksum);
    }
    xml.close();
  }
  xml.close();
  return {};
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
  if (!view.entry.pool.empty()) headers[kStorageClassHeader] = storage_class_of(view.entry.pool);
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
  if (request.headers.contains(kCipherHeader)) {
    co_return fault("InvalidArgument", std::string("a read takes no header ") + kCipherHeader);
  }
  const auto sets_header = [](const auto& each) { return each.first.starts_with("response-"); };
  if (call.signer.anonymous && std::ranges::any_of(request.query, sets_header)) {
    co_return fault("InvalidRequest", "only a signed request may have response-* parameters");
  }
  const FileRange first = first_range(request);
  DFS_AWAIT_VALUE(KeyView view, open_key(call, call.name, first));
  DFS_CO_VALUE(const uint32_t number, part_number(call, view));
  DFS_CO_CHECK(call.key.open(view));
  DFS_CO_VALUE(const Verdict verdict, judge_reading(call, "", view.entry));
  DFS_CO_VALUE(const Metadata headers, headers_of(request, view));
  HttpResponse response = changed_response({view.entry, is_encrypted(view)});
  response.headers.insert(response.headers.end(), headers.begin(), headers.end());
  response.content_size = view.entry.size;
  if (verdict == Verdict::not_modified) {
    response.status = 304;
    co_return response;
  }
  add_expiration(response, call, view.entry, view.metadata, view.born_ms);
  const bool by_number = number != 0;
  DFS_CO_VALUE(const std::optional<ByteRange> part,
               by_number ? choose_part(number, view, response) : range_of(request, view.entry));
  const ByteRange range = part.value_or(ByteRange{0, view.entry.size});
  if (part) {
    response.status = 206;
    response.headers.emplace_back("Content-Range", content_range(range, view.entry.size));
  } else if (!by_number && lower_case(request.header("x-amz-checksum-mode")) == "enabled") {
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

Reply get_attributes(Call& call) {
  const std::string list = call.request.header("x-amz-object-attributes");
  const std::vector<std::string_view> names = items_of(list, ',');
  const auto is_wanted = [&](const char* name) { return std::ranges::contains(names, name); };
  if (names.empty()) co_return fault("InvalidRequest", "x-amz-object-attributes is missing");
  DFS_AWAIT_VALUE(KeyView view, open_key(call, call.name));
  DFS_CO_CHECK(call.key.open(view));
  DFS_CO_CHECK(judge_reading(call, "", view.entry));
  Xml xml("GetObjectAttributesResponse");
  if (is_wanted("ETag")) xml.add("ETag", view.entry.etag);
  if (is_wanted("Checksum") && std::ranges::any_of(view.metadata, is_checksum)) {
    add_checksums(xml.open("Checksum"), view.metadata);
    xml.close();
  }
  if (is_wanted("ObjectParts")) DFS_CO_CHECK(add_parts(xml, call.request, view));
  if (is_wanted("StorageClass")) xml.add("StorageClass", storage_class_of(view.entry.pool));
  if (is_wanted("ObjectSize")) xml.add("ObjectSize", view.entry.size);
  HttpResponse response = changed_response({view.entry}, xml_response(xml));
  response.headers.emplace_back("Last-Modified", http_date(view.entry.modified_ms));
  co_return response;
}

}  // namespace dfs::gateway::s3
