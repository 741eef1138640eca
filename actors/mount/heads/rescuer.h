// Saves the bytes of files that the mount cannot commit. It makes a copy beside the file in
// the cluster. If that fails too, the copy goes to the disk of this machine.
#pragma once

#include <deque>

#include "actors/client/transfers/range_map.h"
#include "actors/mount/heads/losses.h"

namespace dfs::mount {

// The bytes of a file that need another place.
struct LocalCopy {
  std::string path;  // of the file in the cluster
  Caller as;         // who has written it
  RangeMap<Payload> bytes;
  bool is_whole = true;
};

// What the lost changes had made of each file that they wrote or renamed, and did not remove.
std::vector<LostFileNote> files_in(const std::vector<PendingChange>& lost);
// "report.txt.rescued-20260131-235959", or "….rescued-part-…". `number` makes it another name.
std::string name_of_copy(const std::string& path, bool is_whole, int64_t time_ms, uint32_t number);

class Rescuer {
 public:
  Rescuer(Bus& bus, MountSession& session, Losses& losses)
      : bus_(bus), session_(session), losses_(losses) {}

  void take(const std::vector<PendingChange>& lost);
  // The caller keeps the notes of these bytes until these two end. `directory` is that of the file.
  Task<void> save_beside(Ino directory, LocalCopy copy);
  Task<void> save_locally(LocalCopy copy);
  void avoid_cluster() { avoids_cluster_ = true; }  // it does not answer
  void inherit();

  bool is_idle() const { return waiting_.empty() && local_saves_ == 0; }
  Task<void> settle();

  // It returns the path of the copy.
  std::function<Task<Result<std::string>>(LocalCopy)> write_local_copy;

 private:
  struct Waiting {
    LostFileNote file;
    Note note;
  };
  void start();
  Task<void> save_all();
  Task<Result<std::string>> save_in(Ino directory, const LocalCopy& file,
                                    std::vector<CachedName> former = {});
  Task<Result<void>> fill(Ino copy, Caller as, const RangeMap<Payload>& bytes);
  void report(RescuedView rescued);

  Bus& bus_;
  MountSession& session_;
  Losses& losses_;
  std::deque<Waiting> waiting_;
  size_t local_saves_ = 0;
  bool is_saving_ = false;
  bool avoids_cluster_ = false;
  Signal saved_;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs::mount
