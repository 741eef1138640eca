// One request of S3, and what its handlers have in common.
#pragma once

#include "actors/client/ask.h"
#include "actors/gateway/common/file_content.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/body.h"
#include "actors/gateway/s3/errors.h"
#include "actors/gateway/s3/settings.h"
#include "actors/gateway/s3/signers.h"
#include "actors/gateway/s3/xml.h"
#include "messages/doors/buckets.h"

namespace dfs::gateway::s3 {

inline constexpr const char* kRegion = "zdfs";
inline constexpr uint64_t kPutBytesMax = uint64_t{5} << 30;  // of an object or part
inline constexpr size_t kXmlBytesMax = 4 << 20;

// It lives as long as its handler runs.
struct Call {
  HttpRequest& request;
  const Settings& settings;
  TransferMemory& uploads;
  Downloads& downloads;
  std::string bucket = {};  // its name
  KeyName name = {};
  Signer signer = {};
  std::shared_ptr<TransferMemory::Share> xml_memory = {};

  Client& client() const { return signer.session->client; }
  Bus& bus() const { return signer.session->bus; }
  template <Request R>
  Task<Result<typename R::Reply>> ask(R message) const {
    return ask_monitor(client(), std::move(message));
  }
  Task<Result<BucketView>> find_bucket() const { return ask(GetBucket{name.bucket}); }

  // A number in the query. It is `most` when it is missing or higher.
  Result<uint32_t> limit(const char* parameter, uint32_t most) const;
  // Checks the names of a bucket and of a key, which may be empty.
  Result<KeyName> key_name(std::string_view of_bucket, std::string_view key) const;
  std::shared_ptr<Body> body(const BodyTerms& terms) const;
  // Reads the body. `root` has the names that its root may have.
  Task<Result<Element>> read_xml(const char* root);
  // Adds ID and DisplayName.
  Xml& add_user(Xml& xml, uint32_t uid) const;
};

using Reply = Task<Result<HttpResponse>>;

HttpResponse xml_response(Xml& xml);
// With the headers that tell the version and its encryption.
HttpResponse changed_response(const KeyChanged& changed, HttpResponse response = {});
inline std::string in_quotes(const std::string& etag) {
  return '"' + etag + '"';
}

}  // namespace dfs::gateway::s3
