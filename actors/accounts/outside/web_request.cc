#include "actors/accounts/outside/web_request.h"

#include <arpa/inet.h>

#include <array>
#include <memory>

#include "actors/common/libcurl.h"

namespace dfs::lock {

namespace {

size_t keep_answer(char* bytes, size_t, size_t count, void* answer) {
  std::string& body = static_cast<WebAnswer*>(answer)->body;
  if (body.size() + count > WebAnswer::kBytesMax) return 0;
  body.append(bytes, count);
  return count;
}

std::string part_of(CURLU* url, CURLUPart which) {
  char* part = nullptr;
  if (DFS_CURL(curl_url_get)(url, which, &part, 0) != CURLUE_OK) return {};
  std::string text = part;
  DFS_CURL(curl_free)(part);
  return text;
}

}  // namespace

Result<WebAnswer> send_web_request(const WebRequest& request) {
  WebAnswer answer;
  std::array<char, CURL_ERROR_SIZE> reason{};
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(
      DFS_CURL(curl_slist_append)(nullptr, "Accept: application/json"),
      DFS_CURL(curl_slist_free_all));
  const std::unique_ptr<CURL, void (*)(CURL*)> easy(DFS_CURL(curl_easy_init)(),
                                                    DFS_CURL(curl_easy_cleanup));
  if (!easy || !headers) return Error{Code::unavailable, "libcurl does not start"};
  if (request.authorization.find_first_of("\r\n") != std::string::npos) {
    return Error{Code::unavailable, "a token has a line break"};
  }
  if (!request.authorization.empty()) {
    DFS_CURL(curl_slist_append)(headers.get(), ("Authorization: " + request.authorization).c_str());
  }
  if (request.is_json) {
    DFS_CURL(curl_slist_append)(headers.get(), "Content-Type: application/json");
    DFS_CURL(curl_slist_append)(headers.get(), "Expect:");
  }
  const auto set = [&](CURLoption option, auto value) {
    return DFS_CURL(curl_easy_setopt)(easy.get(), option, value) == CURLE_OK;
  };
  const bool trusts = trust_authorities(easy.get(), request.authorities);
  const bool ready =
      trusts && (request.form.empty() || set(CURLOPT_POSTFIELDS, request.form.c_str())) &&
      (request.method.empty() || set(CURLOPT_CUSTOMREQUEST, request.method.c_str())) &&
      set(CURLOPT_URL, request.url.c_str()) && set(CURLOPT_PROTOCOLS_STR, "http,https") &&
      set(CURLOPT_PROXY, "") && set(CURLOPT_HTTPHEADER, headers.get()) &&
      set(CURLOPT_USERAGENT, "ZDFS") && set(CURLOPT_WRITEFUNCTION, &keep_answer) &&
      set(CURLOPT_WRITEDATA, &answer) && set(CURLOPT_ERRORBUFFER, reason.data()) &&
      set(CURLOPT_TIMEOUT_MS, long{request.timeout.count()}) && set(CURLOPT_NOSIGNAL, 1L) &&
      set(CURLOPT_QUICK_EXIT, 1L);  // else a timeout waits for a slow name server
  if (!ready) return Error{Code::unavailable, "libcurl refuses an option"};
  const CURLcode sent = DFS_CURL(curl_easy_perform)(easy.get());
  if (sent == CURLE_WRITE_ERROR) return Error{Code::unavailable, "its answer has more than 1 MiB"};
  if (sent != CURLE_OK) {
    return Error{Code::unavailable,
                 reason[0] != '\0' ? reason.data() : DFS_CURL(curl_easy_strerror)(sent)};
  }
  DFS_CURL(curl_easy_getinfo)(easy.get(), CURLINFO_RESPONSE_CODE, &answer.status);
  return answer;
}

Result<WebAddress> parse_web_address(const std::string& url) {
  if (curl_library() == nullptr) {
    return Error{Code::unsupported, "libcurl is missing; install the package libcurl3-gnutls"};
  }
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parts(DFS_CURL(curl_url)(),
                                                       DFS_CURL(curl_url_cleanup));
  const bool secure = url.starts_with("https://");
  if ((!secure && !url.starts_with("http://")) || url.contains('#') ||
      DFS_CURL(curl_url_set)(parts.get(), CURLUPART_URL, url.c_str(), CURLU_DISALLOW_USER) !=
          CURLUE_OK) {
    return Error{Code::invalid, url + " is no address such as https://HOST/PATH"};
  }
  const std::string host = part_of(parts.get(), CURLUPART_HOST);
  in_addr number{};
  const bool is_127 = inet_pton(AF_INET, host.c_str(), &number) == 1 && host.starts_with("127.");
  return WebAddress{secure, is_127 || host == "localhost" || host == "[::1]"};
}

Result<void> check_private_line(const std::string& url) {
  DFS_VALUE(const WebAddress address, parse_web_address(url));
  if (address.secure || address.loopback) return {};
  return {Code::invalid, url + " needs https://, because secrets travel to it"};
}

std::string form_value(const std::string& text) {
  char* const escaped =
      DFS_CURL(curl_easy_escape)(nullptr, text.c_str(), static_cast<int>(text.size()));
  std::string value = escaped == nullptr ? "" : escaped;
  DFS_CURL(curl_free)(escaped);
  return value;
}

}  // namespace dfs::lock
