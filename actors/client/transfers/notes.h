// How a transfer notes what is done, and learns what an interrupted one had done.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/client/journal.h"
#include "actors/client/transfers/transfer.h"

namespace dfs {

// The journal of one transfer, on the pool. Without one, and for small files, all of this does
// nothing.
class Notes {
 public:
  explicit Notes(Transfer& transfer) : transfer_(transfer) {}

  bool worth_it(uint64_t bytes) const { return journal_ != nullptr && bytes >= kResumableBytesMin; }

  // What is noted of this very transfer, if it is to be gone on with.
  Task<std::optional<Unfinished>> take_up(TransferBegun begun);
  // Nothing of it is of use: begins anew. `why` is told who had asked for more.
  Task<void> begin(TransferBegun begun, Blob plan, std::string why = {});
  // The same, and nothing is noted of this one either.
  void refuse(const std::string& why) { tell(0, why); }
  // This much need not be moved again.
  void resumed(uint64_t bytes);

  // A block is done, from here on.
  void add(BlockDone block);
  bool any() const { return any_; }

  // The transfer ended. What is noted stays only when another may go on with it.
  Task<void> end(Code outcome);

 private:
  Task<void> write(BlockDone block);
  void tell(uint64_t bytes, const std::string& why);

  Transfer& transfer_;
  const std::shared_ptr<Journal> journal_ = transfer_.options.resume.journal;
  bool open_ = false;
  bool any_ = false;
  std::string why_not_;  // why what is noted is of no use
};

// Whether a transfer that failed so may be gone on with, later.
bool may_go_on(Code code);

}  // namespace dfs
