// Answers the gateways that send events to targets (messages/doors/key_events.h).
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "actors/replica/service.h"
#include "messages/doors/key_events.h"

namespace dfs::lock {

class TargetDesk {
 public:
  // Says whether `shown` is the key of a gateway.
  using CheckGateway = std::function<Result<void>(Rows& rows, const std::string& shown)>;
  using EventsOf = std::function<Result<KeyEventPage>(const ReadTargetEvents& request)>;

  // All references must outlive this.
  TargetDesk(Service& service, Replica& replica, Table& table, CheckGateway check_gateway,
             EventsOf events_of)
      : service_(service),
        replica_(replica),
        table_(table),
        check_gateway_(std::move(check_gateway)),
        events_of_(std::move(events_of)) {}

  void on(const Envelope& envelope, const ReadTargetEvents& request);
  void on(const Envelope& envelope, const HoldTarget& request);

 private:
  Service& service_;
  Replica& replica_;
  Table& table_;
  const CheckGateway check_gateway_;
  const EventsOf events_of_;
};

}  // namespace dfs::lock
