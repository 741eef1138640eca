// Many files put or fetched, several at once, with one progress line and one line at the end.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/client/trees/attributes.h"
#include "actors/client/trees/glob.h"
#include "cli/commands.h"
#include "cli/commands/many_steps.h"

namespace dfs::cli {

// One file to move.
struct Move {
  std::string local;   // "-": stdin or stdout
  std::string remote;  // absolute
  uint64_t bytes = Source::kUnknownSize;
  int64_t modified_ns = 0;  // of the source, where it is known
  bool in_tree = false;     // with others, whose names may be like those of unfinished files
  bool over_link = false;   // a put replaces a symbolic link at `remote`, and does not follow it
};

// Moves files, several at once, and says how it went. Put and get differ only in `move`. Of small
// files more are under way than --jobs says: they wait for answers, and hardly for bytes.
class Mover {
 public:
  using Moves = std::vector<Move>;
  using Step = std::function<Result<TransferReport>(const Move&, const TransferOptions&)>;
  // Moves several files in one step: all of them, or none.
  using Together = std::function<Result<std::vector<TransferReport>>(
      const std::vector<const Move*>&, const TransferOptions&)>;

  Mover(Context& context, TransferOptions options, Step step)
      : context_(context), options_(std::move(options)), step_(std::move(step)), outage_(context) {}

  // Files named one by one are reported one by one, those of a tree together as `tree`. Returns how
  // many files were not moved.
  uint64_t run(const Moves& moves, const std::string& tree);

  // The smallest files of a tree go in this way as long as that works, and by themselves when not.
  void move_together(Together together) { together_ = std::move(together); }
  // For a command that closes with a line of its own.
  void tell_no_sum() { tells_sum_ = false; }
  // Files of a tree are reported one by one, too.
  void tell_each() { tells_each_ = true; }
  // A failure with this code is not told: the caller tries something else then.
  void leave(Code code) { left_code_ = code; }
  bool has_left() const { return has_left_; }
  // For the other steps of the same command.
  Outage& outage() { return outage_; }
  const Outage& outage() const { return outage_; }
  uint64_t files_done() const { return files_done_; }
  uint64_t bytes_done() const { return bytes_done_; }

 private:
  void move_one(const Move& move, const TransferOptions& options, ProgressLine& progress);
  // False: not all of them could be moved in one step, and none was.
  bool move_some(const std::vector<const Move*>& moves, const TransferOptions& options,
                 ProgressLine& progress);
  void settle(const Move& move, const Result<TransferReport>& outcome, Instant begun);
  void report(const Move& move, const TransferReport& report);
  void report_tree(const std::string& tree, Duration elapsed);
  bool stdout_is_data() const { return stdout_is_data_; }

  Context& context_;
  TransferOptions options_;
  Step step_;
  Together together_;
  bool in_tree_ = false;
  Outage outage_;
  bool tells_sum_ = true;
  bool tells_each_ = false;
  Code left_code_ = Code::ok;
  std::atomic<bool> has_left_ = false;
  bool stdout_is_data_ = false;
  bool shows_content_ = false;  // to a person, whose last line nothing may overwrite

  std::mutex mutex_;  // of what follows
  uint64_t files_done_ = 0;
  uint64_t files_failed_ = 0;
  uint64_t bytes_done_ = 0;    // of whole files
  uint64_t bytes_moving_ = 0;  // of files under way
};

// What is common to all transfers of a command, from the options that every command has.
TransferOptions transfer_options(const Context& context);
// One file from here to there; "-" is stdin. A source that others `may_change` meanwhile is put as
// far as it went when that began.
Result<TransferReport> put_one(Context& context, FileAttributes& attributes, const Move& move,
                               const TransferOptions& options, bool may_change = false);
// Small files from here to there, as Mover::Together; none where an option asks for more than that.
Mover::Together put_together(Context& context, FileAttributes& attributes,
                             const TransferOptions& options, bool may_change = false);
// One file from there to here; "-" is stdout.
Result<TransferReport> get_one(Context& context, FileAttributes& attributes, const Move& move,
                               const TransferOptions& options);

// Options that put, get and sync share.
struct MoveChoice {
  GlobFilter filter;
  bool dry_run = false;
  std::string rate;
  bool archive = false;
  bool newer = false;  // only what is newer than what is there
};
// Declares --include, --exclude, --dry-run, --bwlimit, -a, -u, -v and -q, and what cp(1) and
// rsync(1) have besides and people type by habit.
void add_move_options(Command command, MoveChoice& choice);
// The limit that --bwlimit says, none if it is not given; `usage` when it cannot be read.
Result<std::shared_ptr<RateLimit>> rate_of(const MoveChoice& choice);

// What --dry-run prints for a transfer: "would put a.txt to /a.txt".
std::string pretended(const Context& context, const Move& move);

}  // namespace dfs::cli
