// The front door: who asks, whether they may ask in this way, and which flow answers.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/gateway/bucket_census.h"
#include "actors/gateway/common/heads_link.h"
#include "actors/gateway/console.h"
#include "actors/gateway/crew.h"
#include "actors/gateway/dav/front.h"
#include "actors/gateway/rest/fsck_run.h"
#include "actors/gateway/rest/routes.h"

namespace dfs::gateway {

class Front {
 public:
  static constexpr int64_t kUploadBytesMax = 104ull << 20;  // that all uploads together may hold

  Front(Bus& bus, Crew& crew, ReadConsole read_console, bool spreads_reads,
        std::string buckets_root);

  Task<HttpResponse> answer(std::shared_ptr<HttpRequest> request);
  // From now on requests are refused as `stopping`.
  void close() { closed_ = true; }
  // Before the first request. The routes of buckets go through `s3`.
  void use(s3::Front& s3, Listening listening);
  Sessions& sessions() { return sessions_; }
  HeadsLink& heads() { return heads_; }
  TransferMemory& uploads() { return uploads_; }
  Downloads& downloads() { return downloads_; }

 private:
  Answered serve(Match match, std::shared_ptr<HttpRequest> request);
  Result<std::shared_ptr<Session>> session_of(const HttpRequest& request, Admission admission);
  Call call_for(std::shared_ptr<HttpRequest> request);

  Bus& bus_;
  Crew& crew_;
  const ReadConsole read_console_;
  const std::string buckets_root_;
  BucketCensus census_{buckets_root_};  // its passes run in the sessions
  Sessions sessions_;
  HeadsLink heads_{sessions_.guest()->client};
  TransferMemory uploads_{kUploadBytesMax};
  Downloads downloads_;
  dav::Front dav_;
  FsckRun fsck_{bus_};  // it holds a session
  s3::Front* s3_ = nullptr;
  Listening listening_;
  bool closed_ = false;
};

}  // namespace dfs::gateway
