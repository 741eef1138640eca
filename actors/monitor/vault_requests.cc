#include "actors/monitor/vault_requests.h"

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/content/absent_objects.h"
#include "actors/monitor/vault/operations.h"
#include "actors/monitor/vault/saved_kit.h"
#include "actors/vault/points.h"
#include "actors/vault/risks.h"
#include "messages/feature_levels.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kToldToLeaderMax = 16;                   // at once
constexpr size_t kFormerAuthoritiesBytesMax = 64 * 1024;  // below kFencingLevel

struct TriedVault {
  KeepVault command = {};
  std::vector<std::string> risks = {};
  DFS_FIELDS(command, risks)
};

Result<void> check_vault_times(const AddVault& request) {
  for (const uint64_t ms : {request.keep_ms, request.every_ms, request.patience_ms}) {
    if (ms == 0 || (ms >= kVaultTimeMsMin && ms <= kVaultTimeMsMax)) continue;
    return {Code::invalid, "each time of a vault must be between 1 s and 100 years"};
  }
  return {};
}

// It writes nothing but the label, and that only into a vault that this cluster may take.
Result<void> try_store(vault::Store& store, const vault::Claim& own, const VaultRow& present) {
  const Result<void> label = store.check_label();
  if (!label && !vault::is_bad_key(label.code())) return label;
  const uint64_t known = present.writer;
  DFS_VALUE(const vault::LastClaim last, store.last_claim(known));
  if (!label && !last.claim && present.away.objects > 0) {
    return {Code::conflict,
            "there is no vault at this endpoint, and the restore still needs "
            "content; wait for dfsctl vault status --wait, or copy the bucket first"};
  }
  if (present.role != VaultRole::writer) return {};
  if (label.code() == Code::corrupt && !last.claim) {
    return {Code::exists, store.address() + " has other data; give the vault a prefix of its own"};
  }
  DFS_CHECK(store.check_may_claim(last, own, known));
  return store.put_label();
}

// A new sealing key ends the requests of the store. The trial would take some of these failures for
// habits of the bucket, so it begins again.
Task<Result<vault::TriedBucket>> try_with_present_key(VaultConnection* connection,
                                                      std::shared_ptr<vault::Store> store,
                                                      vault::Claim own, VaultRow present,
                                                      uint64_t serial) {
  const auto attempt = [own, present](vault::Store& its) { return try_store(its, own, present); };
  const bool writes = present.role == VaultRole::writer;
  while (true) {
    DFS_AWAIT_OK(connection->call(store, attempt));
    Result<vault::TriedBucket> tried =
        DFS_AWAIT(vault::run_trial(connection->courier(), store, writes, serial));
    store = connection->renewed(store);
    if (!store) co_return tried;
  }
}

}  // namespace

Result<KeepVault> VaultRequests::prepare(const AddVault& request) {
  if (head_.replica.level() < kServersLevel) {
    return Error{Code::unsupported, "a vault needs newer heads; upgrade all heads first"};
  }
  if (head_.replica.level() < kFencingLevel &&
      (!request.place.proxy.empty() ||
       request.place.authorities.size() > kFormerAuthoritiesBytesMax)) {
    return Error{Code::unsupported,
                 "a proxy, or certificates over 64 KiB, need newer heads; upgrade all heads first"};
  }
  DFS_VALUE(const vault::S3Address address, vault::parse_place(request.place));
  DFS_CHECK(vault::check_key(request.key));
  DFS_CHECK(check_vault_times(request));
  DFS_VALUE(const auto own_key, lock_rows_.get(lock::keys::access_key(request.key.access_key)));
  if (own_key) {
    return Error{Code::invalid,
                 "this access key belongs to the cluster itself; a vault must be somewhere else"};
  }
  KeepVault command{{.place = request.place,
                     .cluster = head_.cluster.map().cluster,
                     .token = head_.bus.random(),
                     .keep_ms = request.keep_ms,
                     .every_ms = request.every_ms,
                     .patience_ms = request.patience_ms},
                    request.history};
  command.settings.place.address = vault::address_text(address);
  Rows rows(head_.table);
  DFS_CHECK(check_same_vault(rows, command.settings.place));
  DFS_CHECK(complete_vault_times(rows, command.settings));
  DFS_VALUE(const auto former, rows.get<VaultSettingsRow>(keys::kVaultSettings));
  if (former) command.settings.cluster = former->cluster;
  if (!request.cluster.empty() && request.cluster != command.settings.cluster) {
    return Error{Code::invalid, "this is the kit of cluster " + shown(request.cluster) +
                                    ", not of " + command.settings.cluster};
  }
  return command;
}

