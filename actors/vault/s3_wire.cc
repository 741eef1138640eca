#include "actors/vault/s3_wire.h"

#include <algorithm>
#include <optional>

#include "actors/vault/points.h"
#include "messages/crypto/hashes.h"

namespace dfs::vault {

namespace {

constexpr std::string_view kScheme = "s3://";
constexpr std::string_view kBucketInHost = "{bucket}";
// The seal and Content-MD5 protect the body. A third hash of it would only cost time.
constexpr const char* kUnsignedPayload = "UNSIGNED-PAYLOAD";
constexpr size_t kToldBytesMax = 200;

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool has_only(std::string_view text, std::string_view signs) {
  return std::ranges::all_of(
      text, [signs](char c) { return is_letter_or_digit(c) || signs.find(c) != signs.npos; });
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

// Moves `xml` behind the next element with that name, and returns its text.
std::optional<std::string> take_element(std::string_view& xml, const std::string& name) {
  const size_t open = xml.find("<" + name + ">");
  const size_t end = open == xml.npos ? open : xml.find("</" + name + ">", open);
  if (end == xml.npos) return std::nullopt;
  const size_t begin = open + name.size() + 2;
  std::string_view rest = xml.substr(begin, end - begin);
  xml.remove_prefix(end);
  static constexpr std::pair<std::string_view, char> kEntities[] = {
      {"&amp;", '&'},   {"&lt;", '<'},  {"&gt;", '>'},  {"&quot;", '"'},
      {"&apos;", '\''}, {"&#34;", '"'}, {"&#39;", '\''}};
  std::string text;
  while (!rest.empty()) {
    const auto* const entity = std::ranges::find_if(
        kEntities, [rest](const auto& each) { return rest.starts_with(each.first); });
    const bool is_entity = entity != std::end(kEntities);
    text += is_entity ? entity->second : rest.front();
    rest.remove_prefix(is_entity ? entity->first.size() : 1);
  }
  return text;
}

// The server is a stranger, and its words reach terminals.
std::string told_in(std::string_view xml, const std::string& name) {
  std::string text = take_element(xml, name).value_or("").substr(0, kToldBytesMax);
  std::ranges::replace_if(
      text, [](char c) { return !is_visible(c); }, ' ');
  return text;
}

Result<void> parse_address(std::string_view text, S3Address& address) {
  const Error wrong{Code::invalid,
                    "the address of a vault is s3://BUCKET/PREFIX, with letters, digits and the "
                    "signs - _ . /"};
  if (!text.starts_with(kScheme)) return wrong;
  text.remove_prefix(kScheme.size());
  while (text.ends_with('/')) text.remove_suffix(1);
  const std::string path = "/" + std::string(text) + "/";
  const auto has = [&path](const char* part) { return path.find(part) != path.npos; };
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

}  // namespace

Result<S3Address> parse_place(const VaultPlace& place) {
  S3Address address;
  DFS_CHECK(parse_address(place.address, address));
  DFS_CHECK(parse_endpoint(place.endpoint, address));
  if (!has_only(place.region, "-_")) {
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

S3Call list_call(const S3Address& address, const std::string& prefix, const std::string& after) {
  S3Call call{"GET", {}, {{"list-type", "2"}, {"prefix", address.prefix + prefix}}};
  if (!after.empty()) call.query["start-after"] = address.prefix + after;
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

// Only the server's own word makes a key missing. A proxy may say 404 for other reasons.
Error error_of_answer(const S3Address& address, const S3Call& call, long status,
                      std::string_view body) {
  const std::string code = told_in(body, "Code");
  const std::string message = told_in(body, "Message");
  const std::string said = address.origin + " answers " + call.method + " with " +
                           std::to_string(status) + (code.empty() ? "" : " " + code) +
                           (message.empty() ? "" : " (" + message + ")");
  if (code == "NoSuchKey" && !call.name.empty()) return {Code::not_found, said};
  if (code == "NoSuchBucket") {
    return {Code::invalid,
            address.origin + " has no bucket " + address.bucket + "; create it there first"};
  }
  const bool may_pass = status >= 500 || status == 408 || status == 409 || status == 429 ||
                        code == "RequestTimeout" || code == "BadDigest" || code == "IncompleteBody";
  if (may_pass && status != 501) return {Code::unavailable, said};
  if (code == "RequestTimeTooSkewed") return {Code::denied, said + "; set the clock of the head"};
  if (code == "InvalidObjectState") {
    return {Code::denied, said + "; a vault needs a storage class that answers at once"};
  }
  if ((code + message).find("uota") != std::string::npos) {
    return {Code::denied, said + "; the bucket is full, so raise its quota"};
  }
  if (status == 401 || status == 403) {
    return {Code::denied, said + "; check the key for the bucket, and its rights"};
  }
  return {Code::invalid, said + "; check the endpoint and the region"};
}

std::string region_in(std::string_view body) {
  const std::string region = told_in(body, "Region");
  return has_only(region, "-_") ? region : std::string();
}

Result<NamePage> parse_list(const S3Address& address, const S3Call& call, std::string_view body) {
  if (body.find("</ListBucketResult>") == body.npos) {
    return Error{Code::invalid, address.origin + " does not answer as S3 does; check the endpoint"};
  }
  const Error disorder{Code::invalid, address.origin +
                                          " does not list keys in their order; a vault needs a "
                                          "general-purpose bucket"};
  NamePage page{{}, told_in(body, "IsTruncated") == "true"};
  const auto after = call.query.find("start-after");
  std::string last = after == call.query.end() ? "" : after->second;
  while (std::optional<std::string> key = take_element(body, "Key")) {
    if (*key <= last || !key->starts_with(call.query.at("prefix"))) return disorder;
    page.names.push_back(key->substr(address.prefix.size()));
    last = std::move(*key);
  }
  if (page.more && page.names.empty()) {
    return Error{Code::unavailable, address.origin + " gives an empty page of a list"};
  }
  return page;
}

}  // namespace dfs::vault
