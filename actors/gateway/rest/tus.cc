#include "actors/gateway/rest/tus.h"

#include "actors/gateway/http/text.h"
#include "actors/gateway/rest/handlers.h"
#include "messages/doors/slices.h"

namespace dfs::gateway {

bool is_for_tus(const HttpRequest& request) {
  if (!request.path.starts_with(kUploadsRoot)) return false;
  const std::string_view rest = std::string_view(request.path).substr(kUploadsRoot.size());
  return rest.empty() || rest.starts_with('/') || rest.starts_with("bytes:/");
}

void override_method(HttpRequest& request) {
  const std::string method = request.header("x-http-method-override");
  if (!method.empty()) request.method = method;
}

bool wants_other_tus(const HttpRequest& request) {
  return request.method != "OPTIONS" && request.headers.contains("tus-resumable") &&
         request.header("tus-resumable") != kTusVersion;
}

HttpResponse other_tus_refusal() {
  HttpResponse response = error_response(
      {Code::unsupported, std::string("this server speaks only tus ") + kTusVersion});
  response.status = 412;
  response.headers.emplace_back("Tus-Version", kTusVersion);
  return response;
}

void add_tus_headers(HttpResponse& response) {
  response.headers.emplace_back("Tus-Resumable", kTusVersion);
  if (response.header("Cache-Control") == nullptr) {
    response.headers.emplace_back("Cache-Control", "no-store");
  }
}

Result<uint64_t> upload_length(const HttpRequest& request) {
  if (request.headers.contains("upload-defer-length")) {
    return Error{Code::invalid, "send Upload-Length, and no Upload-Defer-Length"};
  }
  const std::string text = request.header("upload-length");
  const Result<uint64_t> length = number_in(text, "Upload-Length", kFileBytesMax);
  if (length || text.empty() || text.find_first_not_of("0123456789") != text.npos) return length;
  return Error{Code::too_large, "a file has at most " + std::to_string(kFileBytesMax) + " bytes"};
}

std::optional<HttpResponse> refusal_of_type(const HttpRequest& request) {
  const std::string wanted = "application/offset+octet-stream";
  const std::string type = lower_case(request.header("content-type"));
  const bool fits = type.empty() || trimmed(cut_at(type, ';').first) == wanted;
  if (fits || !request.headers.contains("tus-resumable")) return std::nullopt;
  HttpResponse response = error_response({Code::invalid, "send Content-Type: " + wanted});
  response.status = 415;
  return response;
}

}  // namespace dfs::gateway
