#include "cli/daemon/s3_bucket.h"

#include <array>
#include <atomic>
#include <chrono>
#include <mutex>

#include "actors/common/libcurl.h"
#include "actors/vault/s3_wire.h"
#include "cli/daemon/memory_file.h"

namespace dfs::cli {

namespace {

constexpr long kBucketConnectSeconds = 10;
constexpr long kBucketSilentSeconds = 30;
constexpr long kBucketBytesPerSecondMin = 256;  // less counts as silence
constexpr long kBucketBufferBytes = 512 * 1024;
constexpr size_t kBucketAnswerBytesMax = vault::kValueBytesMax + 1024;

using CurlHandle = std::unique_ptr<CURL, void (*)(CURL*)>;

// One request, as the callbacks of libcurl see it.
struct BucketExchange {
  CURL* easy;
  const std::atomic<bool>& is_cancelled;
  std::string_view unsent;
  std::string answer = {};
  long status = 0;

  static size_t send(char* out, size_t, size_t room, void* self) {
    std::string_view& unsent = static_cast<BucketExchange*>(self)->unsent;
    const size_t count = unsent.copy(out, room);
    unsent.remove_prefix(count);
    return count;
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

  Result<std::string> get(const std::string& name) override { return ask({"GET", name}); }

  Result<vault::NamePage> list(const std::string& prefix, const std::string& after) override {
    if (!address_) return address_.error();
    const vault::S3Call call = vault::list_call(*address_, prefix, after);
    DFS_VALUE(const std::string answer, ask(call));
    return vault::parse_list(*address_, call, answer);
  }

  Result<void> remove(const std::string& name) override {
    const Result<std::string> answer = ask({"DELETE", name});
    if (answer || answer.code() == Code::not_found) return {};
    return answer.error();
  }

  void cancel() override { is_cancelled_ = true; }

 private:
  // The body of a good answer.
  Result<std::string> ask(const vault::S3Call& call) {
    if (is_cancelled_) return Error{Code::cancelled, "the request was cancelled"};
    if (!address_) return address_.error();
    DFS_CHECK(vault::check_key(key_));
    DFS_VALUE(CurlHandle easy, take_handle());
    BucketExchange exchange{easy.get(), is_cancelled_, call.body};
    const std::string signed_for = region();
    const Result<void> sent = perform(call, signed_for, exchange);
    const std::lock_guard lock(mutex_);
    idle_.push_back(std::move(easy));
    DFS_CHECK(sent);
    if (exchange.status >= 200 && exchange.status <= 299) return std::move(exchange.answer);
    Error error = vault::error_of_answer(*address_, call, exchange.status, exchange.answer);
    // MinIO names its region in each error, so only this code asks for another one.
    const bool is_about_region = exchange.answer.find("AuthorizationHeaderMalformed") != npos;
    const std::string wanted = is_about_region ? vault::region_in(exchange.answer) : "";
    if (place_.region.empty() && !wanted.empty() && wanted != signed_for) {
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
    const bool trusts = !authorities_ || (set(CURLOPT_CAINFO, authorities_->path().c_str()) &&
                                          set(CURLOPT_CAPATH, static_cast<const char*>(nullptr)));
    const bool has_method =
        call.method != "PUT"
            ? set(CURLOPT_CUSTOMREQUEST, call.method.c_str())
            : set(CURLOPT_UPLOAD, 1L) && set(CURLOPT_READFUNCTION, &BucketExchange::send) &&
                  set(CURLOPT_READDATA, &exchange) &&
                  set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
    const bool ready =
        trusts && has_method && set(CURLOPT_URL, request.url.c_str()) &&
        set(CURLOPT_PROTOCOLS_STR, "http,https") && set(CURLOPT_PROXY, "") &&
        set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1}) &&
        set(CURLOPT_HTTPHEADER, headers.get()) && set(CURLOPT_USERAGENT, "ZDFS") &&
        set(CURLOPT_WRITEFUNCTION, &BucketExchange::receive) && set(CURLOPT_WRITEDATA, &exchange) &&
        set(CURLOPT_XFERINFOFUNCTION, &BucketExchange::must_end) &&
        set(CURLOPT_XFERINFODATA, &exchange) && set(CURLOPT_NOPROGRESS, 0L) &&
        set(CURLOPT_ERRORBUFFER, reason.data()) && set(CURLOPT_BUFFERSIZE, kBucketBufferBytes) &&
        set(CURLOPT_UPLOAD_BUFFERSIZE, kBucketBufferBytes) &&
        set(CURLOPT_CONNECTTIMEOUT, kBucketConnectSeconds) &&
        set(CURLOPT_LOW_SPEED_LIMIT, kBucketBytesPerSecondMin) &&
        set(CURLOPT_LOW_SPEED_TIME, kBucketSilentSeconds) && set(CURLOPT_NOSIGNAL, 1L) &&
        set(CURLOPT_QUICK_EXIT, 1L);  // else a timeout waits for a slow name server
    const CURLcode sent = ready ? DFS_CURL(curl_easy_perform)(exchange.easy) : CURLE_FAILED_INIT;
    DFS_CURL(curl_easy_getinfo)(exchange.easy, CURLINFO_RESPONSE_CODE, &exchange.status);
    DFS_CURL(curl_easy_reset)(exchange.easy);
    if (sent == CURLE_OK) return {};
    return failure(sent, reason[0] != '\0' ? reason.data() : DFS_CURL(curl_easy_strerror)(sent));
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
        return {Code::unavailable, address_->origin + " does not answer (" + reason + ")"};
    }
  }

  static constexpr size_t npos = std::string::npos;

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
