#include "actors/monitor/vault/table_sender.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/vault/commands.h"
#include "actors/monitor/vault/lag_watch.h"
#include "actors/replica/log/log_record.h"
#include "messages/crypto/hashes.h"

namespace dfs {

namespace {

constexpr uint64_t kTablePartBytes = 4 << 20;  // a key ends with the record that reaches this
constexpr size_t kTableReadBytes = 1 << 20;
constexpr size_t kBasePartsAtOnce = 4;
// A restore reads each piece, and each point names them all.
constexpr size_t kPiecesUsual = 1440;
constexpr size_t kPiecesMax = kBatchMax;

Task<Result<void>> put_part(const OpenVault* open, std::string name, std::vector<Payload> records,
                            vault::Chain* chain) {
  const auto put = [name, records](vault::Store& store) {
    std::vector<std::string_view> pieces;
    pieces.reserve(records.size());
    for (const Payload& record : records) pieces.push_back(record.view());
    return store.put(name, pieces);
  };
  DFS_AWAIT_VALUE(const uint64_t stored, open->call(put));
  if (open->row.stamps) chain->stored_bytes += stored;
  co_return Result<void>();
}

Result<vault::Chain> put_piece(vault::Store& store, vault::Chain piece, const std::string& entries,
                               bool stamps) {
  if (stamps) piece.stamps = {read_u32(hmac_sha256("piece", entries), 0) | 1};
  DFS_VALUE(const uint64_t stored, store.put(vault::names_of(piece).front(), {entries}));
  if (stamps) piece.stored_bytes = stored;
  return piece;
}

}  // namespace

Result<vault::Chain> TableSender::present_chain() {
  DFS_VALUE(auto row, Rows(head_.table).get<ChainRow>(keys::kVaultChain));
  return row ? std::move(row->chain) : vault::Chain();
}

void TableSender::keep_log(bool is_wanted) {
  std::optional<LogIndex> after;
  if (is_wanted) {
    const Result<vault::Chain> chain = present_chain();
    after = chain && chain->parts != 0 && !lacks_log_ ? chain->end() : head_.replica.applied();
  }
  head_.replica.keep_log_after(LogReader::vault, after);
}

Task<Result<std::shared_ptr<TableSender::Base>>> TableSender::make_base_if_due(
    std::string cluster) {
  DFS_CO_VALUE(const vault::Chain chain, present_chain());
  const MonitorSettings& settings = head_.settings;
  const bool is_long =
      chain.ends.size() >= kPiecesUsual ||
      chain.piece_bytes > std::max(chain.base_bytes, settings.archive.log_bytes_min);
  if (chain.parts != 0 && !is_long && !lacks_log_) co_return std::shared_ptr<Base>();
  archive::Tools tools{head_.bus, disk_, settings.vault.secret, settings.random_bytes,
                       std::move(cluster)};
  const auto base = std::make_shared<Base>(std::move(tools), head_.cluster.incarnation());
  DFS_AWAIT_OK(base->writer.begin(head_.replica));
  co_return base;
}

// The pieces go first. A large base takes longer than the log keeps them.
Task<Result<vault::Chain>> TableSender::send(const OpenVault* open, std::shared_ptr<Base> base,
                                             LogIndex until, JobGate* gate) {
  DFS_CO_VALUE(vault::Chain chain, present_chain());
  if (base) chain = {open->row.writer, base->writer.state().index, head_.bus.random()};
  if (!base && chain.parts == 0) co_return Error{Code::expired, "the vault needs a new base"};
  while (chain.end() < until) {
    Result<vault::Chain> piece = DFS_AWAIT(send_piece(open, chain.end(), until, gate));
    if (chain.ends.size() == kPiecesMax) piece = Error{Code::expired, "the log is too long"};
    lacks_log_ = lacks_log_ || piece.code() == Code::expired;
    DFS_CO_CHECK(piece);
    chain.append(*piece);
    if (base) continue;
    const NoteChain added{open->settings.token, *piece};
    DFS_AWAIT_OK(apply_command(head_, added));
  }
  if (!base) co_return chain;
  DFS_AWAIT_OK(send_base(open, base.get(), &chain, gate));
  const NoteChain begun{open->settings.token, chain};
  DFS_AWAIT_OK(apply_command(head_, begun));
  lacks_log_ = false;
  co_return chain;
}

Task<Result<vault::Chain>> TableSender::send_piece(const OpenVault* open, LogIndex after,
                                                   LogIndex until, JobGate* gate) {
  LogEntries entries;
  LogIndex last = after;
  uint64_t bytes = 0;
  while (last < until && bytes < kTablePartBytes) {
    DFS_AWAIT_VALUE(const LogEntries read, read_entries(&head_.replica, last + 1, kTableReadBytes));
    for (const auto& entry : read) {
      if (entry->index > until) break;
      entries.push_back(entry);
      bytes += record_bytes(*entry);
      last = entry->index;
    }
  }
  (void)DFS_AWAIT(gate->pass(bytes));
  const vault::Chain piece{
      .writer = open->row.writer, .base = after, .ends = {last}, .piece_bytes = bytes};
  const auto put = [piece, entries, stamps = open->row.stamps](vault::Store& store) {
    return put_piece(store, piece, encode_entries(entries), stamps);
  };
  DFS_AWAIT_VALUE(vault::Chain sent, open->call(put));
  connection_.count(bytes);
  co_return sent;
}

Task<Result<void>> TableSender::send_base(const OpenVault* open, Base* base, vault::Chain* chain,
                                          JobGate* gate) {
  // A pause may be long, and the checkpoint must not stay for it.
  const std::function<bool()> is_paused = [this] {
    return settings_of(head_.table, job::kVault).paused;
  };
  vault::Parallel puts(head_.bus, kBasePartsAtOnce);
  while (!base->writer.ended() && !puts.has_failed()) {
    std::vector<Payload> records;
    uint64_t bytes = 0;
    while (!base->writer.ended() && bytes < kTablePartBytes) {
      DFS_AWAIT_VALUE(std::string record, base->writer.next());
      bytes += record.size();
      records.push_back(Payload::of(std::move(record)));
    }
    const bool goes_on = DFS_AWAIT(gate->pass(bytes, is_paused));
    if (!goes_on) co_return Error{Code::expired, "the job is paused"};
    DFS_AWAIT(puts.await_room());
    puts.start(put_part(open, vault::part_name(*chain, chain->parts), std::move(records), chain));
    ++chain->parts;
    chain->base_bytes += bytes;
    connection_.count(bytes);
  }
  co_return DFS_AWAIT(puts.join());
}

}  // namespace dfs
