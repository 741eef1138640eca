// The keys of the cluster, and a backup of its heads. Both are a POST, so a page of another site
// cannot start the download.
#include "actors/client/ask.h"
#include "actors/client/recovery/backup.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/handlers.h"
#include "messages/crypto/saved_keys.h"

namespace dfs::gateway {

namespace {

class BackupContent : public Content {
 public:
  explicit BackupContent(std::shared_ptr<Session> session)
      : session_(std::move(session)), reader_(session_->client) {}

  // So a refusal comes before the status does.
  Task<Result<void>> begin() {
    DFS_AWAIT_VALUE(first_, reader_.next());
    co_return Result<void>();
  }
  Task<Result<Pieces>> next() override {
    Payload part = std::exchange(first_, Payload());
    while (part.size() == 0 && !reader_.ended()) {
      DFS_AWAIT_VALUE(part, reader_.next());
    }
    Pieces pieces;
    if (part.size() != 0) pieces.push_back(std::move(part));
    co_return pieces;
  }

 private:
  const std::shared_ptr<Session> session_;
  BackupReader reader_;
  Payload first_;
};

HttpResponse secret_download(const char* name) {
  HttpResponse response;
  response.headers = {{"Content-Type", "application/octet-stream"},
                      {"Content-Disposition", disposition("attachment", name)},
                      {"Cache-Control", "no-store"}};
  return response;
}

}  // namespace

Answered download_cluster_keys(Call call) {
  const ExportKeys request;
  DFS_AWAIT_VALUE(const SavedKeys saved, ask_monitor(call.client(), request));
  HttpResponse response = secret_download("zdfs.keys");
  response.body = saved_keys_text(saved);
  co_return response;
}

Answered check_cluster_keys(Call call) {
  DFS_AWAIT_VALUE(const KeyCopyOrder order, body_as<KeyCopyOrder>(call));
  const Result<SavedKeys> copy = parse_saved_keys(order.copy);
  if (!copy) co_return Error{Code::invalid, copy.error().text};
  const ConfirmKeys request{digest_of(copy->keys)};
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

Answered download_backup(Call call) {
  const auto content = std::make_shared<BackupContent>(call.session);
  DFS_AWAIT_OK(content->begin());
  HttpResponse response = secret_download("heads.backup");
  response.content = content;
  response.content_size = Content::kUnknownSize;
  co_return response;
}

}  // namespace dfs::gateway
