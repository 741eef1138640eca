// The leader's way to the bucket of its vault.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <vector>

#include "actors/archive/checker.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/rows/vault_rows.h"
#include "actors/vault/courier.h"

namespace dfs {

class VaultConnection;

// The vault as one step sees it. The step keeps this bucket, also if the cluster gets another one.
struct OpenVault {
  // As VaultConnection::call().
  template <class Work>
  auto call(Work work) const;

  VaultRow row;
  VaultSettingsRow settings;
  std::shared_ptr<vault::Store> store;
  VaultConnection* connection = nullptr;
  ProofRow proof = {};
  const archive::Machinery* machinery = nullptr;  // builds the table of a point
};

// The key for the bucket, as VaultSettingsRow has it.
Blob wrap_vault_key(const VaultKey& key, const SealingKeys& secret, const RandomBytes& random);
Result<VaultKey> unwrap_vault_key(const Blob& wrapped, const SealingKeys& secret);

class VaultConnection {
 public:
  VaultConnection(const Leadership& head, const archive::Machinery& machinery)
      : head_(head), machinery_(machinery), courier_(head.bus) {}
  ~VaultConnection() { cancel(); }
  VaultConnection(const VaultConnection&) = delete;
  VaultConnection& operator=(const VaultConnection&) = delete;

  // `not_found` if the cluster has no vault.
  Result<OpenVault> open();
  // `unsupported` if this head can have no vault.
  Result<std::shared_ptr<vault::Store>> open_store(const VaultSettingsRow& settings,
                                                   const VaultKey& key, bool writes);
  vault::Courier& courier() { return courier_; }
  void cancel();  // ends the requests of all stores so far
  void renew();   // the same, but call() repeats them with the present sealing key
  // What takes the place of a store that renew() has ended. Null for any other store.
  std::shared_ptr<vault::Store> renewed(const std::shared_ptr<vault::Store>& store);
  // As Courier::call().
  template <class Work, class Outcome = std::invoke_result_t<Work&, vault::Store&>>
  Task<Outcome> call(std::shared_ptr<vault::Store> store, Work work) {
    while (true) {
      Outcome outcome = DFS_AWAIT(courier_.call(store, work));
      if (outcome.code() == Code::cancelled) store = renewed(store);
      if (outcome.code() != Code::cancelled || !store) co_return outcome;
    }
  }
  const std::string& trouble() const { return courier_.trouble(); }

  // Whether the cluster has a claim for its present incarnation.
  bool has_claim(const VaultRow& row) const;
  // Makes that claim.
  Task<Result<void>> claim(OpenVault open);
  // Asks the bucket whether this cluster still writes the vault, and notes in the log if it does
  // not. `thorough`: also whether each point after its newest one is its own.
  Task<Result<void>> confirm_claim(OpenVault open, bool thorough);
  // Stops the writer at a listed point that its table has not planned.
  Task<Result<void>> confirm_points(const OpenVault* open, std::vector<std::string> listed);

  void count(uint64_t bytes);  // that have moved
  uint64_t bytes_per_second() const;

 private:
  struct Opened {
    std::weak_ptr<vault::Store> store;
    std::function<Result<std::shared_ptr<vault::Store>>()> open_again;
    bool is_outdated = false;                 // it has a former sealing key
    std::shared_ptr<vault::Store> next = {};  // which takes its place
  };

  Result<VaultPoint> first_foreign(const std::vector<std::string>& listed) const;
  Task<Result<void>> give_way(uint64_t token, Error why, VaultPoint foreign = {});

  const Leadership& head_;
  const archive::Machinery& machinery_;
  vault::Courier courier_;
  std::list<Opened> opened_;
  std::shared_ptr<vault::Store> store_;
  std::pair<std::string, VaultRole> store_for_;  // the wrapped key changes with each AddVault
  Instant counted_since_ = {};
  uint64_t counted_ = 0;
  uint64_t rate_ = 0;  // of the time before
};

template <class Work>
auto OpenVault::call(Work work) const {
  return connection->call(store, std::move(work));
}

}  // namespace dfs
