// Keeps the archive on one storage node up to date, for as long as this object lives.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "actors/archive/loader.h"
#include "actors/archive/settings.h"

namespace dfs::archive {

// What the keepers of one leader share.
struct Duty {
  const Tools& tools;
  const Settings& settings;
  Replica& replica;
  std::function<HeadsMark()> mark;
  std::function<void()> advanced;  // a keeper has written something, or has failed
  LogIndex awaited = 0;            // a deletion waits for this entry
  uint64_t files = 0;              // begun by this leader
  Signal look_again = {};
};

class Keeper {
 public:
  Keeper(Duty& duty, NodeArchive node);

  const NodeArchive& node() const { return node_; }
  bool works() const { return works_; }               // its copy is whole, and takes new entries
  LogIndex index() const { return index_; }           // its copy has the entries up to this one
  LogIndex needs_log_after() const;                   // of the head
  Instant current_at() const { return current_at_; }  // its copy had all entries of that moment
  uint64_t bytes() const { return catalog_.bytes; }
  const std::optional<Instant>& fails_since() const { return fails_since_; }
  const std::string& failure() const { return failure_; }
  void distrust() { damaged_ = true; }  // its copy needs a new base

 private:
  struct OpenLog {
    std::string name;
    std::shared_ptr<Sealer> sealer;
    uint64_t bytes = 0;
  };

  Task<void> run();
  Task<Result<void>> keep();
  Task<Result<void>> resume();
  Task<Result<void>> catch_up();
  Task<Result<void>> append(LogEntries entries, uint64_t hash);
  Task<Result<void>> begin_log();
  void tend();
  Task<void> renew_base();
  Task<Result<LogIndex>> write_base();
  Task<Result<void>> prune();
  Task<void> scrub();
  Task<Result<void>> verify();

  Duty& duty_;
  const NodeArchive node_;
  const uint64_t incarnation_;
  Catalog catalog_;
  LogIndex index_ = 0;
  LogIndex base_begun_at_ = 0;
  int64_t base_ms_ = 0;     // time of the newest base
  uint64_t log_bytes_ = 0;  // since that base
  std::optional<OpenLog> log_;
  bool ends_log_ = false;
  bool works_ = false;
  bool damaged_ = false;
  Instant current_at_ = Instant::min();
  Instant next_piece_ = {};
  Instant next_base_ = {};
  Instant next_scrub_;
  std::optional<Instant> fails_since_;
  std::string failure_;
  TaskScope beside_;  // a base or a scrub, while the pieces go on
  TaskScope scope_;
};

}  // namespace dfs::archive
