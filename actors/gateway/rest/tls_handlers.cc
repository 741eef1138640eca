// The TLS of the cluster. No key comes back.
#include "actors/client/ask.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/tls_views.h"

namespace dfs::gateway {

Answered show_tls(Call call) {
  const GetTls request;
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

Answered store_tls(Call call) {
  DFS_AWAIT_VALUE(const std::string body, small_body(call, 3 * kTlsPemBytesMax));
  DFS_CO_VALUE(const TlsOrder order, from_json<TlsOrder>(body));
  const ChangeTls request{order.action, order.names,     order.lasts_ms,
                          order.chain,  Blob{order.key}, order.challenge};
  SettingsTakenView view;
  DFS_AWAIT_VALUE(view.remarks, change_tls(call.client(), request));
  co_return json_response(view);
}

Answered download_tls_authority(Call call) {
  const GetTlsAuthority request;
  DFS_AWAIT_VALUE(const TlsAuthority authority, ask_monitor(call.client(), request));
  HttpResponse response;
  response.headers = {{"Content-Type", "application/x-pem-file"},
                      {"Content-Disposition", "attachment; filename=\"zdfs-ca.crt\""},
                      {"Cache-Control", "no-store"}};
  response.body = authority.certificate;
  co_return response;
}

}  // namespace dfs::gateway
