// Makes access keys for S3, and checks their signatures (messages/doors/access_keys.h).
#pragma once

#include <string>

#include "actors/accounts/account_part.h"
#include "actors/accounts/audit.h"
#include "actors/accounts/directory_follower.h"
#include "actors/accounts/granter.h"
#include "actors/accounts/monitor_facts.h"
#include "actors/accounts/ticket_desk.h"
#include "messages/doors/access_keys.h"
#include "messages/doors/bucket_rules.h"

namespace dfs::lock {

class AccessKeyDesk : private AccountPart {
 public:
  AccessKeyDesk(const AccountContext& context, const MonitorFacts& host, Audit& audit,
                TicketDesk& tickets, Granter& granter, DirectoryFollower& follower)
      : AccountPart(context),
        host_(host),
        audit_(audit),
        tickets_(tickets),
        granter_(granter),
        follower_(follower) {}

  // A cluster without tickets takes any key.
  Result<void> check_gateway_key(Rows& rows, const std::string& shown);

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const AddAccessKey& request);
  void on(const Envelope& envelope, const SetKeyPolicy& request);
  void on(const Envelope& envelope, const OpenAccessKey& request);
  void on(const Envelope& envelope, const IssueTemporaryKey& request);
  void on(const Envelope& envelope, const OpenBucket& request);

 private:
  const MonitorFacts& host_;
  Audit& audit_;
  TicketDesk& tickets_;
  Granter& granter_;
  DirectoryFollower& follower_;
};

}  // namespace dfs::lock
