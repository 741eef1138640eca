#include "actors/monitor/vault/inspection.h"

namespace dfs {

Task<Result<vault::NamePage>> Inspection::list(std::string prefix, std::string after) {
  (void)DFS_AWAIT(gate_.pass(0));
  const auto list_page = [prefix, after](vault::Store& store) { return store.list(prefix, after); };
  co_return DFS_AWAIT(open.call(list_page));
}

Task<Result<std::optional<Payload>>> Inspection::read(std::string name, bool may_be_gone) {
  const auto get = [name](vault::Store& store) { return store.get(name); };
  const Result<Payload> value = DFS_AWAIT(open.call(get));
  if (!value && !vault::is_bad_key(value.code())) co_return value.error();
  if (!value) {
    if (!may_be_gone || value.code() != Code::not_found) note_bad(value.error());
    co_return std::optional<Payload>();
  }
  ++found.read;
  found.read_bytes += value->size();
  connection_.count(value->size());
  (void)DFS_AWAIT(gate_.pass(value->size()));
  co_return std::optional(*value);
}

void Inspection::note_bad(const Error& error) {
  ++(error.code == Code::not_found ? found.missing : found.damaged);
  if (found.findings.size() == kVaultFindingsMax) return;
  found.findings.push_back(error.text);
  head.bus.log(Level::warn, "bad key in the vault", {{"why", error.text}});
}

Task<Result<void>> Inspection::confirm_lead(bool thorough) {
  Completion<Result<void>> leads;
  head.replica.read(leads.fire());
  const Result<void> is_current = co_await leads;
  DFS_CO_CHECK(is_current);
  co_return DFS_AWAIT(connection_.confirm_claim(open, thorough));
}

Task<Result<void>> Inspection::remove(std::vector<std::string> names) {
  vault::Parallel removals(head.bus, kRequestsAtOnce);
  for (const std::string& name : names) {
    DFS_AWAIT(removals.await_room());
    if (!deletes() || removals.has_failed()) break;
    removals.start(remove_one(name));
  }
  co_return DFS_AWAIT(removals.join());
}

Task<Result<void>> Inspection::remove_one(std::string name) {
  const auto remove_key = [name](vault::Store& store) { return store.remove(name); };
  const Result<void> removed = DFS_AWAIT(open.courier->call(deleter_, remove_key));
  if (removed.code() == Code::denied || removed.code() == Code::invalid) {
    found.refusal = removed.error().text;
    co_return Result<void>();
  }
  DFS_CO_CHECK(removed);
  ++found.deleted;
  if (name.starts_with(vault::kPoints)) ++found.deleted_points;
  co_return Result<void>();
}

Task<Result<std::optional<std::string>>> NameCursor::next() {
  if (taken_ == page_.names.size() && page_.more) {
    const std::string after = page_.names.empty() ? "" : page_.names.back();
    DFS_AWAIT_VALUE(page_, inspection_.list(prefix_, after));
    taken_ = 0;
  }
  if (taken_ == page_.names.size()) co_return std::optional<std::string>();
  co_return std::optional(page_.names[taken_++]);
}

}  // namespace dfs
