// Who may hear of a change. Each log entry with changes goes onto the event lists of its audience,
// so a user reads a few lists instead of the events of all users.
//
// A directory on the way that is closed to others limits the audience to its owner and to the users
// and groups that it names. Without such a directory the change is public. An audience may be too
// large, never too small: the reader still checks the rights to each event.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/rows.h"
#include "messages/cluster/requester.h"
#include "messages/events.h"

namespace dfs {

inline constexpr uint32_t kAudiencesLevel = 5;  // the feature level from which heads write lists

// Whether users who are no administrators may hear of this topic.
bool is_change(const std::string& topic);

// Puts the entry of a finished command onto its lists. A public change also goes to `involved`
// users, and to those who own or may write its directory.
Result<void> list_for_audience(PendingRows& rows, uint32_t level,
                               const std::vector<uint32_t>& involved);

// The lists that have all events which `who` gets for this request. None: any event may be one.
std::vector<std::string> lists_of_reader(const Requester& who, const ReadChanges& request);

}  // namespace dfs
