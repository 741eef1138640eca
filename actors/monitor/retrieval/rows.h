// The rows of the restores from the vault.
#pragma once

#include "actors/monitor/retrieval/commands.h"
#include "actors/monitor/rows/move_rows.h"
#include "messages/doors/rights.h"

namespace dfs::retrieval {

struct OrderRow {
  static constexpr bool kVersioned = false;
  RestoreProgress view = {};
  bool merges = false;  // the target may exist
  bool overwrites = false;
  bool is_own_point = false;  // the table comes from it, so equal numbers mean the same
  uint64_t incarnation = 0;
  Ino last_ino = 0;  // when it began
  uint64_t batches = 0;
  RetrievalCursor cursor = {};
  LogIndex ended = 0;
  bool cleared = false;  // it holds nothing any more
  bool proves = false;   // it has begun at kSafeDefaultsLevel, and follows the rules of that
  DFS_FIELDS(view, merges, overwrites, is_own_point, incarnation, last_ino, batches, cursor, ended,
             cleared, proves)

  bool is_in_place() const { return view.path == view.to; }
  // Where a path of the point goes: in the end, and now. The directories above stay as they are.
  std::string final_path(const std::string& path) const { return below(view.to, path); }
  std::string target(const std::string& path) const {
    return below(view.unfinished.empty() ? view.to : view.unfinished, path);
  }

 private:
  std::string below(const std::string& top, const std::string& path) const {
    if (path.size() <= view.path.size()) return path == view.path ? top : path;
    return (top == "/" ? "" : top) + path.substr(view.path == "/" ? 0 : view.path.size());
  }
};

// It is one reason for the object to live.
struct HeldRow {
  static constexpr bool kVersioned = false;
  ObjectId object = 0;
  DFS_FIELDS(object)
};

// Where the restore has put a file with several names.
struct LinkedRow {
  static constexpr bool kVersioned = false;
  std::string path = {};
  DFS_FIELDS(path)
};

struct MissedRow {
  static constexpr bool kVersioned = false;
  MissedFile file = {};
  DFS_FIELDS(file)
};

inline constexpr const char* kOrders = "retrieval-order/";
inline constexpr const char* kHeld = "retrieval-held/";
inline constexpr const char* kLinked = "retrieval-linked/";
inline constexpr const char* kMissed = "retrieval-missed/";

inline std::string key_in(const char* kind, uint64_t order, uint64_t number) {
  return keys::numbered(keys::numbered(kind, order), number);
}
inline std::string held_key(uint64_t order, const FormerObject& former) {
  return key_in(kHeld, order, former.id) + (former.sealed ? "s" : "") +
         (former.pool.empty() ? "" : "/" + former.pool);
}

inline Result<std::vector<OrderRow>> all_orders(Rows& rows) {
  return rows_with_prefix<OrderRow>(rows, kOrders);
}

inline Result<OrderRow> find_order(Rows& rows, uint64_t number) {
  DFS_VALUE(auto order, rows.get<OrderRow>(keys::numbered(kOrders, number)));
  if (order) return std::move(*order);
  return Error{Code::not_found, "there is no restore " + std::to_string(number) +
                                    "; dfsctl vault restores lists the latest ones"};
}

inline Result<OrderRow> running_order(Rows& rows, uint64_t number) {
  DFS_VALUE(OrderRow order, find_order(rows, number));
  if (order.view.is_running()) return order;
  return Error{Code::conflict, "restore " + std::to_string(number) + " has ended already"};
}

inline void store_order(PendingRows& rows, const OrderRow& order) {
  rows.put(keys::numbered(kOrders, order.view.number), order);
}

inline std::string path_in(const std::string& directory, const std::string& name) {
  return (directory == "/" ? "" : directory) + "/" + name;
}

inline RetrievalCursor cursor_behind(const RetrievedItem& item) {
  if (item.kind <= RetrievedKind::leave) return {RetrievalPhase::tree, item.path};
  if (item.kind <= RetrievedKind::bucket) return {RetrievalPhase::buckets, item.path};
  return {RetrievalPhase::versions, item.path, item.version.key, item.version.sequence};
}

// For a version, the path of its key.
inline std::string path_of_item(const RetrievedItem& item) {
  return item.kind == RetrievedKind::version ? path_in(item.path, item.version.key) : item.path;
}

}  // namespace dfs::retrieval
