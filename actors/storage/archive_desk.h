// The part of a node that serves the heads' archive, and remembers how far the heads have come
// (messages/cluster/archive.h).
#pragma once

#include <deque>
#include <functional>
#include <optional>

#include "actors/storage/archive_shelf.h"
#include "actors/storage/membership.h"
#include "actors/storage/timeline_guard.h"
#include "messages/cluster/rescue.h"

namespace dfs::storage {

class ArchiveDesk {
 public:
  using Directories = std::function<std::vector<std::string>()>;  // that can be used now
  ArchiveDesk(Bus& bus, Calls& calls, Disk& disk, Membership& membership, Directories directories,
              std::string key, std::string secret);

  void begin();  // when the directories are open
  void stop() { scope_.clear(); }
  void observe(const Envelope& envelope);  // on kHeadsMarkTopic
  // Whether the request only reads the archive, and shows the secret of this node's reports.
  bool shows_secret(const Envelope& request) const;
  // Moves the archive out of a directory, between two requests; see ArchiveShelf::vacate().
  void vacate(std::string from, std::string to, std::function<void(Result<void>)> done);

  const HeadsMark& mark() const { return mark_; }
  bool is_held() const { return guard_.holds(bus_.now()); }
  // The end of a LeaveTimeline: it forgets the mark and the archive, and answers.
  void leave_timeline(const Envelope& envelope, ObjectId foreign_below);

  void on(const Envelope& envelope, const ListArchive& request);
  void on(const Envelope& envelope, const ReadArchive& request);
  void on(const Envelope& envelope, const WriteArchive& request);
  void on(const Envelope& envelope, const DropArchive& request);

 private:
  // It runs on the pool, and returns the answer.
  using Work = std::function<Result<Envelope>(const ArchiveShelf&, const Envelope& origin)>;
  struct Job {
    Envelope origin;
    Work work;
    std::optional<HeadsMark> writer;
    std::optional<HeadsMark> reset = {};  // the job leaves only this mark on the shelf
  };
  struct Removal {
    std::string from;
    std::string to;
    std::function<void(Result<void>)> done;
  };

  void queue(const Envelope& envelope, Work work, std::optional<HeadsMark> writer = {});
  Task<void> run_jobs();
  Task<void> move_shelf();
  Task<Result<Envelope>> use_shelf(Job job);
  Task<void> recall();
  Task<void> save_mark();
  Task<void> keep_watch();
  bool accept(const HeadsMark& mark);
  void report();

  Bus& bus_;
  Calls& calls_;
  Disk& disk_;
  Membership& membership_;
  const Directories directories_;
  const std::string key_;
  const std::string secret_;
  bool recalled_ = false;  // the mark was read from the disk
  HeadsMark mark_;
  HeadsMark saved_;
  TimelineGuard guard_;
  Instant saved_at_ = {};
  std::optional<Instant> heard_;  // a leader that may follow the mark
  bool has_archive_ = false;
  std::deque<Job> jobs_;
  std::deque<Removal> removals_;  // at most one for each directory
  Signal work_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::storage
