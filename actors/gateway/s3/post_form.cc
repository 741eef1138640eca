// PostObject: a form of a browser uploads one file. The fields take the place of the headers.
#include "actors/gateway/common/upload_memory.h"
#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/formats/form_policy.h"
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/operations.h"
#include "actors/gateway/s3/writes.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kReadBytes = 256 * 1024;

// The file in the body. A size that the policy forbids ends it with an error.
class FormFile {
 public:
  FormFile(std::shared_ptr<RequestBody> body, FormParser parser, FileSizes sizes)
      : body_(std::move(body)), parser_(std::move(parser)), sizes_(sizes) {}

  // The size of a small file. Else Source::kUnknownSize, because more fields may follow it.
  Task<Result<uint64_t>> measure() {
    DFS_AWAIT_OK(fill(kWholeBytesMax + 1));
    co_return parser_.has_whole_file() ? parser_.ready() : Source::kUnknownSize;
  }

  Task<Result<std::string>> read(size_t size) {
    DFS_AWAIT_OK(fill(size));
    std::string bytes = parser_.take(size);
    taken_ += bytes.size();
    co_return bytes;
  }

 private:
  Task<Result<void>> fill(size_t wanted) {
    while (parser_.ready() < wanted && !parser_.has_whole_file()) {
      const std::string bytes = DFS_AWAIT(body_->read(kReadBytes));
      if (bytes.empty()) co_return fault("IncompleteBody", "the form ends within its file");
      parser_.add(bytes);
    }
    const uint64_t size = taken_ + parser_.ready();
    if (size > std::min(sizes_.most, kPutBytesMax)) {
      co_return fault("EntityTooLarge", "the file is larger than the form allows");
    }
    if (!parser_.has_whole_file() || size >= sizes_.least) co_return Result<void>();
    co_return fault("EntityTooSmall", "the file is smaller than the form allows");
  }

  const std::shared_ptr<RequestBody> body_;
  FormParser parser_;
  const FileSizes sizes_;
  uint64_t taken_ = 0;
};

// Nobody has signed the real headers, so those that instruct S3 do not count.
Result<void> replace_headers(HttpRequest& request, const FormFields& fields) {
  std::erase_if(request.headers, [](const auto& header) {
    return !is_among(header.first, "host origin referer user-agent expect");
  });
  for (const auto& [name, value] : fields) {
    if (is_among(name, kSignatureFields)) continue;
    if (name.starts_with("x-amz-") || is_among(name, kContentHeaders) || name == "content-md5") {
      if (value.find_first_of(std::string_view("\r\n\0", 3)) != value.npos) {
        return fault("InvalidArgument", "the field " + encoded(name) + " does not fit a header");
      }
      request.headers[name] = value;
    } else if (name == "acl") {
      request.headers["x-amz-acl"] = value;
    } else if (name == "tagging") {
      DFS_VALUE(const Element tagging, parse_xml(value, "Tagging"));
      DFS_VALUE(const Tags tags, tags_in(tagging, kObjectTagsMax));
      request.headers["x-amz-tagging"] = tags_text(tags);
    }
  }
  return {};
}

Result<std::string> key_in(const FormHead& head) {
  constexpr std::string_view kFileName = "${filename}";
  std::string key = value_in(head.fields, "key");
  if (const size_t at = key.find(kFileName); at != key.npos) {
    key.replace(at, kFileName.size(), head.file_name);
  }
  if (!key.empty()) return key;
  return fault("InvalidArgument", "the form needs the field key before its file");
}

// Finds the signer, and holds the fields against the policy that they have signed.
Task<Result<FileSizes>> check_signature(Call& call, const FormFields& fields) {
  const int64_t now_ms = call.bus().wall_ms();
  DFS_CO_VALUE(const std::optional<Signed> claim, signature_of_form(fields, now_ms));
  DFS_AWAIT_OK(call.identify(claim));
  if (!claim) co_return FileSizes();
  co_return check_form_policy(from_base64(claim->text).value_or(""), fields, now_ms);
}

HttpResponse as_the_form_wants(const Call& call, const FormFields& fields, HttpResponse response) {
  const std::string etag = *response.header("ETag");
  std::string next = value_in(fields, "success_action_redirect");
  if (next.empty()) next = value_in(fields, "redirect");
  if (is_plain_text(next) && is_among(lower_case(next), "http://* https://*")) {
    next += next.contains('?') ? "&" : "?";
    next += "bucket=" + call.bucket + "&key=" + encoded(call.name.key) + "&etag=" + encoded(etag);
    response.status = 303;
    response.headers.emplace_back("Location", next);
    return response;
  }
  const std::string& path = call.request.path;
  const std::string location =
      (call.request.secure ? "https://" : "http://") + call.request.header("host") +
      encoded_path(path + (path.ends_with('/') ? "" : "/") + call.name.key);
  response.headers.emplace_back("Location", location);
  const std::string status = value_in(fields, "success_action_status");
  response.status = status == "200" ? 200 : status == "201" ? 201 : 204;
  if (response.status != 201) return response;
  Xml xml("PostResponse");
  xml.add("Location", location).add("Bucket", call.bucket).add("Key", call.name.key);
  response.body = xml.add("ETag", etag).finish();
  response.headers.emplace_back("Content-Type", "application/xml");
  return response;
}

}  // namespace

Reply post_object(Call& call) {
  HttpRequest& request = call.request;
  DFS_CO_VALUE(FormParser parser, FormParser::of_type(request.header("content-type")));
  const std::string first = DFS_AWAIT(request.body->read(kFormFieldsBytesMax));
  DFS_CO_VALUE(FormHead head, parser.read_head(first));
  DFS_CO_VALUE(head.fields["key"], key_in(head));
  head.fields["bucket"] = call.bucket;
  DFS_CO_VALUE(call.name, call.key_name(call.bucket, head.fields["key"]));
  DFS_AWAIT_VALUE(const FileSizes sizes, check_signature(call, head.fields));
  DFS_CO_CHECK(replace_headers(request, head.fields));
  DFS_CO_CHECK(check_understood(*call.operation, request));
  DFS_CO_CHECK(check_expected_owner(call, "x-amz-expected-bucket-owner"));
  DFS_CO_VALUE(Intent intent, intent_in_headers(call));
  DFS_AWAIT_VALUE(PutKey put, admit_put(call, std::move(intent)));
  put.by_form = true;
  FormFile file(request.body, std::move(parser), sizes);
  DFS_CO_VALUE(BodyTerms terms, sums_of(request));
  DFS_AWAIT_VALUE(terms.size, file.measure());
  const auto body =
      std::make_shared<Body>(call.bus(), terms, std::bind_front(&FormFile::read, &file));
  DFS_AWAIT_VALUE(HttpResponse stored, store_body(call, body, std::move(put)));
  co_return as_the_form_wants(call, head.fields, std::move(stored));
}

}  // namespace dfs::gateway::s3
