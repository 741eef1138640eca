// Ties tokens, keys, links and schedules to the directory and the owner that they were made for.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/anchor.h"

namespace dfs {

// What is at a path now.
struct Occupant {
  Anchor anchor;
  std::vector<Ino> way = {};  // from the root to the path, with both
  InodeRow directory = {};    // of the anchor

  // Whatever its owner is.
  bool is_at(const Anchor& former) const;
  // The rule for a right without an anchor, which the user `uid` has had since `since_ms`: a third
  // person has made the directory later.
  bool is_of_successor(uint32_t uid, int64_t since_ms) const;
};
Result<std::optional<Occupant>> occupant_of(Rows& rows, const std::string& path);

// `login_needed` if the path `below` of this session has changed hands.
// At an empty place, its last occupant counts.
Result<void> check_anchor(Table& table, uint64_t session, const std::string& below);

// `of_lock`: what a command that makes a session changes in the rows of the lock actor. The
// session gets its anchor there.
Result<void> anchor_new_sessions(Table& table, Batch& of_lock);
// For the sessions of earlier releases, when the heads reach feature level 12.
Result<void> anchor_stored_sessions(VersionedRows& rows);

}  // namespace dfs
