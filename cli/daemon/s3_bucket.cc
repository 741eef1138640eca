#include "cli/daemon/s3_bucket.h"

#include <array>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <mutex>
#include <thread>

#include "actors/common/libcurl.h"
#include "actors/vault/s3_answers.h"
#include "cli/daemon/memory_file.h"

namespace dfs::cli {

namespace {

constexpr long kBucketConnectSeconds = 10;
constexpr long kBucketSilentSeconds = 30;
constexpr long kListSilentSeconds = 300;  // the server may have to pass many delete markers
constexpr uint32_t kBucketPauseStepMs = 50;
constexpr long kBucketBytesPerSecondMin = 256;  // less counts as silence
constexpr long kBucketBufferBytes = 512 * 1024;
constexpr size_t kBucketAnswerBytesMax = vault::kValueBytesMax + 1024;

using CurlHandle = std::unique_ptr<CURL, void (*)(CURL*)>;

// One request, as the callbacks of libcurl see it.
struct BucketExchange {
  CURL* easy;
  const std::atomic<bool>& is_cancelled;
  std::string_view body;
  std::string_view unsent = body;
  std::string answer = {};
  long status = 0;
  std::optional<int64_t> date_ms = {};  // of the answer

  static size_t send(char* out, size_t, size_t room, void* self) {
    std::string_view& unsent = static_cast<BucketExchange*>(self)->unsent;
    const size_t count = unsent.copy(out, room);
    unsent.remove_prefix(count);
    return count;
  }

  // libcurl sends the body again if the server has closed a kept connection.
  static int seek(void* self, curl_off_t offset, int origin) {
    BucketExchange& exchange = *static_cast<BucketExchange*>(self);
    const auto from = static_cast<size_t>(offset);
    if (origin != SEEK_SET || from > exchange.body.size()) return CURL_SEEKFUNC_FAIL;
    exchange.unsent = exchange.body.substr(from);
    return CURL_SEEKFUNC_OK;
  }

  static size_t receive(char* bytes, size_t, size_t count, void* self) {
    BucketExchange& exchange = *static_cast<BucketExchange*>(self);
    std::string& answer = exchange.answer;
    if (answer.size() + count > kBucketAnswerBytesMax) return 0;
    if (answer.empty()) {
      curl_off_t length = 0;
      DFS_CURL(curl_easy_getinfo)(exchange.easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
      if (length > 0) answer.reserve(std::min(static_cast<size_t>(length), kBucketAnswerBytesMax));
    }
    answer.append(bytes, count);
    return count;
  }

  // libcurl calls it at least once a second.
  static int must_end(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    return static_cast<BucketExchange*>(self)->is_cancelled ? 1 : 0;
  }
};

std::optional<int64_t> date_of_answer(CURL* easy) {
  curl_header* date = nullptr;
  if (DFS_CURL(curl_easy_header)(easy, "Date", 0, CURLH_HEADER, -1, &date) != CURLHE_OK)
    return std::nullopt;
  const int64_t seconds = DFS_CURL(curl_getdate)(date->value, nullptr);
  return seconds < 0 ? std::nullopt : std::optional(seconds * 1000);
}

class S3Bucket final : public vault::RemoteBucket {
 public:
  S3Bucket(VaultPlace place, VaultKey key)
      : place_(std::move(place)),
        key_(std::move(key)),
        address_(vault::parse_place(place_)),
        region_(place_.region.empty() ? vault::kUsualRegion : place_.region) {}

  Result<void> put(const std::string& name, std::string_view bytes) override {
    DFS_CHECK(ask({"PUT", name, {}, bytes}));
    return {};
  }

  Result<std::string> get(const std::string& name) override {
    DFS_VALUE(BucketExchange done, ask({"GET", name}));
    return std::move(done.answer);
  }

  Result<vault::NamePage> list(const vault::NameQuery& query) override {
    if (!address_) return address_.error();
    const vault::S3Call call = vault::list_call(*address_, query);
    DFS_VALUE(const BucketExchange done, ask(call));
    DFS_VALUE(vault::NamePage page, vault::parse_list(*address_, call, done.answer));
    page.now_ms = done.date_ms;
    return page;
  }

  Result<void> remove(const std::string& name) override {
    const Result<BucketExchange> answer = ask({"DELETE", name});
    if (answer || answer.code() == Code::not_found) return {};
    return answer.error();
  }

