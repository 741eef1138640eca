#include "actors/vault/s3_wire.h"

#include <algorithm>

#include "actors/vault/points.h"
#include "messages/crypto/hashes.h"

namespace dfs::vault {

namespace {

constexpr std::string_view kScheme = "s3://";
constexpr std::string_view kBucketInHost = "{bucket}";
// The seal and Content-MD5 protect the body. A third hash of it would only cost time.
constexpr const char* kUnsignedPayload = "UNSIGNED-PAYLOAD";

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool has_only(std::string_view text, std::string_view signs) {
  return std::ranges::all_of(
      text, [signs](char c) { return is_letter_or_digit(c) || signs.contains(c); });
}

bool is_visible(char c) {
  return c > ' ' && c <= '~';
}

std::string percent_encoded(std::string_view text) {
  static constexpr char kHex[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (has_only({&c, 1}, "-._~")) {
      out += c;
    } else {
      out += {'%', kHex[byte >> 4], kHex[byte & 15]};
    }
  }
  return out;
}

Result<void> parse_address(std::string_view text, S3Address& address) {
  const Error wrong{Code::invalid,
                    "the address of a vault is s3://BUCKET/PREFIX, with letters, digits and the "
                    "signs - _ . /"};
  if (!text.starts_with(kScheme)) return wrong;
  text.remove_prefix(kScheme.size());
  while (text.ends_with('/')) text.remove_suffix(1);
  const std::string path = "/" + std::string(text) + "/";
  const auto has = [&path](const char* part) { return path.contains(part); };
  if (!has_only(text, "-_./") || has("//") || has("/./") || has("/../")) return wrong;
  address.bucket = text.substr(0, text.find('/'));
  address.prefix = path.substr(address.bucket.size() + 2);
  return {};
}

Result<void> parse_endpoint(std::string_view text, S3Address& address) {
  const Error wrong{Code::invalid, "the endpoint of a vault is https://HOST or http://HOST:PORT"};
  const bool is_secure = text.starts_with("https://");
  if (!is_secure && !text.starts_with("http://")) return wrong;
  if (text.ends_with('/') && !text.ends_with("//")) text.remove_suffix(1);
  const std::string_view scheme = text.substr(0, text.find("://") + 3);
  address.host = text.substr(scheme.size());
  if (address.host.starts_with(kBucketInHost)) {
    address.host.replace(0, kBucketInHost.size(), address.bucket);
  } else {
    address.root = "/" + address.bucket;
  }
  if (address.host.empty() || !has_only(address.host, "-_.:[]")) return wrong;
  address.origin = std::string(scheme) + address.host;
  return {};
}

Result<void> parse_proxy(std::string_view text, S3Address& address) {
  if (text.empty()) return {};
  const Error wrong{Code::invalid,
                    "the proxy of a vault is http://HOST:PORT or http://USER:PASSWORD@HOST:PORT"};
  if (!text.starts_with("http://") && !text.starts_with("https://")) return wrong;
  text.remove_prefix(text.find("://") + 3);
  if (text.ends_with('/')) text.remove_suffix(1);
  const size_t host = text.rfind('@') + 1;
  address.proxy = text.substr(host);
  if (address.proxy.empty() || !has_only(address.proxy, "-_.:[]")) return wrong;
  if (host == 0 || has_only(text.substr(0, host - 1), "-._~%:!$&'()*+,;=")) return {};
  return {Code::invalid, "write the signs in the proxy's password as in a URL, such as %40 for @"};
}

}  // namespace

bool is_region(std::string_view text) {
  return has_only(text, "-_");
}

Result<S3Address> parse_place(const VaultPlace& place) {
  S3Address address;
  DFS_CHECK(parse_address(place.address, address));
  DFS_CHECK(parse_endpoint(place.endpoint, address));
  DFS_CHECK(parse_proxy(place.proxy, address));
  if (!is_region(place.region)) {
    return Error{Code::invalid, "a region has only letters, digits and dashes"};
  }
  return address;
}

Result<void> check_key(const VaultKey& key) {
  if (!key.access_key.empty() && !key.secret.bytes.empty() &&
      std::ranges::all_of(key.access_key, is_visible)) {
    return {};
  }
  return {Code::invalid, "the key for the bucket needs an access key without spaces, and a secret"};
}

std::string address_text(const S3Address& address) {
  std::string text = std::string(kScheme) + address.bucket + "/" + address.prefix;
  text.pop_back();
  return text;
}

// Somebody else may have put a key there whose name XML cannot carry. So the names are encoded.
S3Call list_call(const S3Address& address, const NameQuery& query) {
  S3Call call{"GET", {}, {{"encoding-type", "url"}, {"list-type", "2"}}};
  call.query["prefix"] = address.prefix + query.prefix;
  if (query.limit != 0) call.query["max-keys"] = std::to_string(query.limit);
  if (!query.token.empty()) {
    call.query["continuation-token"] = query.token;
  } else if (!query.after.empty()) {
    call.query["start-after"] = address.prefix + query.after;
  }
  return call;
}

SignedCall sign_call(const S3Address& address, const VaultKey& key, const std::string& region,
                     const S3Call& call, int64_t now_ms) {
  std::string time = moment_text(now_ms);
  time.erase(time.find('.'), 4);
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  const std::string day = time.substr(0, time.find('T'));
  std::map<std::string, std::string> headers = {
      {"host", address.host}, {"x-amz-content-sha256", kUnsignedPayload}, {"x-amz-date", time}};
  // A bucket with object lock takes no body without it.
  if (call.method == "PUT")
    headers["content-md5"] = to_base64(hash_bytes(HashKind::md5, call.body));

  const std::string path = !call.name.empty()     ? address.root + "/" + address.prefix + call.name
                           : address.root.empty() ? "/"
                                                  : address.root;
  std::string query;
  for (const auto& [name, value] : call.query) {
    query += (query.empty() ? "" : "&") + name + "=" + percent_encoded(value);
  }
  SignedCall made{address.origin + path + (query.empty() ? "" : "?" + query), {}};
  std::string request = call.method + "\n" + path + "\n" + query + "\n";
  std::string names;
  for (const auto& [name, value] : headers) {
    request += name + ":" + value + "\n";
    names += (names.empty() ? "" : ";") + name;
    made.headers.push_back(name + ": " + value);
  }
  request += "\n" + names + "\n" + kUnsignedPayload;
  const std::string scope = day + "/" + region + "/s3/aws4_request";
  const std::string text = "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" +
                           to_hex(hash_bytes(HashKind::sha256, request));
  made.headers.push_back("authorization: AWS4-HMAC-SHA256 Credential=" + key.access_key + "/" +
                         scope + ", SignedHeaders=" + names + ", Signature=" +
                         s3_signature(s3_signing_key(key.secret.bytes, day, region), text));
  return made;
}

}  // namespace dfs::vault
