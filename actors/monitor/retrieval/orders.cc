// The beginning and the end of a restore.
#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/retrieval/operations.h"
#include "actors/monitor/rows/vault_rows.h"
#include "actors/monitor/tree/tree.h"
#include "messages/feature_levels.h"

namespace dfs::retrieval {

namespace {

constexpr size_t kOrdersMax = 2 * kEndedRestoresKept;
constexpr size_t kClearedAtOnce = 256;
constexpr size_t kMissedPageBytes = 128 << 10;

std::string hold_key(uint64_t number) {
  return keys::numbered(std::string(keys::kVaultHolds), number);
}

Result<bool> is_own_point(Rows& rows, const VaultPoint& point) {
  DFS_CHECK(require_vault(rows));
  DFS_VALUE(const auto planned, rows.get<PointRow>(keys::own_point(point)));
  DFS_VALUE(const ProofRow proof, proof_of(rows));
  const VaultPoint& origin = proof.origin.continues;
  return planned || (point.writer == origin.writer && point <= origin);
}

Result<void> check_other_orders(Rows& rows, const std::string& to) {
  DFS_VALUE(const std::vector<OrderRow> all, all_orders(rows));
  size_t running = 0;
  for (const OrderRow& other : all) {
    if (!other.view.is_running()) continue;
    ++running;
    if (!is_within(to, other.view.to) && !is_within(other.view.to, to)) continue;
    const std::string number = std::to_string(other.view.number);
    return {Code::conflict, "restore " + number + " writes to " + shown(other.view.to) +
                                "; dfsctl vault restores " + number + " waits for it"};
  }
  if (running < kRunningRestoresMax && all.size() < kOrdersMax) return {};
  return {Code::conflict,
          "too many restores are under way; see dfsctl vault restores and dfsctl tasks"};
}

// The point has the directories above its own path, with their rights.
Result<bool> target_exists(Rows& rows, const OrderRow& order, bool is_directory) {
  const std::string& to = order.view.to;
  const Result<Place> place = find_place(rows, to, superuser());
  if (place.code() == Code::not_found) {
    if (order.is_in_place()) return false;
    return Error{Code::not_found,
                 "the directory above " + shown(to) + " is missing; make it first"};
  }
  DFS_CHECK(place);
  if (!place->entry) return false;
  if (place->is_directory() != is_directory) {
    return Error{Code::exists, shown(to) + (is_directory ? " is no directory" : " is a directory") +
                                   "; give --to the whole new path"};
  }
  if (order.merges) return true;
  return Error{Code::exists, shown(to) +
                                 " exists; choose another place with --to, or add "
                                 "--missing or --overwrite"};
}

// No bucket has such a name, so S3 does not show the tree.
std::string unfinished_path(const std::string& to, uint64_t number) {
  const std::string mark = "~restoring-" + std::to_string(number);
  const size_t name = to.rfind('/') + 1;
  return (to.size() - name + mark.size() > kNameBytesMax ? to.substr(0, name) : to) + mark;
}

RestoreProgress end_order(VersionedRows& rows, OrderRow order, const char* state) {
  RestoreProgress& view = order.view;
  view.state = state;
  if (!view.unfinished.empty() && !find(rows, view.unfinished, superuser())) view.unfinished = {};
  order.cursor = {};
  order.ended = rows.index();
  store_order(rows, order);
  rows.erase<MarkRow>(hold_key(view.number));
  rows.note("vault-restore-ended", {{"number", std::to_string(view.number)},
                                    {"path", view.to},
                                    {"state", state},
                                    {"files", std::to_string(view.files)},
                                    {"missed", std::to_string(view.missed)}});
  return view;
}

// Returns whether none is left.
Result<bool> erase_some(VersionedRows& rows, std::string_view kind, uint64_t order) {
  DFS_VALUE(const auto found,
            rows.first_keys(keys::numbered(std::string(kind), order), kClearedAtOnce));
  Reasons reasons(rows);
  for (const std::string& key : found) {
    if (kind == kHeld) {
      DFS_VALUE(const HeldRow held, rows.require<HeldRow>(key));
      reasons.drop(held.object);
    }
    rows.erase<MarkRow>(key);
  }
  DFS_CHECK(reasons.settle());
  return found.size() < kClearedAtOnce;
}

}  // namespace

Result<RestoreProgress> begin_retrieval(VersionedRows& rows, const BeginRetrieval& command) {
  const RestoreFromVault& wish = command.wish;
  DFS_VALUE(const ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  DFS_VALUE(const TreeRow tree, rows.require<TreeRow>(keys::tree()));
  const std::string& to = wish.to.empty() ? wish.path : wish.to;
  OrderRow order{.view = {rows.index(), wish.path, to, command.point, kRestoreRunning},
                 .merges = wish.missing || wish.overwrite,
                 .overwrites = wish.overwrite,
                 .incarnation = cluster.incarnation,
                 .last_ino = tree.last_ino};
  order.proves = rows.level() >= kSafeDefaultsLevel;
  order.view.began_ms = rows.time_ms();
  DFS_VALUE(order.is_own_point, is_own_point(rows, command.point));
  DFS_CHECK(check_other_orders(rows, to));
  DFS_VALUE(const bool exists, target_exists(rows, order, command.is_directory));
  if (command.is_directory && !exists) order.view.unfinished = unfinished_path(to, rows.index());
  store_order(rows, order);
  rows.put(hold_key(rows.index()), MarkRow());
  rows.note("vault-restore-began", {{"number", std::to_string(rows.index())},
                                    {"from", wish.path},
                                    {"path", to},
                                    {"timeline", std::to_string(command.point.writer)},
                                    {"index", std::to_string(command.point.index)}});
  return order.view;
}

Result<RestoreProgress> end_retrieval(VersionedRows& rows, const EndRetrieval& command) {
  DFS_VALUE(OrderRow order, running_order(rows, command.number));
  order.view.trouble = command.failure;
  if (!command.failure.empty()) return end_order(rows, order, kRestoreFailed);
  return end_order(rows, order, order.view.missed > 0 ? kRestoreIncomplete : kRestoreDone);
}

Result<RestoreProgress> cancel_restore(VersionedRows& rows, const CancelVaultRestore& request) {
  DFS_VALUE(OrderRow order, running_order(rows, request.number));
  return end_order(rows, std::move(order), kRestoreCancelled);
}

Result<std::optional<OrderRow>> next_to_clear(Rows& rows) {
  DFS_VALUE(std::vector<OrderRow> ended, all_orders(rows));
  std::erase_if(ended, [](const OrderRow& each) { return each.view.is_running(); });
  const auto holder = std::ranges::find(ended, false, &OrderRow::cleared);
  if (holder != ended.end()) return std::optional(*holder);
  if (ended.size() <= kEndedRestoresKept) return std::optional<OrderRow>();
  return std::optional(std::ranges::min(ended, {}, &OrderRow::ended));
}

Result<Done> clear_retrievals(VersionedRows& rows, const ClearRetrievals&) {
  DFS_VALUE(std::optional<OrderRow> order, next_to_clear(rows));
  if (!order) return Done{};
  const uint64_t number = order->view.number;
  if (order->cleared) {
    DFS_VALUE(const bool is_bare, erase_some(rows, kMissed, number));
    if (is_bare) rows.erase<OrderRow>(keys::numbered(kOrders, number));
    return Done{};
  }
  DFS_VALUE(const bool has_no_objects, erase_some(rows, kHeld, number));
  DFS_VALUE(const bool has_no_links, erase_some(rows, kLinked, number));
  order->cleared = has_no_objects && has_no_links;
  store_order(rows, *order);
  return Done{};
}

Result<VaultRestoreList> list_restores(Rows& rows, const ListVaultRestores& request) {
  VaultRestoreList list;
  if (request.number == 0) {
    DFS_VALUE(const std::vector<OrderRow> all, all_orders(rows));
    for (const OrderRow& each : all) list.restores.push_back(each.view);
    return list;
  }
  DFS_VALUE(const OrderRow order, find_order(rows, request.number));
  list.restores.push_back(order.view);
  for (size_t bytes = 0; bytes < kMissedPageBytes && list.missed.size() < kListEntriesMax;) {
    const uint64_t place = request.skipped + list.missed.size();
    DFS_VALUE(auto row, rows.get<MissedRow>(key_in(kMissed, request.number, place)));
    if (!row) break;
    bytes += row->file.path.size() + row->file.why.size();
    list.missed.push_back(std::move(row->file));
  }
  return list;
}

}  // namespace dfs::retrieval
