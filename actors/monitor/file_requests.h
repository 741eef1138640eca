// The requests about names and uploads that show a fence, meet a setting, or need the leader.
#pragma once

#include <optional>

#include "actors/monitor/authority.h"
#include "messages/namespace.h"
#include "messages/quotas.h"
#include "messages/reclaim.h"
#include "messages/small_files.h"

namespace dfs {

class FileRequests {
 public:
  FileRequests(const Leadership& head, std::optional<Reign>& reign, Authority& authority)
      : head_(head), reign_(reign), authority_(authority) {}

  void on(const Envelope& envelope, const Rename& request);
  void on(const Envelope& envelope, const Remove& request);
  void on(const Envelope& envelope, const ShowFence& request);
  void on(const Envelope& envelope, const CopyFile& request);
  void on(const Envelope& envelope, const CopyFiles& request);
  void on(const Envelope& envelope, const SetAttributes& request);
  void on(const Envelope& envelope, const SetQuota& request);
  void on(const Envelope& envelope, const PlanFile& request);
  void on(const Envelope& envelope, const RenewUploads& request);

 private:
  const Leadership& head_;
  std::optional<Reign>& reign_;
  Authority& authority_;
};

}  // namespace dfs
