// One request of S3, and what its handlers have in common.
#pragma once

#include "actors/client/ask.h"
#include "actors/gateway/common/file_content.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/http/traffic.h"
#include "actors/gateway/s3/body.h"
#include "actors/gateway/s3/bucket_rules.h"
#include "actors/gateway/s3/customer_key.h"
#include "actors/gateway/s3/formats/errors.h"
#include "actors/gateway/s3/formats/xml.h"
#include "actors/gateway/s3/settings.h"
#include "actors/gateway/s3/signers.h"
#include "messages/doors/buckets.h"

namespace dfs::gateway::s3 {

inline constexpr const char* kRegion = "zdfs";
inline constexpr uint64_t kPutBytesMax = uint64_t{5} << 30;  // of an object or part
inline constexpr size_t kXmlBytesMax = 4 << 20;

struct Operation;

// It lives as long as its handler runs.
struct Call {
  HttpRequest& request;
  const Settings& settings;
  TransferMemory& uploads;
  Downloads& downloads;
  Sessions& sessions;
  Signers& signers;
  KnownBuckets& buckets;
  Traffic& traffic;
  Signer signer = {sessions.guest()};
  const Operation* operation = nullptr;
  std::string bucket = {};  // its name
  KeyName name = {};
  SharedRules rules = no_rules();
  std::optional<Signed> claim = {};
  CustomerKey key = {};                // of the object `name`
  std::shared_ptr<Session> lent = {};  // of the bucket's owner, if the rules lend their rights
  std::string judged = {};  // the object that the rules have looked at; a read must find the same
  std::shared_ptr<TransferMemory::Share> xml_memory = {};
  bool by_owner_door = false;                    // `rules` come from what the heads tell the asker
  std::optional<BucketDocuments> expected = {};  // set_documents() replaces only these

  // Finds the signer, if the gateway compares signatures.
  Task<Result<void>> identify(std::optional<Signed> signature);
  std::string party() const { return signer.session->party_of(request); }
  bool is_by_owner() const;  // of the bucket; or by an administrator
  const std::shared_ptr<Session>& acting() const { return lent ? lent : signer.session; }
  Session& session() const { return *acting(); }
  Client& client() const {
    session().bus.speak_for(request.source);
    return session().client;
  }
  Bus& bus() const { return session().bus; }
  template <Request R>
  Task<Result<typename R::Reply>> ask(R message) const {
    return ask_monitor(client(), std::move(message));
  }
  Task<Result<BucketView>> find_bucket() const { return ask(GetBucket{name.bucket}); }
  // The same. It also replaces `rules` by those of now.
  Task<Result<BucketView>> refresh_rules();
  Task<Result<void>> change_bucket(ChangeBucket change) const;
  Task<Result<void>> set_documents(BucketDocuments documents) const;

  // A number in the query. It is `most` when it is missing or higher.
  Result<uint32_t> limit(const char* parameter, uint32_t most) const;
  // Checks the names of a bucket and of a key, which may be empty.
  Result<KeyName> key_name(std::string_view of_bucket, std::string_view key) const;
  std::shared_ptr<Body> body(const BodyTerms& terms) const;
  Task<Result<std::string>> read_text(size_t most) const;
  // Reads the body. `root` has the names that its root may have.
  Task<Result<Element>> read_xml(const char* root);
  // The names of these users. A request without a signature learns none.
  Task<OwnerNames> names_of(std::vector<uint32_t> uids) const;
};

// Adds ID and DisplayName.
Xml& add_owner(Xml& xml, uint32_t uid, const OwnerNames& names);

using Reply = Task<Result<HttpResponse>>;

HttpResponse xml_response(Xml& xml);
// With the headers that tell the version and its encryption.
HttpResponse changed_response(const KeyChanged& changed, HttpResponse response = {});
inline std::string in_quotes(const std::string& etag) {
  return '"' + etag + '"';
}
// The headers of HTTP have whole seconds, and clients compare the two.
std::string iso_seconds(int64_t unix_ms);
// As with MinIO, the key /a is the key a.
std::string without_slashes(std::string_view key);
// Likewise. But "/" stays, and fits no key: a script that deletes below it must not delete all.
std::string prefix_of(const HttpRequest& request);
inline std::string name_of_bucket(const KeyName& name) {
  return name.bucket.substr(name.bucket.rfind('/') + 1);
}

}  // namespace dfs::gateway::s3
