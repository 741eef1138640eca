#include "actors/monitor/vault/checks.h"

#include <algorithm>

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/vault/object_check.h"
#include "actors/monitor/vault/table_check.h"

namespace dfs {

namespace {

constexpr size_t kCheckOrdersMax = 4;
constexpr int kRestsInCheckPeriod = 24;

}  // namespace

Result<VaultCheck> VaultChecks::ask(const CheckVault& request) {
  const auto is_it = [&](const Order& each) { return each.request.attempt == request.attempt; };
  const auto known = std::ranges::find_if(orders_, is_it);
  if (known != orders_.end() && known->failure) return *known->failure;
  if (known != orders_.end() && known->found.done) return known->found;
  DFS_CHECK(connection_.open());
  if (settings_of(head_.table, job::kVault).paused) {
    return Error{Code::conflict, "the job vault is paused; run dfsctl tasks resume vault"};
  }
  if (known != orders_.end()) return known->found;
  if (orders_.size() == kCheckOrdersMax && orders_.front().found.done) orders_.pop_front();
  if (orders_.size() == kCheckOrdersMax) {
    return Error{Code::busy, "several checks of the vault are waiting; try again later", {}, 1000};
  }
  return orders_.emplace_back(Order{request}).found;
}

bool VaultChecks::has_order() const {
  return !orders_.empty() && !orders_.back().found.done;
}

bool VaultChecks::is_due(const VaultRow& row) const {
  if (row.role != VaultRole::writer) return false;
  const auto since = std::chrono::milliseconds(head_.replica.time_ms() - row.checked_ms);
  return row.must_check || (std::chrono::abs(since) >= head_.settings.vault.check_period &&
                            head_.bus.now() >= rests_until_);
}

Task<Result<JobStep>> VaultChecks::step(OpenVault open, JobGate* gate) {
  const auto ordered = std::ranges::find_if(orders_, [](Order& each) { return !each.found.done; });
  const bool is_ordered = ordered != orders_.end();
  const bool lacks_claim = open.row.role == VaultRole::writer && !connection_.has_claim(open.row);
  if (!is_ordered && (lacks_claim || !is_due(open.row))) co_return JobStep();
  Order daily;
  Order& order = is_ordered ? *ordered : daily;
  is_busy_ = true;
  const Result<void> checked = DFS_AWAIT(run(open, &order, gate));
  is_busy_ = false;
  order.found.done = true;
  trouble_ = checked ? "" : "the check has failed: " + checked.error().text;
  if (!checked) {
    order.failure = checked.error();
    // A client would ask again, and get the same answer until its deadline.
    if (is_retryable(checked.code())) order.failure->code = Code::io_error;
    rests_until_ = head_.bus.now() + head_.settings.vault.check_period / kRestsInCheckPeriod;
  }
  co_return JobStep{.deleted = order.found.deleted, .outcome = checked};
}

Task<Result<void>> VaultChecks::run(OpenVault open, Order* order, JobGate* gate) {
  const CheckVault& request = order->request;
  if (open.row.role == VaultRole::writer && !connection_.has_claim(open.row)) {
    DFS_AWAIT_OK(connection_.claim(open));
    DFS_CO_VALUE(open, connection_.open());
  }
  NoteChecked ended{.token = open.settings.token, .began = head_.replica.applied()};
  std::shared_ptr<vault::Store> deleter = open.store;
  if (!request.key.access_key.empty()) {
    DFS_CO_VALUE(deleter, connection_.open_store(open.settings, request.key, true));
  }
  Inspection inspection(head_, connection_, std::move(open), deleter, *gate, order->found);
  TableCheck table(inspection, request.all);
  DFS_AWAIT_OK(table.run());
  ObjectCheck objects(inspection, request.all, table.floor());
  DFS_AWAIT_OK(objects.run());
  ended.beyond_repair = order->found.beyond_repair;
  co_return DFS_AWAIT(apply_command(head_, ended));
}

}  // namespace dfs
