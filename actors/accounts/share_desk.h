// Makes, lists and opens shared links (messages/doors/shares.h).
#pragma once

#include "actors/accounts/account_part.h"
#include "actors/accounts/directory_follower.h"
#include "actors/accounts/granter.h"
#include "actors/accounts/monitor_facts.h"
#include "actors/accounts/password_checks.h"
#include "actors/accounts/ticket_desk.h"
#include "messages/doors/shares.h"

namespace dfs::lock {

class ShareDesk : private AccountPart {
 public:
  ShareDesk(const AccountContext& context, const MonitorFacts& host, TicketDesk& tickets,
            PasswordChecks& passwords, Granter& granter, DirectoryFollower& follower)
      : AccountPart(context),
        host_(host),
        tickets_(tickets),
        passwords_(passwords),
        granter_(granter),
        follower_(follower) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const AddShare& request);
  void on(const Envelope& envelope, const ListShares& request);
  void on(const Envelope& envelope, const OpenShare& request);

 private:
  Task<void> add_share(Envelope origin, AddShare request, Ticket asker);
  Task<void> visit_share(Envelope origin, OpenShare request);

  const MonitorFacts& host_;
  TicketDesk& tickets_;
  PasswordChecks& passwords_;
  Granter& granter_;
  DirectoryFollower& follower_;
};

}  // namespace dfs::lock
