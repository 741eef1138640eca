// The requests about heads, and what this head does when the heads change.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/authority.h"
#include "actors/monitor/cluster/head_finder.h"
#include "actors/replica/identity.h"
#include "messages/crypto/hand_over.h"
#include "messages/heads.h"

namespace dfs {

class HeadRequests {
 public:
  HeadRequests(const Leadership& head, const Authority& authority, const Identity& identity,
               HeadFinder& finder)
      : head_(head), authority_(authority), identity_(identity), finder_(finder) {}

  void on(const Envelope& envelope, const Ping& request);
  void on(const Envelope& envelope, const AddHead& request);
  void on(const Envelope& envelope, const GreetHead& request);
  void on(const Envelope& envelope, const RemoveHead& request);
  void on(const Envelope& envelope, const TransferLead& request);
  void on(const Envelope& envelope, const ListHeads& request);
  void on(const Envelope& envelope, const HandOver& request);

  void heads_changed();
  // The replica did not take this message of consensus. Warns if it is of another cluster.
  void notice_foreign(const Envelope& envelope);

 private:
  Result<void> check_not_removed(const std::string& uuid);
  void remove_head(const Envelope& envelope, MemberId head);

  const Leadership& head_;
  const Authority& authority_;
  const Identity& identity_;
  HeadFinder& finder_;
  bool told_removed_ = false;
  std::optional<Instant> told_foreign_;
};

}  // namespace dfs
