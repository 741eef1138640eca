// Sends the table to the vault: a base, and the pieces of the log behind it.
#pragma once

#include <memory>

#include "actors/archive/base.h"
#include "actors/monitor/jobs/job.h"
#include "actors/monitor/vault/connection.h"

namespace dfs {

class TableSender {
 public:
  // A checkpoint of the table. It takes space on the head while it lives.
  struct Base {
    Base(archive::Tools its_tools, uint64_t incarnation)
        : tools(std::move(its_tools)), writer(tools, incarnation) {}
    const archive::Tools tools;
    archive::BaseWriter writer;
  };

  TableSender(const Leadership& head, Disk& disk, VaultConnection& connection)
      : head_(head), disk_(disk), connection_(connection) {}
  ~TableSender() { keep_log(false); }
  TableSender(const TableSender&) = delete;
  TableSender& operator=(const TableSender&) = delete;

  // Makes the head keep the entries that the vault lacks, within the limit of its log.
  void keep_log(bool is_wanted);
  // Null if the chain in the vault can go on.
  Task<Result<std::shared_ptr<Base>>> make_base_if_due(std::string cluster);
  // Returns a chain that ends at `until`. `expired`: the chain needs a new base.
  Task<Result<vault::Chain>> send(const OpenVault* open, std::shared_ptr<Base> base, LogIndex until,
                                  JobGate* gate);

 private:
  Result<vault::Chain> present_chain();
  Task<Result<vault::Chain>> send_piece(const OpenVault* open, LogIndex after, LogIndex until,
                                        JobGate* gate);
  Task<Result<void>> send_base(const OpenVault* open, Base* base, vault::Chain* chain,
                               JobGate* gate);

  const Leadership& head_;
  Disk& disk_;
  VaultConnection& connection_;
  bool lacks_log_ = false;
};

}  // namespace dfs
