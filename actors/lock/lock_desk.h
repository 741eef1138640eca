// Finds out who asks about a lock, and whether the ticket reaches that far. The LockService does
// the rest.
#pragma once

#include "actors/accounts/audit.h"
#include "actors/accounts/monitor_facts.h"
#include "actors/accounts/ticket_desk.h"
#include "actors/lock/lock_service.h"

namespace dfs::lock {

class LockDesk {
 public:
  // All references must outlive this.
  LockDesk(Service& service, const LockMachine& machine, LockService& locks, TicketDesk& tickets,
           Audit& audit, const MonitorFacts& host)
      : service_(service),
        machine_(machine),
        locks_(locks),
        tickets_(tickets),
        audit_(audit),
        host_(host) {}

  // Returns false if the request is not about locks.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const AcquireLock& request);
  void on(const Envelope& envelope, const AwaitLock& request);
  void on(const Envelope& envelope, const RenewLocks& request);
  void on(const Envelope& envelope, const ReleaseLock& request);
  void on(const Envelope& envelope, const BreakLock& request);
  void on(const Envelope& envelope, const ListLocks& request);

 private:
  Result<LockService::Asker> locker_of(const Envelope& envelope, const LockTarget* target,
                                       bool changes);
  Result<LockService::Asker> ender_of(const Envelope& envelope, LockId lock);

  Service& service_;
  const LockMachine& machine_;
  LockService& locks_;
  TicketDesk& tickets_;
  Audit& audit_;
  const MonitorFacts& host_;
};

}  // namespace dfs::lock
