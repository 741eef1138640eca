// The door for S3: which bucket and key, who signed, which operation, and errors as XML.
#pragma once

#include "actors/gateway/common/file_content.h"
#include "actors/gateway/common/heads_link.h"
#include "actors/gateway/http/traffic.h"
#include "actors/gateway/s3/bucket_rules.h"
#include "actors/gateway/s3/settings.h"
#include "actors/gateway/s3/signers.h"

namespace dfs::gateway::s3 {

struct Call;

// What the fronts of all actors of a gateway have learned from the heads.
struct Knowledge {
  Guarded<Signers::Table> signers;
  Guarded<KnownBuckets::Table> buckets;
};

class Front {
 public:
  // The front of a worker has no `heads`. It gets only requests that it answers_alone().
  Front(Bus& bus, Traffic& traffic, Knowledge& knowledge, Sessions& sessions,
        TransferMemory& uploads, Downloads& downloads, HeadsLink* heads, Settings settings);

  Task<HttpResponse> answer(std::shared_ptr<HttpRequest> request);
  void close() { closed_ = true; }  // it refuses further requests
  // Takes the settings with the stored ones on top. The ticket stays the same.
  void use(Settings settings);
  // Whether the request needs nothing of what only the main actor has.
  bool answers_alone(const HttpRequest& request) const;

  // For the uploads of other doors: whether the file is in a bucket with a default encryption.
  Task<Result<bool>> must_encrypt(std::shared_ptr<Session> writer, std::string path);

  // For the OwnerDoor.
  const Settings& settings() const { return settings_; }
  const KnownBuckets& buckets() const { return buckets_; }
  Task<Result<void>> await_settings();
  Call call_for(HttpRequest& request);

 private:
  Task<Result<void>> admit(Call& call);
  Task<Result<HttpResponse>> serve(Call& call);
  Task<HttpResponse> answer_call(std::shared_ptr<HttpRequest> request, std::shared_ptr<Call> call,
                                 std::string id);
  Task<Result<HttpResponse>> health(const HttpRequest& request);

  Bus& bus_;
  Traffic& traffic_;
  Sessions& sessions_;
  TransferMemory& uploads_;
  Downloads& downloads_;
  HeadsLink* heads_;
  Settings settings_;
  Signers signers_;
  KnownBuckets buckets_;
  bool has_stored_settings_ = false;
  bool closed_ = false;
};

}  // namespace dfs::gateway::s3
