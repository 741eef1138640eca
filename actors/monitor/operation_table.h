// The rows of the table of operations. operation_table.cc has the table itself.
#pragma once

#include <cstdint>
#include <vector>

#include "actors/monitor/access.h"
#include "actors/monitor/monitor.h"
#include "actors/replica/state_machine.h"
#include "messages/events.h"

namespace dfs {

class VersionedRows;

// The columns of a row that say yes or no.
enum OperationMark : uint32_t {
  // It changes nothing. A ticket for reading alone is good for no other request.
  kQuestion = 1,
  // A head that does not lead takes it too, each in its own way.
  kAnyHead = 2,
  // A cluster that lost its heads serves it before it is rebuilt.
  kWhileRebuilding = 4,
  // The entry neither moves a directory nor changes who may search it, so ways.h forgets nothing.
  kLeavesDirectories = 8,
  // The answer may lack the queued changes of a mount, so the question recalls no lease.
  kSparesLeases = 16,
};

struct OperationRow {
  constexpr bool has(OperationMark mark) const { return (marks & mark) != 0; }

  Type type = Type::None;
  Access access = Access::admins;
  uint32_t marks = 0;
  uint32_t level = 1;  // the feature level that came with this kind of entry (messages/raft.h)
  // Answers the request, or puts it into the log. `malformed` if it does not decode.
  Result<void> (*serve)(Monitor::State& head, const Envelope& envelope) = nullptr;
  // Applies the log entry, as perform() in actors/replica/perform.h.
  Outcome (*apply)(const Command& command, VersionedRows& rows, Batch& batch,
                   std::vector<Event>& events) = nullptr;
};

// The row of a request; nullptr if the monitor does not serve it.
const OperationRow* request_row(Type type);
// The row of a log entry; nullptr if no operation applies it.
const OperationRow* entry_row(Type type);

}  // namespace dfs