// Returns an encoded TriedVault.
Task<Result<std::string>> VaultRequests::try_bucket(AddVault request) {
  DFS_CO_VALUE(KeepVault command, prepare(request));
  Rows rows(head_.table);
  DFS_CO_VALUE(const auto vault, vault_of(rows));
  // A cluster that was replaced may still need a new key for the content that it fetches.
  if (vault && vault->role == VaultRole::replaced && vault->away.objects == 0) {
    co_return Error{Code::fenced,
                    "another cluster has taken this vault over; run dfsctl vault resume first, or "
                    "run dfsctl vault remove and add a vault with another prefix"};
  }
  const bool writes = !vault || vault->role == VaultRole::writer;
  VaultConnection& connection = reign_->vault.connection();
  DFS_CO_VALUE(const auto store, connection.open_store(command.settings, request.key, writes));
  const vault::Claim own{head_.cluster.incarnation()};
  const VaultSettingsRow& settings = command.settings;
  const VaultRow present = vault.value_or(VaultRow());
  DFS_AWAIT_VALUE(const vault::TriedBucket tried,
                  try_with_present_key(&connection, store, own, present, settings.token));
  DFS_CO_VALUE(const vault::S3Address address, vault::parse_place(settings.place));
  command.settings.key =
      wrap_vault_key(request.key, head_.settings.vault.secret, head_.settings.random_bytes);
  const TriedVault outcome{command, vault::risks_of(address, tried)};
  co_return encode(outcome);
}

void VaultRequests::on(const Envelope& envelope, const AddVault& request) {
  const auto row = Rows(head_.table).get<VaultRow>(keys::kVault);
  if (row && *row && (*row)->role == VaultRole::removed) {
    return head_.service.refuse(
        envelope, {Code::busy, "the cluster still forgets its former vault", {}, 100});
  }
  const Result<std::string> tried =
      reign_->vault.errands().result_for(envelope, [&] { return try_bucket(request); });
  if (!tried) return head_.service.refuse(envelope, tried.error());
  const auto [command, risks] = *decode<TriedVault>(*tried);
  if (!request.dry_run)
    return head_.service.change_with(envelope, KeepVault::kType, encode(command));
  const VaultChanged reply{command.settings.place.address, command.settings.cluster, risks};
  head_.service.answer_with(envelope, Result(reply));
}

void VaultRequests::on(const Envelope& envelope, const ConfirmKit& request) {
  Rows rows(head_.table);
  const Result<void> good = check_kit(rows, head_.settings.vault.secret, request);
  if (!good) return head_.service.refuse(envelope, good.error());
  if (head_.replica.level() < kSafeDefaultsLevel)
    return head_.service.answer_with(envelope, Result(VaultChanged()));
  head_.service.change_with(envelope, NoteKit::kType, encode(NoteKit{request.kit}));
}

Task<Result<std::string>> VaultRequests::list_points(std::string after) {
  DFS_CO_VALUE(const OpenVault open, reign_->vault.connection().open());
  const auto list = [after](vault::Store& store) { return store.list(vault::kPoints, after); };
  DFS_AWAIT_VALUE(const vault::NamePage page, open.call(list));
  VaultPoints reply;
  for (const std::string& name : page.names) {
    if (reply.points.size() == kBatchMax) break;
    const std::optional<VaultPoint> point = vault::parse_point_name(name);
    if (point && !open.proof.lost.has(*point)) reply.points.push_back(*point);
    reply.next = page.more || name != page.names.back() ? name : "";
  }
  const auto describe = [points = reply.points](vault::Store& store) {
    return vault::timelines_of(store, points);
  };
  DFS_AWAIT_VALUE(reply.timelines, open.call(describe));
  co_return encode(reply);
}

void VaultRequests::on(const Envelope& envelope, const ListVaultPoints& request) {
  const Result<std::string> page =
      reign_->vault.errands().result_for(envelope, [&] { return list_points(request.after); });
  if (!page) return head_.service.refuse(envelope, page.error());
  head_.service.answer_with(envelope, decode<VaultPoints>(*page));
}

void VaultRequests::on(const Envelope& envelope, const CheckVault& request) {
  head_.service.answer_with(envelope, reign_->vault.check(request));
}

void VaultRequests::on(const Envelope& envelope, const FetchObjects& request) {
  (void)reign_->vault.want(request.objects);  // the reader hears of a failure from the leader
  head_.service.answer_with(envelope, Result(VaultChanged()));
}

Error VaultRequests::await_content(Error error, bool waits) {
  if (!waits) {
    error.code = Code::conflict;
    return error;
  }
  const FetchObjects request{objects_awaited_by(error)};
  if (!head_.service.serving()) {
    if (scope_.size() < kToldToLeaderMax && !head_.stopping) scope_.spawn(tell_leader(request));
  } else if (const Result<void> comes = reign_->vault.want(request.objects)) {
    error.cause["reason"] = reason::kFetching;
  } else {
    error.text = "the content is still in the vault, and does not come: " + comes.error().text;
  }
  return error;
}

Task<void> VaultRequests::tell_leader(FetchObjects request) {
  (void)DFS_AWAIT(head_.calls.ask("monitor", request));
}

}  // namespace dfs
