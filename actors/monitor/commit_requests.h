// Before content goes into the log, the head checks the grant of its upload, and wraps the bytes
// of encrypted pools.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/authority.h"
#include "messages/doors/batches.h"
#include "messages/doors/buckets.h"
#include "messages/doors/packs.h"
#include "messages/doors/slices.h"
#include "messages/small_files.h"

namespace dfs {

class CommitRequests {
 public:
  CommitRequests(const Leadership& head, std::optional<Reign>& reign, Authority& authority,
                 const MonitorMachine& machine, Grants& grants, PoolKeys& pool_keys)
      : head_(head),
        reign_(reign),
        authority_(authority),
        machine_(machine),
        grants_(grants),
        pool_keys_(pool_keys) {}

  void on(const Envelope& envelope, const CommitFile& request);
  void on(const Envelope& envelope, const CommitFiles& request);
  void on(const Envelope& envelope, const CommitWrites& request);
  void on(const Envelope& envelope, const PutKey& request);
  void on(const Envelope& envelope, const CommitChanges& request);
  void on(const Envelope& envelope, const CommitPack& request);

  // These return the request as the log is to have it; empty when that is just as it came.
  Result<std::string> prepare_file(const CommitFile& request);
  Result<std::string> prepare_packed_files(CommitPack request);
  Result<std::string> prepare_put(const PutKey& request);

  // Whether the heads have room for content of this file, or of new files in this directory.
  Result<void> check_room_for(const At& file);

 private:
  Result<std::string> prepare_writes(const CommitWrites& request);
  Result<std::string> prepare_changes(const CommitChanges& request);
  // Checks the pack. Returns whether it has changed its key into the form for the log.
  Result<bool> prepare_pack(StoredPack& pack);
  Result<void> check_packs_on();
  Result<void> check_inline(const CommitFile& request, const std::string& path,
                            const std::string& pool = {});
  Result<void> check_room_for(const std::string& path, const std::string& pool = {});
  bool has_allowance(MountId mount);  // and it is the asker's
  void commit(const Envelope& envelope, Result<std::string> prepared);

  const Leadership& head_;
  std::optional<Reign>& reign_;
  Authority& authority_;
  const MonitorMachine& machine_;
  Grants& grants_;
  PoolKeys& pool_keys_;
};

}  // namespace dfs
