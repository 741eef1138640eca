// The conversation "moves": content changes its pool in the background. The monitor answers.
//
// A move changes only where objects are. Paths, times, versions and snapshots stay. The task "move"
// (tasks.h) does the work, for orders and for rules.
#pragma once

#include <string>
#include <vector>

#include "messages/namespace.h"

namespace dfs {

inline constexpr const char* kMoveTask = "move";
inline constexpr size_t kMoveOrdersMax = 64;  // a new order replaces the oldest that has ended
inline constexpr size_t kMoveRulesMax = 128;
inline constexpr uint64_t kMoveAgeMsMax = 1000 * 365 * 24 * 3'600'000ULL;

enum class MoveState : uint8_t { open = 1, done = 2, aborted = 3 };

struct MoveOrder {
  LogIndex number = 0;
  std::string path = {};  // as it was at that entry
  std::string pool = {};  // empty: the pool that each directory names for new files
  MoveState state = MoveState::open;
  uint64_t objects = 0;  // that have moved
  uint64_t bytes = 0;
  bool refused = false;      // some content stays, because its encryption does not fit the pool
  std::string trouble = {};  // why the last pass left something out
  DFS_FIELDS(number, path, pool, state, objects, bytes, refused, trouble)
};

struct MoveRule {
  std::string path = {};
  std::string pool = {};  // empty: nothing moves, whatever the rules above the directory say
  uint64_t after_ms = 0;
  DFS_FIELDS(path, pool, after_ms)
};

// It is the outcome of MovePath and of SetMoveRule. The entry of the receipt numbers an order.
struct MoveAccepted {
  Receipt receipt;
  DFS_MESSAGE(MoveAccepted, receipt)
};

inline const char* bad_move(const std::string& path, const std::string& pool, uint64_t age_ms) {
  if (pool.size() > kNameBytesMax) return "the name of the pool is too long";
  return age_ms > kMoveAgeMsMax ? "the age is over 1000 years" : bad_path(path);
}

// Orders that the content at and below a path moves to a pool, with its former versions.
// `not_found`; `invalid` if only one of the path's pool and that pool is encrypted; `too_large`.
struct MovePath {
  std::string path;
  std::string pool = {};  // as in MoveOrder
  uint64_t older_ms = 0;  // only files that have not changed for so long
  using Reply = MoveAccepted;
  const char* invalid() const { return bad_move(path, pool, older_ms); }
  DFS_MESSAGE(MovePath, path, pool, older_ms)
};

// Gives a directory a rule: files below it move to a pool when they have not changed for a time.
// The nearest rule decides. Errors as MovePath.
struct SetMoveRule {
  std::string path;
  std::string pool = {};  // as in MoveRule
  uint64_t after_ms = 0;
  bool remove = false;
  using Reply = MoveAccepted;
  const char* invalid() const { return bad_move(path, pool, after_ms); }
  DFS_MESSAGE(SetMoveRule, path, pool, after_ms, remove)
};

struct MoveList {
  std::vector<MoveOrder> orders = {};  // the oldest first
  std::vector<MoveRule> rules = {};
  DFS_MESSAGE(MoveList, orders, rules)
};
// Tells an administrator all orders and rules. With a path, it tells any user the rule of that
// directory.
struct ListMoves {
  std::string path = {};
  using Reply = MoveList;
  const char* invalid() const { return path.empty() ? nullptr : bad_path(path); }
  DFS_MESSAGE(ListMoves, path)
};

}  // namespace dfs
