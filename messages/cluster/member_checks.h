// The members of a group check their disks with each other, from kFencingLevel on. From
// kSafeDefaultsLevel on, they also compare their tables.
//
//   starting member → each member:  AskLogPosition → LogPosition, until it has caught up
//   follower → leader:              SlowDisk, twice a second while its disk is slow
//   leader → each member:           CompareTables → TableDigest, and then TableVerdict
//
// These messages travel like those of messages/raft.h: one way, over direct links.
#pragma once

#include <string>

#include "messages/raft.h"

namespace dfs {

// A starting member asks how far the group has come, because its disk may be an old copy.
struct AskLogPosition {
  std::string group;
  MemberId from = 0;
  uint64_t number = 0;  // random for each start; the answer repeats it
  DFS_NUMBERED_MESSAGE(AskLogPosition, 610, group, from, number)
};

// The term of the sender, the last entry that it knows to be committed, and its last stored entry.
struct LogPosition {
  std::string group;
  MemberId from = 0;
  uint64_t number = 0;
  uint64_t term = 0;
  LogIndex commit = 0;
  uint64_t commit_term = 0;
  LogIndex last_index = 0;
  uint64_t last_term = 0;
  DFS_NUMBERED_MESSAGE(LogPosition, 611, group, from, number, term, commit, commit_term, last_index,
                       last_term)
};

// For so long, the disk of the sender has finished no write in time.
struct SlowDisk {
  std::string group;
  MemberId from = 0;
  uint32_t slow_ms = 0;
  DFS_NUMBERED_MESSAGE(SlowDisk, 612, group, from, slow_ms)
};

// The leader asks for a digest of the table, as it is after the committed entry `index`.
struct CompareTables {
  std::string group;
  MemberId from = 0;
  uint64_t term = 0;
  uint64_t number = 0;  // random for each round; the answer and the verdict repeat it
  LogIndex index = 0;
  uint64_t index_term = 0;
  bool with_rows = false;  // the digest also covers a range of rows, from `first_key` on
  Blob first_key = {};
  DFS_NUMBERED_MESSAGE(CompareTables, 620, group, from, term, number, index, index_term, with_rows,
                       first_key)
};

enum class DigestState : uint8_t {
  taken = 1,
  missed = 2,    // the member is not at that entry any more, or reads other rows
  no_table = 3,  // its table is damaged, or is being replaced
};

// The hash of all changes of a table, and that of the rows which the leader has asked for.
struct TableDigest {
  std::string group;
  MemberId from = 0;
  uint64_t number = 0;
  DigestState state = DigestState::taken;
  uint64_t hash = 0;
  uint64_t rows = 0;
  Blob next_key = {};  // behind the range; empty: the table ends there
  bool waits = false;  // the sender answers no client until the rows from `waits_for` are compared
  Blob waits_for = {};
  DFS_NUMBERED_MESSAGE(TableDigest, 624, group, from, number, state, hash, rows, next_key, waits,
                       waits_for)
};

enum class TableJudgement : uint8_t {
  same = 1,
  disputed = 2,  // no majority has the same table, and a member is away
  differs = 3,
};

// What the leader has found: in the round `number`, or else by the `milestone` of a member.
struct TableVerdict {
  std::string group;
  MemberId from = 0;
  uint64_t term = 0;
  TableJudgement judgement = TableJudgement::same;
  uint64_t number = 0;
  Milestone milestone = {};
  DFS_NUMBERED_MESSAGE(TableVerdict, 628, group, from, term, judgement, number, milestone)
};

// Whether only members of a group may send the message. No broker passes it on.
constexpr bool is_between_members(Type type) {
  return is_of_consensus(type) || (type >= AskLogPosition::kType && type <= SlowDisk::kType) ||
         type == CompareTables::kType || type == TableDigest::kType || type == TableVerdict::kType;
}

}  // namespace dfs
