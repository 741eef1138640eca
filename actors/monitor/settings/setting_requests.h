// Lists and changes the settings of the cluster.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/monitor/settings/live_settings.h"

namespace dfs {

class SettingRequests {
 public:
  // All of it outlives the requests.
  struct World {
    LiveSettings& live;
    Table& rows;                         // of the lock actor
    std::function<std::string()> asker;  // the user of the request that is being received
    std::function<std::vector<DaemonSettings>()> gateways;
    std::function<bool()> knows_all_gateways;
  };
  SettingRequests(const Leadership& head, World world) : head_(head), world_(std::move(world)) {}

  void on(const Envelope& envelope, const ListSettings& request);
  void on(const Envelope& envelope, const ChangeSettings& request);
  void on(const Envelope& envelope, const GetOwnSettings& request);

  // Returns the settings that a change touches. It runs on the pool, and gets the stored ones.
  using Check = std::function<Result<std::vector<CheckedSetting>>(const SettingValues&)>;
  // Stores them, and answers the request that is being received with SettingsChanged.
  void store(const Envelope& envelope, Check check, bool is_for_gateways = true);
  // The same without a request. It does nothing while another change is under way.
  void store_unasked(Check check);

  void stop() { scope_.clear(); }

 private:
  Task<void> ask_head(MemberId head);
  void answer_lists();
  Result<SettingList> list(const std::vector<DaemonSettings>& heads) const;
  bool concerns_gateways(const ChangeSettings& request) const;
  Task<void> answer_change(Envelope origin, Check check, std::string user, bool is_for_gateways);
  Task<void> change_unasked(Check check);
  Task<Result<Outcome>> change(Envelope origin, Check check, std::string user);

  const Leadership& head_;
  const World world_;
  std::vector<Envelope> listers_;  // they share the questions to the other heads
  std::vector<DaemonSettings> answers_;
  size_t unanswered_ = 0;
  bool changing_ = false;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
