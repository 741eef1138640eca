// The requests about files that cannot be read (census.md).
#pragma once

#include <optional>

#include "actors/monitor/reign.h"

namespace dfs {

class CensusRequests {
 public:
  CensusRequests(const Leadership& head, std::optional<Reign>& reign)
      : head_(head), reign_(reign) {}

  Result<TroubledFileList> list(Rows& rows, const ListTroubledFiles& request, const Requester&) {
    return reign_->census.list(rows, request);
  }
  void on(const Envelope& envelope, const AcceptLoss& request) {
    const Result<GiveUpLost> command = reign_->census.acceptance(request);
    if (!command) return head_.service.refuse(envelope, command.error());
    head_.service.change_with(envelope, GiveUpLost::kType, encode(*command));
  }

 private:
  const Leadership& head_;
  std::optional<Reign>& reign_;
};

}  // namespace dfs
