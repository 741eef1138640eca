#include "actors/monitor/vault/connection.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/vault/commands.h"

namespace dfs {

namespace {

constexpr std::string_view kVaultKeyPurpose = "zdfs key for the bucket 1";
constexpr Duration kVaultRateWindow = std::chrono::seconds(5);

// A list may lag. But a bucket without this point may be a copy from the past, which lacks more.
// A failure makes the next check due at once.
Task<Result<void>> confirm_newest_point(const Leadership* head, const OpenVault* open) {
  Rows rows(head->table);
  DFS_CO_VALUE(const VaultRow row, require_vault(rows));
  if (!row.stamps || row.point.index < row.revised) co_return Result<void>();
  const auto get = [name = vault::point_name(row.point)](vault::Store& store) {
    return store.get(name);
  };
  const Result<Payload> got = DFS_AWAIT(open->call(get));
  if (got) co_return Result<void>();
  if (!vault::is_bad_key(got.code())) co_return got.error();
  const NoteChecked note{
      .token = open->settings.token, .needs_base = true, .failure = got.error().text};
  co_return DFS_AWAIT(apply_command(*head, note));
}

}  // namespace

Blob wrap_vault_key(const VaultKey& key, const SealingKeys& secret, const RandomBytes& random) {
  return {wrap(key_of_keys(secret), kVaultKeyPurpose, encode(key), random)};
}

Result<VaultKey> unwrap_vault_key(const Blob& wrapped, const SealingKeys& secret) {
  const Result<std::string> bare = unwrap(key_of_keys(secret), kVaultKeyPurpose, wrapped.bytes);
  if (bare) return decode<VaultKey>(*bare);
  return Error{Code::denied,
               "the vault was made with another sealing.key; run dfsctl vault remove, and add a "
               "vault with a new prefix"};
}

Result<std::shared_ptr<vault::Store>> VaultConnection::open_store(const VaultSettingsRow& settings,
                                                                  const VaultKey& key,
                                                                  bool writes) {
  const vault::Settings& own = head_.settings.vault;
  if (!own.open || own.secret.empty()) {
    return Error{Code::unsupported,
                 "a vault needs a secure cluster with the file sealing.key on each head; the page "
                 "Security of the manual says how to get one"};
  }
  auto store = std::make_shared<vault::Store>(own.open(settings.place, key), settings.place.address,
                                              settings.cluster, own.secret, writes);
  std::erase_if(opened_, [](const auto& each) { return each.store.expired(); });
  opened_.push_back({store, [=, this] { return open_store(settings, key, writes); }});
  return store;
}

Result<OpenVault> VaultConnection::open() {
  Rows rows(head_.table);
  DFS_VALUE(const VaultRow row, require_vault(rows));
  DFS_VALUE(auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  if (const std::pair wanted(settings.key.bytes, row.role); !store_ || store_for_ != wanted) {
    DFS_VALUE(const VaultKey key, unwrap_vault_key(settings.key, head_.settings.vault.secret));
    DFS_VALUE(store_, open_store(settings, key, row.role == VaultRole::writer));
    store_for_ = wanted;
  }
  DFS_VALUE(ProofRow proof, proof_of(rows));
  return OpenVault{row, std::move(settings), store_, this, std::move(proof), &machinery_};
}

void VaultConnection::cancel() {
  renew();
  opened_.clear();
}

void VaultConnection::renew() {
  for (Opened& each : opened_) {
    if (const auto store = each.store.lock()) store->cancel();
    each.is_outdated = true;
  }
  store_.reset();
}

std::shared_ptr<vault::Store> VaultConnection::renewed(const std::shared_ptr<vault::Store>& store) {
  const auto is_it = [&](const Opened& each) { return each.store.lock() == store; };
  const auto former = std::ranges::find_if(opened_, is_it);
  if (former == opened_.end() || !former->is_outdated) return nullptr;
  if (!former->next) {
    const Result<std::shared_ptr<vault::Store>> next = former->open_again();
    if (next) former->next = *next;
  }
  return former->next;
}

bool VaultConnection::has_claim(const VaultRow& row) const {
  return row.claimed != 0 && row.incarnation == head_.cluster.incarnation();
}

Task<Result<void>> VaultConnection::give_way(uint64_t token, Error why, VaultPoint foreign) {
  if (why.code != Code::fenced) co_return why;
  const NoteWriter replaced{token, 0, true, foreign};
  DFS_AWAIT_OK(apply_command(head_, replaced));
  head_.bus.log(Level::error, "this cluster stops writing its vault", {{"why", why.text}});
  co_return why;
}

Task<Result<void>> VaultConnection::claim(OpenVault open) {
  const vault::Claim own{head_.cluster.incarnation(), open.settings.token};
  const uint64_t known = std::max(open.row.writer, open.proof.foreign.writer);
  const auto take = [own, known, overrules = open.proof.overrules](vault::Store& store) {
    return store.take_over(own, known, overrules);
  };
  const Result<uint64_t> writer = DFS_AWAIT(open.call(take));
  if (!writer) co_return DFS_AWAIT(give_way(own.token, writer.error()));
  const NoteWriter claimed{own.token, *writer};
  co_return DFS_AWAIT(apply_command(head_, claimed));
}

Task<Result<void>> VaultConnection::confirm_claim(OpenVault open, bool thorough) {
  const vault::Claim own{open.row.incarnation, open.settings.token};
  const auto confirm = [own, writer = open.row.writer](vault::Store& store) {
    return store.confirm(writer, own);
  };
  const Result<bool> is_there = DFS_AWAIT(open.call(confirm));
  if (!is_there) co_return DFS_AWAIT(give_way(own.token, is_there.error()));
  if (!*is_there) {
    const NoteWriter gone{own.token};
    DFS_AWAIT_OK(apply_command(head_, gone));
    co_return Error{Code::unavailable, "the bucket has lost the key " +
                                           vault::claim_name(open.row.writer) +
                                           "; the cluster sends again what is missing"};
  }
  if (!thorough) co_return Result<void>();
  VaultPoint before = std::max(open.row.point, {open.row.writer});
  if (before.time_ms > 0) --before.time_ms;  // so the list has the newest point too
  // A page may end right after the newest point.
  const std::string first = vault::point_name(before);
  for (std::string after = first; !after.empty();) {
    const auto list = [after](vault::Store& store) { return store.list(vault::kPoints, after); };
    DFS_AWAIT_VALUE(vault::NamePage page, open.call(list));
    if (page.names.empty() && after == first)
      co_return DFS_AWAIT(confirm_newest_point(&head_, &open));
    after = page.more ? page.names.back() : "";
    DFS_AWAIT_OK(confirm_points(&open, std::move(page.names)));
  }
  co_return Result<void>();
}

// A server from the past has the claim of its future, and its log soon has the same numbers.
Result<VaultPoint> VaultConnection::first_foreign(const std::vector<std::string>& listed) const {
  Rows rows(head_.table);
  DFS_VALUE(const VaultRow row, require_vault(rows));
  DFS_VALUE(const ProofRow proof, proof_of(rows));
  DFS_VALUE(const VaultPoint trusted,
            row.stamps ? Result(proof.trusted) : last_possible_point(rows, row));
  for (const std::string& name : listed) {
    const std::optional<VaultPoint> point = vault::parse_point_name(name);
    if (!point || point->writer < row.writer || *point <= trusted) continue;
    DFS_VALUE(const auto planned, rows.get<PointRow>(keys::own_point(*point)));
    if (!planned) return *point;
  }
  return VaultPoint();
}

Task<Result<void>> VaultConnection::confirm_points(const OpenVault* open,
                                                   std::vector<std::string> listed) {
  DFS_CO_VALUE(const VaultPoint foreign, first_foreign(listed));
  if (foreign.index == 0) co_return Result<void>();
  const Error why{Code::fenced,
                  "the vault has the point " + vault::point_name(foreign) +
                      ", which this cluster has not written; see dfsctl vault status"};
  co_return DFS_AWAIT(give_way(open->settings.token, why, foreign));
}

void VaultConnection::count(uint64_t bytes) {
  const Duration since = head_.bus.now() - counted_since_;
  if (since >= kVaultRateWindow) {
    rate_ = counted_ / static_cast<uint64_t>(since / std::chrono::seconds(1));
    counted_ = 0;
    counted_since_ = head_.bus.now();
  }
  counted_ += bytes;
}

uint64_t VaultConnection::bytes_per_second() const {
  const Duration since = head_.bus.now() - counted_since_;
  if (since < kVaultRateWindow && rate_ != 0) return rate_;
  if (since > 12 * kVaultRateWindow) return 0;
  return counted_ / std::max<uint64_t>(static_cast<uint64_t>(since / std::chrono::seconds(1)), 1);
}

}  // namespace dfs
