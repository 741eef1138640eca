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

  // It stops the writer if it meets a point of another cluster.
  Task<Result<vault::NamePage>> list(std::string prefix, std::string after);
  // These two count no finding.
  Task<Result<Payload>> read(std::string name);
  Task<Result<Payload>> read(vault::ChunkName name);
  void note_bad(const Error& error);

  bool writes() const {
    return open.row.role == VaultRole::writer && connection_.has_claim(open.row);
  }
  bool deletes();  // once it is false, it stays so
  // Fails unless this head still leads, and its cluster still writes the vault. So all that was
  // listed before is the work of this cluster or of earlier ones, and the table knows it.
  Task<Result<void>> confirm_lead();
  // A bucket that refuses is no error. It ends the deletions.
  Task<Result<void>> remove(std::vector<std::string> names);

  const Leadership& head;
  const OpenVault open;
  VaultCheck& found;
  std::optional<int64_t> bucket_ms;  // its clock has reached this time, as far as its lists tell
  bool is_sample_bad = false;        // a key is damaged, although the list shows nothing wrong

 private:
  Task<void> count_read(uint64_t bytes);
  Task<Result<void>> remove_one(std::string name);

  VaultConnection& connection_;
  const std::shared_ptr<vault::Store> deleter_;
  JobGate& gate_;
};

// Whether the list alone shows that a GET would not give a sealed value.
bool looks_bad(const vault::KeyFacts& facts);

// The names with one prefix, in their order.
class NameCursor {
 public:
  NameCursor(Inspection& inspection, std::string prefix, std::string after = "")
      : inspection_(inspection), prefix_(std::move(prefix)), page_{{std::move(after)}, true} {}

  // Nothing at the end.
  Task<Result<std::optional<std::string>>> next();
  const vault::KeyFacts& facts() const { return page_.facts[taken_ - 1]; }  // of the last name

 private:
  Inspection& inspection_;
  const std::string prefix_;
  vault::NamePage page_;
  size_t taken_ = 1;
};

}  // namespace dfs
