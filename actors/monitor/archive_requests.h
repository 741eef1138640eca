// The requests about the archive and about a rebuild, and the answers that wait for the archive.
#pragma once

#include <optional>

#include "actors/monitor/recovery/beginning.h"
#include "actors/monitor/recovery_guard.h"
#include "messages/cluster/backup.h"
#include "messages/cluster/holdings.h"
#include "messages/rebuild.h"
#include "messages/reclaim.h"
#include "messages/repair.h"

namespace dfs {

class ArchiveRequests {
 public:
  ArchiveRequests(const Leadership& head, std::optional<Reign>& reign, RecoveryGuard& guard,
                  const HeadStart& head_start)
      : head_(head), reign_(reign), guard_(guard), head_start_(head_start) {}

  void on(const Envelope& envelope, const NodeReport& report);
  void on(const Envelope& envelope, const ReadBackup& request);
  void on(const Envelope& envelope, const CheckArchive& request);
  void on(const Envelope& envelope, const RestoreHeads& request);
  void on(const Envelope& envelope, const JudgeBlocks& request);
  void on(const Envelope& envelope, const ConfirmSurplus& request);

  Result<FormerList> former_files(Rows& rows, const ListFormer& request, const Requester&) const;
  Result<ObjectFactsList> object_facts(Rows& rows, const DescribeObjects& request,
                                       const Requester&) const;
  Result<RebuildStatus> rebuild_status(Rows& rows, const GetRebuild& request,
                                       const Requester& who) const;

 private:
  template <class Make, class Deletes>
  void answer_for_deletion(const Envelope& envelope, Make make, Deletes deletes);
  Result<ConfirmSurplusReply> confirm_surplus(const ConfirmSurplus& request) const;

  const Leadership& head_;
  std::optional<Reign>& reign_;
  RecoveryGuard& guard_;
  const HeadStart& head_start_;
};

}  // namespace dfs
