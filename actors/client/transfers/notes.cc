#include "actors/client/transfers/notes.h"

namespace dfs {

bool may_go_on(Code code) {
  switch (code) {
    case Code::too_few_nodes:
    case Code::no_space:
    case Code::locked:
    case Code::io_error:
    case Code::local_io:
    case Code::cancelled:
    case Code::login_needed:
      return true;
    default:
      return is_retryable(code);
  }
}

void Notes::tell(uint64_t bytes, const std::string& why) {
  const ResumeOptions& options = transfer_.options.resume;
  const bool news = bytes > 0 || !why.empty();
  if (options.wanted && news && options.told) options.told(bytes, why);
}

Task<std::optional<Unfinished>> Notes::take_up(TransferBegun begun) {
  if (!transfer_.options.resume.wanted) co_return std::nullopt;
  auto found = std::make_shared<std::optional<Unfinished>>();
  const Result<void> ran =
      DFS_AWAIT(transfer_.on_pool([found, journal = journal_] { *found = journal->read(); }));
  if (!ran || !*found) co_return std::nullopt;
  if ((*found)->begun != begun) {
    why_not_ = "it has changed since it was interrupted";
    co_return std::nullopt;
  }
  open_ = true;
  co_return std::move(**found);
}

Task<void> Notes::begin(TransferBegun begun, Blob plan, std::string why) {
  tell(0, why.empty() ? why_not_ : why);
  auto noted = std::make_shared<bool>(false);
  const Result<void> ran = DFS_AWAIT(
      transfer_.on_pool([noted, journal = journal_, begun = std::move(begun),
                         plan = std::move(plan)] { *noted = journal->begin(begun, plan); }));
  open_ = ran && *noted;
}

void Notes::resumed(uint64_t bytes) {
  any_ = true;
  tell(bytes, {});
}

void Notes::add(BlockDone block) {
  if (!open_) return;
  any_ = true;
  transfer_.scope.spawn(write(std::move(block)));
}

Task<void> Notes::write(BlockDone block) {
  const Result<void> ran = DFS_AWAIT(
      transfer_.on_pool([journal = journal_, block = std::move(block)] { journal->add(block); }));
  (void)ran;  // the block is moved again then
}

Task<void> Notes::end(Code outcome) {
  if (!open_ || (any_ && may_go_on(outcome))) co_return;
  const Result<void> ran =
      DFS_AWAIT(transfer_.on_pool([journal = journal_] { journal->remove(); }));
  (void)ran;  // what it says of this transfer is true of no other
}

}  // namespace dfs
