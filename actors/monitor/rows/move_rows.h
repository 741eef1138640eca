// The rows and commands of moves between pools (moves.md).
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/pack_rows.h"
#include "messages/cluster/moves.h"

namespace dfs {

struct MoveOrderRow {
  static constexpr bool kVersioned = false;
  MoveOrder order;
  Ino ino = 0;
  int64_t before_ms = INT64_MAX;  // younger files stay
  DFS_FIELDS(order, ino, before_ms)
};

struct MoveRuleRow {
  static constexpr bool kVersioned = false;
  MoveRule rule;
  Ino ino = 0;
  LogIndex since = 0;
  DFS_FIELDS(rule, ino, since)
};

struct ObjectMove {
  ObjectId object = 0;
  PoolId pool = 0;
  bool operator==(const ObjectMove&) const = default;
  DFS_FIELDS(object, pool)
};

// The objects that the leader copies now. No node may delete their blocks in those pools.
struct MovingRow {
  static constexpr bool kVersioned = false;
  std::vector<ObjectMove> moves;
  DFS_FIELDS(moves)
};

// Gives up all moves under way, and begins these. A small object on the heads moves at once.
struct BeginMoves {
  std::vector<ObjectMove> moves = {};
  DFS_MESSAGE(BeginMoves, moves)
};
// The leader has copied the stored bytes of an object. This layout replaces the former one.
struct FinishMove {
  StoredObject stored;
  uint64_t size = 0;
  uint32_t crc32c = 0;
  DFS_MESSAGE(FinishMove, stored, size, crc32c)
};
// The leader has stored the content of `object` in a new object, which has another format.
struct FinishRewrite {
  ObjectId object = 0;
  StoredObject stored = {};
  uint64_t size = 0;  // these two of the content
  uint32_t crc32c = 0;
  bool incompressible = false;
  DFS_NUMBERED_MESSAGE(FinishRewrite, 1070, object, stored, size, crc32c, incompressible)
};
// No move needs to try this object again.
struct NoteIncompressible {
  ObjectId object = 0;
  bool ends_move = false;
  DFS_NUMBERED_MESSAGE(NoteIncompressible, 1071, object, ends_move)
};
// Adds progress to an order that is still open.
struct NoteMove {
  MoveOrder progress;
  DFS_MESSAGE(NoteMove, progress)
};

namespace keys {

inline constexpr const char* kMoveOrders = "move-order/";
inline constexpr const char* kMoveRules = "move-rule/";
inline constexpr const char* kMoving = "move-under-way";
inline constexpr const char* kAnyPlaced = "move-any";  // some ObjectRow was `placed`

inline std::string move_order(LogIndex number) {
  return numbered(kMoveOrders, number);
}
inline std::string move_rule(Ino directory) {
  return numbered(kMoveRules, directory);
}

}  // namespace keys

// For kinds of rows whose number has a small limit.
template <Fielded R>
Result<std::vector<R>> rows_with_prefix(Rows& rows, const std::string& prefix) {
  std::vector<std::string> values;
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto, std::string_view value) {
    values.emplace_back(value);
    return true;
  }));
  std::vector<R> all;
  for (const std::string& value : values) {
    DFS_VALUE(all.emplace_back(), decode<R>(value));
  }
  return all;
}

inline Result<std::vector<ObjectMove>> moves_under_way(Rows& rows) {
  DFS_VALUE(auto row, rows.get<MovingRow>(keys::kMoving));
  return row ? std::move(row->moves) : std::vector<ObjectMove>();
}

}  // namespace dfs
