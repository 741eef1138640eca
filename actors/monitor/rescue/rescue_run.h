// The rescue of one lost table, from its fork to the release of its nodes.
#pragma once

#include <deque>

#include "actors/monitor/rescue/lost_source.h"
#include "actors/monitor/rescue/lost_walk.h"

namespace dfs::rescue {

class RescueRun {
 public:
  // A node that gives no byte for so long is gone, and its files count as missed.
  static constexpr Duration kReadPatience = std::chrono::minutes(10);
  static constexpr Duration kNodePatience = std::chrono::minutes(1);

  // With `holds_nodes`, the nodes of that timeline wait for this rescue.
  RescueRun(const RescueWorld& world, LostTable lost, bool holds_nodes);

  // After an error, the next call goes on at that place.
  Task<Result<void>> go_on();
  Task<void> tell_trouble(std::string trouble);
  const LostTable& lost() const { return lost_; }
  bool keeps_table() const { return keeps_table_ || note_.missed > 0; }

 private:
  Task<Result<void>> find_fork();
  Task<Result<void>> end_sessions();
  Task<Result<void>> find_followers();
  Task<Result<void>> copy_files();
  Task<Result<void>> copy_page();
  Task<Result<void>> copy_first(uint64_t from, std::string directory);
  void miss(const std::string& path, const std::string& why);
  Task<Result<void>> drop_foreign_objects();
  Task<Result<void>> tell_followers(LeaveTimeline request);
  bool has_waited(Duration patience);
  Task<Result<void>> note();

  const RescueWorld& world_;
  const LostTable lost_;
  const bool holds_nodes_;
  LostSource source_{world_};
  NoteRescue note_;
  bool is_noted_ = false;
  bool keeps_table_ = false;
  std::optional<LogIndex> fork_;  // both timelines have the entries up to here
  int64_t fork_ms_ = 0;           // a time before that
  uint64_t next_session_ = 1;     // 0: none is left
  std::optional<std::vector<NodeView>> followers_;
  std::optional<LostWalk> walk_;
  std::deque<ChangedFile> page_;
  ObjectId next_object_ = 1;  // of those that the followers must drop; 0: none is left
  std::optional<Instant> fails_since_;
};

}  // namespace dfs::rescue
