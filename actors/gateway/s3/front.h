// The door for S3: which bucket and key, who signed, which operation, and errors as XML.
#pragma once

#include "actors/gateway/common/file_content.h"
#include "actors/gateway/http/traffic.h"
#include "actors/gateway/s3/settings.h"
#include "actors/gateway/s3/signers.h"

namespace dfs::gateway::s3 {

struct Call;

class Front {
 public:
  Front(Bus& bus, Traffic& traffic, Sessions& sessions, TransferMemory& uploads,
        Downloads& downloads, Settings settings);

  Task<HttpResponse> answer(std::shared_ptr<HttpRequest> request);
  void close() { closed_ = true; }  // it refuses further requests

 private:
  // Sets `operation` to its name, once that is known.
  Task<Result<HttpResponse>> serve(Call& call, std::string& operation);
  bool allows_origin(const HttpRequest& request) const;
  Result<HttpResponse> preflight(const HttpRequest& request) const;
  void add_cors(const HttpRequest& request, HttpResponse& response) const;

  Bus& bus_;
  Traffic& traffic_;
  Sessions& sessions_;
  TransferMemory& uploads_;
  Downloads& downloads_;
  const Settings settings_;
  Signers signers_;
  bool closed_ = false;
};

}  // namespace dfs::gateway::s3
