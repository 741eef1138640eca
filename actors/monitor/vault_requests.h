// The requests about the vault, and the answers to readers who wait for it (vault.md).
#pragma once

#include <optional>

#include "actors/monitor/reign.h"
#include "messages/cluster/vault_kit.h"

namespace dfs {

class VaultRequests {
 public:
  VaultRequests(const Leadership& head, std::optional<Reign>& reign, Table& lock_rows)
      : head_(head), reign_(reign), lock_rows_(lock_rows) {}

  void on(const Envelope& envelope, const AddVault& request);
  void on(const Envelope& envelope, const ConfirmKit& request);
  void on(const Envelope& envelope, const ListVaultPoints& request);
  void on(const Envelope& envelope, const CheckVault& request);
  void on(const Envelope& envelope, const FetchObjects& request);

  // A question has failed with the reason kInVault. This has the objects fetched if the asker
  // `waits` for them, and returns the error for the asker.
  Error await_content(Error error, bool waits);
  void stop() { scope_.clear(); }

 private:
  Result<KeepVault> prepare(const AddVault& request);
  Task<Result<std::string>> try_bucket(AddVault request);
  Task<Result<std::string>> list_points(std::string after);
  Task<void> tell_leader(FetchObjects request);

  const Leadership& head_;
  std::optional<Reign>& reign_;
  Table& lock_rows_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
