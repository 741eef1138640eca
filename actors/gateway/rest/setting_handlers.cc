// The settings of the cluster. The heads mask each secret, so none comes back.
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

namespace {

constexpr size_t kSettingsBodyBytesMax = 2 * kStoredSettingsBytesMax;

}  // namespace

Answered show_settings(Call call) {
  DFS_AWAIT_VALUE(const SettingList list, list_settings(call.client()));
  SettingsView view{setting_states(list)};
  for (const SettingView& setting : list.settings) {
    if (setting.list) view.lists.push_back(setting.name);
    if (setting.named) view.named.push_back(setting.name);
  }
  co_return json_response(view);
}

Answered store_settings(Call call) {
  DFS_AWAIT_VALUE(const std::string body, small_body(call, kSettingsBodyBytesMax));
  DFS_CO_VALUE(const SettingsOrder order, from_json<SettingsOrder>(body));
  SettingsTakenView view;
  DFS_AWAIT_VALUE(view.remarks, change_settings(call.client(), order.changes));
  co_return json_response(view);
}

Answered test_log_ins(Call call) {
  DFS_AWAIT_VALUE(const std::string body, small_body(call, kSettingsBodyBytesMax));
  DFS_CO_VALUE(const LogInTrialOrder order, from_json<LogInTrialOrder>(body));
  const TryLogIns request{order.changes, order.user, Blob{order.password}};
  co_return answer_of(DFS_AWAIT(try_log_ins(call.client(), request)));
}

}  // namespace dfs::gateway
