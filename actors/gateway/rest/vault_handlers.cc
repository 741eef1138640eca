// The vault. It takes two steps to add one, so that the kit is saved and read back first.
#include "actors/client/ask.h"
#include "actors/client/recovery/vault_kit.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

namespace {

constexpr size_t kVaultOrderBytesMax = 2 * kVaultAuthoritiesBytesMax;  // a kit has them in base64

struct VaultRisksView {
  std::vector<std::string> risks;
  DFS_FIELDS(risks)
};

// The opposite default to that of VaultOrder. So the two agree only if the body has the field.
struct VaultHistoryOrder {
  bool history = true;
  DFS_FIELDS(history)
};

}  // namespace

Answered download_vault_kit(Call call) {
  DFS_AWAIT_VALUE(const std::string body, small_body(call, kVaultOrderBytesMax));
  DFS_CO_VALUE(const VaultKitOrder order, from_json<VaultKitOrder>(body));
  VaultRisksView trial;
  DFS_AWAIT_VALUE(const VaultKit kit, try_vault(call.client(), order.request(), &trial.risks));
  const auto text = std::make_shared<Result<std::string>>(std::string());
  const std::function<void()> seal = [text, kit, passphrase = order.passphrase] {
    *text = kit_text(kit, passphrase);
  };
  DFS_AWAIT_OK(run(call.client().bus(), seal));
  HttpResponse response;
  response.headers = {{"Content-Type", "application/octet-stream"},
                      {"Content-Disposition", disposition("attachment", "zdfs.kit")},
                      {"Cache-Control", "no-store"},
                      {"X-ZDFS-Trial", to_json(trial)}};
  DFS_CO_VALUE(response.body, std::move(*text));
  co_return response;
}

Answered put_vault(Call call) {
  // Only an administrator may make the gateway hash a passphrase.
  DFS_AWAIT_OK(call.client().status());
  DFS_AWAIT_VALUE(const std::string body, small_body(call, kVaultOrderBytesMax));
  DFS_CO_VALUE(const VaultOrder order, from_json<VaultOrder>(body));
  const auto kit = std::make_shared<Result<VaultKit>>(VaultKit());
  const std::function<void()> open = [kit, order] { *kit = open_kit(order.kit, order.passphrase); };
  DFS_AWAIT_OK(run(call.client().bus(), open));
  if (!*kit) co_return Error{Code::invalid, kit->error().text};
  DFS_CO_VALUE(const VaultHistoryOrder other, from_json<VaultHistoryOrder>(body));
  const auto history = order.history == other.history ? std::optional(order.history) : std::nullopt;
  AddVault wanted{.keep_ms = order.keep_ms,
                  .every_ms = order.every_ms,
                  .patience_ms = order.patience_ms,
                  .dry_run = true};
  // Any file may come. One that does not work must not count as the saved kit.
  DFS_AWAIT_OK(add_vault(call.client(), **kit, wanted, history));
  wanted.dry_run = false;
  DFS_AWAIT_OK(add_vault(call.client(), **kit, wanted, history));
  DFS_AWAIT_VALUE(const ClusterStatus status, call.client().status());
  co_return json_response(status.vault);
}

Answered resume_own_vault(Call call) {
  const ResumeVault request;
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

Answered delete_vault(Call call) {
  const RemoveVault request{call.request->flag("confirmed")};
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

}  // namespace dfs::gateway
