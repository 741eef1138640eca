// What administrators want to move: orders and rules.
#include <algorithm>

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/moves/operations.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

Result<void> check_move_target(Rows& rows, const Found& found, const std::string& path,
                               const std::string& pool) {
  if (pool.empty()) return {};
  const std::string& own = found.inode.pool;
  DFS_CHECK(own.empty() ? other_pool_for(rows, path, pool) : pool_like(rows, own, pool));
  return {};
}

Error too_many_moves(size_t most, const std::string& what) {
  return Error{Code::too_large,
               "the cluster has " + std::to_string(most) + " " + what,
               {{"limit", std::to_string(most)}}};
}

Result<void> make_room_for_order(VersionedRows& rows) {
  DFS_VALUE(const auto all, rows_with_prefix<MoveOrderRow>(rows, keys::kMoveOrders));
  if (all.size() < kMoveOrdersMax) return {};
  const auto ended = std::ranges::find_if(
      all, [](const MoveOrderRow& row) { return row.order.state != MoveState::open; });
  if (ended == all.end()) {
    return too_many_moves(kMoveOrdersMax, "open moves; wait for one, or see dfsctl pool moves");
  }
  rows.erase<MoveOrderRow>(keys::move_order(ended->order.number));
  return {};
}

// The rules of removed directories end here.
Result<void> make_room_for_rule(VersionedRows& rows, Ino directory) {
  DFS_VALUE(const auto all, rows_with_prefix<MoveRuleRow>(rows, keys::kMoveRules));
  size_t others = 0;
  for (const MoveRuleRow& row : all) {
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(row.ino)));
    if (!inode) rows.erase<MoveRuleRow>(keys::move_rule(row.ino));
    others += inode && row.ino != directory ? 1 : 0;
  }
  if (others < kMoveRulesMax) return {};
  return too_many_moves(kMoveRulesMax, "rules for moves; remove one, or use a common directory");
}

Result<MoveList> move_rule_at(Rows& rows, const std::string& path, const Requester& who) {
  DFS_CHECK(check_within(who, path));
  DFS_VALUE(const Found found, find(rows, path, who));
  DFS_VALUE(const auto row, rows.get<MoveRuleRow>(keys::move_rule(found.ino)));
  MoveList list;
  if (row) list.rules.push_back({path, row->rule.pool, row->rule.after_ms});
  return list;
}

}  // namespace

Result<MoveAccepted> move_path(VersionedRows& rows, const MovePath& request) {
  DFS_CHECK(check_changes(rows.requester(), request.path));
  DFS_VALUE(const Found found, find(rows, request.path, rows.requester()));
  DFS_CHECK(check_no_link(found.inode.type, request.path));
  DFS_CHECK(check_move_target(rows, found, request.path, request.pool));
  DFS_CHECK(make_room_for_order(rows));
  MoveOrderRow row{{rows.index(), request.path, request.pool}, found.ino};
  if (request.older_ms != 0) {
    row.before_ms = rows.time_ms() - static_cast<int64_t>(request.older_ms);
  }
  rows.insert(keys::move_order(rows.index()), std::move(row));
  rows.note("move-ordered", {{"path", request.path}, {"pool", request.pool}});
  return MoveAccepted{rows.receipt()};
}

Result<MoveAccepted> set_move_rule(VersionedRows& rows, const SetMoveRule& request) {
  DFS_CHECK(check_changes(rows.requester(), request.path));
  DFS_VALUE(const Found found, find(rows, request.path, rows.requester()));
  DFS_CHECK(check_no_link(found.inode.type, request.path));
  if (found.inode.type != FileType::directory) {
    return error_at(Code::not_directory, "only a directory has a rule for moves", request.path);
  }
  const std::string key = keys::move_rule(found.ino);
  if (request.remove) {
    rows.erase<MoveRuleRow>(key);
    rows.note("move-rule-removed", {{"path", request.path}});
    return MoveAccepted{rows.receipt()};
  }
  DFS_CHECK(check_move_target(rows, found, request.path, request.pool));
  DFS_CHECK(make_room_for_rule(rows, found.ino));
  const MoveRule rule{request.path, request.pool, request.after_ms};
  rows.put(key, MoveRuleRow{rule, found.ino, rows.index()});
  rows.note(
      "move-rule-set",
      {{"path", rule.path}, {"pool", rule.pool}, {"after_ms", std::to_string(rule.after_ms)}});
  return MoveAccepted{rows.receipt()};
}

Result<Done> note_move(VersionedRows& rows, const NoteMove& command) {
  const MoveOrder& progress = command.progress;
  const std::string key = keys::move_order(progress.number);
  DFS_VALUE(auto row, rows.get<MoveOrderRow>(key));
  if (!row || row->order.state != MoveState::open) return Done{};
  MoveOrder& order = row->order;
  order.state = progress.state;
  order.objects += progress.objects;
  order.bytes += progress.bytes;
  order.refused = order.refused || progress.refused;
  order.trouble = progress.trouble;
  if (order.state == MoveState::done) {
    rows.note("move-done", {{"path", order.path},
                            {"objects", std::to_string(order.objects)},
                            {"bytes", std::to_string(order.bytes)}});
  }
  rows.put(key, std::move(*row));
  return Done{};
}

Result<MoveList> list_moves(Rows& rows, const ListMoves& request, const Requester& who) {
  if (!request.path.empty()) return move_rule_at(rows, request.path, who);
  if (!who.admin || !who.below.empty()) {
    return because(reason::kRole, {Code::denied, "only an administrator lists all moves"});
  }
  MoveList list;
  DFS_VALUE(auto orders, rows_with_prefix<MoveOrderRow>(rows, keys::kMoveOrders));
  for (MoveOrderRow& row : orders) list.orders.push_back(std::move(row.order));
  DFS_VALUE(auto rules, rows_with_prefix<MoveRuleRow>(rows, keys::kMoveRules));
  for (MoveRuleRow& row : rules) {
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(row.ino)));
    if (!inode) continue;
    // Inodes know their names only in a cluster with a mount or a share.
    const Result<Located> now = locate(rows, At{row.ino}, who);
    if (now && now->path.size() <= kPathBytesMax) row.rule.path = now->path;
    list.rules.push_back(std::move(row.rule));
  }
  return list;
}

}  // namespace dfs