  vault::BucketProtection protection() override {
    vault::BucketProtection told;
    for (const char* query : vault::kProtectionQueries) {
      const Result<BucketExchange> done = send({"GET", {}, {{query, ""}}}, region());
      if (!done) break;
      vault::note_protection(*address_, done->answer, told);
    }
    return told;
  }

  void pause(uint32_t ms) override {
    for (uint32_t waited = 0; waited < ms && !is_cancelled_; waited += kBucketPauseStepMs) {
      std::this_thread::sleep_for(std::chrono::milliseconds(kBucketPauseStepMs));
    }
  }

  void cancel() override { is_cancelled_ = true; }

 private:
  Result<BucketExchange> send(const vault::S3Call& call, const std::string& signed_for) {
    if (is_cancelled_) return Error{Code::cancelled, "the request was cancelled"};
    if (!address_) return address_.error();
    DFS_CHECK(vault::check_key(key_));
    DFS_VALUE(CurlHandle easy, take_handle());
    BucketExchange exchange{easy.get(), is_cancelled_, call.body};
    const Result<void> sent = perform(call, signed_for, exchange);
    const std::lock_guard lock(mutex_);
    idle_.push_back(std::move(easy));
    DFS_CHECK(sent);
    return exchange;
  }

  // An answer that is no success becomes an error.
  Result<BucketExchange> ask(const vault::S3Call& call) {
    const std::string signed_for = region();
    DFS_VALUE(BucketExchange exchange, send(call, signed_for));
    if (exchange.status >= 200 && exchange.status <= 299) return exchange;
    Error error = vault::error_of_answer(*address_, call, exchange.status, exchange.answer);
    const std::string wanted = vault::region_in(exchange.answer);
    if (place_.region.empty() && !wanted.empty() && wanted != signed_for) {
      const std::lock_guard lock(mutex_);
      region_ = wanted;
      error.code = Code::unavailable;
    }
    return error;
  }

  std::string region() {
    const std::lock_guard lock(mutex_);
    return region_;
  }

  // A handle keeps its connection for the next request.
  Result<CurlHandle> take_handle() {
    static const bool has_library =
        curl_library() != nullptr && DFS_CURL(curl_global_init)(CURL_GLOBAL_DEFAULT) == CURLE_OK;
    if (!has_library) {
      return Error{Code::invalid, "libcurl is missing; install the package libcurl3-gnutls"};
    }
    const std::lock_guard lock(mutex_);
    if (!place_.authorities.empty() && !authorities_) {
      DFS_VALUE(authorities_, MemoryFile::of(place_.authorities));
    }
    if (idle_.empty()) idle_.emplace_back(DFS_CURL(curl_easy_init)(), DFS_CURL(curl_easy_cleanup));
    CurlHandle easy = std::move(idle_.back());
    idle_.pop_back();
    if (!easy) return Error{Code::unavailable, "libcurl does not start"};
    return easy;
  }

