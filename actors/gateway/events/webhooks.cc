#include "actors/gateway/events/webhooks.h"

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/text.h"
#include "messages/doors/key_events.h"

namespace dfs::gateway {

Result<Webhooks> webhooks_in(
    const WebhookOptions& options,
    const std::function<Result<std::string>(const std::string&)>& read_token) {
  if (options.urls.size() > kWebhooksMax) return Error{Code::usage, "--s3-webhook: 32 is the most"};
  Webhooks webhooks;
  for (const std::string& text : options.urls) {
    const std::string name(cut_at(text, '=').first);
    const std::string url(cut_at(text, '=').second);
    if (!url.starts_with("http://") && !url.starts_with("https://")) {
      return Error{Code::usage, "--s3-webhook is NAME=http://… or NAME=https://…, without a comma"};
    }
    if (const char* why = bad_target_name(name)) {
      return Error{Code::usage, std::string("--s3-webhook: ") + why};
    }
    if (!webhooks.emplace(name, PostSettings{url, "", options.authorities}).second) {
      return Error{Code::usage, "--s3-webhook has the name " + name + " twice"};
    }
  }
  for (const std::string& text : options.tokens) {
    const auto webhook = webhooks.find(std::string(cut_at(text, '=').first));
    const std::string file(cut_at(text, '=').second);
    if (webhook == webhooks.end() || !file.starts_with('@')) {
      return Error{Code::usage, "--s3-webhook-token is NAME=@FILE, with the name of an s3-webhook"};
    }
    DFS_VALUE(const std::string token, read_token(file.substr(1)));
    if (token.empty() || !is_plain_text(token)) {
      return Error{Code::usage, "the first line of " + file.substr(1) + " is no token"};
    }
    // As with MinIO, a token of two words has its own scheme.
    webhook->second.authorization = token.contains(' ') ? token : "Bearer " + token;
  }
  return webhooks;
}

}  // namespace dfs::gateway
