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

class Front {
 public:
  Front(Bus& bus, Traffic& traffic, Sessions& sessions, TransferMemory& uploads,
        Downloads& downloads, HeadsLink& heads, Settings settings);

  Task<HttpResponse> answer(std::shared_ptr<HttpRequest> request);
  void close() { closed_ = true; }                                  // it refuses further requests
  void use(Settings settings) { settings_ = std::move(settings); }  // with the same ticket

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
  HeadsLink& heads_;
  Settings settings_;
  Signers signers_;
  KnownBuckets buckets_{bus_, sessions_, settings_};
  bool closed_ = false;
};

}  // namespace dfs::gateway::s3
