// The key that a client sends with its request (SSE-C). It lives only as long as the request.
#pragma once

#include <optional>

#include "actors/gateway/http/http.h"
#include "messages/crypto/customer_key.h"
#include "messages/doors/buckets.h"

namespace dfs::gateway::s3 {

// How the names of the three headers begin.
inline constexpr const char* kKeyHeaders = "x-amz-server-side-encryption-customer-";
inline constexpr const char* kSourceKeyHeaders =
    "x-amz-copy-source-server-side-encryption-customer-";
inline constexpr const char* kCipherHeader = "x-amz-server-side-encryption";

// A request may have none. Then each method leaves its arguments as they are.
class CustomerKey {
 public:
  static Result<CustomerKey> of(const HttpRequest& request,
                                const std::string& headers = kKeyHeaders);

  explicit operator bool() const { return key_.has_value(); }
  bool operator==(const CustomerKey& other) const;
  const WrappingKey& wrapping_key() const { return *key_; }

  Blob make_check() const;
  // Whether content with this check needs just this key. Plain content needs none.
  Result<void> verify(const Blob& check) const;
  // Verifies the key. Then the view gets its checksums and the keys of its objects.
  Result<void> open(KeyView& view) const;

  // A sum lets everybody test guesses of the content. So the heads get none in clear.
  std::string etag_for(const std::string& md5) const;
  void hide_sums(Metadata& metadata) const;
  void reveal_sums(Metadata& metadata) const;

  // They take the place of the header about the pool's encryption.
  void add_headers(HttpResponse& response) const;

 private:
  std::optional<WrappingKey> key_;
};

bool has_hidden_sums(const Metadata& metadata);
Blob key_check_in(const BeginUpload& begun);

}  // namespace dfs::gateway::s3
