// The NotificationConfiguration of a bucket as XML.
#pragma once

#include <set>

#include "actors/gateway/s3/formats/xml.h"
#include "messages/doors/key_events.h"

namespace dfs::gateway::s3 {

// InvalidArgument for a name that neither Amazon nor MinIO has, and beyond the limits.
Result<void> check_filter(const EventFilter& filter);
// InvalidArgument also for an ARN that names none of `targets`.
Result<EventRules> event_rules_in(const Element& configuration,
                                  const std::set<std::string>& targets);
std::string notification_xml(const EventRules& rules);

}  // namespace dfs::gateway::s3
