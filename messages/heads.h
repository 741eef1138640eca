// The conversation "heads": who keeps the cluster's state. Asked of the service "monitor".
//
//   new head → monitor:  AddHead → AddHeadReply      it becomes a learner, and a voter when it has
//                                                    caught up; again: the same answer
//   dfsctl → monitor:    RemoveHead → RemoveHeadReply, when the change is committed
//   dfsctl → monitor:    TransferLead → TransferLeadReply, when another leads
//   anyone → monitor:    ListHeads → HeadList
//   head → monitor/N:    GreetHead → HeadPlace       while they are out of contact, or one has
//   moved
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"
#include "messages/raft.h"

namespace dfs {

struct AddHeadReply {
  std::string cluster;
  MemberId head = 0;
  uint64_t incarnation = 0;  // in which these heads were founded
  DFS_MESSAGE(AddHeadReply, cluster, head, incarnation)
};

// Errors: `exists` when the endpoint is that of a member with another uuid, `busy` while another
// change of the heads is under way, `unsupported` when the head's version is too old.
struct AddHead {
  std::string uuid;  // of the data directory, 32 hex digits; empty when an operator announces it
  std::string endpoint;  // of its monitor, for the other heads
  std::string broker;    // of its broker, for everyone
  uint32_t level = 1;    // its feature level (raft.h)
  using Reply = AddHeadReply;
  const char* invalid() const {
    if (!uuid.empty() &&
        (uuid.size() != 32 || uuid.find_first_not_of("0123456789abcdef") != std::string::npos)) {
      return "uuid is not 32 hex digits";
    }
    if (endpoint.empty() || endpoint.size() > kAddressBytesMax) return "endpoint is empty or long";
    if (broker.empty() || broker.size() > kAddressBytesMax) return "broker is empty or long";
    // What follows '#' would say that links to this head are plain, or for another's key.
    if (endpoint.find('#') != std::string::npos || broker.find('#') != std::string::npos) {
      return "endpoint or broker has a '#': heads are reached as the cluster's settings say";
    }
    return nullptr;
  }
  DFS_MESSAGE(AddHead, uuid, endpoint, broker, level)
};

// Which head answers, and where it is now.
struct HeadPlace {
  std::string cluster;
  MemberId head = 0;
  std::string uuid;   // of its data directory
  uint64_t boot = 0;  // random per process start
  std::string endpoint;
  std::string broker;
  LogIndex last = 0;  // entry of its log
  DFS_MESSAGE(HeadPlace, cluster, head, uuid, boot, endpoint, broker, last)
};

// A head tells another where it is now. Errors: `invalid` (another cluster), `not_found` (no such
// member), `busy` (ask again), `denied` with the cause `reason` "clone" (the sender must end).
struct GreetHead {
  HeadPlace from;  // head 0: the sender only asks who is there
  using Reply = HeadPlace;
  const char* invalid() const {
    if (from.head == 0) return nullptr;
    if (from.uuid.empty()) return "uuid is not 32 hex digits";
    return AddHead{from.uuid, from.endpoint, from.broker}.invalid();
  }
  DFS_MESSAGE(GreetHead, from)
};

struct RemoveHeadReply {
  DFS_MESSAGE(RemoveHeadReply)
};

// Errors: `not_found`, `invalid` (the last one, or the rest would have no live majority), `busy`.
struct RemoveHead {
  MemberId head = 0;
  using Reply = RemoveHeadReply;
  DFS_MESSAGE(RemoveHead, head)
};

struct TransferLeadReply {
  MemberId leader = 0;
  DFS_MESSAGE(TransferLeadReply, leader)
};

// Errors: `not_found`, `invalid` (a learner, or not in contact), `timeout`.
struct TransferLead {
  MemberId to = 0;  // 0: whoever is furthest
  // Without `to`: who is to lead no more; 0: whoever does. So it may be asked for again when the
  // answer was lost: a successor does not hand over in turn.
  MemberId from = 0;
  using Reply = TransferLeadReply;
  DFS_MESSAGE(TransferLead, to, from)
};

enum class HeadRole : uint8_t { unknown = 0, leader = 1, follower = 2, learner = 3, candidate = 4 };

// A head as the one that answers sees it.
struct HeadStatus {
  MemberId head = 0;
  std::string endpoint;
  std::string broker;
  HeadRole role = HeadRole::unknown;
  Standing standing = Standing::voter;
  uint64_t term = 0;
  LogIndex match = 0;   // its log is the leader's up to here
  LogIndex commit = 0;  // the answering head's own, or what the other is known to have
  LogIndex applied = 0;
  uint64_t lag = 0;         // entries of the leader's log that it does not have
  uint32_t silent_ms = 0;   // since it was heard
  bool installing = false;  // it is being sent a snapshot
  // The following are known of the answering head, and by a leader of all.
  int64_t clock_off_ms = 0;  // its clock minus the time of the group; 0 also when it is not known
  uint64_t disk_bytes = 0;   // of the file system that its data is on; 0: not known
  uint64_t disk_free_bytes = 0;
  std::string full;          // where its data is, when it takes no changes for want of space there
  uint32_t level = 0;        // its feature level (raft.h); 0: not known
  std::string damaged = {};  // why its table cannot be trusted, until it has a new one
  uint64_t table_bytes = 0;  // that its table takes on the disk
  uint64_t room_bytes = 0;   // that it can still store before it is full
  DFS_FIELDS(head, endpoint, broker, role, standing, term, match, commit, applied, lag, silent_ms,
             installing, clock_off_ms, disk_bytes, disk_free_bytes, full, level, damaged,
             table_bytes, room_bytes)
};

// From these on a head or a storage node is named in the status, by an event and by an alert.
inline constexpr uint32_t kDiskWarnPercent = 85;
inline constexpr uint32_t kDiskAlarmPercent = 95;
inline constexpr int64_t kClockOffWarnMs = 1000;  // likewise, ahead or behind

// How full a disk is; 0 when it is not known.
constexpr uint32_t percent_full(uint64_t total_bytes, uint64_t free_bytes) {
  if (total_bytes == 0 || free_bytes >= total_bytes) return 0;
  return static_cast<uint32_t>((total_bytes - free_bytes) / (total_bytes / 100.0));
}

struct HeadList {
  MemberId leader = 0;  // 0: none known
  MemberId from = 0;    // the head that answers
  uint64_t term = 0;
  uint64_t log_bytes = 0;    // of the answering head
  uint64_t log_syncs = 0;    // likewise, since it started
  uint64_t log_entries = 0;  // written with those
  std::vector<HeadStatus> heads;
  bool authentication = false;  // every request needs a ticket; told by monitors
  uint64_t log_write_us = 0;    // how long it took in all to write those entries and sync them
  uint64_t rows_cached = 0;     // of the namespace, looked up by the answering head in its cache
  uint64_t rows_read = 0;       // those that were not there
  int64_t time_ms = 0;          // of the group, as the answering head knows it; 0: it does not
  uint64_t table_bytes = 0;     // of the answering head; 0: neither this nor the room is known
  uint64_t room_bytes = 0;      // that a majority of the heads can still store
  DFS_MESSAGE(HeadList, leader, from, term, log_bytes, log_syncs, log_entries, heads,
              authentication, log_write_us, rows_cached, rows_read, time_ms, table_bytes,
              room_bytes)
};

// How many more bytes of files fit until the heads are full, if the new files are like the present
// ones. `on_nodes`: the content that the storage nodes have, before replication.
constexpr uint64_t room_by_heads(uint64_t table_bytes, uint64_t room_bytes, uint64_t on_nodes) {
  constexpr double kNoLimit = 1e18;
  if (table_bytes == 0) return UINT64_MAX;
  const double per_byte = 1 + static_cast<double>(on_nodes) / static_cast<double>(table_bytes);
  const double bytes = static_cast<double>(room_bytes) * per_byte;
  return bytes < kNoLimit ? static_cast<uint64_t>(bytes) : UINT64_MAX;
}

// `stale`: answered by any head, from what it knows; see messages/namespace.h.
struct ListHeads {
  bool stale = false;
  using Reply = HeadList;
  DFS_MESSAGE(ListHeads, stale)
};

}  // namespace dfs
