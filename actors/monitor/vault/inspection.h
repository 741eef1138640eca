// What the parts of one check share: how they list, read and delete keys, and what they have found.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "actors/monitor/jobs/job.h"
#include "actors/monitor/vault/connection.h"

namespace dfs {

class Inspection {
 public:
  static constexpr size_t kRequestsAtOnce = 4;

  // All references outlive it. `deleter` is the same bucket, perhaps with another key.
  Inspection(const Leadership& its_head, VaultConnection& connection, OpenVault its_vault,
             std::shared_ptr<vault::Store> deleter, JobGate& gate, VaultCheck& its_findings)
      : head(its_head),
        open(std::move(its_vault)),
        found(its_findings),
        connection_(connection),
        deleter_(std::move(deleter)),
        gate_(gate) {}

  Task<Result<vault::NamePage>> list(std::string prefix, std::string after);
  // Nothing if the key is missing or damaged. That is a finding then, unless the key `may_be_gone`.
  Task<Result<std::optional<Payload>>> read(std::string name, bool may_be_gone = false);
  void note_bad(const Error& error);

  bool writes() const { return open.row.role == VaultRole::writer; }
  bool deletes() const { return writes() && found.refusal.empty(); }
  // Fails unless this head still leads, and its cluster still writes the vault. So all that was
  // listed before is the work of this cluster or of earlier ones, and the table knows it.
  Task<Result<void>> confirm_lead(bool thorough = false);
  // A bucket that refuses is no error. It ends the deletions.
  Task<Result<void>> remove(std::vector<std::string> names);

  const Leadership& head;
  const OpenVault open;
  VaultCheck& found;

 private:
  Task<Result<void>> remove_one(std::string name);

  VaultConnection& connection_;
  const std::shared_ptr<vault::Store> deleter_;
  JobGate& gate_;
};

// The names with one prefix, in their order.
class NameCursor {
 public:
  NameCursor(Inspection& inspection, std::string prefix)
      : inspection_(inspection), prefix_(std::move(prefix)) {}

  // Nothing at the end.
  Task<Result<std::optional<std::string>>> next();

 private:
  Inspection& inspection_;
  const std::string prefix_;
  vault::NamePage page_{{}, true};
  size_t taken_ = 0;
};

}  // namespace dfs
