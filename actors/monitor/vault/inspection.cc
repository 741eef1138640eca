#include "actors/monitor/vault/inspection.h"

namespace dfs {

Task<Result<vault::NamePage>> Inspection::list(std::string prefix, std::string after) {
  (void)DFS_AWAIT(gate_.pass(0));
  const auto list_page = [prefix, after](vault::Store& store) { return store.list(prefix, after); };
  DFS_AWAIT_VALUE(vault::NamePage page, open.call(list_page));
  bucket_ms = std::max(bucket_ms, page.now_ms);
  for (const vault::KeyFacts& key : page.facts) bucket_ms = std::max(bucket_ms, key.written_ms);
  if (writes() && prefix == vault::kPoints)
    DFS_AWAIT_OK(connection_.confirm_points(&open, page.names));
  co_return page;
}

Task<Result<Payload>> Inspection::read(std::string name) {
  const auto get = [name](vault::Store& store) { return store.get(name); };
  DFS_AWAIT_VALUE(Payload value, open.call(get));
  DFS_AWAIT(count_read(value.size()));
  co_return value;
}

Task<Result<Payload>> Inspection::read(vault::ChunkName name) {
  const auto get = [name](vault::Store& store) { return store.get_chunk(name); };
  DFS_AWAIT_VALUE(const vault::Chunk chunk, open.call(get));
  DFS_AWAIT(count_read(chunk.bytes.size()));
  co_return chunk.bytes;
}

Task<void> Inspection::count_read(uint64_t bytes) {
  ++found.read;
  found.read_bytes += bytes;
  connection_.count(bytes);
  (void)DFS_AWAIT(gate_.pass(bytes));
}

bool Inspection::deletes() {
  if (!writes() || !found.refusal.empty()) return false;
  const auto holds = Rows(head.table).first_keys(std::string(keys::kVaultHolds), 1);
  if (!holds || !holds->empty()) found.refusal = "files are on their way back from the vault";
  return found.refusal.empty();
}

void Inspection::note_bad(const Error& error) {
  ++(error.code == Code::not_found ? found.missing : found.damaged);
  if (found.findings.size() == kVaultFindingsMax) return;
  found.findings.push_back(error.text);
  head.bus.log(Level::warn, "bad key in the vault", {{"why", error.text}});
}

Task<Result<void>> Inspection::confirm_lead() {
  Completion<Result<void>> leads;
  head.replica.read(leads.fire());
  const Result<void> is_current = co_await leads;
  DFS_CO_CHECK(is_current);
  co_return DFS_AWAIT(connection_.confirm_claim(open, true));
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
  const Result<void> removed = DFS_AWAIT(connection_.call(deleter_, remove_key));
  if (removed.code() == Code::denied || removed.code() == Code::invalid) {
    found.refusal = removed.error().text;
    co_return Result<void>();
  }
  DFS_CO_CHECK(removed);
  ++found.deleted;
  if (name.starts_with(vault::kPoints)) ++found.deleted_points;
  co_return Result<void>();
}

bool looks_bad(const vault::KeyFacts& facts) {
  constexpr uint64_t kSealBytes = 30;
  return facts.is_archived || facts.size.value_or(UINT64_MAX) <= kSealBytes;
}

Task<Result<std::optional<std::string>>> NameCursor::next() {
  if (taken_ == page_.names.size() && page_.more) {
    const std::string after = page_.names.back();
    DFS_AWAIT_VALUE(page_, inspection_.list(prefix_, after));
    taken_ = 0;
  }
  if (taken_ == page_.names.size()) co_return std::optional<std::string>();
  co_return std::optional(page_.names[taken_++]);
}

}  // namespace dfs