  Result<void> perform(const vault::S3Call& call, const std::string& region,
                       BucketExchange& exchange) const {
    using std::chrono::system_clock;
    const int64_t now_ms = system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
    const vault::SignedCall request = vault::sign_call(*address_, key_, region, call, now_ms);
    const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(
        DFS_CURL(curl_slist_append)(nullptr, "Expect:"), DFS_CURL(curl_slist_free_all));
    if (!headers) return Error{Code::unavailable, "libcurl does not start"};
    for (const std::string& line : request.headers) {
      DFS_CURL(curl_slist_append)(headers.get(), line.c_str());
    }
    std::array<char, CURL_ERROR_SIZE> reason{};
    const auto set = [&exchange](CURLoption option, auto value) {
      return DFS_CURL(curl_easy_setopt)(exchange.easy, option, value) == CURLE_OK;
    };
    const bool trusts = trust_authorities(exchange.easy, authorities_ ? authorities_->path() : "");
    const bool has_method =
        call.method != "PUT"
            ? set(CURLOPT_CUSTOMREQUEST, call.method.c_str())
            : set(CURLOPT_UPLOAD, 1L) && set(CURLOPT_READFUNCTION, &BucketExchange::send) &&
                  set(CURLOPT_READDATA, &exchange) &&
                  set(CURLOPT_SEEKFUNCTION, &BucketExchange::seek) &&
                  set(CURLOPT_SEEKDATA, &exchange) &&
                  set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
    const long silent_seconds =
        call.query.contains("list-type") ? kListSilentSeconds : kBucketSilentSeconds;
    const bool ready =
        trusts && has_method && set(CURLOPT_URL, request.url.c_str()) &&
        set(CURLOPT_PROTOCOLS_STR, "http,https") && set(CURLOPT_PROXY, place_.proxy.c_str()) &&
        set(CURLOPT_NOPROXY, "") && set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1}) &&
        set(CURLOPT_HTTPHEADER, headers.get()) && set(CURLOPT_USERAGENT, "ZDFS") &&
        set(CURLOPT_WRITEFUNCTION, &BucketExchange::receive) && set(CURLOPT_WRITEDATA, &exchange) &&
        set(CURLOPT_XFERINFOFUNCTION, &BucketExchange::must_end) &&
        set(CURLOPT_XFERINFODATA, &exchange) && set(CURLOPT_NOPROGRESS, 0L) &&
        set(CURLOPT_ERRORBUFFER, reason.data()) && set(CURLOPT_BUFFERSIZE, kBucketBufferBytes) &&
        set(CURLOPT_UPLOAD_BUFFERSIZE, kBucketBufferBytes) &&
        set(CURLOPT_CONNECTTIMEOUT, kBucketConnectSeconds) &&
        set(CURLOPT_LOW_SPEED_LIMIT, kBucketBytesPerSecondMin) &&
        set(CURLOPT_LOW_SPEED_TIME, silent_seconds) && set(CURLOPT_NOSIGNAL, 1L) &&
        set(CURLOPT_QUICK_EXIT, 1L);  // else a timeout waits for a slow name server
    const CURLcode sent = ready ? DFS_CURL(curl_easy_perform)(exchange.easy) : CURLE_FAILED_INIT;
    DFS_CURL(curl_easy_getinfo)(exchange.easy, CURLINFO_RESPONSE_CODE, &exchange.status);
    exchange.date_ms = date_of_answer(exchange.easy);
    long of_tunnel = 0;
    DFS_CURL(curl_easy_getinfo)(exchange.easy, CURLINFO_HTTP_CONNECTCODE, &of_tunnel);
    DFS_CURL(curl_easy_reset)(exchange.easy);
    if (of_tunnel == 403 || of_tunnel == 407 || exchange.status == 407) {
      return {Code::invalid, "the proxy " + address_->proxy + " refuses the way to " +
                                 address_->origin +
                                 "; check its rules, and the user and password in its address"};
    }
    // A server may refuse a PUT before it has the body, and hang up.
    const bool broke =
        call.method == "PUT" && (sent == CURLE_SEND_ERROR || sent == CURLE_RECV_ERROR);
    if (sent == CURLE_OK || (broke && exchange.status >= 400)) return {};
    Error error =
        failure(sent, reason[0] != '\0' ? reason.data() : DFS_CURL(curl_easy_strerror)(sent));
    if (broke) error.cause["reason"] = vault::kBrokenUpload;
    return error;
  }

  Error failure(CURLcode code, const std::string& reason) const {
    switch (code) {
      case CURLE_ABORTED_BY_CALLBACK:
        return {Code::cancelled, "the request was cancelled"};
      case CURLE_WRITE_ERROR:
        return {Code::corrupt, "it is larger than any key of a vault"};
      case CURLE_PEER_FAILED_VERIFICATION:
      case CURLE_SSL_CACERT_BADFILE:
        return {Code::invalid,
                "the certificate of " + address_->origin + " is not trusted (" + reason +
                    "); give its authority with --ca-file, or to a restore with --vault-ca-file"};
      default:
        return {Code::unavailable,
                address_->origin + " does not answer (" + reason + ")" + proxy_advice()};
    }
  }

  std::string proxy_advice() const {
    if (!place_.proxy.empty()) {
      return " through the proxy " + address_->proxy +
             "; a restore takes another one with --vault-proxy, or none";
    }
    for (const char* name : {"https_proxy", "HTTPS_PROXY", "http_proxy"}) {
      if (std::getenv(name) == nullptr) continue;
      return std::string("; the vault ignores ") + name +
             ", so give a proxy with --proxy, or to a restore with --vault-proxy";
    }
    return "";
  }

  const VaultPlace place_;
  const VaultKey key_;
  const Result<vault::S3Address> address_;
  std::atomic<bool> is_cancelled_ = false;
  std::mutex mutex_;  // guards the next three; `authorities_` is set before the first request
  std::string region_;
  std::shared_ptr<const MemoryFile> authorities_;
  std::vector<CurlHandle> idle_;
};

}  // namespace

std::shared_ptr<vault::RemoteBucket> open_s3_bucket(const VaultPlace& place, const VaultKey& key) {
  return std::make_shared<S3Bucket>(place, key);
}

}  // namespace dfs::cli
